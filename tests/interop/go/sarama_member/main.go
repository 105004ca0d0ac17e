// A member of a group: `sarama_member ADDRESS GROUP TOPIC`. It behaves like those of ../member.go.
// It is a program of its own, so that CI compiles only one library.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/IBM/sarama"
)

type printing struct{}

func (printing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printing) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (printing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case message, open := <-claim.Messages():
			if !open {
				return nil
			}
			fmt.Println(message.Partition, message.Offset)
			session.MarkMessage(message, "")
		case <-session.Context().Done():
			return nil
		}
	}
}

func main() {
	address, group, topic := os.Args[1], os.Args[2], os.Args[3]
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	config := sarama.NewConfig()
	config.Version = sarama.V2_8_0_0
	config.Consumer.Return.Errors = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Session.Timeout = 6 * time.Second
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	if size, err := strconv.Atoi(os.Getenv("FETCH_BYTES")); err == nil {
		config.Consumer.Fetch.Default = int32(size)
	}
	for ctx.Err() == nil {
		client, err := sarama.NewConsumerGroup([]string{address}, group, config)
		if err != nil { // the broker is away
			time.Sleep(100 * time.Millisecond)
			continue
		}
		for err == nil && ctx.Err() == nil {
			err = client.Consume(ctx, []string{topic}, printing{})
		}
		if err := errors.Join(err, client.Close()); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
}
