// Each cluster ID has its own history: that of its parent up to a revision, and then its own operations.
package history

import (
	"math"
	"slices"
	"time"
)

// Epoch says where the data of a cluster ID came from, and how much the request and the status allow it to lack.
type Epoch struct {
	Cluster string `json:"cluster"`
	Parent  string `json:"parent"`
	// Only a requested restore or recovery may lose writes. Each of the fields below that is set limits the loss.
	MayLose bool `json:"mayLose"`
	// The data is exactly that of this revision.
	Revision int64 `json:"revision"`
	// The data has all log entries up to this one.
	RaftIndex uint64 `json:"raftIndex"`
	// The data has all writes that were acknowledged before this time.
	KeepsUntil time.Time `json:"keepsUntil"`
	// The data has no write that began after this time.
	DropsFrom time.Time `json:"dropsFrom"`
	// When the status said that the source of a cutover has stopped. Until then it answers reads, because no alarm of etcd stops them.
	// Those count only in the history of the source.
	SourceStopped time.Time `json:"sourceStopped"`
	// The restore has skipped no revisions, so an open watch cannot notice it.
	LacksRevisionBump bool `json:"lacksRevisionBump"`
}

type lineage struct {
	// In the order of their first answers.
	clusters   []string
	epochs     map[string]Epoch
	answered   map[string][]Operation
	unanswered []Operation
}

// newLineage groups the record by cluster ID. An ID without an epoch continues the one before it, and may lose nothing.
func newLineage(record []Operation, epochs []Epoch) lineage {
	l := lineage{epochs: map[string]Epoch{}, answered: map[string][]Operation{}}
	previous := ""
	for _, o := range record {
		if o.Error != "" {
			l.unanswered = append(l.unanswered, o)
			continue
		}
		if l.answered[o.Cluster] == nil {
			l.clusters = append(l.clusters, o.Cluster)
			l.epochs[o.Cluster] = Epoch{Cluster: o.Cluster, Parent: previous}
			previous = o.Cluster
		}
		l.answered[o.Cluster] = append(l.answered[o.Cluster], o)
	}
	for _, e := range epochs {
		l.epochs[e.Cluster] = e
	}
	return l
}

// history returns the answered operations that the data of this cluster must agree with, and the last revision that it has of each ancestor.
func (l lineage) history(cluster string) (kept []Operation, cuts map[string]int64) {
	kept = slices.Clone(l.answered[cluster])
	cuts = map[string]int64{cluster: math.MaxInt64}
	for e := l.epochs[cluster]; e.Parent != ""; e = l.epochs[e.Parent] {
		cut := l.cut(e, kept)
		cuts[e.Parent] = cut
		for _, o := range l.answered[e.Parent] {
			if o.Kind == Read && timeOf(o.Start).Before(e.SourceStopped) && l.hasAnsweredBefore(e.Cluster, o.End) {
				continue
			}
			if o.Revision <= cut {
				kept = append(kept, o)
			} else if o.Kind == Revoke {
				// A revoke can be in the data all the same: it leaves no value, and etcd can answer it with a later revision.
				o.Error = "possibly lost"
				kept = append(kept, o)
			}
		}
	}
	return kept, cuts
}

func (l lineage) hasAnsweredBefore(cluster string, time int64) bool {
	return len(l.answered[cluster]) > 0 && l.answered[cluster][0].End < time
}

// cut is the last revision of the parent that the epoch has. Unless the status names it, the values that `later` operations see decide.
func (l lineage) cut(e Epoch, later []Operation) int64 {
	if !e.MayLose {
		return math.MaxInt64
	}
	if e.Revision != 0 {
		return e.Revision
	}
	cut, seen := l.leastRevision(e), valuesOf(later)
	for value, kv := range valuesOf(l.answered[e.Parent]) {
		if _, ok := seen[value]; ok {
			cut = max(cut, kv.Revision)
		}
	}
	return cut
}

// leastRevision is the revision that KeepsUntil and RaftIndex promise.
func (l lineage) leastRevision(e Epoch) (least int64) {
	for _, o := range l.answered[e.Parent] {
		if o.Kind == Status && o.RaftIndex <= e.RaftIndex || isPromised(e, o) {
			least = max(least, o.Revision)
		}
	}
	return least
}

func isPromised(e Epoch, o Operation) bool {
	return o.Wrote() && timeOf(o.End).Before(e.KeepsUntil)
}

// checkLossIsStated finds a restore or recovery whose status names no known source, or no position in it. Any loss would pass then.
func (l lineage) checkLossIsStated(e Epoch) *Violation {
	if _, isKnown := l.epochs[e.Parent]; e.MayLose && (!isKnown || e.Revision == 0 && e.RaftIndex == 0) {
		return violation("restore", "the status does not say which data %s has: %+v", e.Cluster, e)
	}
	return nil
}

// checkOneWritable finds a write that an earlier cluster has acknowledged after the first write of this one. No restore excuses its loss.
func (l lineage) checkOneWritable(cluster string) *Violation {
	first := slices.IndexFunc(l.answered[cluster], Operation.Wrote)
	if first < 0 {
		return nil
	}
	for _, earlier := range l.clusters[:slices.Index(l.clusters, cluster)] {
		for _, o := range l.answered[earlier] {
			if o.Wrote() && o.Start > l.answered[cluster][first].End {
				return violation("linearizable", "two clusters accept writes: %s came after the first write of %s", describe(o), cluster)
			}
		}
	}
	return nil
}

// checkRevisionRises finds a cluster whose first write has no higher revision than the writes of the cluster that served before it.
func (l lineage) checkRevisionRises(cluster string) *Violation {
	first, at := slices.IndexFunc(l.answered[cluster], Operation.Wrote), slices.Index(l.clusters, cluster)
	if first < 0 || at == 0 || l.lacksRevisionBump(l.clusters[at-1], cluster) {
		return nil
	}
	for _, o := range l.answered[l.clusters[at-1]] {
		if o.Wrote() && o.Revision >= l.answered[cluster][first].Revision {
			return violation("linearizable", "the revision goes back: %s follows %s", describe(l.answered[cluster][first]), describe(o))
		}
	}
	return nil
}

// checkTarget compares what a restore has reached with what was requested.
func (l lineage) checkTarget(e Epoch, cut int64) *Violation {
	if least := l.leastRevision(e); cut < least {
		return violation("restore", "%s has the data of %s up to revision %d, but must have %d", e.Cluster, e.Parent, cut, least)
	}
	for _, o := range l.answered[e.Parent] {
		if o.Wrote() && o.Revision <= cut && !e.DropsFrom.IsZero() && timeOf(o.Start).After(e.DropsFrom) {
			return violation("restore", "%s has revision %d of %s, which was written after its target %v", e.Cluster, o.Revision, e.Parent, e.DropsFrom)
		}
	}
	if parent := slices.Index(l.clusters, e.Parent); parent >= 0 {
		for _, later := range l.clusters[parent+1:] {
			if slices.ContainsFunc(l.answered[later], func(o Operation) bool { return isPromised(e, o) }) {
				return violation("restore", "%s has the data of %s, but %s served at %v", e.Cluster, e.Parent, later, e.KeepsUntil)
			}
		}
	}
	return nil
}

// valuesOf returns each value that the operations have seen or written.
func valuesOf(operations []Operation) map[string]KeyValue {
	all := map[string]KeyValue{}
	for _, o := range operations {
		for _, kv := range o.values() {
			all[kv.Value] = kv
		}
	}
	return all
}
