package groupmembership

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A timer does not count the time of a suspension, so a holder of terms reads the clock this often.
	lookPause  = 50 * time.Millisecond
	retryPause = 500 * time.Millisecond
)

var errNoMoreAnswers = errors.New("a FakeAgent needs no further request")

// answer is what the agent promises. The lead is shard 0.
type answer struct {
	tokens     map[int]int64
	endsNanos  int64
	shardCount int
	grace      time.Duration
	receipt    string // what names this answer in a confirmation; empty if the agent waits for none
}

// A confirmer tells the agent, if it is news, that all work which an answer lacks has stopped, except for these shards.
type confirmer func(receipt string, stopping []int, closed bool)

// holder runs the work for each grant of the agent, and tells the agent when it has stopped. One goroutine follows the
// agent. Another one starts and ends the terms, so that a silent agent can't extend them.
type holder struct {
	agent   agent
	target  string
	started string
	work    Work
	news    chan struct{}
	latest  atomic.Pointer[answer]
	offset  clockOffset
	isFake  bool

	failures     *failures // nil if each term has its own
	keepsFailing func(*Term)
	resigned     atomic.Int64 // a token that must not start another term
	loggedLevel  atomic.Int64 // of the last failed request, until an answer arrives
	returned     atomic.Bool

	mu    sync.RWMutex // only supervise changes terms, so it reads them without the lock
	terms map[int]*Term
}

func newHolder(url, path string, work Work, isFake bool) (h *holder, err error) {
	h = &holder{target: path + "?reader=" + rand.Text(), work: work, isFake: isFake}
	if !isFake {
		if runtime.GOOS != "linux" || nowNanos() == math.MaxInt64 {
			return nil, errors.New("a lease needs Linux, whose boot clock counts a suspension. Tests can use a FakeAgent")
		}
		if h.agent, err = findAgent(url); err != nil {
			return nil, err
		}
	}
	h.news, h.terms = make(chan struct{}, 1), map[int]*Term{}
	h.latest.Store(&answer{})
	// so that a restarted container never gets the token of its previous run
	if nanos := containerStartNanos(); nanos > 0 {
		h.started = fmt.Sprint("&started=", nanos)
	}
	return h, nil
}

// run is published in slot until it returns. ask passes the agent's answers to take, until it is time for a pause.
func (h *holder) run(ctx context.Context, slot *atomic.Pointer[holder], ask func(context.Context) error, confirm confirmer) error {
	if !slot.CompareAndSwap(nil, h) {
		return errors.New("another call of Run has not returned yet")
	}
	defer slot.Store(nil)
	defer h.returned.Store(true)
	// an agent that is ending waits only for readers that are connected, so follow it until the work has stopped
	following, stopFollowing := context.WithCancel(context.WithoutCancel(ctx))
	var follower sync.WaitGroup
	follower.Go(func() { h.follow(following, ask) })
	err := h.supervise(ctx, confirm)
	stopFollowing()
	follower.Wait()
	if err == nil {
		_ = h.send("DELETE", "") // if this fails, the promise runs out
	}
	return err
}

func (h *holder) send(method, query string) error {
	if h.isFake {
		return nil
	}
	return request(context.Background(), h.agent, method, h.target+query, shortLimit, func(struct{}) error { return nil })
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

func (h *holder) take(next *answer) {
	h.latest.Store(next)
	h.loggedLevel.Store(0)
	h.wake()
}

func (h *holder) wake() { signal(h.news) }

// signal wakes the channel's receiver, without waiting for it.
func signal(channel chan<- struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

func (h *holder) follow(ctx context.Context, ask func(context.Context) error) {
	for ; ctx.Err() == nil; sleep(ctx, retryPause) {
		h.offset.forget()
		err, level := ask(ctx), slog.LevelWarn
		if errors.Is(err, errNoMoreAnswers) {
			return
		} else if errors.Is(err, errNoJobs) {
			level = slog.LevelError
		}
		if err != nil && ctx.Err() == nil && h.loggedLevel.Swap(int64(level)) != int64(level) {
			slog.Log(ctx, level, "groupmembership: a request has failed; trying again", "error", err)
		}
	}
}

func (h *holder) supervise(ctx context.Context, confirm confirmer) error {
	defer context.AfterFunc(ctx, h.wake)()
	var graceEndsNanos int64
	for {
		latest, closed := h.latest.Load(), ctx.Err() != nil
		wanted := latest.tokens
		if closed || nowNanos() >= latest.endsNanos {
			wanted = nil
		}
		if closed && graceEndsNanos == 0 {
			graceEndsNanos = nowNanos() + int64(latest.grace)
		}
		stopping, lastNanos := h.endAllBut(wanted, latest.endsNanos, closed)
		switch {
		case closed && len(stopping) == 0:
			return nil
		case closed && nowNanos()-max(lastNanos, graceEndsNanos) > int64(shortLimit):
			return errors.New("the lease has ended, but the work has not stopped")
		case latest.receipt != "":
			confirm(latest.receipt, stopping, closed)
		}
		for shard, token := range wanted {
			if h.terms[shard] == nil && token != h.resigned.Load() {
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

// endAllBut extends the wanted terms, and ends the others. It returns the shards of those that may still be at work,
// and when the last of their leases ends.
func (h *holder) endAllBut(wanted map[int]int64, endsNanos int64, closed bool) (stopping []int, lastNanos int64) {
	for shard, term := range h.terms {
		if wanted[shard] == term.Token && term.Valid() {
			term.endsNanos.Store(endsNanos)
			continue
		}
		term.end()
		if h.isFake {
			term.endsNanos.Store(0) // no other member waits for this promise
		}
		if h.hasStopped(term, closed) {
			h.mu.Lock()
			delete(h.terms, shard)
			h.mu.Unlock()
		} else {
			stopping, lastNanos = append(stopping, shard), max(lastNanos, term.endsNanos.Load())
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
	term.failures = cmp.Or(h.failures, &failures{})
	term.endsNanos.Store(endsNanos)
	h.mu.Lock()
	h.terms[term.Shard] = term
	h.mu.Unlock()
	if h.work != nil {
		go h.repeat(term)
	}
}

// repeat calls the work until the term has ended.
func (h *holder) repeat(term *Term) {
	for term.Valid() {
		began := time.Now()
		err := h.work(term.ctx, term)
		if time.Since(began) >= healthyTime {
			term.failures.record(false, 0)
		}
		ended := !term.Valid()
		failed := err != nil && !(ended && errors.Is(err, context.Canceled))
		if failed {
			slog.Error("groupmembership: the work has failed", "token", term.Token, "error", err)
		}
		if ended { // an attempt that was cut short says nothing about the work's health
			term.failed = failed
			break
		}
		pause, giveUp := term.failures.record(failed, time.Since(began))
		if giveUp {
			h.keepsFailing(term)
		}
		term.Sleep(pause)
	}
	term.stopped.Store(true)
	h.wake()
}
