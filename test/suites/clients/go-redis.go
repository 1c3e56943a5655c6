// go-redis with its default settings. See test/suites/clients/run.ts for the commands that it runs.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
)

var script = redis.NewScript("redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])")

func connect() redis.UniversalClient {
	address, password := os.Getenv("HOST")+":"+os.Getenv("PORT"), os.Getenv("PASSWORD")
	if os.Getenv("MODE") == "cluster" {
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{address}, Password: password})
	}
	return redis.NewClient(&redis.Options{Addr: address, Password: password})
}

func batch(pipeline redis.Pipeliner, first, second string) func(context.Context) error {
	return func(ctx context.Context) error {
		pipeline.Incr(ctx, first)
		pipeline.Incr(ctx, second)
		_, err := pipeline.Exec(ctx)
		return err
	}
}

func main() {
	client := connect()
	tags, _ := strconv.Atoi(os.Getenv("TAGS"))
	prefixOf := func(number int) string {
		if tags == 0 {
			return os.Getenv("NAME")
		}
		return fmt.Sprintf("{%s:%d}", os.Getenv("NAME"), number%tags)
	}
	stopped := make(chan struct{})
	go func() { io.Copy(io.Discard, os.Stdin); close(stopped) }()
	var commands, written, increments, failedIncrements, stale, longestMs int
	kinds := map[string]int{}
	attempt := func(command func(context.Context) error) bool {
		began := time.Now()
		commands++
		err := command(context.Background())
		longestMs = max(longestMs, int(time.Since(began).Milliseconds()))
		if err != nil && !errors.Is(err, redis.Nil) {
			kinds[fmt.Sprintf("%.40s", err.Error())]++
		}
		return err == nil
	}
	increment := func(times int, command func(context.Context) error) {
		if attempt(command) {
			increments += times
		} else {
			failedIncrements += times
		}
	}
	for number := 1; ; number++ {
		prefix, text := prefixOf(number), strconv.Itoa(number)
		value, count := prefix+":value", prefix+":count"
		isWritten := attempt(func(ctx context.Context) error { return client.Set(ctx, value, number, 0).Err() })
		if isWritten {
			written = number
		}
		found := 0
		read := func(ctx context.Context) (err error) { found, err = client.Get(ctx, value).Int(); return }
		if attempt(read) && (isWritten || tags == 0) && found < written {
			stale++
		}
		increment(1, func(ctx context.Context) error { return client.Incr(ctx, count).Err() })
		if tags > 0 {
			left, right, other := prefix+":left", prefix+":right", prefix+":other:count"
			isSet := attempt(func(ctx context.Context) error { return client.MSet(ctx, left, text, right, text).Err() })
			var both []any
			readBoth := func(ctx context.Context) (err error) { both, err = client.MGet(ctx, left, right).Result(); return }
			if attempt(readBoth) && isSet && (both[0] != text || both[1] != text) {
				stale++
			}
			increment(2, batch(client.Pipeline(), count, prefixOf(number+1)+":count"))
			increment(2, batch(client.TxPipeline(), count, other))
			increment(2, func(ctx context.Context) error { return script.Run(ctx, client, []string{count, other}).Err() })
		}
		select {
		case <-stopped:
			json.NewEncoder(os.Stdout).Encode(map[string]any{"commands": commands, "written": written, "increments": increments,
				"failedIncrements": failedIncrements, "stale": stale, "longestMs": longestMs, "errors": kinds})
			return
		case <-time.After(5 * time.Millisecond):
		}
	}
}
