package groupmembership

import (
	"fmt"
	"sync"
	"time"
)

// leaseFields are the times in each answer of the agent.
type leaseFields struct {
	LeaseEndsBoottimeNanos, LeaseRemainingMillis, StopGraceMillis int64
	Clock                                                         string
}

// clockOffset converts the agent's times to this process's clock, which may count from another moment.
//
// The agent wrote each answer after its request was sent, and before the answer was read. That bounds the offset. The
// lowest offset that fits is used, so a lease ends early if in doubt, however late an answer is read.
type clockOffset struct {
	mu    sync.Mutex
	known bool
	nanos int64
}

// forget is for a new connection, which may reach another agent.
func (c *clockOffset) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known = false
}

// convert returns an answer with these times. It is precise unless a tenth of the lease is in doubt.
func (c *clockOffset) convert(lease leaseFields, sentNanos int64) (next *answer, precise bool, err error) {
	if lease.Clock != "boottime" && lease.Clock != "uptime" {
		return nil, false, fmt.Errorf("the agent's clock is %q, which may stop during a suspension", lease.Clock)
	}
	next = &answer{tokens: map[int]int64{}, grace: time.Duration(lease.StopGraceMillis) * time.Millisecond}
	remaining := lease.LeaseRemainingMillis * int64(time.Millisecond)
	if remaining <= 0 {
		return next, true, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	written := lease.LeaseEndsBoottimeNanos - remaining
	lowest, highest := sentNanos-written, nowNanos()-written
	if c.known {
		lowest = max(lowest, min(c.nanos, highest))
	}
	c.known, c.nanos = true, lowest
	next.endsNanos = lease.LeaseEndsBoottimeNanos + lowest
	return next, highest-lowest < remaining/10, nil
}
