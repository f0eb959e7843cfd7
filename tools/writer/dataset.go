// A large data set for benchmarks. Each key, value and lease follows from its number, so a comparison needs no record.
package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// With this mix, three million keys take 8 GB in pages of 4 KiB. Values of the average size would leave a third of each page empty.
	batchKeys, largePerBatch = 50, 28
	largeBytes, smallBytes   = 3900, 400

	keysPerLease  = 30
	leaseSeconds  = 7 * 24 * 3600
	batchDeadline = 2 * time.Minute
)

func keyOf(n int) string { return fmt.Sprintf("/data/%09d/namespaces/default/objects/name", n) }

// valueOf compresses to a quarter.
func valueOf(n int) string {
	size := smallBytes
	if n%batchKeys < largePerBatch {
		size = largeBytes
	}
	value, random := make([]byte, size), rand.NewPCG(uint64(n), 0)
	for at := 0; at < size/4; at += 8 {
		binary.LittleEndian.PutUint64(value[at:], random.Uint64())
	}
	return string(value)
}

func leaseOf(n int) int64 {
	if n%keysPerLease != 0 {
		return 0
	}
	return int64(n + 1)
}

func fillBatch(ctx context.Context, etcd *clientv3.Client, from, to int) error {
	var puts []clientv3.Op
	for n := from; n < to; n++ {
		if id := leaseOf(n); id != 0 {
			if _, err := clientv3.RetryLeaseClient(etcd).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: id, TTL: leaseSeconds}); err != nil {
				return err
			}
		}
		puts = append(puts, clientv3.OpPut(keyOf(n), valueOf(n), clientv3.WithLease(clientv3.LeaseID(leaseOf(n)))))
	}
	_, err := etcd.Txn(ctx).Then(puts...).Commit()
	return err
}

// burstBatch makes one revision for each number.
func burstBatch(ctx context.Context, etcd *clientv3.Client, from, to int) error {
	value := valueOf(0)[:1000]
	for n := from; n < to; n++ {
		if _, err := etcd.Put(ctx, fmt.Sprintf("/burst/%d", n%1000), value); err != nil {
			return err
		}
	}
	return nil
}

func compareBatch(ctx context.Context, etcd *clientv3.Client, from, to int) error {
	found, err := etcd.Get(ctx, keyOf(from), clientv3.WithRange(keyOf(to)))
	if err != nil {
		return err
	}
	if len(found.Kvs) != to-from {
		return fmt.Errorf("%d of %d keys exist", len(found.Kvs), to-from)
	}
	for index, kv := range found.Kvs {
		if n := from + index; string(kv.Key) != keyOf(n) || string(kv.Value) != valueOf(n) || kv.Lease != leaseOf(n) {
			return fmt.Errorf("%s differs", keyOf(n))
		}
		if kv.Lease == 0 {
			continue
		}
		lease, err := etcd.TimeToLive(ctx, clientv3.LeaseID(kv.Lease))
		if err != nil {
			return err
		}
		if lease.GrantedTTL != leaseSeconds {
			return fmt.Errorf("the lease of %s has a TTL of %d s", kv.Key, lease.GrantedTTL)
		}
	}
	return nil
}

// eachBatch works on the batches concurrently, prints each tenth of its progress, and exits at the first error.
func eachBatch(endpoints []string, keys, clients int, work func(context.Context, *clientv3.Client, int, int) error) {
	// Not `dial`: its keepalive gives up a member that is only busy.
	etcd, err := clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: secure})
	if err != nil {
		fail("%v", err)
	}
	// A read waits until the Service leads to a member. A lease grant does not.
	ctx, cancel := context.WithTimeout(context.Background(), batchDeadline)
	defer cancel()
	if _, err := etcd.Get(ctx, keyOf(0)); err != nil {
		fail("%v", err)
	}
	var taken atomic.Int64
	next := func() int { return int(taken.Add(batchKeys)) - batchKeys }
	var workers sync.WaitGroup
	for range clients {
		workers.Go(func() {
			for from := next(); from < keys; from = next() {
				to := min(from+batchKeys, keys)
				ctx, cancel := context.WithTimeout(context.Background(), batchDeadline)
				if err := work(ctx, etcd, from, to); err != nil {
					fail("from %s: %v", keyOf(from), err)
				}
				cancel()
				if to*10/keys > from*10/keys {
					fmt.Printf("  %d of %d keys\n", to, keys)
				}
			}
		})
	}
	workers.Wait()
}
