// Sarama in the trial of logins and rights.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"

	"sluice/tests/interop/access/trial"
)

// settings
// Sarama leaves SCRAM to another library, here github.com/xdg-go/scram.
type scramClient struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

func (c *scramClient) Begin(name, secret, authzID string) error {
	client, err := c.hash.NewClient(name, secret, authzID)
	if err == nil {
		c.ClientConversation = client.NewConversation()
	}
	return err
}

type tokens func() (string, error)

func (fetchToken tokens) Token() (*sarama.AccessToken, error) {
	token, err := fetchToken()
	return &sarama.AccessToken{Token: token}, err
}

// end settings

func settings() *sarama.Config {
	mechanism, name, secret := trial.Mechanism, trial.Name, trial.Secret
	tlsConfig, fetchToken := trial.TLS(), trial.Token
	// settings
	config := sarama.NewConfig()
	config.Net.TLS.Enable, config.Net.TLS.Config = true, tlsConfig
	config.Net.SASL.Enable, config.Net.SASL.Mechanism = true, sarama.SASLMechanism(mechanism)
	config.Net.SASL.User, config.Net.SASL.Password = name, secret
	hashes := map[string]scram.HashGeneratorFcn{"SCRAM-SHA-256": scram.SHA256, "SCRAM-SHA-512": scram.SHA512}
	config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient {
		return &scramClient{hash: hashes[mechanism]}
	}
	config.Net.SASL.TokenProvider = tokens(fetchToken)
	// end settings
	config.Net.TLS.Enable, config.Net.SASL.Enable = tlsConfig != nil, mechanism != ""
	config.Producer.Return.Successes, config.Consumer.Return.Errors = true, true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	return config
}

func producer() func(context.Context, []byte) error {
	made, err := sarama.NewSyncProducer([]string{trial.Address}, settings())
	trial.Must(err)
	return func(_ context.Context, value []byte) error {
		_, _, err := made.SendMessage(&sarama.ProducerMessage{Topic: trial.Topic, Value: sarama.ByteEncoder(value)})
		return err
	}
}

type printing struct{}

func (printing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printing) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (printing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		trial.Consumed(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

func consume() {
	group, err := sarama.NewConsumerGroup([]string{trial.Address}, trial.Group, settings())
	trial.Must(err)
	go func() {
		for err := range group.Errors() {
			trial.Report(err)
		}
	}()
	for {
		trial.Report(group.Consume(context.Background(), []string{trial.Topic}, printing{}))
		time.Sleep(200 * time.Millisecond)
	}
}

func main() {
	sarama.Logger = log.New(os.Stderr, "", 0)
	trial.Run(producer, consume)
}
