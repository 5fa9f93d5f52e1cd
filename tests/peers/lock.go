package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"

	"github.com/valyala/fasthttp"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// lock is a way to run a command in one place at a time.
type lock interface {
	prepare(name string, leaseSeconds int) error
	command(of *copies, number int, writer []string) *exec.Cmd
	contenders(name string) (int, error)

	// drain takes the lock from the first agent, as an operator would.
	drain(name string) error
}

type gmLock struct{ *gmCluster }

func (g gmLock) prepare(name string, leaseSeconds int) error {
	policy := fmt.Appendf(nil, `{"intervalMillis":%d,"misses":3}`, leaseSeconds*1000/3)
	return g.send(0, fasthttp.MethodPut, namespace+"groups/"+name+"/policy", policy, nil)
}

func (g gmLock) command(of *copies, number int, writer []string) *exec.Cmd {
	command := exec.Command(g.launcher, "join", of.name, "--id", fmt.Sprint("m", number), "--while-leader",
		"--server", g.url(0)+","+g.url(1)+","+g.url(2))
	if of.checked {
		command.Args = append(command.Args, "--check", fmt.Sprintf("find '%s' -newermt '2 seconds ago' | grep -q .", of.journal))
	}
	command.Args = append(append(command.Args, "--"), writer...)
	command.Env = append(os.Environ(), "GM_NO_BUILD=1")
	return command
}

func (g gmLock) contenders(name string) (int, error) {
	var view struct{ Members []struct{} }
	err := g.send(0, fasthttp.MethodGet, namespace+"groups/"+name, nil, &view)
	return len(view.Members), err
}

func (g gmLock) drain(name string) error { return g.setDrained(name, 0, true) }

func (g gmLock) setDrained(name string, number int, drained bool) error {
	path := fmt.Sprintf(namespace+"groups/%s/members/m%d", name, number)
	return g.send(0, fasthttp.MethodPost, path, fmt.Appendf(nil, `{"drained":%t}`, drained), nil)
}

type etcdLock struct{ *etcdCluster }

func (etcdLock) prepare(string, int) error { return nil }

func (e etcdLock) command(of *copies, _ int, writer []string) *exec.Cmd {
	command := exec.Command(os.Args[0], "etcdctl", "--endpoints", e.endpoints(),
		"lock", "--ttl", strconv.Itoa(of.leaseSeconds), of.name, "--")
	command.Args = append(command.Args, writer...)
	return command
}

func (e etcdLock) contenders(name string) (int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	answer, err := e.clients[0].Get(ctx, name+"/", clientv3.WithPrefix())
	if err != nil {
		return 0, err
	}
	return len(answer.Kvs), nil
}

// drain revokes the holder's lease, because etcd has nothing closer.
func (e etcdLock) drain(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	holder, err := e.clients[0].Get(ctx, name+"/", clientv3.WithFirstCreate()...)
	if err != nil || len(holder.Kvs) == 0 {
		return fmt.Errorf("the holder of %s was not found: %v", name, err)
	}
	_, err = e.clients[0].Revoke(ctx, clientv3.LeaseID(holder.Kvs[0].Lease))
	return err
}
