// Members of a group. Each prints the partition and the offset of a record once it has processed it, and leaves at SIGTERM.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const session = 6 * time.Second

func fetchBytes() int {
	if size, err := strconv.Atoi(os.Getenv("FETCH_BYTES")); err == nil {
		return size
	}
	return 1 << 20
}

func member(address, client, group, topic string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	members := map[string]func(context.Context, string, string, string) error{
		"franz": franzMember, "franz-new": franzNewMember, "segmentio": segmentioMember,
	}
	run, known := members[client]
	if !known {
		return fmt.Errorf("there is no client %q", client)
	}
	return run(ctx, address, group, topic)
}

func franzNewMember(ctx context.Context, address, group, topic string) error {
	return franzMember(context.WithValue(ctx, "opt_in_kafka_next_gen_balancer_beta", true), address, group, topic) //nolint:staticcheck // the library looks for this string
}

func franzMember(ctx context.Context, address, group, topic string) error {
	// The client's own context stays valid, so that it can commit and leave in the end.
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.WithContext(context.WithoutCancel(ctx)), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.SessionTimeout(session), kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.FetchMaxPartitionBytes(int32(fetchBytes())))
	if err != nil {
		return err
	}
	defer client.CloseAllowingRebalance()
	for ctx.Err() == nil {
		short, done := context.WithTimeout(ctx, 200*time.Millisecond)
		fetches := client.PollFetches(short)
		done()
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(record.Partition, record.Offset) })
		if fetches.NumRecords() > 0 {
			if err := client.CommitUncommittedOffsets(context.WithoutCancel(ctx)); err != nil {
				fmt.Fprintln(os.Stderr, err)
			}
		}
		client.AllowRebalance()
	}
	return nil
}

func segmentioMember(ctx context.Context, address, group, topic string) error {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{address}, GroupTopics: []string{topic}, GroupID: group, StartOffset: kafka.FirstOffset,
		MaxBytes: fetchBytes(), MaxWait: 100 * time.Millisecond, SessionTimeout: session, HeartbeatInterval: 500 * time.Millisecond, RebalanceTimeout: session})
	for {
		message, err := reader.FetchMessage(ctx)
		if ctx.Err() != nil {
			return reader.Close()
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			continue
		}
		fmt.Println(message.Partition, message.Offset)
		if err := reader.CommitMessages(ctx, message); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
}
