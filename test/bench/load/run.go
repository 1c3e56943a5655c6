package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type Options struct {
	Protocol, Password, Operation, Command string
	Addresses, Processes                   []string
	Connections, Depth, ValueBytes, Keys   int
	Seed                                   int64
	Rate                                   float64
	WarmUp, Duration, Pause                time.Duration
	WaitsForReplica, HasSessions           bool
}

type Result struct {
	Operations int `json:"operations"`
	Rejected   int `json:"rejected"`
	// The server's reason for one of them.
	Rejection string  `json:"rejection"`
	Seconds   float64 `json:"seconds"`
	// The longest time without any reply.
	PauseSeconds float64 `json:"pauseSeconds"`
	// One for each server.
	CPUSeconds []float64 `json:"cpuSeconds"`
	// Of all operations that were in flight during the measurement, so that a long pause at its end counts too. Bucket i counts those that took
	// between 1.02^i and 1.02^(i+1) µs.
	Latencies []int `json:"latencies"`
	// Of the keys and values that a fill with sessions has written.
	SessionBytes int64 `json:"sessionBytes,omitempty"`
}

const (
	buckets      = 1_000
	fillTriesMax = 100
	fillPause    = 200 * time.Millisecond
)

type worker struct {
	client    Client
	random    *rand.Rand
	commands  []Command
	latencies [buckets]int32
	completed int
	rejected  int
	rejection string
}

// Pauses is the longest time between two replies to any worker.
type pauses struct{ last, longest atomic.Int64 }

func (pauses *pauses) reply(at time.Duration) {
	gap := int64(at) - pauses.last.Swap(int64(at))
	for longest := pauses.longest.Load(); gap > longest && !pauses.longest.CompareAndSwap(longest, gap); {
		longest = pauses.longest.Load()
	}
}

func run(options Options) (*Result, error) {
	workers, err := connect(options)
	if err != nil {
		return nil, err
	}
	if options.Operation == "fill" {
		result := &Result{}
		return result, fill(options, workers, &result.SessionBytes)
	}
	var waiting sync.WaitGroup
	var pauses pauses
	errs := make(chan error, len(workers))
	begin := time.Now().Add(options.WarmUp)
	pauses.last.Store(0)
	for index, each := range workers {
		waiting.Add(1)
		go func() {
			defer waiting.Done()
			errs <- each.run(options, begin, float64(index)/float64(len(workers)), len(workers), &pauses)
		}()
	}
	time.Sleep(time.Until(begin))
	before := cpuSeconds(options.Processes)
	time.Sleep(time.Until(begin.Add(options.Duration)))
	pauses.reply(options.Duration)
	result := &Result{Seconds: options.Duration.Seconds(), CPUSeconds: cpuSeconds(options.Processes), Latencies: make([]int, buckets)}
	for at, seconds := range before {
		result.CPUSeconds[at] -= seconds
	}
	result.PauseSeconds = time.Duration(pauses.longest.Load()).Seconds()
	waiting.Wait()
	for range workers {
		if err := <-errs; err != nil {
			return nil, err
		}
	}
	for _, each := range workers {
		result.Operations += each.completed
		result.Rejected += each.rejected
		result.Rejection = cmp.Or(result.Rejection, each.rejection)
		for bucket, count := range each.latencies {
			result.Latencies[bucket] += int(count)
		}
	}
	return result, nil
}

// Connect opens all connections. Over RESP, one worker sends `Depth` commands together. etcd's protocol has no such pipeline, so `Depth`
// workers share a connection.
func connect(options Options) ([]*worker, error) {
	// Random, because Redis compresses its snapshots, and would write almost nothing for a repeated letter.
	value := make([]byte, options.ValueBytes)
	rand.New(rand.NewSource(0)).Read(value)
	var workers []*worker
	add := func(client Client, depth int) {
		random := rand.New(rand.NewSource(options.Seed<<20 + int64(len(workers))))
		workers = append(workers, &worker{client: client, random: random, commands: make([]Command, depth)})
	}
	for index := range options.Connections {
		address := options.Addresses[index%len(options.Addresses)]
		if options.Protocol == "resp" {
			client, err := dialResp(address, options.Password, strings.Fields(options.Command), value)
			if err != nil {
				return nil, err
			}
			client.waitsForReplica = options.WaitsForReplica
			add(client, options.Depth)
			continue
		}
		client, err := dialEtcd(address)
		if err != nil {
			return nil, err
		}
		for range options.Depth {
			add(etcdClient{client, string(value)}, 1)
		}
	}
	return workers, nil
}

