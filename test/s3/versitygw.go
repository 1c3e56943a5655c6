//go:build ignore

// Runs those tests of versitygw whose names match an expression. Usage: ENDPOINT ACCESS_KEY SECRET_KEY EXPRESSION
package main

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/versity/versitygw/tests/integration"
)

func main() {
	conf := integration.NewS3Conf(integration.WithEndpoint(os.Args[1]), integration.WithAccess(os.Args[2]),
		integration.WithSecret(os.Args[3]), integration.WithRegion("us-east-1"))
	tests, selected := integration.GetIntTests(), regexp.MustCompile(os.Args[4])
	for _, name := range slices.Sorted(maps.Keys(tests)) {
		if selected.MatchString(name) {
			fmt.Printf("\nRESULT %s %q\n", name, run(tests[name], conf))
		}
	}
}

// Returns why the test has failed, or nothing.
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
