// The application of the scenarios, in Go. Probe.java describes its arguments, commands and output.
package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"groupmembership"
)

func main() {
	kind, manner := os.Args[1], os.Args[2]
	released := make(chan struct{}, 100)
	work := func(ctx context.Context, term *groupmembership.Term) error {
		fmt.Println("start", term.Shard, term.Token)
		if manner == "crashing" {
			return errors.New("the work has crashed")
		}
		<-ctx.Done()
		fmt.Println("stopping", term.Shard)
		if manner == "failing" {
			return errors.New("the work can't be stopped")
		}
		if manner == "held" {
			<-released
		}
		fmt.Println("stopped", term.Shard)
		return ctx.Err()
	}

	var lease groupmembership.Lease
	shards := groupmembership.Shards{Max: number(os.Args[3])}
	var fake groupmembership.FakeAgent
	if os.Args[4] == "fake" {
		lease.Fake, shards.Fake = &fake, &fake
	}
	give, take := fake.GiveLead, fake.TakeLead
	run := lease.Run
	switch kind {
	case "shards":
		run = shards.Run
		give, take = func() int64 { return fake.GiveShard(0) }, func() { fake.TakeShard(0) }
	case "lead":
		lease.Job = "own-" + rand.Text()
	case "job":
		lease.Job = "report"
	case "token":
		work = nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		switch err := run(ctx, work); {
		case err == nil:
			fmt.Println("closed")
		case ctx.Err() != nil:
			fmt.Println("closed:", err)
		default:
			log.Fatal(err)
		}
	}()

	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch command, argument, _ := strings.Cut(lines.Text(), " "); {
		case command == "release":
			released <- struct{}{}
		case command == "close":
			cancel()
		case command == "view":
			fmt.Println("=", view())
		case command == "serving":
			fmt.Println("=" + serving())
		case command == "watch":
			go groupmembership.Watch(ctx, "", "", func(view groupmembership.View) { fmt.Println("view", describe(view)) })
		case command == "give":
			fmt.Println("=", give())
		case command == "take":
			take()
			fmt.Println("=", 0)
		case command == "resign":
			if err := lease.Resign(); err != nil {
				log.Fatal(err)
			}
			sayToken(lease.Token())
		case kind != "shards":
			sayToken(lease.Token())
		case command == "key":
			sayToken(shards.TokenOf(argument))
		case command == "hash":
			count, key, _ := strings.Cut(argument, " ")
			fmt.Println("=", groupmembership.ShardOf(key, number(count)))
		default:
			sayToken(shards.Token(number(argument)))
		}
	}
}

func sayToken(token int64, has bool) {
	if has != (token != 0) {
		log.Fatalf("the token is %d, but the flag is %t", token, has)
	}
	fmt.Println("=", token)
}

func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return n
}

func view() string {
	view, err := groupmembership.ReadView(context.Background(), "")
	if err != nil {
		return "error: " + err.Error()
	}
	return describe(view)
}

func serving() (ids string) {
	view, _ := groupmembership.ReadView(context.Background(), "")
	for _, one := range view.Members {
		if one.Serves() {
			ids += " " + one.ID
		}
	}
	return ids
}

func describe(view groupmembership.View) string {
	bit := map[bool]int{true: 1}
	text := fmt.Sprintf("%s/%s %d %s", view.Namespace, view.Group, view.Number, cmp.Or(view.Leader, "-"))
	for _, one := range view.Members {
		text += fmt.Sprintf(" %s,%s,%d,%d,%d,%s", one.ID, one.Address, one.Incarnation, bit[one.Drained], bit[one.Ready], one.Metadata["zone"])
	}
	return text
}
