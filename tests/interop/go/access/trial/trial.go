// Package trial has what the Go programs in the trial of logins and rights share.
// access_programs.py describes the parameters and the output.
package trial

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

var (
	Address, Topic, Group   = os.Getenv("ADDRESS"), os.Getenv("TOPIC"), os.Getenv("GROUP")
	Mechanism, Name, Secret = os.Getenv("MECHANISM"), os.Getenv("NAME"), os.Getenv("SECRET")
	Patience, _             = time.ParseDuration(os.Getenv("PATIENCE_MS") + "ms")
)

// TLS returns nil for a client in plaintext.
func TLS() *tls.Config {
	if os.Getenv("CA") == "" {
		return nil
	}
	pem, err := os.ReadFile(os.Getenv("CA"))
	Must(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(pem)
	return &tls.Config{RootCAs: roots}
}

// Token fetches a new token from the broker.
func Token() (string, error) {
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: TLS(), DisableKeepAlives: true}}
	config := clientcredentials.Config{ClientID: Name, ClientSecret: Secret, TokenURL: os.Getenv("TOKEN_URL")}
	token, err := config.Token(context.WithValue(context.Background(), oauth2.HTTPClient, client))
	if err != nil {
		return "", err
	}
	return token.AccessToken, nil
}

func Report(err error) {
	if err != nil {
		fmt.Println("error", strings.ReplaceAll(err.Error(), "\n", " "))
	}
}

func Must(err error) {
	if err != nil {
		Report(err)
		os.Exit(1)
	}
}

func Consumed(value []byte) { fmt.Println("consumed", string(value)) }

// Run never returns. `producer` returns a function that sends one record and waits for its acknowledgement.
func Run(producer func() func(context.Context, []byte) error, consume func()) {
	if strings.Contains(os.Getenv("ROLES"), "consume") {
		go consume()
	}
	if !strings.Contains(os.Getenv("ROLES"), "produce") {
		time.Sleep(time.Hour)
	}
	send := producer()
	for nth := 0; ; nth++ {
		value := fmt.Sprintf("%s-%d", Group, nth)
		ctx, done := context.WithTimeout(context.Background(), Patience)
		if err := send(ctx, []byte(value)); err != nil {
			Report(err)
		} else {
			fmt.Println("acknowledged", value)
		}
		done()
		time.Sleep(250 * time.Millisecond)
	}
}
