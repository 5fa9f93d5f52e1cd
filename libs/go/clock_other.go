//go:build !linux

package groupmembership

import "time"

var processStart = time.Now()

// nowNanos may not count the time of a suspension here, so it is good only for a [FakeAgent].
func nowNanos() int64 { return int64(time.Since(processStart)) }
