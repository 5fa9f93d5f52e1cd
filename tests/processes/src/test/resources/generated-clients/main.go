// Joins a group with a generated client, and prints its view.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	gm "example.org/generated/client"
)

func main() {
	config := gm.NewConfiguration()
	config.Servers = gm.ServerConfigurations{{URL: os.Args[1]}}
	api, ctx := gm.NewAPIClient(config), context.Background()

	request := gm.NewJoinRequest("from-go", "127.0.0.1:9")
	request.SetHeartbeat("tcp")
	joined, _, err := api.MembersAPI.Join(ctx, "default", "web").JoinRequest(*request).Execute()
	if err != nil {
		log.Fatal(err)
	}
	// an id of more than 32 bits must compile
	view, _, err := api.GroupsAPI.GetView(ctx, "default", "web").LastEventID(1 << 40).Execute()
	if err != nil {
		log.Fatal(err)
	}
	for _, member := range view.Members {
		fmt.Println(view.GetNamespace(), view.GetGroup(), member.MemberId, member.Incarnation == joined.GetIncarnation())
	}
}
