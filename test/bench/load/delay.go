package main

import (
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// delayLinks forwards each LISTEN address to its TARGET. All bytes arrive `delay` later, in both directions. After SIGUSR1,
// nothing arrives. SIGUSR2 ends that, and closes the connections that have lost bytes.
func delayLinks(links []string, delay time.Duration) error {
	failed := make(chan error)
	go followSignals()
	for _, link := range links {
		listen, target, _ := strings.Cut(link, "=")
		listener, err := net.Listen("tcp", listen)
		if err != nil {
			return err
		}
		go func() {
			for {
				from, err := listener.Accept()
				if err != nil {
					failed <- err
					return
				}
				to, err := net.Dial("tcp", target)
				if err != nil {
					from.Close()
					continue
				}
				go forward(from, to, delay)
				go forward(to, from, delay)
			}
		}()
	}
	return <-failed
}

// Nil while the links work. Otherwise a channel that is closed when they work again.
var outage atomic.Pointer[chan struct{}]

func followSignals() {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGUSR1, syscall.SIGUSR2)
	for each := range signals {
		if each == syscall.SIGUSR1 {
			ended := make(chan struct{})
			outage.CompareAndSwap(nil, &ended)
		} else if ended := outage.Swap(nil); ended != nil {
			close(*ended)
		}
	}
}

type chunk struct {
	due   time.Time
	bytes []byte
}

// Go rounds a time.Sleep up to whole milliseconds, which would more than double a round trip of 1 ms.
func sleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		duration := syscall.NsecToTimespec(int64(left))
		_ = syscall.Nanosleep(&duration, nil)
	}
}

func forward(from io.ReadCloser, to io.WriteCloser, delay time.Duration) {
	// Enough chunks for a fast link; a full queue slows the sender as a full window of TCP would.
	chunks := make(chan chunk, 4096)
	go func() {
		defer to.Close()
		for each := range chunks {
			sleepUntil(each.due)
			if ended := outage.Load(); ended != nil {
				<-*ended
				to.Close()
			}
			if _, err := to.Write(each.bytes); err != nil {
				from.Close()
			}
		}
	}()
	defer close(chunks)
	buffer := make([]byte, 64*1024)
	for {
		count, err := from.Read(buffer)
		if count > 0 {
			chunks <- chunk{time.Now().Add(delay), append([]byte(nil), buffer[:count]...)}
		}
		if err != nil {
			return
		}
	}
}
