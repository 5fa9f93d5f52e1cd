package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// As in gm bench agents.
const (
	agents  = 5_000
	callers = 32
)

// compareAgents lets members join that each have their own connection and wait for the lead, and replaces each once.
func compareAgents(gm *gmCluster, etcd *etcdCluster) error {
	var report struct {
		Results []struct {
			Name    string
			Seconds float64
		}
	}
	if _, err := gm.bench(&report, "agents", "--members="+strconv.Itoa(agents)); err != nil {
		return err
	}
	ours := map[string]float64{}
	for _, result := range report.Results {
		ours[result.Name] = result.Seconds
	}
	fmt.Printf("\n%d members that can lead; for etcd, a session and a campaign each\n%-10s %9s %9s   gm / etcd\n", agents, "", "etcd", "gm")
	members := make([]func(), agents)
	defer inTurns(members, nil)
	for _, step := range []string{"join", "roll-out"} {
		if ours[step] == 0 {
			return fmt.Errorf("gm bench agents has reported no %s", step)
		}
		began := time.Now()
		if err := inTurns(members, etcd.campaign); err != nil {
			return fmt.Errorf("etcd: %w", err)
		}
		theirs := time.Since(began).Seconds()
		fmt.Printf("%-10s %7.1f s %7.1f s   %.2f\n", step, theirs, ours[step], ours[step]/theirs)
	}
	return nil
}

// inTurns lets each member leave, the oldest first, and starts another in its place unless join is nil.
func inTurns(members []func(), join func(place int) (leave func(), err error)) error {
	return inParallel(callers, func(caller int) (err error) {
		for place := caller; place < len(members) && err == nil; place += callers {
			if members[place] != nil {
				members[place]()
			}
			if join != nil {
				members[place], err = join(place)
			}
		}
		return err
	})
}

// campaign returns once the member leads, or watches the member before it.
func (c *etcdCluster) campaign(place int) (leave func(), err error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: c.clients[place%nodes].Endpoints(), DialTimeout: limit, Logger: zap.NewNop()})
	if err != nil {
		return nil, err
	}
	session, err := standInLine(client, "agents")
	if session == nil {
		_ = client.Close()
		return nil, err
	}
	return func() { _, _ = session.Close(), client.Close() }, err
}

// noticedWatcher reports that a watch has begun, because Campaign itself returns only to the leader.
type noticedWatcher struct {
	clientv3.Watcher
	begun chan error
}

func (w noticedWatcher) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	defer offer(w.begun, nil)
	return w.Watcher.Watch(ctx, key, options...)
}

func offer(to chan error, result error) {
	select {
	case to <- result:
	default:
	}
}
