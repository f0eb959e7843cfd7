// Writing: N clients, each with its own connection, put unique values under unique keys at a steady rate and record every attempt.
package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const (
	attemptDeadline = 2 * time.Second
	// Not to turn a refused connection into thousands of attempts.
	pauseAfterError = 100 * time.Millisecond
)

type progress struct {
	Acknowledged int `json:"acknowledged"`
	Maybe        int `json:"maybe"`
	LongestGap   gap `json:"longestGap"`
}

type writer struct {
	endpoints []string
	first     header
	record    *recorder

	mutex        sync.Mutex
	acknowledged int
	maybe        int
	gaps         gapMeter

	cancel context.CancelFunc
	ended  sync.WaitGroup
}

func startWriter(endpoints []string, path string, clients, rate int) (*writer, error) {
	w := &writer{endpoints: endpoints, first: header{Started: time.Now(), Prefix: "/writer/" + rand.Text()[:10] + "/"}}
	var err error
	if w.record, err = newRecorder(path, w.first); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	w.cancel = cancel
	for client := range clients {
		w.ended.Go(func() { w.runClient(ctx, client, time.Second*time.Duration(clients)/time.Duration(rate)) })
	}
	return w, nil
}

// stop lets each attempt under way end by itself, so that none is cut off without a line.
func (w *writer) stop() progress {
	w.cancel()
	w.ended.Wait()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return progress{w.acknowledged, w.maybe, w.gaps.longest(w.first.Started)}
}

func (w *writer) progress() progress {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	soFar := w.gaps
	soFar.until(w.now())
	return progress{w.acknowledged, w.maybe, soFar.longest(w.first.Started)}
}

func (w *writer) runClient(ctx context.Context, client int, interval time.Duration) {
	etcd := &connection{endpoints: w.endpoints, now: w.now}
	if startAddresses != nil {
		etcd.startAddress = startAddresses[client]
	}
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for n := 0; ; n++ {
		select {
		case <-ctx.Done():
			etcd.close()
			return
		case <-tick.C:
		}
		err := w.attempt(etcd, client, n)
		if connects == "each" || connects == "after-timeout" && errors.Is(err, context.DeadlineExceeded) {
			// The Pod behind this connection may be gone without a word: a new connection reaches another.
			etcd.close()
		}
		if err != nil {
			time.Sleep(pauseAfterError)
		}
	}
}

func (w *writer) attempt(etcd *connection, client, n int) error {
	one := attempt{Client: client, Key: fmt.Sprintf("%s%d/%08d", w.first.Prefix, client, n), Value: rand.Text(), Start: w.now()}
	// Not of the client's context: an attempt that was begun is waited for.
	ctx, cancel := context.WithTimeout(context.Background(), attemptDeadline)
	answer, err := etcd.put(ctx, one.Key, one.Value)
	cancel()
	one.End = w.now()
	one.Dialing = etcd.pendingDials.Load() > 0
	one.Dials = etcd.takeDials()
	if err == nil {
		one.Revision = answer.Header.Revision
		etcd.hasWritten.Store(true)
	} else {
		one.Maybe = err.Error()
	}
	if err := w.record.append(one); err != nil {
		fail("can't write the record: %v", err)
	}
	w.count(one)
	return err
}

func (w *writer) count(one attempt) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if one.Revision == 0 {
		w.maybe++
		w.gaps.until(one.End)
		return
	}
	w.acknowledged++
	w.gaps.acknowledged(one.End)
}

func (w *writer) now() int64 { return int64(time.Since(w.first.Started)) }

// connection opens with its first use: with a user, opening is a call that can fail.
type connection struct {
	endpoints []string
	client    *clientv3.Client
	// If set, it replaces the endpoints until a write is acknowledged.
	startAddress string
	hasWritten   atomic.Bool

	// The clock of the record. Without one, dials are not recorded.
	now   func() int64
	mutex sync.Mutex
	dials []dialResult

	pendingDials atomic.Int32
}

// dialTCP records each dial, and lets a client of a Service begin on a chosen member.
func (c *connection) dialTCP(ctx context.Context, address string) (net.Conn, error) {
	if c.startAddress != "" && !c.hasWritten.Load() {
		address = c.startAddress
	}
	c.pendingDials.Add(1)
	defer c.pendingDials.Add(-1)
	result := dialResult{Start: c.now()}
	var resolved atomic.Int64
	// Go calls Control between the lookup and the connection, once for each address that it tries.
	dialer := net.Dialer{Control: func(string, string, syscall.RawConn) error {
		resolved.CompareAndSwap(0, c.now())
		return nil
	}}
	if connects == "each" {
		dialer.LocalAddr = &net.TCPAddr{Port: nextSourcePort()}
	}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	result.Resolved = resolved.Load()
	result.End = c.now()
	if err != nil {
		result.Error = err.Error()
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.dials = append(c.dials, result)
	return conn, err
}

var sourcePortsUsed atomic.Int64

// nextSourcePort counts through the ports below the ephemeral range. The kernel would use a port again within a minute,
// while conntrack can keep the entry of a closed connection for five: it then sends the new one to the same Pod, even
// if that is gone.
func nextSourcePort() int {
	const first, count = 10_000, 22_000
	return first + int(sourcePortsUsed.Add(1)%count)
}

// takeDials returns the dials that have ended since the last call.
func (c *connection) takeDials() []dialResult {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	dials := c.dials
	c.dials = nil
	return dials
}

func (c *connection) open() (err error) {
	if c.client == nil {
		config := clientConfig(c.endpoints)
		if c.now != nil {
			config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(c.dialTCP))
		}
		c.client, err = clientv3.New(config)
	}
	return err
}

func (c *connection) put(ctx context.Context, key, value string) (*clientv3.PutResponse, error) {
	if err := c.open(); err != nil {
		return nil, err
	}
	return c.client.Put(ctx, key, value)
}

func (c *connection) close() {
	if c.client != nil {
		c.client.Close()
		c.client = nil
	}
}

// See the usage. Without a username, nobody logs in.
var connects, username, password string

// See --start-at in the usage.
var startAddresses []string

// Absent: only http. The client reads its certificate again for each connection.
var secure *tls.Config

func loadTLS(folder string) *tls.Config {
	file := func(name string) string { return filepath.Join(folder, name) }
	info := transport.TLSInfo{CertFile: file("tls.crt"), KeyFile: file("tls.key"), TrustedCAFile: file("ca.crt")}
	config, err := info.ClientConfig()
	if err != nil {
		fail("certificates in %s: %v", folder, err)
	}
	return config
}

func dial(endpoints []string) (*clientv3.Client, error) {
	return clientv3.New(clientConfig(endpoints))
}

func clientConfig(endpoints []string) clientv3.Config {
	var loginDeadline time.Duration
	if username != "" {
		loginDeadline = attemptDeadline
	}
	return clientv3.Config{
		Username:    username,
		Password:    password,
		DialTimeout: loginDeadline,
		Endpoints:   endpoints,
		TLS:         secure,
		Logger:      zap.NewNop(),
		// The server cuts off who pings more often than every 5 s.
		DialKeepAliveTime:    5 * time.Second,
		DialKeepAliveTimeout: 2 * time.Second,
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: attemptDeadline,
		})},
	}
}

func fail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, "writer: "+format+"\n", values...)
	os.Exit(2)
}
