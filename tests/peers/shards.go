package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"
)

const (
	shardCount  = 200
	workerCount = 10

	// settledAfter is longer than the time for which gm keeps a new member as a spare.
	settledAfter = 18 * time.Second
)

// crew is the workers of one system, the oldest first.
type crew struct {
	here    *workspace
	command func(id string) *exec.Cmd
	owners  *owners
	workers []*worker
	started int
}

type worker struct {
	*process
	number int
	ready  chan struct{}
}

// scenarios keep the size of the crew, taken together. In a roll-out, + starts a worker and - ends the oldest.
var scenarios = []struct {
	title string
	run   func(*crew) error
}{
	{"a worker joins", steps("+")},
	{"a worker leaves", steps("-")},
	{"a worker is frozen for 60 s", (*crew).freeze},
	{"roll-out with one surge pod", steps(strings.Repeat("+ - ", workerCount))},
	{"roll-out of a Deployment", steps("-- +++++ ----- +++++ ---")},
	{"roll-out of a StatefulSet", steps(strings.Repeat("- + ", workerCount))},
	{"kill -9", (*crew).kill},
}

// compareShards puts the same workers under gm and under Helix, one system after the other.
func compareShards(here *workspace, gm *gmCluster, zooKeeper *zooKeeperCluster, with settings) error {
	home := filepath.Dir(with.gm)
	classes := strings.Join([]string{here.directory, filepath.Join(home, "libs/protocol/target/classes"), filepath.Join(with.helix, "*")}, ":")
	compile := exec.Command(with.java+"c", "-proc:none", "-cp", classes, "-d", here.directory, filepath.Join(home, "tests/peers/Sharder.java"))
	if output, err := compile.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	sharder := func(option string, arguments ...string) []string {
		return append([]string{with.java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", option, "-cp", classes, "Sharder", strconv.Itoa(shardCount)}, arguments...)
	}
	fmt.Printf("\n%d shards on %d workers; times are the longest of any shard, to about 10 ms\n", shardCount, workerCount)
	if err := gm.send(0, fasthttp.MethodPut, namespace+"groups/sharded/shards", fmt.Appendf(nil, `{"count":%d}`, shardCount), nil); err != nil {
		return err
	}
	err := runScenarios(here, "gm, 5 s x 3", func(id string) *exec.Cmd {
		command := gmContest{gmCluster: gm}.command("sharded", id, "elsewhere")
		command.Args = slices.Concat(command.Args, []string{"--listen", address(freePorts(1)), "--"}, sharder("--enable-native-access=ALL-UNNAMED", "gm"))
		return command
	})
	servers := strings.Join(zooKeeper.addresses[:], ",")
	for _, seconds := range []int{30, 15} {
		helix := func(role, id string) *exec.Cmd {
			words := sharder(fmt.Sprintf("-Dzk.session.timeout=%d000", seconds), role, servers, fmt.Sprint("sharded", seconds), id, filepath.Join(here.directory, "helix.lock"))
			return exec.Command(words[0], words[1:]...)
		}
		if err != nil {
			return err
		}
		controller := &crew{here: here, owners: newOwners(0), command: func(id string) *exec.Cmd { return helix("controller", id) }}
		if err = steps("+")(controller); err == nil {
			err = runScenarios(here, fmt.Sprintf("Helix, session %d s", seconds), func(id string) *exec.Cmd { return helix("helix", id) })
		}
		controller.end()
	}
	return err
}

func runScenarios(here *workspace, title string, command func(id string) *exec.Cmd) error {
	workers := &crew{here: here, command: command, owners: newOwners(shardCount)}
	defer workers.end()
	if _, err := workers.measure(steps(strings.Repeat("+", workerCount))); err != nil {
		return fmt.Errorf("%s: %w", title, err)
	}
	fmt.Printf("%-30s %6s %10s %12s %12s   %s\n", title, "moves", "per shard", "no owner", "two owners", "shards of each worker afterwards")
	for _, each := range scenarios {
		found, err := workers.measure(each.run)
		if err != nil {
			return fmt.Errorf("%s, %s: %w", title, each.title, err)
		}
		fmt.Printf("  %-28s %6d %10.2f %10.2f s %10.2f s   %v\n", each.title, found.moves, float64(found.moves)/shardCount, found.gap.Seconds(), found.overlap.Seconds(), workers.shares())
	}
	return nil
}

func (c *crew) measure(scenario func(*crew) error) (tally, error) {
	if err := scenario(c); err != nil {
		return tally{}, err
	}
	found, settled := c.owners.settle(settledAfter, 3*time.Minute)
	if !settled {
		return found, errors.New("the shards do not settle")
	}
	return found, nil
}

// steps runs each word at once, and the next one a second after it is done.
func steps(words string) func(*crew) error {
	return func(c *crew) error {
		for word := range strings.FieldsSeq(words) {
			var awaited []chan struct{}
			for _, step := range word {
				if step == '-' {
					_ = c.workers[0].Process.Signal(syscall.SIGTERM)
					awaited, c.workers = append(awaited, c.workers[0].ended), c.workers[1:]
				} else if err := c.start(); err != nil {
					return err
				} else {
					awaited = append(awaited, c.workers[len(c.workers)-1].ready)
				}
			}
			for _, done := range awaited {
				select {
				case <-done:
				case <-time.After(2 * time.Minute):
					return errors.New("a worker does not start, or does not end")
				}
			}
			time.Sleep(time.Second)
		}
		return nil
	}
}

func (c *crew) start() error {
	output, input, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	c.started++
	command := c.command(fmt.Sprint("worker_", c.started))
	// a group of its own, so that a signal reaches an agent together with its command
	command.Stdout, command.SysProcAttr = input, &syscall.SysProcAttr{Setpgid: true}
	started, err := c.here.start(command)
	if err != nil {
		return err
	}
	added := &worker{started, c.started, make(chan struct{})}
	c.workers = append(c.workers, added)
	go added.follow(output, c.owners)
	return nil
}

func (w *worker) follow(output *os.File, all *owners) {
	defer output.Close()
	defer all.set(w.number, nil)
	isReady := false
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if shards, found := strings.CutPrefix(lines.Text(), "owns "); found {
			owned := map[int]bool{}
			for word := range strings.FieldsSeq(shards) {
				shard, _ := strconv.Atoi(word)
				owned[shard] = true
			}
			all.set(w.number, owned)
			if !isReady {
				isReady = true
				close(w.ready)
			}
		}
	}
}

func (c *crew) strike(victim *worker, signal syscall.Signal) error {
	err := syscall.Kill(-victim.Process.Pid, signal)
	c.owners.set(victim.number, nil)
	return err
}

func (c *crew) shares() (counts []int) {
	for _, each := range c.workers {
		counts = append(counts, c.owners.countOf(each.number))
	}
	return counts
}

// fullest is the victim of faults, because the loss of a worker without shards would measure nothing.
func (c *crew) fullest() *worker {
	shares := c.shares()
	return c.workers[slices.Index(shares, slices.Max(shares))]
}

func (c *crew) freeze() error {
	victim := c.fullest()
	err := c.strike(victim, syscall.SIGSTOP)
	time.Sleep(time.Minute)
	return errors.Join(err, syscall.Kill(-victim.Process.Pid, syscall.SIGCONT))
}

func (c *crew) kill() error { return c.strike(c.fullest(), syscall.SIGKILL) }

func (c *crew) end() {
	for _, each := range c.workers {
		_ = c.strike(each, syscall.SIGKILL)
	}
}
