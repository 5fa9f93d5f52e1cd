package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// journal is the path of the file that all copies of tests/writer append to.
type journal string

type line struct {
	token int64
	at    time.Time
	pid   int
}

func (j journal) lines() (lines []line) {
	content, _ := os.ReadFile(string(j))
	for text := range strings.Lines(string(content)) {
		var read line
		var micros int64
		if _, err := fmt.Sscan(text, &read.token, &micros, &read.pid); err == nil && strings.HasSuffix(text, "\n") {
			read.at = time.UnixMicro(micros)
			lines = append(lines, read)
		}
	}
	return lines
}

// awaitWriter returns the first line with a larger token. The line has its own time, so polling can be slow.
func (j journal) awaitWriter(after int64, atMost time.Duration) (line, bool) {
	for began := time.Now(); time.Since(began) < atMost; {
		time.Sleep(250 * time.Millisecond)
		for _, each := range j.lines() {
			if each.token > after {
				return each, true
			}
		}
	}
	return line{}, false
}

// lateLines were written after a line with a larger token.
func (j journal) lateLines() (late []line) {
	var largest int64
	for _, each := range j.lines() {
		if largest = max(largest, each.token); each.token < largest {
			late = append(late, each)
		}
	}
	return late
}
