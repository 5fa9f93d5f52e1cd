package groupmembership

import (
	"math"
	"syscall"
	"unsafe"
)

// nowNanos reads CLOCK_BOOTTIME. Unlike Go's clock, it counts the time of a suspension.
func nowNanos() int64 {
	const clockBoottime = 7
	var now syscall.Timespec
	if _, _, errno := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockBoottime, uintptr(unsafe.Pointer(&now)), 0); errno != 0 {
		return math.MaxInt64 // every lease has ended
	}
	return now.Nano()
}
