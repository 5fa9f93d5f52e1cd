package main

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os/exec"
	"slices"
	"syscall"
	"time"
)

// column is one way to elect a leader, with one lease.
type column struct {
	title   string
	cluster cluster
	contest contest
}

// loss is what happens to the leader.
type loss struct {
	title  string
	signal syscall.Signal

	// withNode chooses the node that freezes at the same time, given the Raft leader; nil for none
	withNode func(raftLeader int) int
}

var losses = []loss{
	{"ends", syscall.SIGTERM, nil},
	{"is killed", syscall.SIGKILL, nil},
	{"freezes", syscall.SIGSTOP, nil},
	{"is lost with a follower", syscall.SIGSTOP, func(raftLeader int) int { return (raftLeader + 1) % nodes }},
	{"is lost with the nodes' leader", syscall.SIGSTOP, func(raftLeader int) int { return raftLeader }},
}

// compareHandovers measures from a fault of an elected leader until the next one knows that it leads.
func compareHandovers(here *workspace, gm *gmCluster, etcd *etcdCluster, zooKeeper *zooKeeperCluster, rounds int) error {
	columns := []column{
		{"etcd, TTL 15 s", etcd, etcdContest{etcd, 15}},
		{"gm, 5 s x 3", gm, gmContest{gm, 5000, 3}},
		{"ZooKeeper, 4 s", zooKeeper, zooKeeperContest{zooKeeper}},
		{"gm, 1 s x 3", gm, gmContest{gm, 1000, 3}},
		{"etcd, TTL 2 s", etcd, etcdContest{etcd, 2}},
		{"gm, 100 ms x 4", gm, gmContest{gm, 100, 4}},
	}
	switch lease, server, err := startAPIServer(here, etcd); {
	case err == nil:
		defer server.stop() // its watches and writes would load etcd in the later parts
		columns = slices.Insert(columns, 0, column{"Lease, 15 s", etcd, lease})
	case errors.Is(err, exec.ErrNotFound):
		fmt.Println("\nto measure a Kubernetes Lease too, put kube-apiserver into PATH")
	default:
		return err
	}
	fastest := len(columns) - 1
	fmt.Printf("\nfrom a fault of the elected leader until the next one knows that it leads; medians of %d\n%-31s", rounds, "the leader")
	for _, each := range columns {
		fmt.Printf("%16s", each.title)
	}
	fmt.Println("   ratio of the last two")
	for row, fault := range losses {
		seconds := make([][]float64, rounds)
		for round := range rounds {
			var err error
			if seconds[round], err = handOver(here, columns, fault, fmt.Sprintf("h%d-%d", row, round), 8*time.Second); err != nil {
				return fmt.Errorf("the leader %s: %w", fault.title, err)
			}
		}
		of := func(column int) float64 {
			return median(rounds, func(round int) float64 { return seconds[round][column] })
		}
		fmt.Printf("%-31s", fault.title)
		for column := range columns {
			fmt.Printf("%14.3f s", of(column))
		}
		fmt.Printf("   %.2f\n", of(fastest)/of(fastest-1))
		for column, each := range columns {
			if failed := len(slices.DeleteFunc(slices.Clone(seconds), func(round []float64) bool { return !math.IsInf(round[column], 1) })); failed > 0 {
				fmt.Printf("  %s: nobody led after %v in %d of %d rounds\n", each.title, longestHandover, failed, rounds)
			}
		}
	}
	var many []float64
	for round := range 20 * rounds {
		seconds, err := handOver(here, columns[fastest:], losses[2], fmt.Sprint("many-", round), 300*time.Millisecond)
		if err != nil {
			return err
		}
		many = append(many, seconds[0])
	}
	slices.Sort(many)
	fmt.Printf("%s, %d frozen leaders: median %.3f s, p99 %.3f s, at most %.3f s\n",
		columns[fastest].title, len(many), many[len(many)/2], many[(len(many)*99-1)/100], many[len(many)-1])
	return nil
}

// handOver runs one round for all columns at once, and returns their seconds. A random part of the rest spreads the
// fault over the time between two heartbeats.
func handOver(here *workspace, columns []column, fault loss, name string, rest time.Duration) ([]float64, error) {
	lostNode := map[cluster]int{}
	pairs := make([][2]*contender, len(columns))
	for i, each := range columns {
		if _, chosen := lostNode[each.cluster]; !chosen && fault.withNode != nil {
			raftLeader, err := leaderOf(each.cluster)
			if err != nil {
				return nil, err
			}
			lostNode[each.cluster] = fault.withNode(raftLeader)
		}
		pair, err := startPair(here, each.contest, fmt.Sprint(name, "-", i), lostNode[each.cluster])
		for _, started := range pair {
			if started != nil {
				defer started.kill()
			}
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", each.title, err)
		}
		pairs[i] = pair
	}
	time.Sleep(rest + rand.N(rest*5/8))
	for of, node := range lostNode {
		pid := of.pids()[node]
		_ = syscall.Kill(pid, syscall.SIGSTOP)
		defer func() { _ = syscall.Kill(pid, syscall.SIGCONT); time.Sleep(pauseAfterNode); _ = await(of) }()
	}
	struck := make([]time.Time, len(columns))
	for i, pair := range pairs {
		struck[i] = time.Now()
		_ = pair[0].Process.Signal(fault.signal)
		if fault.withNode == nil && i < len(pairs)-1 {
			// so that they don't compete for the processors
			time.Sleep(700 * time.Millisecond)
		}
	}
	seconds := make([]float64, len(columns))
	for i, pair := range pairs {
		at, leads := pair[1].awaitLead(max(time.Millisecond, time.Until(struck[i].Add(longestHandover))))
		if leads && at.Before(struck[i]) {
			return nil, errors.New(columns[i].title + ": the next one led too early")
		}
		seconds[i] = math.Inf(1)
		if leads {
			seconds[i] = at.Sub(struck[i]).Seconds()
		}
	}
	return seconds, nil
}

// longestHandover is how long a round waits. A contender whose node is frozen may never lead.
const longestHandover = 30 * time.Second

// pauseAfterNode is for each cluster. gm gives a node that keeps returning no members for 35 s.
const pauseAfterNode = 13 * time.Second

// startPair starts a leader on the machine of a node, and the next one elsewhere.
func startPair(here *workspace, of contest, name string, node int) (pair [2]*contender, err error) {
	if err := of.prepare(name); err != nil {
		return pair, err
	}
	commands := []*exec.Cmd{of.command(name, "first", fmt.Sprint("node-", node+1)), of.command(name, "next", "elsewhere")}
	if pair[0], err = startContender(here, commands[0], of.leadingPrefix(name)); err != nil {
		return pair, err
	}
	if _, leads := pair[0].awaitLead(time.Minute); !leads {
		return pair, errors.New("nobody leads: " + commands[0].String())
	}
	if pair[1], err = startContender(here, commands[1], of.leadingPrefix(name)); err != nil {
		return pair, err
	}
	return pair, retry(func() error {
		if count, err := of.contenders(name); err != nil || count != 2 {
			return errors.Join(fmt.Errorf("%s has %d of 2 contenders", name, count), err)
		}
		return nil
	})
}
