//go:build !linux

package groupmembership

import "math"

// nowNanos has no clock in common with the agent here, so every lease has ended. Programs still compile.
func nowNanos() int64 { return math.MaxInt64 }
