package groupmembership

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A timer does not count the time of a suspension, so a holder of terms reads the clock this often.
	lookPause    = 50 * time.Millisecond
	retryPause   = 500 * time.Millisecond
	restartPause = time.Second
)

// Work runs on a goroutine of its own during a term, whose end cancels ctx. It must then return, once nothing acts
// with the token any more: the next member starts at once. If it returns earlier, it is called again after a second.
//
// Errors are logged. After the end of the term, any error but [context.Canceled] means that something may still be
// running, so the next member waits for the end of the lease.
type Work func(ctx context.Context, term *Term) error

// A Term is the time in which this process leads, or owns one shard. Once it has ended, it is never valid again.
type Term struct {
	Token      int64 // the fencing token: send it with each write
	Shard      int   // 0 for the lead
	ShardCount int   // how many shards the group has; 0 for the lead

	ctx       context.Context
	end       context.CancelFunc
	endsNanos atomic.Int64
	stopped   atomic.Bool
	failed    bool // read it only after stopped
}

// Valid reports whether the work may go on now. It does no I/O. Ask before each piece of work: after a pause of the
// process, it is false before the context is cancelled.
func (t *Term) Valid() bool {
	if t.ranOut() {
		t.end()
	}
	return t.ctx.Err() == nil
}

// Sleep waits for that long, but only until the term ends. It returns [Term.Valid].
func (t *Term) Sleep(d time.Duration) bool {
	sleep(t.ctx, d)
	return t.Valid()
}

func (t *Term) ranOut() bool { return nowNanos() >= t.endsNanos.Load() }

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// answer is what the agent promises. The lead is shard 0.
type answer struct {
	tokens     map[int]int64
	endsNanos  int64
	shardCount int
	receipt    string // what to send once all work that the answer lacks has stopped
}

// holder runs the work for each grant of the agent, and tells the agent when it has stopped. One goroutine follows the
// agent. Another one starts and ends the terms, so that a silent agent can't extend them.
type holder struct {
	agent   agent
	target  string
	started string
	work    Work
	news    chan struct{}
	latest  atomic.Pointer[answer]
	failing atomic.Bool

	mu    sync.RWMutex // only supervise changes terms, so it reads them without the lock
	terms map[int]*Term
}

func newHolder(url, path string, work Work) (*holder, error) {
	if nowNanos() == math.MaxInt64 {
		return nil, errors.New("a lease needs Linux, whose boot clock this process shares with its agent")
	}
	a, err := findAgent(url)
	if err != nil {
		return nil, err
	}
	h := &holder{agent: a, target: path + "?reader=" + rand.Text(), work: work}
	h.news, h.terms = make(chan struct{}, 1), map[int]*Term{}
	h.latest.Store(&answer{})
	// so that a restarted container never gets the token of its previous run
	if nanos := containerStartNanos(); nanos > 0 {
		h.started = fmt.Sprint("&started=", nanos)
	}
	return h, nil
}

// run is published in slot until it returns. ask passes the agent's answers to take, until it is time for a pause.
func (h *holder) run(ctx context.Context, slot *atomic.Pointer[holder], ask func(context.Context) error, acknowledge func(receipt string)) error {
	if !slot.CompareAndSwap(nil, h) {
		return errors.New("another call of Run has not returned yet")
	}
	defer slot.Store(nil)
	// an agent that is ending waits only for readers that are connected, so follow it until the work has stopped
	following, stopFollowing := context.WithCancel(context.WithoutCancel(ctx))
	var follower sync.WaitGroup
	follower.Go(func() { h.follow(following, ask) })
	err := h.supervise(ctx, acknowledge)
	stopFollowing()
	follower.Wait()
	if err == nil {
		h.agent.giveBack("DELETE", h.target)
	}
	return err
}

// validTerm returns nil if there is none, or if h is nil.
func (h *holder) validTerm(shard int) *Term {
	if h == nil {
		return nil
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	if term := h.terms[shard]; term != nil && term.Valid() {
		return term
	}
	return nil
}

func tokenOf(term *Term) (int64, bool) {
	if term == nil {
		return 0, false
	}
	return term.Token, true
}

func (h *holder) take(next *answer, clock string) error {
	if clock != "boottime" && clock != "uptime" {
		return fmt.Errorf("the agent's clock is %q, which this process can't read", clock)
	}
	h.latest.Store(next)
	h.failing.Store(false)
	h.wake()
	return nil
}

func (h *holder) wake() {
	select {
	case h.news <- struct{}{}:
	default:
	}
}

func (h *holder) follow(ctx context.Context, ask func(context.Context) error) {
	for ; ctx.Err() == nil; sleep(ctx, retryPause) {
		if err := ask(ctx); err != nil && ctx.Err() == nil && !h.failing.Swap(true) {
			slog.Warn("groupmembership: a request has failed; trying again", "error", err)
		}
	}
}

func (h *holder) supervise(ctx context.Context, acknowledge func(receipt string)) error {
	defer context.AfterFunc(ctx, h.wake)()
	var done string
	for {
		latest, closed := h.latest.Load(), ctx.Err() != nil
		wanted := latest.tokens
		if closed || nowNanos() >= latest.endsNanos {
			wanted = nil
		}
		stopping, lastNanos := h.endAllBut(wanted, latest.endsNanos, closed)
		switch {
		case closed && !stopping:
			return nil
		case closed && nowNanos()-lastNanos > int64(shortLimit):
			return errors.New("the lease has ended, but the work has not stopped")
		case !stopping && latest.receipt != "" && latest.receipt != done:
			done = latest.receipt
			acknowledge(done)
		}
		for shard, token := range wanted {
			if h.terms[shard] == nil {
				h.start(ctx, &Term{Token: token, Shard: shard, ShardCount: latest.shardCount}, latest.endsNanos)
			}
		}
		var look <-chan time.Time
		if len(h.terms) > 0 {
			look = time.After(lookPause)
		}
		select {
		case <-h.news:
		case <-look:
		}
	}
}

// endAllBut extends the wanted terms, and ends the others. It returns whether one of those may still be at work, and
// when the last of their leases ends.
func (h *holder) endAllBut(wanted map[int]int64, endsNanos int64, closed bool) (stopping bool, lastNanos int64) {
	for shard, term := range h.terms {
		if wanted[shard] == term.Token && term.Valid() {
			term.endsNanos.Store(endsNanos)
			continue
		}
		term.end()
		if h.hasStopped(term, closed) {
			h.mu.Lock()
			delete(h.terms, shard)
			h.mu.Unlock()
		} else {
			stopping, lastNanos = true, max(lastNanos, term.endsNanos.Load())
		}
	}
	return stopping, lastNanos
}

func (h *holder) hasStopped(term *Term, closed bool) bool {
	if h.work == nil {
		return closed || term.ranOut()
	}
	return term.stopped.Load() && (!term.failed || term.ranOut())
}

func (h *holder) start(ctx context.Context, term *Term, endsNanos int64) {
	term.ctx, term.end = context.WithCancel(ctx)
	term.endsNanos.Store(endsNanos)
	h.mu.Lock()
	h.terms[term.Shard] = term
	h.mu.Unlock()
	if h.work == nil {
		return
	}
	go func() {
		for ; term.Valid(); term.Sleep(restartPause) {
			err := h.work(term.ctx, term)
			if ended := !term.Valid(); err != nil && !(ended && errors.Is(err, context.Canceled)) {
				slog.Error("groupmembership: the work has failed", "token", term.Token, "error", err)
				term.failed = ended
			}
		}
		term.stopped.Store(true)
		h.wake()
	}()
}
