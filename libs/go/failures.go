package groupmembership

import (
	"slices"
	"sync"
	"time"
)

const (
	failureLimit  = 3
	longestPause  = 30 * time.Second
	recoveryTime  = 30 * time.Second
	healthyTime   = 5 * time.Minute
	failureMemory = 10 * time.Minute
	// With one more pause and attempt, work that keeps failing moves within 15 minutes.
	movesAfter = 9 * time.Minute
)

var movesAt = []int{3, 6, 12, 24}

// failures counts how often work has failed in a row. An attempt that lasts five minutes ends the streak. So do ten minutes
// without a failure: that outlasts the other members' first terms, but not the time until a failed member may preempt.
type failures struct {
	mu    sync.Mutex
	count int
	last  time.Time
	// failing is how long the attempts and the pauses between them have taken since the work last moved.
	failing time.Duration
}

// record returns the pause until the next attempt, and whether it is time to let another member try. Each move of the lead
// also stops the healthy jobs, so work that fails everywhere must move it rarely.
func (f *failures) record(failed bool, lasted time.Duration) (pause time.Duration, giveUp bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !failed || time.Since(f.last) > failureMemory {
		f.count, f.failing = 0, 0
	}
	if lasted >= healthyTime {
		lasted = 0
	}
	if failed {
		f.failing += f.pause() + lasted
		f.count, f.last = f.count+1, time.Now()
	}
	if giveUp = slices.Contains(movesAt, f.count) || f.failing >= movesAfter; giveUp {
		f.failing = 0
	}
	return f.pause(), giveUp
}

func (f *failures) pause() time.Duration {
	return min(time.Second<<min(max(f.count-1, 0), 5), longestPause)
}

// persist reports whether the work keeps failing. That ends once an attempt has lasted.
func (f *failures) persist() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.count >= failureLimit && time.Since(f.last) < f.pause()+recoveryTime
}
