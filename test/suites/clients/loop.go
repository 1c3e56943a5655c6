// The commands that each Go client runs. The argument names the library. See measure.ts.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

type mode struct{ name, topology, reads, address string }

type commands struct {
	set func(key, value string) error
	// A missing key has an empty value.
	get  func(key string) (string, error)
	incr func(key string) error
	// The others are only called with TAGS. The last three increment both keys.
	mset                          func(first, second, value string) error
	mget                          func(first, second string) ([]any, error)
	pipeline, transaction, script func(first, second string) error
}

var (
	password  = os.Getenv("PASSWORD")
	modes     = strings.Fields(os.Getenv("MODES"))
	isStopped atomic.Bool
)

func main() {
	connect := map[string]func(mode) commands{"go-redis": connectGoRedis, "rueidis": connectRueidis}[os.Args[1]]
	reports := make(chan map[string]any)
	for _, word := range modes {
		name, port, _ := strings.Cut(word, ":")
		topology, reads, _ := strings.Cut(name, "+")
		mode := mode{name, topology, reads, os.Getenv("HOST") + ":" + port}
		go func() { reports <- loop(mode, connect(mode)) }()
	}
	io.Copy(io.Discard, os.Stdin)
	isStopped.Store(true)
	for range modes {
		json.NewEncoder(os.Stdout).Encode(<-reports)
	}
}

func loop(mode mode, client commands) map[string]any {
	name, seen := os.Getenv("NAME")+":"+mode.name, ""
	tags, _ := strconv.Atoi(os.Getenv("TAGS"))
	prefixOf := func(number int) string {
		if tags == 0 {
			return name
		}
		return fmt.Sprintf("{%s:%d}", name, number%tags)
	}
	var commands, written, increments, failedIncrements, stale, longestMs int
	kinds := map[string]int{}
	attempt := func(command func() error) bool {
		began := time.Now()
		commands++
		err := command()
		longestMs = max(longestMs, int(time.Since(began).Milliseconds()))
		if err != nil {
			kinds[fmt.Sprintf("%.40s", err.Error())]++
		}
		return err == nil
	}
	read := func(key string) (value string) {
		attempt(func() (err error) { value, err = client.get(key); return })
		return value
	}
	increment := func(times int, command func() error) {
		if attempt(command) {
			increments += times
		} else {
			failedIncrements += times
		}
	}
	for number := 1; !isStopped.Load(); number++ {
		prefix, text := prefixOf(number), strconv.Itoa(number)
		value, count := prefix+":value", prefix+":count"
		isWritten := attempt(func() error { return client.set(value, text) })
		if isWritten {
			written = number
		}
		if mode.reads != "cache" {
			if found, err := strconv.Atoi(read(value)); err == nil && (isWritten || tags == 0) && found < written {
				stale++
			}
		}
		increment(1, func() error { return client.incr(count) })
		if tags > 0 {
			left, right, other := prefix+":left", prefix+":right", prefix+":other:count"
			isSet := attempt(func() error { return client.mset(left, right, text) })
			var both []any
			readBoth := func() (err error) { both, err = client.mget(left, right); return }
			if attempt(readBoth) && isSet && (both[0] != text || both[1] != text) {
				stale++
			}
			increment(2, func() error { return client.pipeline(count, prefixOf(number+1)+":count") })
			increment(2, func() error { return client.transaction(count, other) })
			increment(2, func() error { return client.script(count, other) })
		} else if signal := read(name + ":signal"); signal != "" && signal != seen {
			if attempt(func() error { return client.set(name+":seen", signal) }) {
				seen = signal
			}
		}
		time.Sleep(time.Duration(5*len(modes)) * time.Millisecond)
	}
	return map[string]any{"mode": mode.name, "commands": commands, "written": written, "increments": increments,
		"failedIncrements": failedIncrements, "stale": stale, "longestMs": longestMs, "errors": kinds}
}
