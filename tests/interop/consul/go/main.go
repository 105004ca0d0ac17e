// A service on Consul's own Go client (see ../../consul_trial.py): consul ADDRESS PORT. `consul ADDRESS checks` runs checks.go.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/consul/api"
	"github.com/hashicorp/consul/api/watch"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// follow calls take with each result of a watch.
func follow(address string, parameters map[string]any, take func(result any)) {
	plan := must(watch.Parse(parameters))
	plan.Handler = func(_ uint64, result any) { take(result) }
	go func() { check(plan.Run(address)) }()
}

type known struct {
	sync.Mutex
	ports   []int
	setting string
}

func serve(client *api.Client, address string, port int) {
	id := fmt.Sprintf("orders-%d", port)
	check(client.Agent().ServiceRegister(&api.AgentServiceRegistration{
		ID: id, Name: "orders", Port: port, Check: &api.AgentServiceCheck{TTL: "5s"}}))
	go func() {
		for ; ; time.Sleep(time.Second) {
			_ = client.Agent().UpdateTTL("service:"+id, "", api.HealthPassing) // the broker may be down
		}
	}()
	state := known{ports: []int{}}
	follow(address, map[string]any{"type": "service", "service": "orders", "passingonly": true}, func(result any) {
		state.Lock()
		defer state.Unlock()
		state.ports = []int{}
		for _, entry := range result.([]*api.ServiceEntry) {
			state.ports = append(state.ports, entry.Service.Port)
		}
	})
	follow(address, map[string]any{"type": "key", "key": "config/orders/greeting"}, func(result any) {
		state.Lock()
		defer state.Unlock()
		state.setting = string(result.(*api.KVPair).Value)
	})
	http.HandleFunc("/port", func(out http.ResponseWriter, _ *http.Request) { fmt.Fprint(out, port) })
	http.HandleFunc("/known", func(out http.ResponseWriter, _ *http.Request) {
		state.Lock()
		defer state.Unlock()
		_ = json.NewEncoder(out).Encode(map[string]any{"ports": state.ports, "setting": state.setting})
	})
	http.HandleFunc("/call", func(out http.ResponseWriter, _ *http.Request) {
		state.Lock()
		ports := state.ports
		state.Unlock()
		answer, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/port", ports[rand.Intn(len(ports))]))
		if err != nil {
			http.Error(out, err.Error(), http.StatusBadGateway)
			return
		}
		defer answer.Body.Close()
		_, _ = io.Copy(out, answer.Body)
	})
	check(http.ListenAndServe(fmt.Sprintf("127.0.0.1:%d", port), nil))
}

func main() {
	address := os.Args[1]
	client := must(api.NewClient(&api.Config{Address: address}))
	if os.Args[2] == "checks" {
		runChecks(client, address)
		return
	}
	serve(client, address, must(strconv.Atoi(os.Args[2])))
}
