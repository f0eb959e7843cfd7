// The clients of the robustness test: their connections, their watches, and the HTTP interface that controls them.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"etcdoperator.dev/tools/writer/history"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// How long a watch gets at the end to deliver the last write.
const watchDeadline = 30 * time.Second

// More large values than the free pages of the database take.
const growthValues = 10

type traffic struct {
	endpoints    []string
	certificates string
	seed         uint64

	mutex  sync.Mutex
	record *json.Encoder
	// The last acknowledged write of each client.
	lastWrites []history.Operation
}

func (t *traffic) run(path string, clients, rate int, listen string) {
	file, err := os.Create(path)
	if err != nil {
		fail("can't start the record: %v", err)
	}
	t.record, t.lastWrites = json.NewEncoder(file), make([]history.Operation, clients)
	for t.warmUp() != nil {
		time.Sleep(pauseAfterError)
	}
	running, stop := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	for client := range clients {
		ended.Go(func() {
			w := &workload{client: client, random: rand.New(rand.NewPCG(t.seed, uint64(client))), seen: map[string]string{}}
			for running.Err() == nil {
				t.runConnection(running, w, time.Second*time.Duration(clients)/time.Duration(rate))
			}
		})
	}
	http.HandleFunc("GET /progress", func(out http.ResponseWriter, _ *http.Request) {
		t.mutex.Lock()
		defer t.mutex.Unlock()
		answer(out, t.lastWrites)
	})
	http.HandleFunc("GET /record", func(out http.ResponseWriter, in *http.Request) { http.ServeFile(out, in, path) })
	http.HandleFunc("POST /stop", func(http.ResponseWriter, *http.Request) { stop(); ended.Wait() })
	http.HandleFunc("POST /read", func(out http.ResponseWriter, in *http.Request) {
		if err := t.readAll(in.Context(), in.URL.Query().Get("endpoint"), clients); err != nil {
			http.Error(out, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("POST /grow", func(out http.ResponseWriter, _ *http.Request) {
		written, err := t.grow()
		fmt.Fprintf(out, "wrote %d of %d large values, error: %v", written, growthValues, err)
	})
	fail("stopped answering: %v", http.ListenAndServe(listen, nil))
}

// warmUp raises the raft index before the clients log in. A token has that index, and restored data would soon pass a small one.
func (t *traffic) warmUp() error {
	etcd, err := clientv3.New(t.config())
	if err != nil {
		return err
	}
	defer etcd.Close()
	failures := make([]error, 50)
	var writers sync.WaitGroup
	for writer := range failures {
		writers.Go(func() {
			for n := 0; n < 40 && failures[writer] == nil; n++ {
				_, failures[writer] = etcd.Put(etcd.Ctx(), "/warm-up", "")
			}
		})
	}
	writers.Wait()
	return errors.Join(failures...)
}

// grow writes large values under new keys that are not checked, until the first error.
func (t *traffic) grow() (int, error) {
	etcd, err := clientv3.New(t.config())
	if err != nil {
		return 0, err
	}
	defer etcd.Close()
	for written := range growthValues {
		ctx, cancel := context.WithTimeout(context.Background(), attemptDeadline)
		_, err := etcd.Put(ctx, fmt.Sprintf("/growth/%d", time.Now().UnixNano()), strings.Repeat(" ", paddingBytes))
		cancel()
		if err != nil {
			return written, err
		}
	}
	return growthValues, nil
}

// runConnection works with one client object and one login. It ends when the CAs change, because applications must then restart.
// Only client 0 also starts again after each error: it reaches a new cluster while the others still use the old one.
func (t *traffic) runConnection(running context.Context, w *workload, interval time.Duration) {
	authorities, start := t.authorities(), time.Now().UnixNano()
	etcd, err := clientv3.New(t.config())
	if err != nil {
		t.append(history.Operation{Client: w.client, Kind: history.Status, Start: start}, err)
		time.Sleep(pauseAfterError)
		return
	}
	defer etcd.Close()
	lastWrite := make(chan history.Operation, 1)
	var watching sync.WaitGroup
	watching.Go(func() {
		// Client 1 does not watch: etcd's client logs in again for each new stream, which would hide a token that hangs.
		for w.client != 1 && running.Err() == nil && etcd.Ctx().Err() == nil {
			t.watch(etcd, w.client, lastWrite)
			time.Sleep(time.Second)
		}
	})
	for running.Err() == nil {
		o := history.Operation{Client: w.client, Start: time.Now().UnixNano()}
		ctx, cancel := context.WithTimeout(context.Background(), attemptDeadline)
		err := w.next(ctx, etcd, &o)
		cancel()
		t.append(o, err)
		time.Sleep(interval)
		if err != nil && w.client == 0 || !bytes.Equal(authorities, t.authorities()) {
			return
		}
	}
	lastWrite <- t.lastWrites[w.client]
	done := make(chan struct{})
	go func() { watching.Wait(); close(done) }()
	select {
	case <-done:
	case <-time.After(watchDeadline + attemptDeadline):
		// Without a cluster, etcd's client blocks in the call that opens a watch.
	}
}

// watch lists and then watches, until an error. If it stays open and misses the last write, it records an empty response for that.
func (t *traffic) watch(etcd *clientv3.Client, client int, lastWrite <-chan history.Operation) {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(etcd.Ctx()))
	defer cancel()
	listing, cancelListing := context.WithTimeout(ctx, attemptDeadline)
	listed, err := etcd.Get(listing, history.Prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	cancelListing()
	if err != nil {
		return
	}
	o := history.Operation{Client: client, Kind: history.Watch}
	noteHeader(&o, listed.Header)
	advance := func(cluster string, revision int64, events []history.KeyValue, err error) {
		o.Start, o.After, o.AfterCluster = time.Now().UnixNano(), o.Revision, o.Cluster
		o.Cluster, o.Revision, o.Found = cluster, revision, events
		t.append(o, err)
	}
	responses := etcd.Watch(ctx, history.Prefix, clientv3.WithPrefix(), clientv3.WithRev(o.Revision+1))
	var last history.Operation
	var overdue <-chan time.Time
	for o.Cluster != last.Cluster || o.Revision < last.Revision {
		select {
		case last = <-lastWrite:
			overdue = time.After(watchDeadline)
		case <-overdue:
			advance(last.Cluster, last.Revision, nil, nil)
		case response, isOpen := <-responses:
			if !isOpen {
				return
			}
			var events []history.KeyValue
			for _, event := range response.Events {
				events = append(events, keyValueOf(event.Kv))
			}
			if response.Err() != nil {
				advance("", 0, nil, response.Err())
				return
			} else if len(events) > 0 {
				advance(clusterOf(&response.Header), events[len(events)-1].Revision, events, nil)
			}
		}
	}
}

// readAll records all keys of the cluster, or of a restored one at this endpoint, which has no users.
func (t *traffic) readAll(ctx context.Context, endpoint string, client int) error {
	config := t.config()
	if endpoint != "" {
		config.Endpoints, config.Username = []string{endpoint}, ""
	}
	etcd, err := clientv3.New(config)
	if err != nil {
		return err
	}
	defer etcd.Close()
	o := history.Operation{Client: client, Kind: history.Read, Start: time.Now().UnixNano()}
	all, err := etcd.Get(ctx, history.Prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	noteHeader(&o, all.Header)
	for _, kv := range all.Kvs {
		found := keyValueOf(kv)
		if kv.Lease != 0 {
			lease, err := etcd.TimeToLive(ctx, clientv3.LeaseID(kv.Lease))
			if err != nil {
				return err
			}
			if lease.GrantedTTL != checkedLeaseSeconds {
				found.Value += " without its lease"
			}
		}
		o.Found = append(o.Found, found)
	}
	t.append(o, nil)
	return nil
}

func (t *traffic) config() clientv3.Config {
	config := clientConfig(t.endpoints)
	if t.certificates != "" {
		config.TLS = loadTLS(t.certificates)
	}
	return config
}

func (t *traffic) authorities() []byte {
	// Without TLS, there is no such file.
	content, _ := os.ReadFile(filepath.Join(t.certificates, "ca.crt"))
	return content
}

// append records an operation. One without a kind is only load.
func (t *traffic) append(o history.Operation, err error) {
	if o.Kind == "" {
		return
	}
	o.End = time.Now().UnixNano()
	if err != nil {
		o.Error = err.Error()
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if o.Wrote() {
		t.lastWrites[o.Client] = o
	}
	if err := t.record.Encode(o); err != nil {
		fail("can't write the record: %v", err)
	}
}
