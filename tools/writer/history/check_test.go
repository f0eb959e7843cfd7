// Each check accepts a right history, and catches a planted fault.
package history

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

const key = Prefix + "g/key"

func put(cluster string, revision int64, value string) Operation {
	return Operation{Kind: Put, Group: "g", Key: key, Value: value, Cluster: cluster, Revision: revision}
}

func unanswered(value string) Operation {
	return Operation{Kind: Put, Group: "g", Key: key, Value: value, Error: "timeout"}
}

func read(cluster string, revision int64, found ...KeyValue) Operation {
	return Operation{Kind: Read, Cluster: cluster, Revision: revision, Found: found}
}

func watch(cluster string, after, revision int64, events ...KeyValue) Operation {
	return Operation{Kind: Watch, AfterCluster: "old", After: after, Cluster: cluster, Revision: revision, Found: events}
}

// inSequence begins operation n at minute n, and ends it a second later.
func inSequence(operations []Operation) []Operation {
	for n := range operations {
		operations[n].Start = minute(float64(n)).UnixNano()
		operations[n].End = operations[n].Start + int64(time.Second)
	}
	return operations
}

func minute(n float64) time.Time { return timeOf(int64(n * float64(time.Minute))) }

func restored(e Epoch) Claims {
	e.Cluster, e.Parent, e.MayLose = "new", "old", true
	return Claims{Epochs: []Epoch{e}}
}

func cutover(sourceStopped float64) Claims {
	return Claims{Epochs: []Epoch{{Cluster: "new", Parent: "old", SourceStopped: minute(sourceStopped)}}}
}

