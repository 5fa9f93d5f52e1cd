package groupmembership

import (
	"context"
	"strings"
	"testing"
)

func TestAFunctionNeedsAJob(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	lease := Lease{Agent: "http://127.0.0.1:1"}
	err := lease.Run(ctx, func(context.Context, *Term) error { return nil })
	if err == nil || !strings.HasPrefix(err.Error(), "job is required") {
		t.Errorf("Run returned %v", err)
	}
}
