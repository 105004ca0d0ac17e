// kafka-go in the trial of logins and rights.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl"
	"github.com/segmentio/kafka-go/sasl/plain"
	"github.com/segmentio/kafka-go/sasl/scram"

	"sluice/tests/interop/access/trial"
)

var logger = log.New(os.Stderr, "", 0)
var addresses = strings.Split(trial.Address, ",")

func settings() (*kafka.Transport, *kafka.Dialer) {
	mechanism, name, secret, tlsConfig := trial.Mechanism, trial.Name, trial.Secret, trial.TLS()
	// settings
	var login sasl.Mechanism
	var err error
	switch mechanism {
	case "SCRAM-SHA-256":
		login, err = scram.Mechanism(scram.SHA256, name, secret)
	case "SCRAM-SHA-512":
		login, err = scram.Mechanism(scram.SHA512, name, secret)
	case "PLAIN":
		login = plain.Mechanism{Username: name, Password: secret}
	}
	transport := &kafka.Transport{TLS: tlsConfig, SASL: login}    // for a Writer
	dialer := &kafka.Dialer{TLS: tlsConfig, SASLMechanism: login} // for a Reader
	// end settings
	trial.Must(err)
	dialer.Timeout = 10 * time.Second // as in kafka.DefaultDialer; a Dialer of our own has no limit
	return transport, dialer
}

func producer() func(context.Context, []byte) error {
	transport, _ := settings()
	writer := &kafka.Writer{Addr: kafka.TCP(addresses...), Topic: trial.Topic, Transport: transport, BatchSize: 1,
		RequiredAcks: kafka.RequireAll, ErrorLogger: logger}
	return func(ctx context.Context, value []byte) error {
		return writer.WriteMessages(ctx, kafka.Message{Value: value})
	}
}

func consume() {
	_, dialer := settings()
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: addresses, Topic: trial.Topic,
		GroupID: trial.Group, Dialer: dialer, ErrorLogger: logger})
	for {
		message, err := reader.ReadMessage(context.Background())
		if err == nil {
			trial.Consumed(message.Value)
		}
		trial.Report(err)
	}
}

func main() { trial.Run(producer, consume) }
