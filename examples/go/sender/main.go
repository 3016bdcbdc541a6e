// Sends each line `STUDENT TYPE VALUE` of its input as a metric, which counts once.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"time"

	"example.com/school/cluster"
	metricsv1 "example.com/school/gen/gaia/metrics/v1"
)

func main() {
	metrics, start := metricsv1.NewMetricsServiceClient(cluster.Connect()), time.Now()
	nowMs := func() int64 { return start.Add(time.Since(start)).UnixMilli() } // never jumps
	batch := &metricsv1.MetricBatch{SourceId: cluster.NewID(), SourceEpoch: 1, ClassroomId: "5b", AppName: "math"}
	request := &metricsv1.PublishMetricsRequest{Batches: []*metricsv1.MetricBatch{batch}}
	// A retry has the same sequence, and a new time of sending.
	stamp := cluster.BeforeAttempt{Do: func() { batch.SentAtMs = nowMs() }}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		metric := &metricsv1.Metric{EventTimeMs: nowMs()}
		cluster.Must(fmt.Sscan(lines.Text(), &batch.StudentId, &metric.MetricType, &metric.Value))
		batch.Sequence++
		batch.Metrics = []*metricsv1.Metric{metric}
		result := cluster.Must(metrics.PublishMetrics(context.Background(), request, stamp)).Results[0]
		fmt.Println(batch.Sequence, result.Status)
		for _, rejected := range result.Rejected {
			fmt.Println(rejected)
		}
	}
}
