package groupmembership

import (
	"fmt"
	"maps"
	"math"
	"sync"
	"time"
)

const fakeTimeout = 10 * time.Second

// A FakeAgent stands in for the agent in a test, on any system. Set it as the field Fake of a [Lease] or of [Shards].
//
// Each call returns once a Run has taken the new token, and the work of the old one has stopped. It panics if that takes
// 10 s, so start Run first. The zero value is ready for use.
type FakeAgent struct {
	ShardCount int // how many shards the group has; 0 means 1

	mu           sync.Mutex
	lastToken    int64
	lead, shards fakeGrants
}

type fakeGrants struct {
	tokens  map[int]int64
	holders []*holder
}

// GiveLead lets the application lead, and returns the new token.
func (f *FakeAgent) GiveLead() int64 {
	token := f.set(&f.lead, 0, true)
	f.await(&f.lead)
	return token
}

// TakeLead ends the application's term.
func (f *FakeAgent) TakeLead() {
	f.set(&f.lead, 0, false)
	f.await(&f.lead)
}

// GiveShard lets the application own the shard, and returns the new token.
func (f *FakeAgent) GiveShard(shard int) int64 {
	token := f.set(&f.shards, shard, true)
	f.await(&f.shards)
	return token
}

// TakeShard ends the shard's term.
func (f *FakeAgent) TakeShard(shard int) {
	f.set(&f.shards, shard, false)
	f.await(&f.shards)
}

func (f *FakeAgent) connect(grants *fakeGrants, h *holder) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	grants.holders = append(grants.holders, h)
	f.publish(grants)
	return errNoMoreAnswers
}

func (f *FakeAgent) set(grants *fakeGrants, shard int, gives bool) int64 {
	if count := max(f.ShardCount, 1); shard < 0 || shard >= count {
		panic(fmt.Sprintf("groupmembership: shard must be 0 to %d, not %d", count-1, shard))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	tokens := map[int]int64{}
	maps.Copy(tokens, grants.tokens)
	delete(tokens, shard)
	if gives {
		f.lastToken++
		tokens[shard] = f.lastToken
	}
	grants.tokens = tokens
	f.publish(grants)
	return tokens[shard]
}

func (f *FakeAgent) publish(grants *fakeGrants) {
	next := &answer{tokens: grants.tokens, endsNanos: math.MaxInt64}
	if grants == &f.shards {
		next.shardCount = max(f.ShardCount, 1)
	}
	for _, h := range grants.holders {
		h.take(next)
	}
}

func (f *FakeAgent) await(grants *fakeGrants) {
	for deadline := time.Now().Add(fakeTimeout); !f.hasSettled(grants); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			panic("groupmembership: no Run uses this FakeAgent, or work has not stopped although its term has ended")
		}
	}
}

func (f *FakeAgent) hasSettled(grants *fakeGrants) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, h := range grants.holders {
		h.mu.RLock()
		settled := maps.EqualFunc(h.terms, grants.tokens, func(t *Term, token int64) bool { return t.Token == token })
		h.mu.RUnlock()
		if !settled && !h.returned.Load() {
			return false
		}
	}
	return len(grants.holders) > 0
}
