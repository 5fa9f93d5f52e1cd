package main

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
	"go.etcd.io/etcd/client/pkg/v3/transport"
)

const (
	namespace = "/v1/namespaces/default/"

	// groups is how many groups the joined members are spread over.
	groups = 16
)

// variant says how a cluster differs from one in plain text whose nodes use both of Java's compilers, as on a server.
type variant struct {
	title                           string
	secure, firstCompilerOnly, fast bool

	// ignoresProfiles turns off the AOT cache's profiles. They make a cold node faster, but if CPU is scarce, Java then
	// takes much longer to optimize the hot methods (JDK-8386852).
	ignoresProfiles bool
}

type gmCluster struct {
	variant
	here           *workspace
	launcher, data string
	up             *process
	clients        [nodes]*fasthttp.HostClient
}

// upFile is what gm up reports about its cluster.
type upFile struct {
	Ready bool
	Nodes map[string]int
}

func startGm(here *workspace, launcher string, kind variant) (*gmCluster, error) {
	port := freePorts(100)
	c := &gmCluster{variant: kind, here: here, launcher: launcher, data: filepath.Join(here.directory, fmt.Sprint("gm-", port))}
	up := exec.Command(launcher, "up", "--data", c.data, "--base-port", strconv.Itoa(port))
	if kind.secure {
		up.Args = append(up.Args, "--tls", "--access", "open")
	}
	if kind.fast {
		up.Args = append(up.Args, "--fast")
	}
	options := "-XX:TieredStopAtLevel=4"
	if kind.firstCompilerOnly {
		options = "-XX:TieredStopAtLevel=1"
	}
	if kind.ignoresProfiles {
		options += " -XX:-AOTReplayTraining"
	}
	// each node stands for a machine of its own
	up.Env = append(os.Environ(), "GM_NODE_JAVA_OPTIONS="+options, "GM_MACHINE=${gm.node-id}")
	err := c.runUntilReady(up)
	var trust *tls.Config
	if err == nil && kind.secure {
		trust, err = transport.TLSInfo{
			TrustedCAFile: filepath.Join(c.data, "tls/ca.crt"),
			CertFile:      filepath.Join(c.data, "tls/admin/tls.crt"),
			KeyFile:       filepath.Join(c.data, "tls/admin/tls.key"),
		}.ClientConfig()
	}
	if err != nil {
		return nil, err
	}
	for node := range nodes {
		c.clients[node] = &fasthttp.HostClient{
			Addr: address(port + 1 + node), IsTLS: kind.secure, TLSConfig: trust, MaxConns: 4096, MaxIdleConnDuration: time.Minute,
		}
	}
	if err := await(c); err != nil {
		return nil, err
	}
	// nobody answers the heartbeats of the joined members
	return c, inParallel(groups, func(group int) error {
		path := fmt.Sprintf(namespace+"groups/bench-%d/policy", group)
		return c.send(0, fasthttp.MethodPut, path, []byte(`{"intervalMillis":60000,"misses":10}`), nil)
	})
}

// runUntilReady allows time for a build.
func (c *gmCluster) runUntilReady(up *exec.Cmd) (err error) {
	var messages bytes.Buffer
	up.Stderr = &messages
	if c.up, err = c.here.start(up); err != nil {
		return err
	}
	defer time.AfterFunc(10*time.Minute, c.up.stop).Stop()
	for !c.state().Ready {
		select {
		case <-c.up.ended:
			return errors.New(c.title + " did not start: " + messages.String())
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

func (c *gmCluster) state() (found upFile) {
	content, _ := os.ReadFile(filepath.Join(c.data, "up.json"))
	_ = json.Unmarshal(content, &found)
	return found
}

func (c *gmCluster) name() string { return c.title }

func (c *gmCluster) put(client int, key string) error {
	return c.send(client, fasthttp.MethodPut, namespace+"kv/"+key, value, nil)
}

func (c *gmCluster) get(client int, key string) error {
	return c.send(client, fasthttp.MethodGet, namespace+"kv/"+key, nil, nil)
}

// join gives the member another address each time, so that it replaces the one before.
func (c *gmCluster) join(client, count int) error {
	member := fmt.Appendf(nil, `{"memberId":"w%d","address":%q,"heartbeat":"tcp"}`, client, address(1+count%2))
	return c.send(client, fasthttp.MethodPost, fmt.Sprintf(namespace+"groups/bench-%d/members", client%groups), member, nil)
}

func (c *gmCluster) pids() (pids [nodes]int) {
	byName := c.state().Nodes
	for node := range nodes {
		pids[node] = byName[fmt.Sprint("node-", node+1)]
	}
	return pids
}

func (c *gmCluster) leads(node int) bool {
	var raft struct{ Role string }
	return c.send(node, fasthttp.MethodGet, "/v1/raft", nil, &raft) == nil && raft.Role == "leader"
}

// restart leaves that to gm up.
func (c *gmCluster) restart(int) error { return nil }

func (c *gmCluster) url(node int) string {
	if c.clients[node].IsTLS {
		return "https://" + c.clients[node].Addr
	}
	return "http://" + c.clients[node].Addr
}

// send decodes the answer into result, unless that is nil.
func (c *gmCluster) send(client int, method, path string, body []byte, result any) error {
	request, answer := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(request)
	defer fasthttp.ReleaseResponse(answer)
	request.SetRequestURI(c.url(client%nodes) + path)
	if strings.HasPrefix(path, namespace+"groups/") {
		request.Header.SetContentType("application/json")
	}
	request.Header.SetMethod(method)
	request.SetBody(body)
	if err := c.clients[client%nodes].DoTimeout(request, answer, 3*limit); err != nil {
		return err
	}
	if answer.StatusCode() >= 300 {
		return fmt.Errorf("status %d: %s", answer.StatusCode(), answer.Body())
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(answer.Body(), result)
}

// bench starts gm bench, and returns as soon as that has printed its report.
func (c *gmCluster) bench(report any, arguments ...string) (*process, error) {
	command := exec.Command(c.launcher, append([]string{"bench"}, arguments...)...)
	command.Args = append(command.Args, "--json", "--server", c.url(0)+","+c.url(1)+","+c.url(2))
	output, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer output.Close()
	var messages bytes.Buffer
	command.Stdout, command.Stderr = input, &messages
	started, err := c.here.start(command)
	_ = input.Close()
	if err == nil && json.NewDecoder(output).Decode(report) != nil {
		started.stop()
		err = fmt.Errorf("gm bench %s failed: %s", arguments[0], &messages)
	}
	return started, err
}

// staleReads is the same cluster, if reads don't ask other nodes.
type staleReads struct{ *gmCluster }

func (s staleReads) name() string { return "gm, stale" }

func (s staleReads) get(client int, key string) error {
	return s.gmCluster.get(client, key+"?consistency=stale")
}
