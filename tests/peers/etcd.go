package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type etcdCluster struct {
	servers
	clients [connections]*clientv3.Client
}

// startEtcd starts each node as a process of this program.
func startEtcd(here *workspace) (*etcdCluster, error) {
	c := &etcdCluster{servers: servers{here: here}}
	var names, clients, peers, founders [nodes]string
	for node := range nodes {
		names[node] = fmt.Sprintf("etcd-%d", node+1)
		clients[node], peers[node] = "http://"+address(freePorts(1)), "http://"+address(freePorts(1))
		founders[node] = names[node] + "=" + peers[node]
	}
	for node, name := range names {
		if err := c.start(node, os.Args[0], "etcd", "--name", name, "--data-dir", filepath.Join(here.directory, name),
			"--listen-client-urls", clients[node], "--advertise-client-urls", clients[node],
			"--listen-peer-urls", peers[node], "--initial-advertise-peer-urls", peers[node],
			"--initial-cluster", strings.Join(founders[:], ","), "--log-level", "error"); err != nil {
			return nil, err
		}
	}
	for i := range connections {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{clients[i%nodes]}, DialTimeout: limit, Logger: zap.NewNop()})
		if err != nil {
			return nil, err
		}
		c.clients[i] = client
	}
	return c, await(c)
}

func (c *etcdCluster) name() string { return "etcd" }

func (c *etcdCluster) endpoints() string {
	var all []string
	for _, client := range c.clients[:nodes] {
		all = append(all, client.Endpoints()...)
	}
	return strings.Join(all, ",")
}

func (c *etcdCluster) put(client int, key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := c.clients[client%connections].Put(ctx, key, string(value))
	return err
}

func (c *etcdCluster) get(client int, key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := c.clients[client%connections].Get(ctx, key)
	return err
}

// join takes a lease for a day: leases that expire would keep etcd busy in later turns.
func (c *etcdCluster) join(client, _ int) error {
	_, err := c.register(client, "members/"+strconv.Itoa(client), 24*60*60)
	return err
}

// register grants a lease and puts the member's key under it, as members of etcd do.
func (c *etcdCluster) register(client int, key string, seconds int64) (clientv3.LeaseID, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	lease, err := c.clients[client%connections].Grant(ctx, seconds)
	if err != nil {
		return 0, err
	}
	_, err = c.clients[client%connections].Put(ctx, key, address(1), clientv3.WithLease(lease.ID))
	return lease.ID, err
}

func (c *etcdCluster) leads(node int) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	status, err := c.clients[node].Status(ctx, c.clients[node].Endpoints()[0])
	return err == nil && status.Leader == status.Header.MemberId
}

// loseMembers registers members, and then stops renewing all their leases at once.
func (c *etcdCluster) loseMembers(count int) (removal, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	deletions := c.clients[0].Watch(ctx, "dying/", clientv3.WithPrefix(), clientv3.WithFilterPut())
	living, die := context.WithCancel(ctx)
	err := inParallel(many, func(client int) error {
		for member := client; member < count; member += many {
			lease, err := c.register(client, "dying/"+strconv.Itoa(member), 15)
			if err == nil {
				_, err = c.clients[client%connections].KeepAlive(living, lease)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	die()
	seen := removal{died: time.Now()}
	if err != nil {
		return seen, err
	}
	for answer := range deletions {
		byRevision := map[int64]int{}
		for _, event := range answer.Events {
			byRevision[event.Kv.ModRevision]++
		}
		for _, members := range byRevision {
			seen.saw(members)
		}
		if seen.members == count {
			return seen, nil
		}
	}
	return seen, fmt.Errorf("the stream ended after %d of %d removals", seen.members, count)
}
