package groupmembership

import (
	"slices"
	"testing"
	"time"
)

func TestWorkThatKeepsFailingMovesAtLeastEveryNineMinutes(t *testing.T) {
	for lasted, want := range map[time.Duration][]int{
		0:               {3, 6, 12, 24, 42, 60},
		4 * time.Minute: {3, 6, 8, 10, 12, 14},
	} {
		var streak failures
		var moves []int
		for count := 1; count < 100 && len(moves) < len(want); count++ {
			if _, giveUp := streak.record(true, lasted); giveUp {
				moves = append(moves, count)
			}
		}
		if !slices.Equal(moves, want) {
			t.Errorf("attempts of %v move at the failures %v, want %v", lasted, moves, want)
		}
	}
}

func TestOneFailureAfterAnHourDoesNotMoveTheWork(t *testing.T) {
	var streak failures
	if _, giveUp := streak.record(true, time.Hour); giveUp {
		t.Error("the work moves")
	}
}
