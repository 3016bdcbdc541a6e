// Runs four tasks at a time. After SIGTERM or Ctrl-C it finishes them, and ends its session.
package main

import (
	"context"
	"fmt"
	"log"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"example.com/school/cluster"
	sessionv1 "example.com/school/gen/gaia/session/v1"
	taskv1 "example.com/school/gen/gaia/task/v1"
	"google.golang.org/protobuf/types/known/durationpb"
)

var ctx, conn = context.Background(), cluster.Connect()
var sessions, tasks = sessionv1.NewSessionServiceClient(conn), taskv1.NewTaskServiceClient(conn)
var running sync.Map // claim token -> the function that stops its handler
var handlers sync.WaitGroup

// Your work goes here. The claim ends if the task is cancelled, or no longer ours.
func handle(claim context.Context, payload string) (string, error) {
	duration, err := time.ParseDuration(payload + "ms")
	select {
	case <-time.After(duration):
		return "slept " + payload, err
	case <-claim.Done():
		return "", claim.Err()
	}
}

func run(task *taskv1.Task) {
	claim, stop := context.WithCancel(ctx)
	defer stop()
	running.Store(task.ClaimToken, stop)
	defer handlers.Done()
	defer running.Delete(task.ClaimToken)
	result, err := handle(claim, string(task.Payload))
	if err == nil {
		_, err = tasks.CompleteTask(ctx, &taskv1.CompleteTaskRequest{SessionId: task.ClaimedBy,
			TaskId: task.TaskId, ClaimToken: task.ClaimToken, Result: []byte(result)})
	}
	if err != nil { // STALE_CLAIM refuses this too: the task is no longer ours
		log.Print(err)
		tasks.FailTask(ctx, &taskv1.FailTaskRequest{SessionId: task.ClaimedBy,
			TaskId: task.TaskId, ClaimToken: task.ClaimToken, Error: fmt.Sprintf("%.400q", err)})
	}
}

func keepAlive(stopping context.Context, id string, interval time.Duration) {
	for ; ; time.Sleep(interval) {
		beat := &sessionv1.HeartbeatRequest{SessionId: id, RegisterAgain: true}
		running.Range(func(token, _ any) bool {
			beat.ClaimTokens = append(beat.ClaimTokens, token.(int64))
			return true
		})
		response, err := sessions.Heartbeat(ctx, beat)
		if err != nil && stopping.Err() == nil {
			log.Fatal(err) // the session was removed
		}
		for _, token := range response.GetEndedClaimTokens() {
			if stop, isRunning := running.Load(token); isRunning {
				stop.(context.CancelFunc)()
			}
		}
	}
}

func main() {
	me := cluster.Must(sessions.RegisterSession(ctx, &sessionv1.RegisterSessionRequest{
		Name: "go-" + cluster.NewID(), MaxConcurrentTasks: 4, RequestId: cluster.NewID()}))
	id := me.Session.SessionId
	stopping, reset := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	go keepAlive(stopping, id, time.Duration(me.HeartbeatIntervalMs)*time.Millisecond)
	for stopping.Err() == nil {
		// The cluster grants only as many tasks as the session has room for.
		claimed, err := tasks.ClaimTasks(stopping, &taskv1.ClaimTasksRequest{SessionId: id,
			TaskTypes: []string{cluster.Env("GAIA_TASK_TYPE", "sleep")}, MaxTasks: 4,
			Wait: durationpb.New(2 * time.Second), FailOverBudget: true, RequestId: cluster.NewID()})
		if err != nil && stopping.Err() == nil {
			log.Print(err)
			time.Sleep(time.Second) // the next heartbeat mends a degraded or failed session
		}
		for _, task := range claimed.GetTasks() {
			handlers.Add(1)
			go run(task)
		}
	}
	reset() // a second signal kills
	handlers.Wait()
	end := &sessionv1.DeregisterSessionRequest{SessionId: id, RequestId: cluster.NewID()}
	cluster.Must(sessions.DeregisterSession(ctx, end))
}
