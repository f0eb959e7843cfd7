package main

import (
	"context"
	"net"
	"testing"
	"time"
)

func dialOnce(t *testing.T, address string) dialResult {
	started := time.Now()
	etcd := &connection{now: func() int64 { return int64(time.Since(started)) }}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if conn, err := etcd.dialTCP(ctx, address); err == nil {
		conn.Close()
	}
	return etcd.takeDials()[0]
}

func TestDialRecordsTheEndOfItsLookup(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	if dial := dialOnce(t, server.Addr().String()); dial.Error != "" || dial.Resolved <= dial.Start || dial.Resolved > dial.End {
		t.Errorf("got %+v", dial)
	}
}

func TestLostQueryIsNoFailedConnection(t *testing.T) {
	silent, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	defer func(before *net.Resolver) { net.DefaultResolver = before }(net.DefaultResolver)
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp", silent.LocalAddr().String())
	}}
	if dial := dialOnce(t, "etcd.invalid:2379"); dial.Error == "" || dial.Resolved != 0 {
		t.Errorf("got %+v", dial)
	}
}
