package main

import (
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
)

// workspace has the files and processes of a run, and removes them at its end, also after a signal.
type workspace struct {
	directory string
	lock      sync.Mutex
	processes []*process
	cleanUps  []func()
}

type process struct {
	*exec.Cmd
	ended chan struct{}
}

func newWorkspace() (*workspace, error) {
	directory, err := os.MkdirTemp("", "gm-peers-")
	here := &workspace{directory: directory}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		<-signals
		here.close()
		os.Exit(130)
	}()
	return here, err
}

func (w *workspace) start(command *exec.Cmd) (*process, error) {
	w.lock.Lock()
	defer w.lock.Unlock()
	if err := command.Start(); err != nil {
		return nil, err
	}
	started := &process{command, make(chan struct{})}
	go func() {
		_ = command.Wait()
		close(started.ended)
	}()
	w.processes = append(w.processes, started)
	return started, nil
}

func (w *workspace) beforeClose(cleanUp func()) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.cleanUps = append(w.cleanUps, cleanUp)
}

// close keeps the lock, so that nothing starts afterwards.
func (w *workspace) close() {
	w.lock.Lock()
	for _, cleanUp := range w.cleanUps {
		cleanUp()
	}
	var all sync.WaitGroup
	for _, each := range w.processes {
		all.Go(each.stop)
	}
	all.Wait()
	_ = os.RemoveAll(w.directory)
}

func (p *process) stop() {
	_ = p.Process.Signal(syscall.SIGTERM)
	select {
	case <-p.ended:
	case <-time.After(3 * limit):
		_ = p.Process.Kill()
	}
}

// servers are the nodes of a cluster that has no supervisor of its own.
type servers struct {
	here      *workspace
	processes [nodes]*process
}

func (s *servers) start(node int, command ...string) (err error) {
	s.processes[node], err = s.here.start(exec.Command(command[0], command[1:]...))
	return err
}

func (s *servers) restart(node int) error {
	s.processes[node].stop()
	return s.start(node, s.processes[node].Args...)
}

func (s *servers) pids() (pids [nodes]int) {
	for node, each := range s.processes {
		pids[node] = each.Process.Pid
	}
	return pids
}

// usage sums up the CPU time and resident memory of a cluster's nodes. Both are NaN on a system without /proc.
func usage(of cluster) (seconds, megabytes float64) {
	for _, pid := range of.pids() {
		found, err := procfs.NewProc(pid)
		var stat procfs.ProcStat
		if err == nil {
			stat, err = found.Stat()
		}
		if err != nil {
			return math.NaN(), math.NaN()
		}
		seconds += stat.CPUTime()
		megabytes += float64(stat.ResidentMemory()) / 1e6
	}
	return seconds, megabytes
}

// nextPort is below the ports of outgoing connections, which could take the port of a node while it restarts.
var nextPort = 12000

// freePorts returns the first of some consecutive ports that are free.
func freePorts(count int) int {
	for free := 0; free < count && nextPort < 32000; nextPort++ {
		if listener, err := net.Listen("tcp", address(nextPort)); err == nil {
			_ = listener.Close()
			free++
		} else {
			free = 0
		}
	}
	return nextPort - count
}

func address(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
