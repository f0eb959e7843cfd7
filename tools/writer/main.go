// The recording writer: writes to etcd while something is done to it, and tells afterwards whether an acknowledged write was lost.
// It stands on etcd's own client and shares no code with the operator.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"etcdoperator.dev/tools/writer/history"
)

const usage = `writer run    --endpoints URL,... --record FILE [--clients 4] [--rate 200] [--listen ADDRESS] [--tls FOLDER] [--user NAME:PASSWORD] [--connect WHEN]
writer verify --endpoints URL,... --record FILE [--deadline 15s] [--tls FOLDER] [--user NAME:PASSWORD]
writer fill|compare|burst --endpoints URL,... --keys N [--clients 4] [--tls FOLDER]
writer traffic --endpoints URL,... --record FILE --listen ADDRESS [--seed N] [--clients 4] [--rate 200] [--tls FOLDER] [--user NAME:PASSWORD]
writer check FOLDER

fill    writes the data set of the benchmarks. compare reads it, and fails if a key, value or lease differs.
burst   writes N revisions of 1 kB each, as fast as it can.
run     puts unique values under unique keys and records every attempt until it is told to end (SIGTERM); then prints a summary.
        --listen (host:port or unix:PATH) answers GET /progress, GET /record, POST /stop, POST /verify?endpoints=URL,...
traffic runs the clients of the robustness test. --listen answers GET /progress, GET /record, POST /stop, POST /read[?endpoint=URL].
check   judges record.jsonl of these clients, with claims.json, and prints the violations.
--tls   a folder with tls.crt, tls.key and ca.crt, for https endpoints.
--connect  when a client opens a connection. after-timeout (default): when an attempt got no answer. once: never again, so that only
        etcd's client does. each: for each attempt.
--start-at  HOST:PORT,... for run: one client for each. It connects there until its first write, and later to the endpoints.
verify  asks each endpoint by itself. Exit 0: all is there; 1: something was lost or contradicts; 2: a member could not be asked.
`

func main() {
	if len(os.Args) < 2 {
		fail("%s", usage)
	}
	if os.Args[1] == "check" && len(os.Args) == 3 {
		report, err := history.CheckFolder(os.Args[2])
		if err != nil {
			fail("%v", err)
		}
		print(report)
		return
	}
	flags := flag.NewFlagSet(os.Args[1], flag.ExitOnError)
	flags.Usage = func() { fmt.Fprint(os.Stderr, usage) }
	endpoints := flags.String("endpoints", "", "client URLs, separated by commas")
	path := flags.String("record", "", "file of the record")
	clients := flags.Int("clients", 4, "clients that write at the same time")
	keys := flags.Int("keys", 0, "size of the data set")
	seed := flags.Uint64("seed", 1, "of the traffic")
	rate := flags.Int("rate", 200, "attempts per second, of all clients together")
	listen := flags.String("listen", "", "where to answer: host:port or unix:PATH")
	deadline := flags.Duration("deadline", 15*time.Second, "for each member to catch up")
	certificates := flags.String("tls", "", "folder with tls.crt, tls.key and ca.crt")
	user := flags.String("user", "", "NAME:PASSWORD of a user of etcd")
	flags.StringVar(&connects, "connect", "after-timeout", "after-timeout, once or each")
	flags.Func("start-at", "the first address of each client, separated by commas", func(list string) error {
		startAddresses = strings.Split(list, ",")
		return nil
	})
	_ = flags.Parse(os.Args[2:])
	if startAddresses != nil {
		*clients = len(startAddresses)
	}
	username, password, _ = strings.Cut(*user, ":")
	if *certificates != "" {
		secure = loadTLS(*certificates)
	}
	if *endpoints == "" || (*path == "" && *keys < 1) || *clients < 1 || *rate < 1 || !slices.Contains([]string{"after-timeout", "once", "each"}, connects) {
		fail("%s", usage)
	}
	switch os.Args[1] {
	case "run":
		run(strings.Split(*endpoints, ","), *path, *clients, *rate, *listen)
	case "traffic":
		t := &traffic{endpoints: strings.Split(*endpoints, ","), certificates: *certificates, seed: *seed}
		t.run(*path, *clients, *rate, *listen)
	case "fill":
		eachBatch(strings.Split(*endpoints, ","), *keys, *clients, fillBatch)
	case "compare":
		eachBatch(strings.Split(*endpoints, ","), *keys, *clients, compareBatch)
	case "burst":
		eachBatch(strings.Split(*endpoints, ","), *keys, *clients, burstBatch)
	case "verify":
		report, err := verify(*path, strings.Split(*endpoints, ","), *deadline)
		if err != nil {
			fail("%v", err)
		}
		print(report)
		os.Exit(report.exitCode())
	default:
		fail("%s", usage)
	}
}

func run(endpoints []string, path string, clients, rate int, listen string) {
	writer, err := startWriter(endpoints, path, clients, rate)
	if err != nil {
		fail("can't start the record: %v", err)
	}
	if listen != "" {
		serve(listen, writer, path)
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	<-signals
	print(writer.stop())
}

func print(value any) {
	text, err := json.Marshal(value)
	if err != nil {
		fail("%v", err)
	}
	fmt.Println(string(text))
}