func (worker *worker) run(options Options, begin time.Time, phase float64, workers int, pauses *pauses) error {
	end := begin.Add(options.Duration)
	var interval time.Duration
	if options.Rate > 0 {
		interval = time.Duration(float64(workers*len(worker.commands)) / options.Rate * float64(time.Second))
	}
	next := time.Now().Add(time.Duration(phase * float64(interval)))
	for batch := 0; ; batch++ {
		time.Sleep(options.Pause)
		start := time.Now()
		if interval > 0 {
			if start.Before(next) {
				// Timers are up to 1 ms late, which is not the server's fault.
				time.Sleep(next.Sub(start))
				start = time.Now()
			} else {
				// The last reply came too late to send this command on time. Its waiting time counts from when it was due.
				start = next
			}
			next = next.Add(interval)
		}
		if !start.Before(end) {
			return nil
		}
		for index := range worker.commands {
			worker.commands[index] = options.command(worker.random.Intn(options.Keys), worker.reads(options.Operation, batch+index))
		}
		rejected, err := worker.client.Do(worker.commands)
		if err != nil {
			return err
		}
		done := time.Now()
		if done.Before(begin) {
			continue
		}
		succeeded := len(worker.commands) - len(rejected)
		microseconds := max(1, float64(done.Sub(start))/float64(time.Microsecond))
		worker.latencies[min(buckets-1, int(math.Log(microseconds)/math.Log(1.02)))] += int32(succeeded)
		if done.Before(end) {
			worker.completed += succeeded
			pauses.reply(done.Sub(begin))
		}
		if len(rejected) > 0 {
			worker.rejected += len(rejected)
			worker.rejection = rejected[0].Error()
		}
	}
}

func (worker *worker) reads(operation string, index int) bool {
	switch operation {
	case "get":
		return true
	case "mixed":
		return worker.random.Intn(100) < 80
	case "alternate":
		return index%2 == 1
	}
	return false
}

func (options Options) command(number int, isRead bool) Command {
	command := Command{Read: isRead, Expires: options.Operation == "new"}
	if command.Expires {
		// Not from the seed, which would repeat the keys if two systems share their servers.
		number = options.Keys + rand.Intn(1<<62)
	}
	command.Key = options.key(number)
	if options.HasSessions && !isRead {
		command.Value = randomSession()
	}
	return command
}

// Values of different sizes have their own keys, so that a read always returns the size that its case names.
func (options Options) key(number int) string {
	if options.HasSessions {
		return sessionKey(number)
	}
	return fmt.Sprintf("%d bytes:%08d", options.ValueBytes, number)
}

func fill(options Options, workers []*worker, sessionBytes *int64) error {
	var next atomic.Int64
	errs := make(chan error, len(workers))
	for _, each := range workers {
		go func() {
			for {
				end := int(next.Add(int64(len(each.commands))))
				var commands []Command
				for number := end - len(each.commands); number < min(end, options.Keys); number++ {
					command := options.command(number, false)
					commands = append(commands, command)
					if options.HasSessions {
						atomic.AddInt64(sessionBytes, int64(len(command.Key)+len(command.Value)))
					}
				}
				if len(commands) == 0 {
					errs <- nil
					return
				}
				rejected, err := each.client.Do(commands)
				// Loading takes minutes, so an election must not end it.
				for try := 1; options.HasSessions && err == nil && len(rejected) > 0 && try < fillTriesMax; try++ {
					time.Sleep(fillPause)
					rejected, err = each.client.Do(commands)
				}
				if err = errors.Join(append(rejected, err)...); err != nil {
					errs <- err
					return
				}
			}
		}()
	}
	for range workers {
		if err := <-errs; err != nil {
			return err
		}
	}
	return nil
}

// cpuSeconds counts user and system time, including ended child processes such as those that write Redis' snapshots.
func cpuSeconds(processes []string) []float64 {
	seconds := make([]float64, len(processes))
	for at, process := range processes {
		text, err := os.ReadFile("/proc/" + process + "/stat")
		if err != nil {
			continue
		}
		fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
		for _, field := range fields[11:15] {
			ticks, _ := strconv.Atoi(field)
			seconds[at] += float64(ticks) / 100
		}
	}
	return seconds
}
