// franz-go in the trial of logins and rights.
package main

import (
	"context"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"sluice/tests/interop/access/trial"
)

func client(more ...kgo.Opt) *kgo.Client {
	address, mechanism, name, secret := trial.Address, trial.Mechanism, trial.Name, trial.Secret
	tlsConfig, fetchToken := trial.TLS(), trial.Token
	// settings
	logins := map[string]sasl.Mechanism{
		"SCRAM-SHA-256": scram.Auth{User: name, Pass: secret}.AsSha256Mechanism(),
		"SCRAM-SHA-512": scram.Auth{User: name, Pass: secret}.AsSha512Mechanism(),
		"PLAIN":         plain.Auth{User: name, Pass: secret}.AsMechanism(),
		"OAUTHBEARER": oauth.Oauth(func(context.Context) (oauth.Auth, error) {
			token, err := fetchToken()
			return oauth.Auth{Token: token}, err
		}),
	}
	options := []kgo.Opt{kgo.SeedBrokers(address), kgo.DialTLSConfig(tlsConfig), kgo.SASL(logins[mechanism])}
	// end settings
	if mechanism == "" {
		options = options[:2]
	}
	options = append(options, kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)))
	made, err := kgo.NewClient(append(options, more...)...)
	trial.Must(err)
	return made
}

func producer() func(context.Context, []byte) error {
	made := client(kgo.DefaultProduceTopic(trial.Topic))
	return func(ctx context.Context, value []byte) error {
		return made.ProduceSync(ctx, kgo.KeySliceRecord(value, value)).FirstErr()
	}
}

func consume() {
	made := client(kgo.ConsumerGroup(trial.Group), kgo.ConsumeTopics(trial.Topic))
	for {
		fetches := made.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { trial.Report(err) })
		fetches.EachRecord(func(record *kgo.Record) { trial.Consumed(record.Value) })
	}
}

func main() { trial.Run(producer, consume) }
