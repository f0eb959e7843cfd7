// Runs all checks on a record, against what the status has claimed meanwhile.
package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

type Claims struct {
	Epochs []Epoch `json:"epochs"`
	// The times in which the status was Healthy, and the operator could have changed it.
	Healthy []Span `json:"healthy"`
}

type Span struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

type Violation struct {
	Check   string `json:"check"`
	Message string `json:"message"`
}

type Report struct {
	Operations  int `json:"operations"`
	Unanswered  int `json:"unanswered"`
	Clusters    int `json:"clusters"`
	WatchEvents int `json:"watchEvents"`
	// The first of each check for each cluster ID.
	Violations []*Violation `json:"violations"`
}

const (
	// For each group of keys.
	searchTimeout = 2 * time.Minute
	// The operator notices a hanging member within 15 s, and a client a dead connection within 12 s.
	maxHealthyOutage = 40 * time.Second
)

// CheckFolder reads record.jsonl and claims.json, and saves pictures beside them.
func CheckFolder(folder string) (Report, error) {
	lines, recordErr := os.ReadFile(filepath.Join(folder, "record.jsonl"))
	text, claimsErr := os.ReadFile(filepath.Join(folder, "claims.json"))
	var claims Claims
	if err := errors.Join(recordErr, claimsErr, json.Unmarshal(text, &claims)); err != nil {
		return Report{}, err
	}
	var record []Operation
	for line := range bytes.Lines(lines) {
		var o Operation
		if err := json.Unmarshal(line, &o); err != nil {
			return Report{}, err
		}
		record = append(record, o)
	}
	return check(record, claims, folder, searchTimeout), nil
}

func check(record []Operation, claims Claims, folder string, timeout time.Duration) Report {
	l := newLineage(record, claims.Epochs)
	found := []*Violation{checkHealthy(record, claims.Healthy)}
	for _, cluster := range l.clusters {
		history, cuts := l.history(cluster)
		e := l.epochs[cluster]
		found = append(found,
			l.checkLossIsStated(e),
			l.checkOneWritable(cluster),
			l.checkRevisionRises(cluster),
			l.checkTarget(e, cuts[e.Parent]),
			checkRevisions(history),
			checkLinearizable(cluster, withUnanswered(history, l.unanswered), folder, timeout),
			l.checkWatches(cluster, history, cuts))
	}
	found = slices.DeleteFunc(found, func(v *Violation) bool { return v == nil })
	return Report{len(record), len(l.unanswered), len(l.clusters), countWatchEvents(record), found}
}

// checkHealthy finds a client whose writes keep failing under a Healthy status.
func checkHealthy(record []Operation, healthy []Span) *Violation {
	for _, span := range healthy {
		failingSince := map[int]int64{}
		for _, o := range record {
			switch since, isFailing := failingSince[o.Client]; {
			case timeOf(o.Start).Before(span.From) || timeOf(o.End).After(span.Until):
			case o.Wrote():
				delete(failingSince, o.Client)
			case o.Error == "":
			case !isFailing:
				failingSince[o.Client] = o.Start
			case time.Duration(o.End-since) > maxHealthyOutage:
				return violation("status", "Healthy, although a client could not write for %v: %s", maxHealthyOutage, describe(o))
			}
		}
	}
	return nil
}

func violation(check, format string, values ...any) *Violation {
	return &Violation{check, fmt.Sprintf(format, values...)}
}

func timeOf(nanoseconds int64) time.Time { return time.Unix(0, nanoseconds).UTC() }
