// Runs one test of versitygw. Usage: TEST ENDPOINT ACCESS_KEY SECRET_KEY. Without arguments, it lists the tests.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/versity/versitygw/tests/integration"
)

func main() {
	tests := integration.GetIntTests()
	if len(os.Args) == 1 {
		fmt.Println(strings.Join(slices.Sorted(maps.Keys(tests)), "\n"))
		return
	}
	conf := integration.NewS3Conf(integration.WithEndpoint(os.Args[2]), integration.WithAccess(os.Args[3]),
		integration.WithSecret(os.Args[4]), integration.WithRegion("us-east-1"))
	fmt.Printf("\nRESULT %q\n", run(tests[os.Args[1]], conf))
}

// Returns why the test failed, or an empty string.
func run(test integration.IntTest, conf *integration.S3Conf) (failure string) {
	defer func() {
		if reason := recover(); reason != nil {
			failure = fmt.Sprint("panic: ", reason)
		}
	}()
	if err := test(conf); err != nil {
		return err.Error()
	}
	return ""
}
