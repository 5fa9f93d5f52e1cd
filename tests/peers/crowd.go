package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const crowdGroupSize = 100

// crowd has a connection, a session and a campaign at etcd for each member. It takes the commands of ScriptedCrowd.
type crowd struct {
	endpoints                     []string
	trust                         *tls.Config
	started, joined, absent, lost atomic.Int64
	leaves                        chan context.CancelFunc
}

func runCrowd(endpoints, ca string) error {
	trust, err := transport.TLSInfo{TrustedCAFile: ca}.ClientConfig()
	if err != nil {
		return err
	}
	c := &crowd{endpoints: strings.Split(endpoints, ","), trust: trust, leaves: make(chan context.CancelFunc, 100_000)}
	for {
		var command string
		var count, seconds int
		if _, err := fmt.Scanln(&command, &count, &seconds); err != nil {
			return nil
		}
		began, places := time.Now(), make(chan bool, callers)
		var joining sync.WaitGroup
		for i := range count {
			time.Sleep(time.Until(began.Add(time.Duration(i*seconds) * time.Second / time.Duration(count))))
			switch command {
			case "join":
				places <- true
				joining.Go(func() { <-c.start(); <-places })
			case "replace":
				(<-c.leaves)()
				c.start()
			default:
				c.start()
			}
		}
		joining.Wait()
		fmt.Println(c.joined.Load(), c.absent.Load(), c.lost.Load())
	}
}

// start adds a member, which campaigns again whenever it loses its session. The channel closes when it first has its place.
func (c *crowd) start() <-chan bool {
	number, placed := int(c.started.Add(1)-1), make(chan bool)
	living, leave := context.WithCancel(context.Background())
	c.leaves <- leave
	c.absent.Add(1)
	go func() {
		defer c.absent.Add(-1)
		for first := sync.OnceFunc(func() { c.joined.Add(1); close(placed) }); living.Err() == nil; time.Sleep(time.Second) {
			c.campaign(living, number, first)
		}
	}()
	return placed
}

func (c *crowd) campaign(living context.Context, number int, whenPlaced func()) {
	client, err := clientv3.New(clientv3.Config{Endpoints: c.endpoints[number%nodes:][:1], TLS: c.trust, Logger: zap.NewNop()})
	if err != nil {
		return
	}
	defer client.Close()
	session, err := standInLine(client, fmt.Sprint("crowd-", number/crowdGroupSize))
	if session != nil {
		defer session.Close()
	}
	if err != nil {
		return
	}
	c.absent.Add(-1)
	defer c.absent.Add(1)
	whenPlaced()
	select {
	case <-session.Done():
		c.lost.Add(1)
	case <-living.Done():
	}
}

// standInLine returns once the client leads, or watches the member before it.
func standInLine(client *clientv3.Client, election string) (*concurrency.Session, error) {
	placed := make(chan error, 1)
	client.Watcher = noticedWatcher{client.Watcher, placed}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(15))
	if err != nil {
		return nil, err
	}
	go func() { offer(placed, concurrency.NewElection(session, election).Campaign(client.Ctx(), address(1))) }()
	select {
	case err = <-placed:
	case <-time.After(patience):
		err = context.DeadlineExceeded
	}
	return session, err
}
