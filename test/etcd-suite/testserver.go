// Package testserver replaces k8s.io/apiserver/pkg/storage/etcd3/testserver. Each test gets a new cluster from kubernetes.ts.
package testserver

import (
	"bufio"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

// NewTestConfig returns settings that RunEtcd ignores. The tests only use them to get progress notifications sooner.
func NewTestConfig(testing.TB) *embed.Config {
	return embed.NewConfig()
}

// RunEtcd returns a client of a new cluster, which runs for as long as the connection to CLUSTER_STARTER is open.
func RunEtcd(t testing.TB, _ *embed.Config) *kubernetes.Client {
	t.Helper()
	starter, err := net.Dial("tcp", os.Getenv("CLUSTER_STARTER"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { starter.Close() })
	endpoints, err := bufio.NewReader(starter).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	client, err := kubernetes.New(clientv3.Config{Endpoints: strings.Fields(endpoints), DialTimeout: 10 * time.Second, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	client.KV = storagetesting.NewKVRecorder(client.KV)
	client.Kubernetes = storagetesting.NewKubernetesRecorder(client.Kubernetes)
	return client
}
