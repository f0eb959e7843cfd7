// Linearizability: Porcupine checks each group of keys, and the revisions order the groups among each other.
package history

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// The values of a group, by key.
type state = map[string]string

var model = porcupine.Model{
	Init:              func() any { return state{} },
	Step:              func(before, o, _ any) (bool, any) { return step(before.(state), o.(Operation)) },
	Equal:             func(a, b any) bool { return maps.Equal(a.(state), b.(state)) },
	DescribeOperation: func(o, _ any) string { return describe(o.(Operation)) },
}

func step(before state, o Operation) (bool, state) {
	switch {
	case o.Kind == Read:
		return hasFound(o, before), before
	case o.Kind == Revoke:
		return true, state{}
	case o.Kind == DeleteRange:
		return true, state{o.Key: o.Value}
	case o.Kind == CompareAndSwap && o.Error == "":
		isRight := hasFound(o, before) && o.Swapped == (before[o.Key] == o.Expected)
		if !isRight || !o.Swapped {
			return isRight, before
		}
	}
	after := maps.Clone(before)
	after[o.Key] = o.Value
	return true, after
}

func hasFound(o Operation, s state) bool {
	return len(o.Found) == len(s) && !slices.ContainsFunc(o.Found, func(kv KeyValue) bool { return s[kv.Key] != kv.Value })
}

// checkLinearizable saves Porcupine's picture of the first group that fails. A timeout fails too.
func checkLinearizable(cluster string, operations []Operation, folder string, timeout time.Duration) *Violation {
	groups := partition(operations)
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		result, info := porcupine.CheckOperationsVerbose(model, groups[group], timeout)
		if result == porcupine.Ok {
			continue
		}
		picture := "history-" + cluster + ".html"
		if err := porcupine.VisualizePath(model, info, filepath.Join(folder, picture)); err != nil {
			picture = err.Error()
		}
		return violation("linearizable", "Porcupine says %s for the group %s of %s: %s", result, group, cluster, picture)
	}
	return nil
}

// withUnanswered adds the unanswered writes that matter. One whose value nobody saw has not happened, or was overwritten.
// Leaving those out keeps the search short: each would double it.
func withUnanswered(history, unanswered []Operation) []Operation {
	seen := valuesOf(history)
	all := slices.Clone(history)
	for _, o := range unanswered {
		if _, ok := seen[o.Value]; ok || o.Kind == Revoke {
			all = append(all, o)
		}
	}
	return all
}

func partition(operations []Operation) map[string][]porcupine.Operation {
	groups := map[string][]porcupine.Operation{}
	end := slices.MaxFunc(operations, byEnd).End + 1
	add := func(o Operation) {
		if o.Error != "" {
			o.End = end
		}
		groups[o.Group] = append(groups[o.Group], porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Start, Return: o.End})
	}
	for _, o := range operations {
		if o.Group != "" {
			add(o)
		}
	}
	for _, o := range operations {
		if o.Kind != Read || o.Group != "" {
			continue
		}
		// A read of all keys also says which groups are empty.
		found := map[string][]KeyValue{}
		for group := range groups {
			found[group] = nil
		}
		for _, kv := range o.Found {
			found[groupOf(kv.Key)] = append(found[groupOf(kv.Key)], kv)
		}
		for o.Group, o.Found = range found {
			add(o)
		}
	}
	return groups
}

// checkRevisions checks that a value has one revision, that a revision has one value, and that no answer is older than one before it.
func checkRevisions(history []Operation) *Violation {
	byValue, byRevision := valuesOf(history), map[int64]KeyValue{}
	for _, o := range history {
		for _, kv := range o.values() {
			if other := cmp.Or(byRevision[kv.Revision], byValue[kv.Value]); other != kv {
				return violation("linearizable", "%v contradicts %s", other, describe(o))
			}
			byRevision[kv.Revision] = kv
		}
	}
	started := slices.DeleteFunc(slices.Clone(history), func(o Operation) bool { return o.Error != "" || o.Kind == Status || o.Kind == Watch })
	slices.SortFunc(started, func(a, b Operation) int { return cmp.Compare(a.Start, b.Start) })
	ended := slices.SortedFunc(slices.Values(started), byEnd)
	var newest Operation
	for _, o := range started {
		for ; ended[0].End < o.Start; ended = ended[1:] {
			if ended[0].Revision > newest.Revision {
				newest = ended[0]
			}
		}
		if o.Revision < newest.Revision {
			return violation("linearizable", "%s came after %s", describe(o), describe(newest))
		}
	}
	return nil
}

func byEnd(a, b Operation) int { return cmp.Compare(a.End, b.End) }

func describe(o Operation) string {
	result := cmp.Or(o.Error, fmt.Sprintf("revision %d of %s %v", o.Revision, o.Cluster, o.Found[:min(len(o.Found), 5)]))
	return fmt.Sprintf("%s %s %s by client %d at %s (%s)", o.Kind, cmp.Or(o.Key, o.Group), o.Value, o.Client, timeOf(o.Start).Format("15:04:05.000"), result)
}
