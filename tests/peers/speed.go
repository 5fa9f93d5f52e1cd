package main

import (
	"fmt"
	"slices"
	"time"
)

const many = 256

var loads = []load{
	{put, 1}, {put, 16}, {put, many},
	{read, 1}, {read, 16}, {read, many},
	{join, 1}, {join, 16}, {join, 64}, {join, many}, {join, 1024},
}

func compareSpeed(here *workspace, gm *gmCluster, etcd, zooKeeper cluster, with settings) error {
	builds := []*gmCluster{gm}
	all := []cluster{gm, etcd, zooKeeper}
	if with.before != "" {
		before, err := startGm(here, with.before, variant{title: "gm, before", ignoresProfiles: true})
		if err != nil {
			return err
		}
		defer before.up.stop()
		builds, all = append(builds, before), append(all, before)
	}
	for _, each := range all {
		if err := warm(each, with.warmUp); err != nil {
			return err
		}
	}
	printHeading()
	for _, each := range loads {
		compared := slices.Clone(all)
		if each == (load{read, many}) {
			compared = append(compared, staleReads{gm})
		}
		if err := takeTurns(each, compared, with); err != nil {
			return err
		}
	}
	fmt.Println("CPU: of all three nodes, for one operation. ÷: divided by this line's, the median of all rounds.")
	likeSmallPod := variant{title: "gm, C1", firstCompilerOnly: true, ignoresProfiles: true}
	for _, each := range []variant{{title: "gm"}, likeSmallPod} {
		if err := compareCold(here, gm, each, with); err != nil {
			return err
		}
	}
	for _, each := range []variant{likeSmallPod, {title: "gm, TLS", secure: true, ignoresProfiles: true}} {
		if err := compareWarm(here, gm, each, with); err != nil {
			return err
		}
	}
	return compareBatches(builds, with)
}

// compareCold starts one more cluster, and at once compares it with the warm one.
func compareCold(here *workspace, gm *gmCluster, kind variant, with settings) error {
	puts := load{put, many}
	usual, err := puts.run(gm, 0, 5*time.Second)
	if err != nil {
		return err
	}
	started, err := startGm(here, with.gm, kind)
	if err != nil {
		return err
	}
	defer started.up.stop()
	fmt.Printf("\n%s: puts a second by %d clients, and their share of warm gm's\n", kind.title, many)
	for _, period := range []string{"first", "second", "third"} {
		found, err := puts.run(started, 0, 10*time.Second)
		if err != nil {
			return err
		}
		fmt.Printf("  %-18s %7.0f %4.0f %%\n", period+" ten seconds", found.perSecond, 100*found.perSecond/usual.perSecond)
	}
	return nil
}

// compareWarm starts one more cluster, and compares it with the warm one when it is warm too.
func compareWarm(here *workspace, gm *gmCluster, kind variant, with settings) error {
	started, err := startGm(here, with.gm, kind)
	if err != nil {
		return err
	}
	defer started.up.stop()
	if err := warm(started, with.warmUp); err != nil {
		return err
	}
	printHeading()
	for _, each := range []load{{put, many}, {read, many}, {join, many}} {
		if err := takeTurns(each, []cluster{gm, started}, with); err != nil {
			return err
		}
	}
	return nil
}

func printHeading() {
	fmt.Printf("\n%-17s %7s  %-10s %10s %8s %8s %7s %12s %11s\n",
		"", "clients", "", "per second", "p50 ms", "p99 ms", "CPU µs", "gm's rate ÷", "gm's p50 ÷")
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
	// no earlier load had batches or agents
	for _, each := range builds {
		err := untilCompiled(each, with.warmUp/4, func() error {
			_, err := joinInBatches(*each, with.gm)
			return err
		})
		if err != nil {
			return err
		}
	}
	rates := make([][]float64, len(builds))
	for range with.rounds {
		for i, each := range builds {
			rate, err := joinInBatches(*each, with.gm)
			if err != nil {
				return err
			}
			rates[i] = append(rates[i], rate)
		}
	}
	for i, each := range builds {
		fmt.Printf("  %-10s %7.0f", each.name(), median(with.rounds, func(round int) float64 { return rates[i][round] }))
		if i > 0 {
			fmt.Printf("  gm's rate ÷ this: %.2f", median(with.rounds, func(round int) float64 { return rates[0][round] / rates[i][round] }))
		}
		fmt.Println()
	}
	return nil
}

func joinInBatches(on gmCluster, launcher string) (perSecond float64, err error) {
	var report struct {
		Results [5]struct{ PerSecond float64 }
	}
	on.launcher = launcher
	tool, err := on.bench(&report, "joins", "--clients=1", "--batches=64,64,64,64", "--warm-up=0", "--seconds=2")
	if err != nil {
		return 0, err
	}
	tool.stop()
	// all but the last warm up the tool
	return report.Results[4].PerSecond, nil
}
