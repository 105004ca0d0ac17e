// A worker with franz-go. queues/failover.py says what it does.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func run(client *kgo.Client, job *kgo.Record) kgo.AckStatus {
	value := string(job.Value)
	fmt.Println("ran", job.Partition, value, job.DeliveryCount())
	switch {
	case strings.HasPrefix(value, "bad"):
		return kgo.AckReject
	case strings.HasPrefix(value, "flaky") && job.DeliveryCount() == 1:
		return kgo.AckRelease
	case strings.HasPrefix(value, "long"):
		job.Ack(kgo.AckRenew)
		if err := client.FlushAcks(context.Background()); err != nil {
			log.Print(err)
		}
	}
	return kgo.AckAccept
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var failed atomic.Bool
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), kgo.ShareGroup(os.Args[2]), kgo.ConsumeTopics(os.Args[3]),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if !results.Ok() {
				log.Print(results.Error())
				failed.Store(true)
			}
		}))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		fmt.Println("polled")
		failed.Store(false)
		fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		fetches.EachRecord(func(job *kgo.Record) { job.Ack(run(client, job)) })
		if client.FlushAcks(ctx) == nil && !failed.Load() {
			fetches.EachPartition(func(part kgo.FetchTopicPartition) { fmt.Println("confirmed", part.Partition) })
		}
	}
}
