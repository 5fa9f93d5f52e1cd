package main

import (
	"fmt"
	"os"
	"slices"
	"time"
)

const many = 256

var loads = []load{
	{put, 1}, {put, 16}, {put, many},
	{read, 1}, {read, 16}, {read, many},
	{join, 1}, {join, 16}, {join, 64}, {join, many}, {join, 1024},
}

// compareSpeed expects that gm has only just started.
func compareSpeed(here *workspace, gm *gmCluster, etcd, zooKeeper cluster, with settings) error {
	fmt.Printf("\nputs a second by %d clients, in the first, second and third ten seconds after the start\n", many)
	if err := measureStart(gm); err != nil {
		return err
	}
	builds := []*gmCluster{gm}
	all := []cluster{gm, etcd, zooKeeper}
	if with.before != "" {
		before, err := startGm(here, "gm, before", with.before, false)
		if err != nil {
			return err
		}
		defer before.up.stop()
		if err := measureStart(before); err != nil {
			return err
		}
		builds, all = append(builds, before), append(all, before)
	}
	secure, err := startGm(here, "gm, TLS", with.gm, true)
	if err != nil {
		return err
	}
	defer secure.up.stop()
	if err := measureStart(secure); err != nil {
		return err
	}
	for _, each := range slices.Concat(all, []cluster{secure}) {
		lasting := with.warmUp
		switch each {
		case etcd:
			lasting = min(lasting, 3*time.Second)
		case zooKeeper:
			lasting /= 2
		}
		if err := warm(each, lasting); err != nil {
			return err
		}
	}
	fmt.Printf("\n%-17s %7s  %-10s %10s %8s %8s %7s %12s %11s\n",
		"", "clients", "", "per second", "p50 ms", "p99 ms", "CPU µs", "gm's rate ÷", "gm's p50 ÷")
	for _, each := range loads {
		compared := slices.Clone(all)
		if each.clients == many {
			compared = append(compared, secure)
		}
		if each == (load{read, many}) {
			compared = append(compared, staleReads{gm})
		}
		if err := takeTurns(each, compared, with); err != nil {
			return err
		}
	}
	fmt.Println("CPU: of all three nodes, for one operation. ÷: divided by this line's, the median of all rounds.")
	return compareBatches(builds, with)
}

func measureStart(of cluster) error {
	fmt.Printf("  %-10s", of.name())
	defer fmt.Println()
	for range 3 {
		found, err := load{put, many}.run(of, 0, 10*time.Second)
		if err != nil {
			return err
		}
		fmt.Printf(" %7.0f", found.perSecond)
	}
	return nil
}

// warm creates the keys, and spends the same time on each kind of load, so that Java compiles the code for all.
func warm(of cluster, lasting time.Duration) error {
	fmt.Fprintf(os.Stderr, "warming up %s for %.0f s…\n", of.name(), lasting.Seconds())
	if err := inParallel(many+nodes, func(client int) error { return of.put(client, key(client)) }); err != nil {
		return fmt.Errorf("%s: %w", of.name(), err)
	}
	kinds := []load{{join, many}, {read, many}, {put, many}, {join, 16}, {put, 16}, {put, nodes}}
	for _, kind := range kinds {
		if _, err := kind.run(of, 0, lasting/time.Duration(len(kinds))); err != nil {
			return err
		}
	}
	return nil
}

// takeTurns prints a line for each cluster, and compares the first with it.
func takeTurns(work load, clusters []cluster, with settings) error {
	figures := make([][]figure, len(clusters))
	// round 0 opens the connections, and does not count
	for round := range 1 + with.rounds {
		for i, each := range clusters {
			leader, err := leaderOf(each)
			if err != nil {
				return err
			}
			found, err := work.run(each, (leader+round)%nodes, with.turn)
			if err != nil {
				return err
			}
			if round > 0 {
				figures[i] = append(figures[i], found)
			}
		}
	}
	title := fmt.Sprintf("%-17s %7d", work.operation, work.clients)
	for i, own := range figures {
		fmt.Printf("%25s  %-10s %10.0f %8.2f %8.1f %7.0f", title, clusters[i].name(),
			median(with.rounds, func(round int) float64 { return own[round].perSecond }),
			median(with.rounds, func(round int) float64 { return own[round].p50Millis }),
			median(with.rounds, func(round int) float64 { return own[round].p99Millis }),
			median(with.rounds, func(round int) float64 { return own[round].cpuMicros }))
		if i > 0 {
			fmt.Printf(" %12.2f %11.2f",
				median(with.rounds, func(round int) float64 { return figures[0][round].perSecond / own[round].perSecond }),
				median(with.rounds, func(round int) float64 { return figures[0][round].p50Millis / own[round].p50Millis }))
		}
		fmt.Println()
		title = ""
	}
	return nil
}

// compareBatches uses gm bench, which answers the heartbeats of the members that it joins. All builds get the first one's.
func compareBatches(builds []*gmCluster, with settings) error {
	fmt.Println("\njoins a second, 64 in each request, by 16 clients")
	rates := make([][]float64, len(builds))
	// no earlier load had batches or agents, so the first rounds only warm up the nodes
	const warming = 2
	for round := range warming + with.rounds {
		for i, each := range builds {
			var report struct {
				Results [3]struct{ PerSecond float64 }
			}
			measured := *each
			measured.launcher = with.gm
			tool, err := measured.bench(&report, "joins", "--clients=1", "--batches=64,64", "--warm-up=0", "--seconds=2")
			if err != nil {
				return err
			}
			tool.stop()
			if round >= warming {
				// the single joins and the first batches warm up the tool
				rates[i] = append(rates[i], report.Results[2].PerSecond)
			}
		}
	}
	for i, each := range builds {
		fmt.Printf("  %-10s %7.0f\n", each.name(), median(with.rounds, func(round int) float64 { return rates[i][round] }))
	}
	return nil
}
