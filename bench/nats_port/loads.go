// The loads. None of them knows which server it talks to.
package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// live returns the deliveries a second. The publisher is at most `window` batches ahead, so no server has to drop a message.
func live() float64 {
	const batch, window = 1024, 16
	var reached atomic.Int64
	progress := make([]chan bool, *clients)
	for client := range progress {
		progress[client] = make(chan bool, window)
		next, probed := uint64(0), false
		subscribe(connect(*farPort, client), *subject, func(message *nats.Msg) {
			if len(message.Data) > 0 {
				require(numberOf(message) == next, "a message was lost or repeated")
				if next++; next%batch == 0 {
					progress[client] <- true
				}
			} else if !probed {
				probed = true
				reached.Add(1)
			}
		})
	}
	publisher := connect(*port, 0)
	awaitRoute(func() bool {
		check(publisher.Publish(*subject, nil))
		return int(reached.Load()) == *clients
	})
	sent, buffer := uint64(0), make([]byte, sizeBytes)
	return rate(func(until time.Time) (delivered uint64) {
		for ahead := 0; ; ahead-- {
			for ; ahead < window && time.Now().Before(until); ahead++ {
				for range batch {
					check(publisher.Publish(*subject, seal(buffer, sent)))
					sent++
				}
			}
			if ahead == 0 {
				return delivered
			}
			for _, subscriber := range progress {
				await(subscriber)
				delivered += batch
			}
		}
	})
}

// requests returns the echoes a second between two connections.
func requests() float64 {
	subscribe(connect(*farPort, 0), *subject, func(request *nats.Msg) { check(request.Respond(request.Data)) })
	caller := connect(*port, 0)
	awaitRoute(func() bool {
		_, err := caller.Request(*subject, nil, 200*time.Millisecond)
		return err == nil
	})
	return callRate(func(_ int, number uint64) {
		require(numberOf(must(caller.Request(*subject, seal(nil, number), patience))) == number, "a request got another's reply")
	})
}

// stream prepares JetStream for durable.
func stream() float64 {
	must(must(connect(*port, 0).JetStream()).AddStream(&nats.StreamConfig{Name: *subject, Storage: nats.FileStorage}))
	return 0
}

// durable returns the acknowledged messages a second. The stream or topic must be empty.
func durable() float64 {
	publishers, positions := make([]nats.JetStreamContext, *clients), make([][]uint64, *clients)
	for client := range publishers {
		publishers[client] = must(connect(*port, client).JetStream(nats.MaxWait(patience)))
	}
	perSecond := callRate(func(client int, number uint64) {
		positions[client] = append(positions[client], must(publishers[client].Publish(*subject, seal(nil, number))).Sequence)
	})
	taken, last := map[uint64]bool{}, uint64(0)
	for _, own := range positions {
		for _, position := range own {
			require(!taken[position], "two messages have one position")
			taken[position], last = true, max(last, position)
		}
	}
	require(last == uint64(len(taken)), "the positions have a gap")
	return perSecond
}

// jobs is `--mode drain` of bench/jobs_load.cc. As there, each outcome is confirmed, and no worker waits for that.
func jobs() float64 {
	publisher := must(connect(*port, 0).JetStream())
	for number := range *jobCount {
		must(publisher.PublishAsync(*subject, seal(nil, uint64(number))))
		if (*jobCount-1-number)%1000 == 0 {
			await(publisher.PublishAsyncComplete())
		}
	}
	var arrived, confirmed atomic.Int64
	seen, marks, done := make([]atomic.Bool, *jobCount), make(chan time.Time, 2), make(chan bool, 1)
	warm := *jobCount / 5
	for client := range *clients {
		worker, inbox := connect(*farPort, client), nats.NewInbox()
		subscribe(worker, inbox, func(answer *nats.Msg) {
			require(answer.Header.Get("Status") == "", "an outcome was refused")
			if int(confirmed.Add(1)) == *jobCount {
				done <- true
			}
		})
		subscribe(worker, "$WORK."+*subject, func(job *nats.Msg) {
			require(!seen[numberOf(job)].Swap(true), "a job came twice")
			if count := int(arrived.Add(1)); count == warm || count == *jobCount {
				marks <- time.Now()
			}
			check(worker.PublishRequest(job.Reply, inbox, []byte("+ACK")))
		})
	}
	start, end := await(marks), await(marks)
	await(done)
	return float64(*jobCount-warm) / end.Sub(start).Seconds()
}

// idle returns the server's resident MiB, with one subscription on each connection.
func idle() float64 {
	for client := range *clients {
		subscribe(connect(*port, client), fmt.Sprint(*subject, ".", client), func(*nats.Msg) {})
	}
	status := string(must(os.ReadFile(fmt.Sprintf("/proc/%d/status", *server))))
	return must(strconv.ParseFloat(regexp.MustCompile(`VmRSS:\s+(\d+)`).FindStringSubmatch(status)[1], 64)) / 1024
}
