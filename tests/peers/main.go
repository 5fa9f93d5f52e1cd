// Command peers puts the same load on gm, etcd and ZooKeeper. "gm bench peers" starts it, and has its help.
//
// Each has three nodes on this machine, and clients are spread over all of them. All run at the same time and take
// turns, because a virtual machine can be twice as fast one minute later.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"go.etcd.io/etcd/etcdctl/v3/ctlv3"
	"go.etcd.io/etcd/server/v3/etcdmain"
)

var parts = []string{"speed", "members", "agents", "failover", "lock", "shards"}

type settings struct {
	gm, before, java, zooKeeper, helix string
	turn, warmUp                       time.Duration
	rounds                             int
	parts                              []string
	onlyCheck                          bool
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "etcd" {
		etcdmain.Main(os.Args[1:])
		return
	}
	if len(os.Args) > 1 && os.Args[1] == "etcdctl" {
		os.Args = os.Args[1:]
		ctlv3.MustStart()
		return
	}
	if len(os.Args) == 4 && os.Args[1] == "crowd" {
		if err := runCrowd(os.Args[2], os.Args[3]); err != nil {
			log.Fatal(err)
		}
		return
	}
	if len(os.Args) == 5 && os.Args[1] == "apiserver" {
		log.Fatal(serveKubernetes(os.Args[2], os.Args[3], os.Args[4]))
	}
	if len(os.Args) > 4 && os.Args[1] == "lone-puts" {
		if err := timeLonePuts(os.Args[2], os.Args[3], os.Args[4:]); err != nil {
			log.Fatal(err)
		}
		return
	}
	if len(os.Args) > 3 && os.Args[1] == "zookeeper-lock" {
		holdZooKeeperLock(os.Args[2], os.Args[3:])
		return
	}
	if len(os.Args) == 6 && os.Args[1] == "lease" {
		if err := (leaseContest{os.Args[2], os.Args[3]}).contend(os.Args[4], os.Args[5]); err != nil {
			log.Fatal(err)
		}
		return
	}
	with, err := parse(os.Args[1:])
	if err != nil {
		fmt.Fprintf(os.Stderr, "error: %v: see gm bench peers --help\n", err)
		os.Exit(2)
	}
	if with.onlyCheck {
		return
	}
	if err := compare(with); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func parse(arguments []string) (settings, error) {
	var with settings
	flags := flag.NewFlagSet("peers", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&with.gm, "gm", "", "the launcher")
	flags.StringVar(&with.before, "before", "", "the launcher of another build")
	flags.StringVar(&with.java, "java", "", "the Java for ZooKeeper")
	flags.StringVar(&with.zooKeeper, "zookeeper", "", "the directory of ZooKeeper's jars")
	flags.StringVar(&with.helix, "helix", "", "the directory of Helix's jars")
	flags.BoolVar(&with.onlyCheck, "check", false, "only check the arguments")
	flags.IntVar(&with.rounds, "rounds", 5, "the number of turns")
	seconds := flags.Float64("seconds", 2, "the length of a turn")
	warmUp := flags.Float64("warm-up", 900, "the most seconds of load before")
	// options may also follow a part
	for err := flags.Parse(arguments); err != nil || flags.NArg() > 0; err = flags.Parse(flags.Args()[1:]) {
		if err != nil {
			return with, err
		}
		if !slices.Contains(parts, flags.Arg(0)) {
			return with, fmt.Errorf("unknown argument %q", flags.Arg(0))
		}
		with.parts = append(with.parts, flags.Arg(0))
	}
	if with.parts == nil {
		with.parts = parts
	}
	with.turn, with.warmUp = time.Duration(*seconds*1e9), time.Duration(*warmUp*1e9)
	switch {
	case with.turn <= 0:
		return with, errors.New("--seconds must be more than 0")
	case with.rounds < 1:
		return with, errors.New("--rounds must be 1 or more")
	case with.warmUp < 0:
		return with, errors.New("--warm-up must be 0 or more")
	case with.before != "":
		if _, err := exec.LookPath(with.before); err != nil {
			return with, fmt.Errorf("--before must be the gm of another checkout, not %q", with.before)
		}
	}
	return with, nil
}

func compare(with settings) error {
	here, err := newWorkspace()
	if err != nil {
		return err
	}
	defer here.close()
	fmt.Printf("%s/%s, %d cores for all nodes and the load\n", runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
	etcd, err := startEtcd(here)
	if err != nil {
		return err
	}
	if slices.Contains(with.parts, "lock") {
		if err := compareLocks(here, etcd, with); err != nil || len(with.parts) == 1 {
			return err
		}
	}
	zooKeeper, err := startZooKeeper(here, with.java, with.zooKeeper)
	if err != nil {
		return err
	}
	speed := slices.Contains(with.parts, "speed")
	gm, err := startGm(here, with.gm, variant{title: "gm", ignoresProfiles: speed})
	if err != nil {
		return err
	}
	if speed {
		err = compareSpeed(here, gm, etcd, zooKeeper, with)
	} else {
		err = warm(gm, with.warmUp)
	}
	if err == nil && slices.Contains(with.parts, "members") {
		err = measureMembers(gm, etcd)
	}
	if err == nil && slices.Contains(with.parts, "agents") {
		err = compareAgents(gm, etcd)
	}
	if err == nil && slices.Contains(with.parts, "failover") {
		err = compareHandovers(here, gm, etcd, zooKeeper, with.rounds)
	}
	if err == nil && slices.Contains(with.parts, "failover") {
		err = compareFailover(with.rounds, gm, etcd, zooKeeper)
	}
	if err == nil && slices.Contains(with.parts, "shards") {
		err = compareShards(here, gm, zooKeeper, with)
	}
	return err
}
