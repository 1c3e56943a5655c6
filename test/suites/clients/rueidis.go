package main

import (
	"context"
	"time"

	"github.com/redis/rueidis"
)

// rueidis with its default settings. It finds out by itself whether a port is for cluster clients.
func connectRueidis(mode mode) commands {
	options := rueidis.ClientOption{InitAddress: []string{mode.address}, Password: password}
	if mode.topology == "sentinel" {
		options.Sentinel.MasterSet = "mymaster"
	}
	if mode.reads == "replicas" {
		options.SendToReplicas = func(command rueidis.Completed) bool { return command.IsReadOnly() }
	}
	client, err := rueidis.NewClient(options)
	if err != nil {
		panic(mode.name + ": " + err.Error())
	}
	ctx := context.Background()
	return commands{
		set: func(key, value string) error {
			return client.Do(ctx, client.B().Set().Key(key).Value(value).Build()).Error()
		},
		get: func(key string) (value string, err error) {
			if mode.reads == "cache" {
				value, err = client.DoCache(ctx, client.B().Get().Key(key).Cache(), time.Hour).ToString()
			} else {
				value, err = client.Do(ctx, client.B().Get().Key(key).Build()).ToString()
			}
			if rueidis.IsRedisNil(err) {
				return "", nil
			}
			return value, err
		},
		incr: func(key string) error { return client.Do(ctx, client.B().Incr().Key(key).Build()).Error() },
	}
}
