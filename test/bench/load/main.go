// Generates the load for `make bench`. It can also back up etcd, slow down links and measure a disk.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

func main() {
	if len(os.Args) < 2 {
		fail(fmt.Errorf("usage: load run|backup|delay|probe FLAGS"))
	}
	var options Options
	flags := flag.NewFlagSet(os.Args[1], flag.ExitOnError)
	flags.StringVar(&options.Protocol, "protocol", "resp", "resp or etcd")
	addresses := flags.String("addresses", "", "HOST:PORT of the servers, separated by commas; connections are spread over them")
	flags.StringVar(&options.Password, "password", "", "password for resp")
	flags.IntVar(&options.Connections, "connections", 1, "connections")
	flags.IntVar(&options.Depth, "depth", 1, "operations in flight on each connection")
	flags.StringVar(&options.Operation, "operation", "set", "set, get, mixed (80% reads), alternate, new (set new keys with a TTL), or fill (set every key once)")
	flags.StringVar(&options.Command, "command", "", "another command for resp, such as 'LPUSH list {value}'; {key} is a random key")
	flags.BoolVar(&options.WaitsForReplica, "wait-for-replica", false, "for resp: send WAITAOF 1 1 0 after the writes of each pipeline")
	flags.IntVar(&options.ValueBytes, "value-bytes", 256, "size of a value")
	flags.BoolVar(&options.HasSessions, "sessions", false, "for resp: keys have random names, and values are JSON of about 300 bytes")
	flags.IntVar(&options.Keys, "keys", 10_000, "keys, chosen at random")
	flags.Int64Var(&options.Seed, "seed", 0, "selects the sequence of keys")
	flags.Float64Var(&options.Rate, "rate", 0, "operations per second; 0 is as many as possible")
	flags.DurationVar(&options.Pause, "pause", 0, "time between a reply and the next operation")
	flags.DurationVar(&options.WarmUp, "warm-up", 500*time.Millisecond, "time before the measurement")
	flags.DurationVar(&options.Duration, "duration", time.Second, "time of the measurement")
	processes := flags.String("processes", "", "IDs of the server processes whose CPU time is measured, separated by commas")
	links := flags.String("links", "", "for delay: LISTEN=TARGET addresses, separated by commas")
	delay := flags.Duration("delay", 0, "for delay: in each direction")
	file := flags.String("file", "", "for probe: a new file, which gets -depth operations of -value-bytes at once")
	_ = flags.Parse(os.Args[2:])
	options.Addresses = strings.Split(*addresses, ",")
	if *processes != "" {
		options.Processes = strings.Split(*processes, ",")
	}

	switch os.Args[1] {
	case "run":
		result, err := run(options)
		fail(err)
		fail(json.NewEncoder(os.Stdout).Encode(result))
	case "backup":
		client, err := dialEtcd(options.Addresses[0])
		fail(err)
		backup, err := client.Snapshot(context.Background())
		fail(err)
		_, err = io.Copy(io.Discard, backup)
		fail(err)
	case "delay":
		fail(delayLinks(strings.Split(*links, ","), *delay))
	case "probe":
		perSecond, err := probeDisk(*file, options)
		fail(err)
		fmt.Println(perSecond)
	default:
		fail(fmt.Errorf("unknown command %q", os.Args[1]))
	}
}

func fail(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}
