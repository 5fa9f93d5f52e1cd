// The application of LibraryFaultsIT, in Go. Worker.java describes its arguments and files.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"groupmembership"
)

const step = 100 * time.Millisecond

var (
	directory, member = os.Args[1], os.Args[2]
	journal           *os.File
)

// nowMillis reads CLOCK_MONOTONIC, whose value Go's time package does not reveal.
func nowMillis() int64 {
	const clockMonotonic = 1
	var now syscall.Timespec
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0)
	return now.Nano() / 1e6
}

func record(at int64, state, work string, token, began int64) {
	fmt.Fprintln(journal, at, state, member, os.Getpid(), work, token, began)
}

func setting(work, name string) int64 {
	text, _ := os.ReadFile(fmt.Sprintf("%s/%s.%s.%s", directory, member, work, name))
	millis, _ := strconv.ParseInt(string(text), 10, 64)
	return millis
}

func run(work string, term *groupmembership.Term) error {
	began := nowMillis()
	for at := began; term.Valid(); at = nowMillis() {
		state, timeout := "working", setting(work, "fails")
		if timeout > 0 {
			state = "failing"
		}
		record(at, state, work, term.Token, began)
		if timeout > 0 && at-began >= timeout {
			return fmt.Errorf("%s has failed", work)
		}
		term.Sleep(step)
	}
	for stopsAt := nowMillis() + setting(work, "slow"); nowMillis() < stopsAt; time.Sleep(step) {
		record(nowMillis(), "stopping", work, term.Token, began)
	}
	record(nowMillis(), "stopped", work, term.Token, began)
	return nil
}

func hold(ctx context.Context, name string) error {
	if name == "shards" {
		return new(groupmembership.Shards).Run(ctx, func(_ context.Context, term *groupmembership.Term) error {
			return run(fmt.Sprint("shard-", term.Shard), term)
		})
	}
	lease := &groupmembership.Lease{Job: name}
	if name == "lead" {
		lease.Job = fmt.Sprint("lead-", os.Getpid())
	}
	return lease.Run(ctx, func(_ context.Context, term *groupmembership.Term) error { return run(name, term) })
}

func main() {
	var err error
	if journal, err = os.OpenFile(directory+"/journal", os.O_WRONLY|os.O_APPEND, 0); err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var holders sync.WaitGroup
	for name := range strings.SplitSeq(os.Args[3], ",") {
		holders.Go(func() {
			if err := hold(ctx, name); err != nil {
				log.Print(err)
			}
		})
	}
	record(nowMillis(), "ready", "-", 0, 0)
	holders.Wait()
}
