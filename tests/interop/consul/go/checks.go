// The calls that Traefik 3.7 and Fabio 1.7 make, and each response in the client's own types.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/consul/api"
)

func expect(holds bool, what string) {
	if !holds {
		log.Fatal("not true: ", what)
	}
}

// strictly decodes a response, and refuses fields that the type does not have.
func strictly[T any](address, path string) {
	request := must(http.NewRequest("GET", "http://"+address+"/v1/"+path, nil))
	request.Header.Set("X-Consul-Token", os.Getenv("CONSUL_HTTP_TOKEN"))
	answer := must(http.DefaultClient.Do(request))
	defer answer.Body.Close()
	decoder := json.NewDecoder(answer.Body)
	decoder.DisallowUnknownFields()
	var value T
	if err := decoder.Decode(&value); err != nil {
		log.Fatal(path, ": ", err)
	}
}

func types(address, node string) {
	strictly[map[string]*api.AgentService](address, "agent/services")
	strictly[api.AgentService](address, "agent/service/web-1")
	strictly[map[string]*api.AgentCheck](address, "agent/checks")
	strictly[map[string][]string](address, "catalog/services")
	strictly[[]*api.CatalogService](address, "catalog/service/web")
	strictly[[]*api.Node](address, "catalog/nodes")
	strictly[api.CatalogNode](address, "catalog/node/"+node)
	strictly[[]*api.ServiceEntry](address, "health/service/web")
	strictly[api.HealthChecks](address, "health/checks/web")
	strictly[api.HealthChecks](address, "health/state/any")
	strictly[api.HealthChecks](address, "health/node/"+node)
	strictly[api.KVPairs](address, "kv/fabio/config?recurse")
}

// Traefik joins the catalogue and the health list by the node's and the service's id. It watches services and checks.
func traefik(client *api.Client, address string) {
	expect(slices.Contains(first(client.Catalog().Services(&api.QueryOptions{AllowStale: true}))["web"], "urlprefix-/"), "the tag is listed")
	listed := first(client.Catalog().Service("web", "", &api.QueryOptions{RequireConsistent: true}))
	entries := first(client.Health().Service("web", "", false, nil))
	expect(len(listed) == 1 && len(entries) == 1, "one instance")
	expect(listed[0].ID+listed[0].ServiceID == entries[0].Node.ID+entries[0].Service.ID, "the ids agree")
	expect(entries[0].Checks.AggregatedStatus() == api.HealthPassing, "an instance without a check passes")
	states := make(chan string, 16)
	follow(address, map[string]any{"type": "checks"}, func(result any) {
		states <- api.HealthChecks(result.([]*api.HealthCheck)).AggregatedStatus()
	})
	expect(<-states == api.HealthPassing, "the watch begins with the present checks")
	check(client.Agent().EnableServiceMaintenance("web-1", "an upgrade"))
	expect(<-states == api.HealthMaint, "the watch reports the maintenance")
	check(client.Agent().DisableServiceMaintenance("web-1"))
}

// Fabio registers itself with two checks, and routes to instances that have a passing check.
func fabio(client *api.Client) {
	check(client.Agent().ServiceRegister(&api.AgentServiceRegistration{
		ID: "fabio-1", Name: "fabio", Address: "127.0.0.1", Port: 1, Checks: api.AgentServiceChecks{
			{CheckID: "fabio-1-ttl", TTL: "15s", DeregisterCriticalServiceAfter: "1m"},
			{HTTP: "http://127.0.0.1:1/health", Interval: "1s", Timeout: "3s", TLSSkipVerify: true}}}))
	expect(must(client.Agent().Services())["fabio-1"] != nil, "it finds itself")
	check(client.Agent().UpdateTTL("fabio-1-ttl", "", api.HealthPassing))
	checks, meta, err := client.Health().State("any", &api.QueryOptions{RequireConsistent: true})
	check(err)
	passes := func(one *api.HealthCheck) bool { return one.ServiceID == "web-1" && one.Status == api.HealthPassing }
	expect(slices.ContainsFunc(checks, passes), "an instance without a check has one that passes")
	_, later, err := client.Health().State("any", &api.QueryOptions{WaitIndex: meta.LastIndex, WaitTime: 50 * time.Millisecond})
	check(err)
	expect(later.LastIndex >= meta.LastIndex, "the index does not go back")
}

func first[T any](value T, _ *api.QueryMeta, err error) T { return must(value, err) }

func runChecks(client *api.Client, address string) {
	check(client.Agent().ServiceRegister(&api.AgentServiceRegistration{
		ID: "web-1", Name: "web", Port: 80, Tags: []string{"urlprefix-/"}, Meta: map[string]string{"version": "1.4.2"}}))
	must(client.KV().Put(&api.KVPair{Key: "fabio/config", Value: []byte("route del web")}, nil))
	traefik(client, address)
	fabio(client)
	types(address, must(client.Agent().NodeName()))
	fmt.Println("ok")
}
