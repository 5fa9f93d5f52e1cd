package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
)

// copies are agents that want to run the same writer under one lock. The first one has it.
type copies struct {
	fault
	here    *workspace
	lock    lock
	name    string
	journal journal
	agents  []*process
	first   line // written about when the first agent got its lease
	groupId int  // of the first agent's processes, by which a packet filter knows them
	paused  []int
	undo    []func()
}

func startCopies(here *workspace, by lock, name string, kind fault, count int, with settings) (*copies, error) {
	c := &copies{fault: kind, here: here, lock: by, name: name, journal: journal(filepath.Join(here.directory, name))}
	if err := errors.Join(os.WriteFile(string(c.journal), nil, 0o600), by.prepare(name, kind.leaseSeconds)); err != nil {
		return nil, err
	}
	writer := []string{filepath.Join(filepath.Dir(with.gm), "tests/writer"), string(c.journal), kind.writer}
	for number := range count {
		command := by.command(c, number, writer)
		if number == 0 && kind.needsRoot {
			c.groupId = 30_000 + freePorts(1)
			command.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Gid: uint32(c.groupId)}}
		}
		agent, err := here.start(command)
		if err != nil {
			return nil, err
		}
		c.agents = append(c.agents, agent)
		c.atEnd(func() { signalAll(agent.family(), syscall.SIGKILL) })
		if number == 0 {
			var found bool
			if c.first, found = c.journal.awaitWriter(0, time.Minute); !found {
				return nil, errors.New("no writer started: " + command.String())
			}
		}
	}
	return c, retry(func() error {
		if waiting, err := by.contenders(name); err != nil || waiting != count {
			return errors.Join(fmt.Errorf("%s has %d of %d agents", name, waiting, count), err)
		}
		return nil
	})
}

// suffer causes the fault, and watches the journal.
func (c *copies) suffer() (outcome, error) {
	if lines := c.journal.lines(); lines[len(lines)-1].token != c.first.token {
		return outcome{spoiled: true}, nil
	}
	caused := time.Now()
	if err := c.cause(c); err != nil {
		return outcome{}, fmt.Errorf("%s: %w", c.title, err)
	}
	next, found := c.journal.awaitWriter(c.first.token, noWriterAfter)
	if !found {
		return outcome{seconds: math.Inf(1)}, nil
	}
	signalAll(c.paused, syscall.SIGCONT)
	time.Sleep(watched)
	late := c.journal.lateLines()
	endless := len(late) > 0 && time.Since(late[len(late)-1].at) < time.Second
	return outcome{seconds: next.at.Sub(caused).Seconds(), lateLines: len(late), endless: endless}, nil
}

func (c *copies) drain() error { return c.lock.drain(c.name) }

func (c *copies) killLeader() error {
	signalAll(c.agents[0].family(), syscall.SIGKILL)
	return nil
}

func (c *copies) pauseLeader() error {
	c.paused = c.agents[0].family()
	signalAll(c.paused, syscall.SIGSTOP)
	return nil
}

func (c *copies) cutOff() error {
	rule := strings.Fields(fmt.Sprintf("OUTPUT -o lo -m owner --gid-owner %d -j DROP", c.groupId))
	iptables := func(action string) error {
		return exec.Command("iptables", append([]string{"-w", action}, rule...)...).Run()
	}
	c.atEnd(func() { _ = iptables("-D") })
	return iptables("-I")
}

// atEnd runs this at the end of the trial, or of an interrupted run.
func (c *copies) atEnd(undo func()) {
	once := sync.OnceFunc(undo)
	c.undo = append(c.undo, once)
	c.here.beforeClose(once)
}

// end deletes the journal, which ends the writers that have lost their parents.
func (c *copies) end() {
	_ = os.Remove(string(c.journal))
	for _, undo := range c.undo {
		undo()
	}
}

// family is the process and all below it; empty once it has ended, because its id may be reused.
func (p *process) family() []int {
	select {
	case <-p.ended:
		return nil
	default:
	}
	children := map[int][]int{}
	all, _ := procfs.AllProcs()
	for _, each := range all {
		if stat, err := each.Stat(); err == nil {
			children[stat.PPID] = append(children[stat.PPID], each.PID)
		}
	}
	pids := []int{p.Process.Pid}
	for next := 0; next < len(pids); next++ {
		pids = append(pids, children[pids[next]]...)
	}
	return pids
}

func signalAll(pids []int, signal syscall.Signal) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, signal)
	}
}
