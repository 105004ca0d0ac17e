// The peer with nats.go. peers.py describes its commands.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
)

const limit = 5 * time.Second

func work(job *nats.Msg) {
	body, attempt := string(job.Data), job.Header.Get("sluice-attempt")
	fmt.Println("job", body, attempt)
	switch {
	case body == "bad":
		job.Term()
	case body == "later":
		job.NakWithDelay(time.Hour)
	case body == "again" && attempt == "1":
		job.Nak()
	case body != "hold" || attempt != "1":
		job.InProgress()
		job.Ack()
	}
}

func answer(request micro.Request) {
	if string(request.Data()) == "bad" {
		request.Error("400", "refused", nil)
	} else {
		request.Respond(append([]byte("re:"), request.Data()...))
	}
}

func obey(nc *nats.Conn, verb, subject, body string) (result any, err error) {
	switch verb {
	case "listen":
		_, err = nc.Subscribe(subject, func(message *nats.Msg) { fmt.Println("heard", string(message.Data), message.Header.Get("Colour")) })
	case "publish":
		err = nc.PublishMsg(&nats.Msg{Subject: subject, Data: []byte(body), Header: nats.Header{"Colour": {"red"}}})
	case "serve":
		_, err = micro.AddService(nc, micro.Config{Name: body, Version: "1.0.0",
			Endpoint: &micro.EndpointConfig{Subject: subject, Handler: micro.HandlerFunc(answer)}})
	case "work":
		_, err = nc.Subscribe(subject, work)
	case "request":
		reply, err := nc.Request(subject, []byte(body), limit)
		if errors.Is(err, nats.ErrNoResponders) {
			return "nobody", nil
		} else if err != nil {
			return nil, err
		}
		return reply.Header.Get(micro.ErrorCodeHeader) + string(reply.Data), nil
	case "store":
		js, err := nc.JetStream(nats.MaxWait(limit))
		if err != nil {
			return nil, err
		}
		stored, err := js.Publish(subject, []byte(body))
		if err != nil {
			return nil, err
		}
		return stored.Sequence, nil
	}
	return "ok", errors.Join(err, nc.FlushTimeout(limit))
}

func main() {
	nc, err := nats.Connect(os.Args[1], nats.UserInfo(os.Args[2], os.Args[3]), nats.DontRandomize())
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Split(lines.Text(), " ")
		if result, err := obey(nc, words[0], words[1], words[2]); err != nil {
			fmt.Println("= failed", err)
		} else {
			fmt.Println("=", result)
		}
	}
}
