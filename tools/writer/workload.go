// The requests of one client of the robustness test.
package main

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"

	"etcdoperator.dev/tools/writer/history"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	groupCount    = 8
	keysInGroup   = 4
	paddingBytes  = 1_000_000
	keptLeases    = 10
	keptRevisions = 1000
	// No lease of a checked key expires during a run.
	checkedLeaseSeconds = 7 * 24 * 3600
)

type workload struct {
	client int
	random *rand.Rand
	count  int
	// The last value that the client has read, by key.
	seen     map[string]string
	revision int64
	leases   []clientv3.LeaseID
}

// next sends a random request, and describes it and its answer in o.
func (w *workload) next(ctx context.Context, etcd *clientv3.Client, o *history.Operation) error {
	w.count++
	group := fmt.Sprint(w.random.IntN(groupCount))
	key := fmt.Sprintf("%s%s/key-%d", history.Prefix, group, w.random.IntN(keysInGroup))
	value := fmt.Sprintf("%d.%d", w.client, w.count)
	switch perMille := w.random.IntN(1000); {
	case perMille < 1:
		_, err := etcd.Compact(ctx, max(1, w.revision-keptRevisions))
		return err
	case perMille < 2:
		return put(ctx, etcd, o, group, key, value+strings.Repeat(" ", paddingBytes), 0)
	case perMille < 7:
		return putExpiring(ctx, etcd, value)
	case perMille < 50:
		return w.useLease(ctx, etcd, o, value)
	case perMille < 100:
		return deleteRange(ctx, etcd, o, group, value)
	case perMille < 200:
		return readStatus(ctx, etcd, o)
	case perMille < 400:
		return w.compareAndSwap(ctx, etcd, o, group, key, value)
	case perMille < 650:
		return put(ctx, etcd, o, group, key, value, 0)
	default:
		return w.read(ctx, etcd, o, group)
	}
}

func put(ctx context.Context, etcd *clientv3.Client, o *history.Operation, group, key, value string, lease clientv3.LeaseID) error {
	o.Kind, o.Group, o.Key, o.Value = history.Put, group, key, recordedValue([]byte(value), int64(lease))
	response, err := etcd.Put(ctx, key, value, clientv3.WithLease(lease))
	if err == nil {
		noteHeader(o, response.Header)
	}
	return err
}

// putExpiring writes keys that one revision deletes a few seconds later. They are not checked.
func putExpiring(ctx context.Context, etcd *clientv3.Client, value string) error {
	lease, err := etcd.Grant(ctx, 5)
	if err != nil {
		return err
	}
	var puts []clientv3.Op
	for n := range 128 {
		puts = append(puts, clientv3.OpPut(fmt.Sprintf("/expiring/%s/%d", value, n), value, clientv3.WithLease(lease.ID)))
	}
	_, err = etcd.Txn(ctx).Then(puts...).Commit()
	return err
}

// useLease puts a key with a new lease, or revokes the oldest one.
func (w *workload) useLease(ctx context.Context, etcd *clientv3.Client, o *history.Operation, value string) error {
	groupOf := func(lease clientv3.LeaseID) string { return fmt.Sprintf("lease-%x", lease) }
	if len(w.leases) < keptLeases {
		lease, err := etcd.Grant(ctx, checkedLeaseSeconds)
		if err != nil {
			return err
		}
		w.leases = append(w.leases, lease.ID)
		return put(ctx, etcd, o, groupOf(lease.ID), history.Prefix+groupOf(lease.ID)+"/key", value, lease.ID)
	}
	oldest := w.leases[0]
	w.leases = w.leases[1:]
	o.Kind, o.Group = history.Revoke, groupOf(oldest)
	response, err := etcd.Revoke(ctx, oldest)
	if err == nil {
		noteHeader(o, response.Header)
	}
	return err
}

func deleteRange(ctx context.Context, etcd *clientv3.Client, o *history.Operation, group, value string) error {
	o.Kind, o.Group, o.Key, o.Value = history.DeleteRange, group, history.Prefix+group+"/deleted-by", value
	response, err := etcd.Txn(ctx).Then(clientv3.OpDelete(history.Prefix+group+"/key-", clientv3.WithPrefix()), clientv3.OpPut(o.Key, value)).Commit()
	if err == nil {
		noteHeader(o, response.Header)
	}
	return err
}

func readStatus(ctx context.Context, etcd *clientv3.Client, o *history.Operation) error {
	o.Kind = history.Status
	// The client's own Status would open another connection.
	response, err := etcdserverpb.NewMaintenanceClient(etcd.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
	if err == nil {
		noteHeader(o, response.Header)
		o.RaftIndex = response.RaftIndex
	}
	return err
}

func (w *workload) compareAndSwap(ctx context.Context, etcd *clientv3.Client, o *history.Operation, group, key, value string) error {
	expected := cmp.Or(w.seen[key], "none")
	o.Kind, o.Group, o.Key, o.Value, o.Expected = history.CompareAndSwap, group, key, value, recordedValue([]byte(expected), 0)
	read := clientv3.OpGet(history.Prefix+group+"/", clientv3.WithPrefix())
	response, err := etcd.Txn(ctx).If(clientv3.Compare(clientv3.Value(key), "=", expected)).Then(read, clientv3.OpPut(key, value)).Else(read).Commit()
	if err == nil {
		o.Swapped = response.Succeeded
		w.noteRead(o, response.Header, response.Responses[0].GetResponseRange().Kvs)
	}
	return err
}

func (w *workload) read(ctx context.Context, etcd *clientv3.Client, o *history.Operation, group string) error {
	o.Kind, o.Group = history.Read, group
	response, err := etcd.Get(ctx, history.Prefix+group+"/", clientv3.WithPrefix())
	if err == nil {
		w.noteRead(o, response.Header, response.Kvs)
	}
	return err
}

func (w *workload) noteRead(o *history.Operation, header *etcdserverpb.ResponseHeader, found []*mvccpb.KeyValue) {
	noteHeader(o, header)
	w.revision = header.Revision
	for _, kv := range found {
		w.seen[string(kv.Key)] = string(kv.Value)
		o.Found = append(o.Found, keyValueOf(kv))
	}
}

func noteHeader(o *history.Operation, header *etcdserverpb.ResponseHeader) {
	o.Cluster, o.Revision = clusterOf(header), header.Revision
}

func clusterOf(header *etcdserverpb.ResponseHeader) string {
	return fmt.Sprintf("%x", header.ClusterId)
}

func keyValueOf(kv *mvccpb.KeyValue) history.KeyValue {
	return history.KeyValue{Key: string(kv.Key), Value: recordedValue(kv.Value, kv.Lease), Revision: kv.ModRevision}
}

// recordedValue includes the lease, and shortens a large value to its start and its checksum.
func recordedValue(value []byte, lease int64) string {
	if lease != 0 {
		return fmt.Sprintf("%s lease %x", value, lease)
	}
	if len(value) > 16 {
		return fmt.Sprintf("%s%x", value[:16], crc32.ChecksumIEEE(value))
	}
	return string(value)
}
