//go:build linux

package main

import (
	"errors"
	"math/rand"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const probeFileBytes = 64 << 20

// probeDisk reads and writes in turn at random places of a new file, past the kernel's cache. It returns the operations per second.
func probeDisk(path string, options Options) (float64, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|syscall.O_DIRECT, 0o600)
	if err != nil {
		return 0, err
	}
	defer os.Remove(path)
	defer file.Close()
	// Direct I/O needs aligned memory.
	memory, err := syscall.Mmap(-1, 0, probeFileBytes, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		return 0, err
	}
	// A hole would be read without the disk.
	if _, err := file.Write(memory); err != nil {
		return 0, err
	}
	var waiting sync.WaitGroup
	var operations atomic.Int64
	errs := make([]error, options.Depth)
	start := time.Now()
	for index := range options.Depth {
		waiting.Go(func() {
			block := memory[index*options.ValueBytes:][:options.ValueBytes]
			for errs[index] == nil && time.Since(start) < options.Duration {
				transfer := file.ReadAt
				if operations.Add(1)%2 == 0 {
					transfer = file.WriteAt
				}
				_, errs[index] = transfer(block, int64(rand.Intn(probeFileBytes/len(block))*len(block)))
			}
		})
	}
	waiting.Wait()
	return float64(operations.Load()) / time.Since(start).Seconds(), errors.Join(errs...)
}
