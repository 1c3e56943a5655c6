package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

type Command struct {
	Read bool
	Key  string
	// For SET. If it is nil, the client sends the same value every time.
	Value   []byte
	Expires bool
}

// Longer than any run.
const ttlSeconds = "86400"

// Client sends commands together and waits for all replies. `rejected` has an error for each command that the server rejected, and `err` is
// any other failure.
type Client interface {
	Do(commands []Command) (rejected []error, err error)
}

type respClient struct {
	// Words of a command other than GET and SET, with the placeholders {key}, {value} and {number}, which is random.
	template   []string
	connection net.Conn
	reader     *bufio.Reader
	request    []byte
	value      []byte
	// A write only counts once the primary and a replica have synced it.
	waitsForReplica bool
}

func dialResp(address, password string, template []string, value []byte) (*respClient, error) {
	connection, err := net.DialTimeout("tcp", address, 10*time.Second)
	if err != nil {
		return nil, err
	}
	client := &respClient{template: template, connection: connection, reader: bufio.NewReaderSize(connection, 16*1024), value: value}
	if password == "" {
		return client, nil
	}
	client.append("AUTH", []byte(password))
	rejected, err := client.exchange(1)
	return client, errors.Join(append(rejected, err)...)
}

func (client *respClient) append(name string, arguments ...[]byte) {
	client.request = fmt.Appendf(client.request, "*%d\r\n$%d\r\n%s\r\n", len(arguments)+1, len(name), name)
	for _, argument := range arguments {
		client.request = append(client.request, '$')
		client.request = strconv.AppendInt(client.request, int64(len(argument)), 10)
		client.request = append(client.request, "\r\n"...)
		client.request = append(client.request, argument...)
		client.request = append(client.request, "\r\n"...)
	}
}

func (client *respClient) appendSet(command Command) {
	value := command.Value
	if value == nil {
		value = client.value
	}
	if command.Expires {
		client.append("SET", []byte(command.Key), value, []byte("EX"), []byte(ttlSeconds))
	} else {
		client.append("SET", []byte(command.Key), value)
	}
}

func (client *respClient) Do(commands []Command) ([]error, error) {
	for _, command := range commands {
		if len(client.template) > 0 {
			var arguments [][]byte
			for _, word := range client.template[1:] {
				if word == "{value}" {
					arguments = append(arguments, client.value)
				} else if word == "{number}" {
					arguments = append(arguments, strconv.AppendUint(nil, uint64(rand.Uint32()), 10))
				} else {
					arguments = append(arguments, []byte(strings.ReplaceAll(word, "{key}", command.Key)))
				}
			}
			client.append(client.template[0], arguments...)
		} else if command.Read {
			client.append("GET", []byte(command.Key))
		} else {
			client.appendSet(command)
		}
	}
	if client.waitsForReplica && slices.ContainsFunc(commands, func(command Command) bool { return !command.Read }) {
		client.append("WAITAOF", []byte("1"), []byte("1"), []byte("0"))
		return client.exchange(len(commands) + 1)
	}
	return client.exchange(len(commands))
}

func (client *respClient) exchange(replies int) (rejected []error, err error) {
	_, err = client.connection.Write(client.request)
	client.request = client.request[:0]
	for ; err == nil && replies > 0; replies-- {
		var line []byte
		if line, err = client.reader.ReadSlice('\n'); err != nil {
			break
		}
		length, _ := strconv.Atoi(string(line[1 : len(line)-2]))
		switch line[0] {
		case '-':
			rejected = append(rejected, errors.New(strings.TrimSpace(string(line))))
		case '$':
			if length < 0 {
				return rejected, fmt.Errorf("a key is missing")
			}
			_, err = io.CopyN(io.Discard, client.reader, int64(length+2))
		case '*':
			if length <= 0 {
				return rejected, fmt.Errorf("a collection is empty")
			}
			replies += length
		}
	}
	return rejected, err
}

func dialEtcd(address string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints:   []string{address},
		DialTimeout: 10 * time.Second,
		DialOptions: []grpc.DialOption{grpc.WithBlock()},
		Logger:      zap.NewNop(),
	})
}

type etcdClient struct {
	client *clientv3.Client
	value  string
}

func (client etcdClient) Do(commands []Command) (rejected []error, err error) {
	for _, command := range commands {
		if command.Read {
			var response *clientv3.GetResponse
			if response, err = client.client.Get(context.Background(), command.Key); err == nil && len(response.Kvs) == 0 {
				return rejected, fmt.Errorf("a key is missing")
			}
		} else {
			_, err = client.client.Put(context.Background(), command.Key, client.value)
		}
		if err != nil {
			rejected = append(rejected, err)
		}
	}
	return rejected, nil
}
