package groupmembership

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync/atomic"
)

// A Lease follows the lead. The zero value is ready for use, and safe for several goroutines.
type Lease struct {
	Agent string // the agent's URL

	running atomic.Pointer[holder]
}

// Run calls work whenever this process leads, until ctx is cancelled. It then waits for the work, tells the agent, and
// returns nil. The member stays in its group.
//
// work may be nil if the program only asks for [Lease.Token]. The next leader then waits for the end of the lease.
//
// Run waits for an agent that does not answer. It fails if a setting is invalid, or if ctx is cancelled and the work has
// not returned 2 s after the end of its lease.
func (l *Lease) Run(ctx context.Context, work Work) error {
	h, err := newHolder(l.Agent, "/v1/self", work)
	if err != nil {
		return err
	}
	take := func(self selfAnswer) error {
		next := &answer{endsNanos: self.LeaseEndsBoottimeNanos, receipt: self.Acknowledge}
		if self.Leader {
			next.tokens = map[int]int64{0: cmp.Or(self.Token, self.Incarnation)}
		}
		return h.take(next, self.Clock)
	}
	ask := func(ctx context.Context) error {
		err := request(ctx, h.agent, "GET", h.target+"&watch=true"+h.started, longLimit, take)
		if refused := (*refusal)(nil); errors.As(err, &refused) && refused.status == http.StatusTooManyRequests {
			// the agent has no room for another stream
			return request(ctx, h.agent, "GET", "/v1/self?watch=false"+h.started, longLimit, take)
		}
		return err
	}
	return h.run(ctx, &l.running, ask, func(receipt string) {
		h.agent.giveBack("POST", h.target+"&acknowledge="+receipt)
	})
}

// Token returns the fencing token if this process leads now. It does no I/O, and needs a running [Lease.Run].
func (l *Lease) Token() (token int64, leads bool) {
	return tokenOf(l.running.Load().validTerm(0))
}

type selfAnswer struct {
	Leader                        bool
	Token, LeaseEndsBoottimeNanos int64
	Incarnation                   int64 // the token's name in older agents
	Clock, Acknowledge            string
}
