package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"syscall"
	"time"
)

const (
	// noWriterAfter is how long a trial waits for the next writer: more than two leases.
	noWriterAfter = 35 * time.Second

	// watched is how long a trial goes on after the next writer's start: longer than a slow writer needs to shut down.
	watched = 10 * time.Second

	drains = 101
)

// fault is one thing that happens to the first of three copies of tests/writer.
type fault struct {
	title, writer string
	leaseSeconds  int
	cause         func(*copies) error

	checked, needsRoot bool
}

var faults = []fault{
	{title: "writer killed", writer: "plain", leaseSeconds: 15, cause: toWriter(syscall.SIGKILL)},
	{title: "SIGTERM to the agent", writer: "plain", leaseSeconds: 15, cause: toAgent(syscall.SIGTERM)},
	{title: "agent killed", writer: "plain", leaseSeconds: 15, cause: toAgent(syscall.SIGKILL)},
	{title: "everything killed", writer: "plain", leaseSeconds: 15, cause: (*copies).killLeader},
	{title: "cut off", writer: "plain", leaseSeconds: 15, cause: (*copies).cutOff, needsRoot: true},
	{title: "cut off, slow writer", writer: "slow", leaseSeconds: 15, cause: (*copies).cutOff, needsRoot: true},
	{title: "the same, lease of 3 s", writer: "slow", leaseSeconds: 3, cause: (*copies).cutOff, needsRoot: true},
	{title: "agent killed, slow writer, 3 s", writer: "slow", leaseSeconds: 3, cause: toAgent(syscall.SIGKILL)},
	{title: "drained", writer: "plain", leaseSeconds: 15, cause: (*copies).drain},
	{title: "agent frozen", writer: "plain", leaseSeconds: 15, cause: toAgent(syscall.SIGSTOP)},
	{title: "shell killed, its child lives", writer: "shell", leaseSeconds: 15, cause: toWriter(syscall.SIGKILL)},
	{title: "everything paused, continued", writer: "plain", leaseSeconds: 15, cause: (*copies).pauseLeader},
	{title: "writer frozen", writer: "plain", leaseSeconds: 15, cause: toWriter(syscall.SIGSTOP), checked: true},
}

func toAgent(signal syscall.Signal) func(*copies) error {
	return func(c *copies) error { return c.agents[0].Process.Signal(signal) }
}

func toWriter(signal syscall.Signal) func(*copies) error {
	return func(c *copies) error { return syscall.Kill(c.first.pid, signal) }
}

// outcome is what the journal shows after a fault.
type outcome struct {
	seconds   float64 // until the next writer's first line; infinite if there is none
	lateLines int     // of the old writer, after that line
	endless   bool    // the old writer was still writing at the end
	spoiled   bool    // the machine was so busy that the lock moved before the fault
}

func compareLocks(here *workspace, etcd *etcdCluster, with settings) error {
	cluster, err := startGm(here, with.gm, variant{title: "gm", firstCompilerOnly: true, fast: true})
	if err != nil {
		return err
	}
	defer cluster.up.stop()
	locks := []lock{gmLock{cluster}, etcdLock{etcd}}
	if err := timeDrains(here, gmLock{cluster}, with); err != nil {
		return err
	}
	possible := slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return f.needsRoot && os.Geteuid() != 0 })
	outcomes := make([][]outcome, len(possible)*len(locks))
	for round := range with.rounds {
		found, err := tryFaults(here, possible, locks, round, with)
		if err != nil {
			return err
		}
		for trial := range found {
			if !found[trial].spoiled {
				outcomes[trial] = append(outcomes[trial], found[trial])
			}
		}
	}
	fmt.Println("\nfrom a fault of the leader to the next writer: median (longest), and the rounds with two writers")
	fmt.Printf("  %-32s %-46s %s\n", "", "gm join --while-leader", "etcdctl lock")
	for row, each := range possible {
		fmt.Printf("  %-32s %-46s %s\n", each.title, summary(outcomes[2*row]), summary(outcomes[2*row+1]))
	}
	if len(possible) < len(faults) {
		fmt.Println("  only root can cut a member off")
	}
	return nil
}

// tryFaults runs each fault with each lock, side by side, but causes them only when all processes have started.
func tryFaults(here *workspace, tried []fault, locks []lock, round int, with settings) ([]outcome, error) {
	var trials []*copies
	for row, each := range tried {
		for column, by := range locks {
			started, err := startCopies(here, by, fmt.Sprintf("lock-%d-%d-%d", round, row, column), each, 3, with)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", each.title, err)
			}
			defer started.end()
			trials = append(trials, started)
		}
	}
	outcomes := make([]outcome, len(trials))
	return outcomes, inParallel(len(trials), func(trial int) (err error) {
		// both renew a lease three times in its length; each round meets another point between two renewals
		c := trials[trial]
		interval := time.Duration(c.leaseSeconds) * time.Second / 3
		due := c.first.at.Add(interval * time.Duration(2*round+1) / time.Duration(2*with.rounds))
		for earliest := time.Now().Add(2 * time.Second); due.Before(earliest); {
			due = due.Add(interval)
		}
		time.Sleep(time.Until(due))
		outcomes[trial], err = c.suffer()
		return err
	})
}

func summary(outcomes []outcome) string {
	if len(outcomes) == 0 {
		return "the machine was too busy"
	}
	seconds := func(round int) float64 { return outcomes[round].seconds }
	longest, overlaps, lateLines, endless := 0.0, 0, 0, false
	for _, each := range outcomes {
		longest, lateLines, endless = max(longest, each.seconds), max(lateLines, each.lateLines), endless || each.endless
		overlaps += min(1, each.lateLines)
	}
	text := fmt.Sprintf("%.2f s (%.2f s)", median(len(outcomes), seconds), longest)
	if math.IsInf(longest, 1) {
		text = fmt.Sprintf("none in %v", noWriterAfter)
	}
	text += fmt.Sprintf(", %d of %d", overlaps, len(outcomes))
	switch {
	case endless:
		return text + ", without end"
	case overlaps > 0:
		return fmt.Sprintf("%s, up to %d lines", text, lateLines)
	}
	return text
}

// timeDrains drains two members in turn, and measures from the request to the first line of the other one's writer.
func timeDrains(here *workspace, gm gmLock, with settings) error {
	pair, err := startCopies(here, gm, "drains", fault{writer: "plain", leaseSeconds: 15}, 2, with)
	if err != nil {
		return err
	}
	defer pair.end()
	var millis []float64
	for leader, token := 0, pair.first.token; len(millis) < drains; leader = 1 - leader {
		// for the other member to stand again, and the writer to finish its start
		time.Sleep(300 * time.Millisecond)
		sent := time.Now()
		if err := gm.setDrained(pair.name, leader, true); err != nil {
			return err
		}
		next, found := pair.journal.awaitWriter(token, noWriterAfter)
		if !found {
			return fmt.Errorf("no writer started after drain %d", len(millis)+1)
		}
		millis, token = append(millis, next.at.Sub(sent).Seconds()*1e3), next.token
		if err := gm.setDrained(pair.name, leader, false); err != nil {
			return err
		}
	}
	slices.Sort(millis)
	fmt.Printf("\nfrom the request to drain to the next writer, %d times\n  median %.0f ms, 90 %% within %.0f ms, longest %.0f ms, late lines: %d\n",
		drains, millis[drains/2], millis[drains*9/10], millis[drains-1], len(pair.journal.lateLines()))
	return nil
}
