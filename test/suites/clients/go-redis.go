package main

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

func newGoRedis(mode mode, usesReplicas bool) redis.UniversalClient {
	seeds := []string{mode.address}
	switch mode.topology {
	case "cluster":
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: seeds, Password: password, ReadOnly: usesReplicas})
	case "sentinel":
		return redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName: "mymaster", SentinelAddrs: seeds, Password: password, ReplicaOnly: usesReplicas})
	}
	return redis.NewClient(&redis.Options{Addr: mode.address, Password: password})
}

// go-redis with its default settings.
func connectGoRedis(mode mode) commands {
	ctx, client := context.Background(), newGoRedis(mode, false)
	reader := client
	if mode.reads == "replicas" {
		reader = newGoRedis(mode, true)
	}
	script := redis.NewScript("redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])")
	batch := func(begin func() redis.Pipeliner) func(string, string) error {
		return func(first, second string) error {
			pipeline := begin()
			pipeline.Incr(ctx, first)
			pipeline.Incr(ctx, second)
			_, err := pipeline.Exec(ctx)
			return err
		}
	}
	return commands{
		set: func(key, value string) error { return client.Set(ctx, key, value, 0).Err() },
		get: func(key string) (string, error) {
			value, err := reader.Get(ctx, key).Result()
			if errors.Is(err, redis.Nil) {
				return "", nil
			}
			return value, err
		},
		incr:        func(key string) error { return client.Incr(ctx, key).Err() },
		mset:        func(first, second, value string) error { return client.MSet(ctx, first, value, second, value).Err() },
		mget:        func(first, second string) ([]any, error) { return client.MGet(ctx, first, second).Result() },
		pipeline:    batch(client.Pipeline),
		transaction: batch(client.TxPipeline),
		script:      func(first, second string) error { return script.Run(ctx, client, []string{first, second}).Err() },
	}
}
