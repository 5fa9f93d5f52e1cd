package groupmembership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"regexp"
	"sync/atomic"
)

var (
	jobName      = regexp.MustCompile(`^[A-Za-z0-9._-]{0,64}$`)
	errNoJobs    = errors.New("upgrade the agent to 0.4.0 or newer")
	errImprecise = errors.New("a new request must measure the agent's clock")
)

// A Lease follows the lead. It is safe for several goroutines.
type Lease struct {
	Agent string     // the agent's URL
	Job   string     // of all processes of a member that name the same job, only one leads at a time; work requires it
	Fake  *FakeAgent // takes the place of the agent in a test

	running atomic.Pointer[holder]
}

// Run calls work whenever this process leads, until ctx is cancelled. It then waits for the work, tells the agent, and
// returns nil. The member stays in its group.
//
// work may be nil if the program only asks for [Lease.Token]. The next leader then waits for the end of the lease.
//
// Run waits for an agent that does not answer. It fails if a setting is invalid, or if ctx is cancelled and the work has
// not returned 2 s after the end of its lease, or of the agent's grace time.
func (l *Lease) Run(ctx context.Context, work Work) error {
	if !jobName.MatchString(l.Job) {
		return fmt.Errorf("job must be 1 to 64 letters, digits, dots, hyphens or underscores, not %q", l.Job)
	}
	if work != nil && l.Job == "" && l.Fake == nil {
		return errors.New(`job is required, so that the work runs in only one process of the member: name it, as in Lease{Job: "reports"}`)
	}
	h, err := newHolder(l.Agent, "/v1/self", work, l.Fake != nil)
	if err != nil {
		return err
	}
	// the count outlasts a term, so the lead moves less and less often if the work fails everywhere
	h.failures, h.keepsFailing = &failures{}, func(term *Term) {
		slog.Error("groupmembership: resigning the lead, because the work keeps failing", "token", term.Token)
		_ = h.send("POST", fmt.Sprint("&failed=", term.Token)) // the failure is in the log anyway
		if err := l.Resign(); err != nil {
			slog.Error("groupmembership: can't resign", "error", err)
		}
	}
	var done string
	return h.run(ctx, &l.running, func(ctx context.Context) error { return l.ask(ctx, h) }, func(receipt string, stopping []int, _ bool) {
		if len(stopping) == 0 && receipt != done {
			done = receipt
			_ = h.send("POST", "&acknowledge="+receipt) // if this fails, the promise runs out
		}
	})
}

// Token returns the fencing token if this process leads now. It does no I/O, and needs a running [Lease.Run].
func (l *Lease) Token() (token int64, leads bool) {
	return tokenOf(l.running.Load().validTerm(0))
}

// Resign ends the term if this process leads. The next member leads once the work has stopped, and this one goes to the
// back of the line. It fails if the agent does not confirm that.
func (l *Lease) Resign() error {
	h := l.running.Load()
	term := h.validTerm(0)
	if term == nil {
		return nil
	}
	if err := h.send("POST", fmt.Sprint("&resign=", term.Token)); err != nil {
		return err
	}
	if l.Fake != nil {
		l.Fake.set(&l.Fake.lead, 0, false)
	}
	h.resigned.Store(term.Token)
	term.end()
	return nil
}

func (l *Lease) ask(ctx context.Context, h *holder) error {
	if l.Fake != nil {
		return l.Fake.connect(&l.Fake.lead, h)
	}
	target := fmt.Sprintf("%s%s&grace=%t", h.target, h.started, h.work != nil)
	if l.Job != "" {
		target += "&job=" + l.Job
	}
	err := errImprecise
	for errors.Is(err, errImprecise) {
		err = l.read(ctx, h, target+"&watch=true")
	}
	if refused := (*refusal)(nil); errors.As(err, &refused) && refused.status == http.StatusTooManyRequests {
		// the agent has no room for another stream
		return l.read(ctx, h, target+"&watch=false")
	}
	return err
}

func (l *Lease) read(ctx context.Context, h *holder, target string) error {
	sentNanos, events := nowNanos(), 0
	return request(ctx, h.agent, "GET", target, longLimit, func(self selfAnswer) error {
		if self.Job != l.Job {
			return fmt.Errorf("the job %s can't run: %w", l.Job, errNoJobs)
		}
		next, precise, err := h.offset.convert(self.leaseFields, sentNanos)
		if err != nil {
			return err
		}
		next.receipt = self.Acknowledge
		if self.Leader {
			next.tokens[0] = self.Token
		}
		h.take(next)
		if events++; events > 1 && !precise {
			return errImprecise
		}
		return nil
	})
}

type selfAnswer struct {
	leaseFields
	Leader           bool
	Token            int64
	Job, Acknowledge string
}
