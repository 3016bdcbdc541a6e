// Prints each alert event of the classroom 5b from now on, once and in order.
package main

import (
	"context"
	"fmt"
	"log"

	"example.com/school/cluster"
	alertv1 "example.com/school/gen/gaia/alert/v1"
	"google.golang.org/grpc"
)

func main() {
	conn := cluster.Connect()
	// Progress messages tell a quiet class from a frozen peer.
	request := &alertv1.SubscribeAlertsRequest{
		Filter: &alertv1.AlertFilter{ClassroomId: "5b"}, ProgressIntervalMs: 1000}
	open := func(ctx context.Context) (grpc.ClientStream, error) {
		return alertv1.NewAlertServiceClient(conn).SubscribeAlerts(ctx, request)
	}
	log.Fatal(cluster.Follow(conn, open, func(message *alertv1.SubscribeAlertsResponse) {
		if event := message.Event; event != nil {
			fmt.Println(event.Sequence, event.Alert.StudentId, event.Alert.Pattern, event.Change)
		}
		// The cursor. Store it too, if the program must go on after its own restart.
		request.Start = &alertv1.SubscribeAlertsRequest_AfterSequence{AfterSequence: message.ThroughSequence}
		request.ClusterId = message.ClusterId
	}))
}
