// Package history has the record of the robustness test's clients, and the checks that judge it.
// Times are nanoseconds since 1970. All clients and the test share the clock of one machine.
package history

import "strings"

// Prefix begins each key of the clients. A key is Prefix + GROUP + "/" + NAME, and a write stays within one group.
const Prefix = "/robustness/"

type Kind string

const (
	Put Kind = "put"
	// CompareAndSwap reads the group, and puts the key if it has the value Expected.
	CompareAndSwap Kind = "compare-and-swap"
	// DeleteRange empties the group. It also puts Key, so that readers can tell whether an unanswered one has happened.
	DeleteRange Kind = "delete-range"
	// Revoke ends the lease of the only key of a group.
	Revoke Kind = "revoke"
	// Read returns one group, or without a Group all keys.
	Read Kind = "read"
	// Status pairs a revision with a raft index that includes it.
	Status Kind = "status"
	// Watch is one response, which must have all events after the revision After, up to Revision.
	Watch Kind = "watch"
)

// KeyValue is a key that was read, or an event. The event of a delete has no value.
type KeyValue struct {
	Key      string `json:"key"`
	Value    string `json:"value,omitempty"`
	Revision int64  `json:"revision"`
}

// Operation is one line of the record.
type Operation struct {
	Client int    `json:"client"`
	Kind   Kind   `json:"kind"`
	Start  int64  `json:"start"`
	End    int64  `json:"end"`
	Group  string `json:"group,omitempty"`
	Key    string `json:"key,omitempty"`
	// No two operations write the same value.
	Value    string `json:"value,omitempty"`
	Expected string `json:"expected,omitempty"`
	After    int64  `json:"after,omitempty"`
	// The cluster in which the watch had reached After.
	AfterCluster string `json:"afterCluster,omitempty"`

	// With an error, the fields below are empty, and a write may have happened.
	Error     string     `json:"error,omitempty"`
	Cluster   string     `json:"cluster,omitempty"`
	Revision  int64      `json:"revision,omitempty"`
	RaftIndex uint64     `json:"raftIndex,omitempty"`
	Swapped   bool       `json:"swapped,omitempty"`
	Found     []KeyValue `json:"found,omitempty"`
}

// Wrote tells whether etcd has acknowledged that Key got Value.
func (o Operation) Wrote() bool {
	return o.Error == "" && (o.Kind == Put || o.Kind == DeleteRange || o.Swapped)
}

// values are those that the operation shows to have been in etcd.
func (o Operation) values() (all []KeyValue) {
	for _, found := range o.Found {
		if found.Value != "" {
			all = append(all, found)
		}
	}
	if o.Wrote() {
		all = append(all, KeyValue{o.Key, o.Value, o.Revision})
	}
	return all
}

func groupOf(key string) string {
	group, _, _ := strings.Cut(strings.TrimPrefix(key, Prefix), "/")
	return group
}
