package groupmembership

import (
	"context"
	"sync/atomic"
	"time"
)

// Work runs on a goroutine of its own during a term, whose end cancels ctx. It must then return, once nothing acts
// with the token any more: the next member starts at once. If it returns earlier, it is called again after a pause.
//
// Errors are logged. After three in a row, the lead or the shard moves to another member. After the end of the term, any
// error but [context.Canceled] means that something may still be running, so the next member waits for the end of the
// lease.
type Work func(ctx context.Context, term *Term) error

// A Term is the time in which this process leads, or owns one shard. Once it has ended, it is never valid again.
type Term struct {
	Token      int64 // the fencing token: send it with each write
	Shard      int   // 0 for the lead
	ShardCount int   // how many shards the group has; 0 for the lead

	ctx       context.Context
	end       context.CancelFunc
	endsNanos atomic.Int64
	failures  *failures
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
