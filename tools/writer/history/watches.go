// A watch delivers each event once and in order, or ends with an error.
package history

import (
	"cmp"
	"maps"
	"slices"
)

// checkWatches judges the responses that came from one cluster.
func (l lineage) checkWatches(cluster string, history []Operation, cuts map[string]int64) *Violation {
	known := knownEvents(history)
	for _, o := range l.answered[cluster] {
		if o.Kind != Watch {
			continue
		}
		if o.After > cuts[o.AfterCluster] {
			if l.lacksRevisionBump(o.AfterCluster, cluster) {
				continue
			}
			return violation("watch-across-restore", "%s continues after revision %d of %s, which that cluster lacks", describe(o), o.After, o.AfterCluster)
		}
		delivered, previous := map[KeyValue]bool{}, o.After+1
		for _, event := range o.Found {
			if event.Revision < previous || delivered[event] {
				return violation("watch", "%s repeats %v, or has it out of order", describe(o), event)
			}
			delivered[event], previous = true, event.Revision
		}
		next, _ := slices.BinarySearchFunc(known, KeyValue{Revision: o.After + 1}, byRevision)
		for ; next < len(known) && known[next].Revision <= o.Revision; next++ {
			if !delivered[known[next]] {
				return violation("watch", "%s lacks %v", describe(o), known[next])
			}
		}
	}
	return nil
}

// lacksRevisionBump says whether a restore between these two clusters has skipped no revisions.
func (l lineage) lacksRevisionBump(from, to string) bool {
	for e := l.epochs[to]; e.Parent != "" && e.Cluster != from; e = l.epochs[e.Parent] {
		if e.LacksRevisionBump {
			return true
		}
	}
	return false
}

func countWatchEvents(record []Operation) (count int) {
	for _, o := range record {
		if o.Kind == Watch {
			count += len(o.Found)
		}
	}
	return count
}

// knownEvents are those that any client has caused or seen, in order.
func knownEvents(history []Operation) []KeyValue {
	all := map[KeyValue]bool{}
	for _, o := range history {
		for _, kv := range slices.Concat(o.Found, o.values()) {
			all[kv] = true
		}
	}
	return slices.SortedFunc(maps.Keys(all), byRevision)
}

func byRevision(a, b KeyValue) int { return cmp.Compare(a.Revision, b.Revision) }
