package groupmembership

import (
	"bytes"
	"os"
	"strconv"
	"strings"
)

// containerStartNanos returns the start of this container's first process by the boot clock, rounded up.
// Outside containers, it is the start of the machine. It is 0 if the system does not tell.
func containerStartNanos() (started int64) {
	const tickNanos, maxAncestors = 10_000_000, 64
	// process 1 belongs to another container if those of a pod share their processes
	process := "self"
	own, err := os.ReadFile("/proc/self/mountinfo")
	if first, _ := os.ReadFile("/proc/1/mountinfo"); err == nil && bytes.Equal(own, first) {
		process = "1"
	}
	for i := 0; i < maxAncestors && process != "0"; i++ {
		// the name ends with the last parenthesis; the parent is field 4, and the start field 22
		stat, _ := os.ReadFile("/proc/" + process + "/stat")
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) <= 22-3 {
			break
		}
		ticks, err := strconv.ParseInt(fields[22-3], 10, 64)
		if err != nil {
			break
		}
		process, started = fields[4-3], (ticks+1)*tickNanos
	}
	return started
}
