//go:build ignore

// tools.sh makes the functional tests of minio-go call maybeRun. Without an argument, the program lists its tests. With one, it runs that test.
package main

import (
	"fmt"
	"os"
)

func maybeRun(name string, test func()) {
	if len(os.Args) == 1 {
		fmt.Println(name)
	} else if os.Args[1] == name {
		test()
		fmt.Println("FINISHED")
	}
}
