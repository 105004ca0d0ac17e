// Puts load on a NATS port with nats.go, and prints one number. A lost, repeated or damaged message ends the run with status 1.
package main

import (
	"bytes"
	"encoding/binary"
	"flag"
	"fmt"
	"log"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	sizeBytes = 128
	patience  = 30 * time.Second
)

var (
	mode     = flag.String("mode", "live", "live, requests, stream, durable, jobs or idle")
	port     = flag.Int("port", 0, "the senders' port on loopback")
	farPort  = flag.Int("far-port", 0, "the receivers' port on loopback")
	subject  = flag.String("subject", "bench", "the subject, and the name of its stream or queue")
	clients  = flag.Int("clients", 1, "subscribers, requests in flight, publishers, workers or idle connections")
	jobCount = flag.Int("jobs", 1000, "the number of jobs")
	duration = flag.Duration("time", time.Second, "the measured time, after a fifth of it to warm up")
	server   = flag.Int("server", 0, "the process whose memory counts")
	filler   = bytes.Repeat([]byte("x"), sizeBytes-8)
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func require(holds bool, fault string) {
	if !holds {
		log.Fatal(fault)
	}
}

// connect takes the nth connection from one of 200 loopback addresses, as if many machines had clients.
func connect(port, nth int) *nats.Conn {
	source := &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(1+nth%200))}
	return must(nats.Connect(fmt.Sprintf("nats://127.0.0.1:%d", port), nats.NoReconnect(), nats.Timeout(patience),
		nats.SetCustomDialer(&net.Dialer{LocalAddr: source}),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { check(err) }),
		nats.ClosedHandler(func(closed *nats.Conn) { log.Fatal("a connection ended: ", closed.LastError()) })))
}

func subscribe(connection *nats.Conn, subject string, handler nats.MsgHandler) {
	must(connection.Subscribe(subject, handler))
	check(connection.Flush())
}

// seal makes the body with that number, and reuses the buffer.
func seal(buffer []byte, number uint64) []byte {
	return append(binary.LittleEndian.AppendUint64(buffer[:0], number), filler...)
}

func numberOf(message *nats.Msg) uint64 {
	require(len(message.Data) == sizeBytes && bytes.Equal(message.Data[8:], filler), "a message came damaged")
	return binary.LittleEndian.Uint64(message.Data)
}

func await[T any](events <-chan T) T {
	var event T
	select {
	case event = <-events:
	case <-time.After(patience):
		log.Fatal("a message was lost")
	}
	return event
}

// awaitRoute repeats a probe, because a subscription needs time to reach another server.
func awaitRoute(probe func() bool) {
	for start := time.Now(); !probe(); time.Sleep(5 * time.Millisecond) {
		require(time.Since(start) < patience, "the receivers can't be reached")
	}
}

// rate warms up, and then measures. The load returns how much it has completed.
func rate(load func(until time.Time) uint64) float64 {
	load(time.Now().Add(*duration / 5))
	start := time.Now()
	count := load(start.Add(*duration))
	return float64(count) / time.Since(start).Seconds()
}

// callRate has one call of each client in flight. The calls are numbered from 1.
func callRate(call func(client int, number uint64)) float64 {
	var calls atomic.Uint64
	return rate(func(until time.Time) uint64 {
		before := calls.Load()
		var callers sync.WaitGroup
		for client := range *clients {
			callers.Go(func() {
				for time.Now().Before(until) {
					call(client, calls.Add(1))
				}
			})
		}
		callers.Wait()
		return calls.Load() - before
	})
}

func main() {
	flag.Parse()
	load := map[string]func() float64{"live": live, "requests": requests, "stream": stream, "durable": durable, "jobs": jobs, "idle": idle}[*mode]
	require(load != nil && *port > 0 && *farPort > 0, "give --port, --far-port and a --mode that --help lists")
	fmt.Println(load())
}
