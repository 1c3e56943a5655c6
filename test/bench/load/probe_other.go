//go:build !linux

package main

import "errors"

func probeDisk(string, Options) (float64, error) {
	return 0, errors.New("the probe needs Linux")
}
