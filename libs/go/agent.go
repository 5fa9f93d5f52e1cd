// Package groupmembership gives a program the lead, shards and the view of its group, through the member's agent.
//
// Each agent's URL in this package may be empty. It then is GM_AGENT, or else http://127.0.0.1:7117.
package groupmembership

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	// An agent sends something every 15 s, and may need 30 s to find a node that answers.
	longLimit  = 45 * time.Second
	shortLimit = 2 * time.Second

	// A whole view is one line of a stream.
	maxLineBytes = 1 << 30
)

// direct ignores HTTP_PROXY, because a proxy would ask its own machine.
var direct = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// agent is the URL of a local API.
type agent string

func findAgent(given string) (agent, error) {
	given = cmp.Or(given, os.Getenv("GM_AGENT"))
	// the agent at the default port would be another member's
	if _, unserved := os.LookupEnv("GM_NO_LISTEN"); given == "" && unserved {
		return "", errors.New("this process's agent has no local API: start gm join with --listen")
	}
	text := cmp.Or(given, "http://127.0.0.1:7117")
	if u, err := url.Parse(text); err == nil && u.Hostname() != "" && strings.TrimSuffix(text, "/") == "http://"+u.Host {
		if port, err := strconv.ParseUint(cmp.Or(u.Port(), "80"), 10, 16); err == nil && port > 0 {
			return agent("http://" + u.Host), nil
		}
	}
	return "", fmt.Errorf("the agent's URL must look like http://127.0.0.1:7117, not %q", text)
}

type refusal struct {
	agent   agent
	status  int
	problem []byte
}

func (r *refusal) Error() string {
	return fmt.Sprintf("the agent at %s answered with HTTP status %d: %s", r.agent, r.status, r.problem)
}

// request passes the answer to take, or each event of a stream. It fails if the agent is silent for the limit.
func request[T any](ctx context.Context, a agent, method, target string, limit time.Duration, take func(T) error) error {
	return exchange(ctx, a, method, target, http.Header{}, limit, func(one event[T]) error { return take(one.data) })
}

type event[T any] struct {
	header http.Header // of the response
	kind   string
	data   T
}

// exchange is like request, with headers and the types of events.
func exchange[T any](ctx context.Context, a agent, method, target string, header http.Header, limit time.Duration, take func(event[T]) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(limit, func() { cancel(fmt.Errorf("no answer for %s", limit)) })
	defer silence.Stop()

	req, err := http.NewRequestWithContext(ctx, method, string(a)+target, nil)
	if err != nil {
		return err
	}
	req.Header = header
	response, err := direct.Do(req)
	if err != nil {
		return fmt.Errorf("can't reach the agent at %s: %w", a, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		problem, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
		return &refusal{a, response.StatusCode, problem}
	}
	var kind string
	decode := func(from io.Reader) error {
		var one T
		if err := json.NewDecoder(from).Decode(&one); err != nil {
			return fmt.Errorf("the agent at %s has sent an invalid answer: %w", a, err)
		}
		return take(event[T]{response.Header, kind, one})
	}
	if response.Header.Get("Content-Type") != "text/event-stream" {
		return decode(response.Body)
	}
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, maxLineBytes)
	for lines.Scan() {
		silence.Reset(limit)
		if name, ok := bytes.CutPrefix(lines.Bytes(), []byte("event:")); ok {
			kind = string(bytes.TrimSpace(name))
		} else if data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data:")); ok {
			if err := decode(bytes.NewReader(data)); err != nil {
				return err
			}
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("can't reach the agent at %s: %w", a, err)
	}
	return nil
}
