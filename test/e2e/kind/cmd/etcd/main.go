// Command etcd is the release that Kubernetes 1.34 expects. Debian and conda-forge only have 3.4.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
