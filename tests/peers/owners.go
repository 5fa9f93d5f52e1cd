package main

import (
	"sync"
	"time"
)

// owners follows which workers say that they own which shard, and adds up gaps, overlaps and moves.
type owners struct {
	lock    sync.Mutex
	shards  []shardHistory
	changed time.Time
	tally   tally
}

type shardHistory struct {
	workers map[int]bool
	latest  int

	// since is when the number of workers last changed
	since time.Time
}

// tally has the longest time that any shard had no owner, or several.
type tally struct {
	moves        int
	gap, overlap time.Duration
}

func newOwners(count int) *owners {
	all := &owners{shards: make([]shardHistory, count), changed: time.Now()}
	for shard := range all.shards {
		all.shards[shard] = shardHistory{map[int]bool{}, -1, time.Now()}
	}
	return all
}

// set replaces the shards of a worker.
func (o *owners) set(worker int, owned map[int]bool) {
	o.lock.Lock()
	defer o.lock.Unlock()
	now := time.Now()
	for number := range o.shards {
		shard := &o.shards[number]
		if shard.workers[worker] == owned[number] {
			continue
		}
		if len(shard.workers) == 0 {
			o.tally.gap = max(o.tally.gap, now.Sub(shard.since))
		} else if len(shard.workers) > 1 {
			o.tally.overlap = max(o.tally.overlap, now.Sub(shard.since))
		}
		shard.since, o.changed = now, now
		if !owned[number] {
			delete(shard.workers, worker)
			continue
		}
		// a worker that wakes up beside the new owner has not got the shard back
		if len(shard.workers) == 0 || worker > shard.latest {
			if shard.latest != worker {
				o.tally.moves++
			}
			shard.latest = worker
		}
		shard.workers[worker] = true
	}
}

func (o *owners) countOf(worker int) (count int) {
	o.lock.Lock()
	defer o.lock.Unlock()
	for _, shard := range o.shards {
		if shard.workers[worker] {
			count++
		}
	}
	return count
}

// settle waits until each shard has had one owner for some time, and returns the tally since the last call.
func (o *owners) settle(quiet, atMost time.Duration) (tally, bool) {
	for began := time.Now(); time.Since(began) < atMost; time.Sleep(100 * time.Millisecond) {
		if found, settled := o.take(quiet); settled && time.Since(began) >= quiet {
			o.lock.Lock()
			defer o.lock.Unlock()
			o.tally = tally{}
			return found, true
		}
	}
	return tally{}, false
}

func (o *owners) take(quiet time.Duration) (tally, bool) {
	o.lock.Lock()
	defer o.lock.Unlock()
	for _, shard := range o.shards {
		if len(shard.workers) != 1 {
			return tally{}, false
		}
	}
	return o.tally, time.Since(o.changed) >= quiet
}
