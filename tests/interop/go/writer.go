// Writers of transactions. ../applications/transactions.py describes their input.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
)

const transactionTimeout = 10 * time.Minute

// The transactional id of a writer is the name of its client.
var writers = map[string]func(addresses []string, topic string, input io.Reader) error{"franz": franzWriter, "sarama": saramaWriter}

func eachLine(input io.Reader, do func(line string) error) error {
	for lines := bufio.NewScanner(input); lines.Scan(); {
		if err := do(lines.Text()); err != nil {
			return fmt.Errorf("%s: %w", lines.Text(), err)
		}
		fmt.Println(lines.Text())
	}
	return nil
}

func franzWriter(addresses []string, topic string, input io.Reader) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(addresses...), kgo.TransactionalID("franz"), kgo.TransactionTimeout(transactionTimeout),
		kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return err
	}
	defer client.Close()
	return eachLine(input, func(line string) error {
		if line == "commit" || line == "abort" {
			return client.EndTransaction(context.Background(), line == "commit")
		}
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		key, value := []byte("franz"), []byte(line)
		return client.ProduceSync(context.Background(), &kgo.Record{Key: key, Value: value}, &kgo.Record{Partition: 1, Key: key, Value: value}).FirstErr()
	})
}

func saramaWriter(addresses []string, topic string, input io.Reader) error {
	config := saramaConfig(sarama.V2_8_0_0)
	config.Net.MaxOpenRequests = 1
	config.Producer.Idempotent = true
	config.Producer.Transaction.ID = "sarama"
	config.Producer.Transaction.Timeout = transactionTimeout
	config.Producer.Retry.Max, config.Producer.Transaction.Retry.Max, config.Metadata.Retry.Max = 300, 300, 100
	producer, err := sarama.NewSyncProducer(addresses, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	return eachLine(input, func(line string) error {
		switch line {
		case "commit":
			return producer.CommitTxn()
		case "abort":
			return producer.AbortTxn()
		}
		if err := producer.BeginTxn(); err != nil {
			return err
		}
		key, value := sarama.StringEncoder("sarama"), sarama.StringEncoder(line)
		return producer.SendMessages([]*sarama.ProducerMessage{{Topic: topic, Key: key, Value: value}, {Topic: topic, Partition: 1, Key: key, Value: value}})
	})
}

// abortAndCommit checks that a reader of committed records skips an aborted transaction of the client.
func abortAndCommit(client string) func(string) error {
	return func(address string) error {
		topic := client + "-transaction"
		reader, admin, err := franz(address, kgo.FetchIsolationLevel(kgo.ReadCommitted()), at(topic, 0, kgo.NewOffset().AtStart()))
		if err != nil {
			return err
		}
		defer reader.Close()
		if _, err := admin.CreateTopic(context.Background(), 2, 1, nil, topic); err != nil {
			return err
		}
		if err := writers[client]([]string{address}, topic, strings.NewReader("1\nabort\n2\ncommit\n")); err != nil {
			return err
		}
		got, err := franzRead(reader, 1)
		if err != nil {
			return err
		}
		return equal("the first committed value", "2", string(got[0].Value))
	}
}
