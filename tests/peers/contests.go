package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/valyala/fasthttp"
)

// contest is an election among processes that print a line when they lead.
type contest interface {
	prepare(name string) error
	command(name, id, machine string) *exec.Cmd
	leadingPrefix(name string) string
	contenders(name string) (int, error)
}

type contender struct {
	*process
	leads chan time.Time
}

func startContender(here *workspace, command *exec.Cmd, leadingPrefix string) (*contender, error) {
	output, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer input.Close()
	command.Stdout, command.Stderr = input, input
	started, err := here.start(command)
	if err != nil {
		return nil, err
	}
	c := &contender{started, make(chan time.Time, 1)}
	go func() {
		defer output.Close()
		lines := bufio.NewScanner(output)
		for told := false; lines.Scan(); {
			if !told && strings.HasPrefix(lines.Text(), leadingPrefix) {
				told = true
				c.leads <- time.Now()
			}
		}
	}()
	return c, nil
}

func (c *contender) awaitLead(atMost time.Duration) (time.Time, bool) {
	select {
	case at := <-c.leads:
		return at, true
	case <-time.After(atMost):
		return time.Time{}, false
	}
}

func (c *contender) kill() { _ = c.Process.Kill() }

type gmContest struct {
	*gmCluster
	intervalMillis, misses int
}

func (g gmContest) prepare(name string) error {
	policy := fmt.Appendf(nil, `{"intervalMillis":%d,"misses":%d}`, g.intervalMillis, g.misses)
	return g.send(0, fasthttp.MethodPut, namespace+"groups/"+name+"/policy", policy, nil)
}

func (g gmContest) command(name, id, machine string) *exec.Cmd {
	command := exec.Command(g.launcher, "join", name, "--id", id, "--server", g.url(0)+","+g.url(1)+","+g.url(2))
	command.Env = append(os.Environ(), "GM_NO_BUILD=1", "GM_MACHINE="+machine)
	return command
}

func (gmContest) leadingPrefix(string) string { return "leading " }

func (g gmContest) contenders(name string) (int, error) { return gmLock{g.gmCluster}.contenders(name) }

type etcdContest struct {
	*etcdCluster
	seconds int
}

func (etcdContest) prepare(string) error { return nil }

func (e etcdContest) command(name, _, _ string) *exec.Cmd {
	return exec.Command(os.Args[0], "etcdctl", "--endpoints", e.endpoints(), "lock", "--ttl", strconv.Itoa(e.seconds), name)
}

func (etcdContest) leadingPrefix(name string) string { return name + "/" }

func (e etcdContest) contenders(name string) (int, error) {
	return etcdLock{e.etcdCluster}.contenders(name)
}

type zooKeeperContest struct{ *zooKeeperCluster }

func (zooKeeperContest) prepare(string) error { return nil }

func (z zooKeeperContest) command(name, _, _ string) *exec.Cmd {
	return exec.Command(os.Args[0], append([]string{"zookeeper-lock", name}, z.addresses[:]...)...)
}

func (zooKeeperContest) leadingPrefix(string) string { return "leading" }

func (z zooKeeperContest) contenders(name string) (int, error) {
	children, _, err := z.clients[0].Children("/" + name)
	return len(children), err
}

// holdZooKeeperLock is a contender's process. Its session is the shortest that the default tick allows.
func holdZooKeeperLock(name string, servers []string) {
	session, _, err := zk.Connect(servers, 4*time.Second, zk.WithLogger(log.New(io.Discard, "", 0)))
	if err != nil {
		log.Fatal(err)
	}
	defer session.Close()
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGTERM)
	go func() {
		// a contender whose session has expired with its node stands again
		for zk.NewLock(session, "/"+name, zk.WorldACL(zk.PermAll)).Lock() != nil {
			time.Sleep(10 * time.Millisecond)
		}
		fmt.Println("leading")
	}()
	<-ended
}