func TestChecks(t *testing.T) {
	a, b, c := KeyValue{key, "a", 2}, KeyValue{key, "b", 3}, KeyValue{key, "c", 4}
	status := Operation{Kind: Status, Cluster: "old", Revision: 3, RaftIndex: 30}
	revoke := Operation{Kind: Revoke, Group: "g", Cluster: "old", Revision: 4}
	swap := Operation{Kind: CompareAndSwap, Group: "g", Key: key, Value: "c", Expected: "a", Swapped: true, Found: []KeyValue{b}, Cluster: "old", Revision: 4}
	healthy := Claims{Healthy: []Span{{minute(0), minute(9)}}}
	unbumped := restored(Epoch{Revision: 2, LacksRevisionBump: true})
	type then = []Operation
	// Each history begins with the writes a and b.
	for name, test := range map[string]struct {
		then   then
		claims Claims
		fails  string
	}{
		"a read has the last write":        {then: then{read("old", 3, b)}},
		"a stale value":                    {then: then{read("old", 3, a)}, fails: "linearizable"},
		"a stale revision":                 {then: then{read("old", 2, b)}, fails: "linearizable"},
		"a value with another revision":    {then: then{read("old", 4, KeyValue{key, "b", 4})}, fails: "linearizable"},
		"a key is gone":                    {then: then{read("old", 3)}, fails: "linearizable"},
		"a value that nobody wrote":        {then: then{read("old", 4, c)}, fails: "linearizable"},
		"an unanswered write happens late": {then: then{unanswered("c"), read("old", 3, b), read("old", 4, c)}},
		"an unanswered write is undone":    {then: then{unanswered("c"), read("old", 4, c), read("old", 4, b)}, fails: "linearizable"},
		"a swap of another value":          {then: then{swap}, fails: "linearizable"},
		"a key outlives its lease":         {then: then{revoke, read("old", 4, b)}, fails: "linearizable"},

		"a cutover":                                 {then: then{read("new", 3, b)}},
		"a cutover loses a write":                   {then: then{read("new", 3, a)}, fails: "linearizable"},
		"two clusters accept writes":                {then: then{put("new", 4, "c"), put("old", 4, "d")}, fails: "linearizable"},
		"the source answers old reads":              {then: then{put("new", 4, "c"), read("old", 3, b)}, fails: "linearizable"},
		"an old read before the source has stopped": {then{put("new", 4, "c"), read("old", 3, b)}, cutover(3.5), ""},
		"an old read after that":                    {then{put("new", 4, "c"), read("old", 3, b)}, cutover(2.5), "linearizable"},
		"a write before the source has stopped":     {then{put("new", 4, "c"), put("old", 4, "d")}, cutover(3.5), "linearizable"},

		"a restore loses what it states":     {then{read("new", 100, a)}, restored(Epoch{Revision: 2, KeepsUntil: minute(0.5), DropsFrom: minute(0.5)}), ""},
		"a restore loses more":               {then{read("new", 100, a)}, restored(Epoch{Revision: 3}), "linearizable"},
		"a restore stops before its target":  {then{read("new", 100, a)}, restored(Epoch{Revision: 2, KeepsUntil: minute(1.5)}), "restore"},
		"a restore passes its target":        {then{read("new", 100, b)}, restored(Epoch{Revision: 3, DropsFrom: minute(0.5)}), "restore"},
		"a restore takes an earlier cluster": {then{put("next", 4, "c"), read("new", 100, b)}, restored(Epoch{Revision: 3, KeepsUntil: minute(2.5)}), "restore"},
		"a recovery loses later entries":     {then{status, read("new", 100, a)}, restored(Epoch{RaftIndex: 29}), ""},
		"a recovery loses a stated entry":    {then{status, read("new", 100, a)}, restored(Epoch{RaftIndex: 30}), "linearizable"},

		"a replaced cluster accepts a write": {then{put("new", 100, "c"), put("old", 4, "d")}, restored(Epoch{Revision: 3}), "linearizable"},
		"a restore repeats a revision":       {then{put("new", 3, "c")}, restored(Epoch{Revision: 2}), "linearizable"},
		"a recovery states no position":      {then{read("new", 100)}, restored(Epoch{}), "restore"},
		"a restore states an unknown source": {then{read("new", 100)}, Claims{Epochs: []Epoch{{Cluster: "new", Parent: "other", MayLose: true, Revision: 3}}}, "restore"},

		"a watch has all events":    {then: then{watch("old", 1, 3, a, b)}},
		"a watch skips an event":    {then: then{watch("old", 1, 3, b)}, fails: "watch"},
		"a watch repeats an event":  {then: then{watch("old", 2, 3, a, b)}, fails: "watch"},
		"a watch changes the order": {then: then{watch("old", 1, 3, b, a)}, fails: "watch"},
		"a watch is silent":         {then: then{watch("old", 2, 3)}, fails: "watch"},
		"a watch misses a restore":  {then{put("new", 4, "c"), watch("new", 3, 4, c)}, restored(Epoch{Revision: 2}), "watch-across-restore"},

		"a watch misses a restore without a revision bump": {then{put("new", 4, "c"), watch("new", 3, 4, c)}, unbumped, ""},
		"that hides no later fault of a watch":             {then{put("new", 4, "c"), watch("new", 3, 4, c), watch("new", 2, 4)}, unbumped, "watch"},

		"Healthy during single errors": {then{unanswered("x"), put("old", 4, "c"), unanswered("y")}, healthy, ""},
		"Healthy during an outage":     {then{unanswered("x"), unanswered("y")}, healthy, "status"},
		"not Healthy during an outage": {then: then{unanswered("x"), unanswered("y")}},
	} {
		t.Run(name, func(t *testing.T) {
			record := inSequence(append(then{put("old", 2, "a"), put("old", 3, "b")}, test.then...))
			violations := check(record, test.claims, t.TempDir(), time.Minute).Violations
			if test.fails != "" && len(violations) == 0 {
				t.Errorf("the check %s has found nothing", test.fails)
			}
			for _, v := range violations {
				if v.Check != test.fails {
					t.Errorf("unexpected: %v", *v)
				}
			}
		})
	}
}

func TestTimeoutFailsWithPicture(t *testing.T) {
	// Porcupine tries each subset of these before it can reject the read.
	revokes := slices.Repeat([]Operation{{Kind: Revoke, Group: "g", Error: "timeout"}}, 60)
	folder := t.TempDir()
	found := checkLinearizable("old", inSequence(append(revokes, read("old", 2, KeyValue{key, "a", 2}))), folder, time.Millisecond)
	if _, err := os.Stat(filepath.Join(folder, "history-old.html")); found == nil || err != nil {
		t.Errorf("violation %v, picture %v", found, err)
	}
}
