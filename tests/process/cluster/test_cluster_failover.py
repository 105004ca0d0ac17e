"""A node of three is killed, frozen, stopped or cut off, and the clients continue."""
import contextlib
import subprocess
import urllib.request

import clients
import wire
from broker import wait_until
from confluent_kafka import Consumer
from confluent_kafka.admin import NewTopic
from consul import Consul
from nodes import NOT_SERVED, NOT_WHOLE, Load, NodesTest, probe
from peer_relay import PeerRelay


def replicas_of(admin, topic):
    """All pairs of replicas and those in sync."""
    partitions = admin.list_topics(timeout=30).topics[topic].partitions.values()
    return {(tuple(sorted(each.replicas)), tuple(sorted(each.isrs))) for each in partitions}


class Records(NodesTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.nodes = self.grow()
        self.topic("t", "--partitions", "8")

    def test_a_kafka_producer_and_a_group_outlive_each_node(self):
        load, read, assigned = Load(self, self.node, "t", 8), [[] for _ in range(8)], []
        reader = Consumer(clients.common(self.node) | {"group.id": "g", "auto.offset.reset": "earliest", "auto.commit.interval.ms": 100})
        self.addCleanup(reader.close)
        reader.subscribe(["t"], on_assign=lambda _, partitions: assigned.append(len(partitions)))

        def has_read(count):
            for message in reader.consume(1000, 0.05):
                if not message.error():
                    read[message.partition()].append(message.value())
            return min(map(len, read)) >= count
        for nth, node in enumerate(self.nodes):
            wait_until(lambda sent=load.sent: has_read(sent + 1), "the group reads")
            node.kill()
            load.continues()
            node.start()
            self.await_whole(self.nodes[nth - 1], node)
        expected = load.finish()
        wait_until(lambda: has_read(len(expected)), "the group reads the rest")
        self.assertEqual(read, [expected] * 8)
        self.assertEqual(assigned, [8], "a new coordinator makes no rebalance")

    def test_sluice_publishes_and_subscribes_while_each_node_fails(self):
        reader = self.start("consume", "t", "--follow", "--format", r"%p %v\n")
        member = self.start("consume", "t", "--follow", "--group", "g", "--format", r"%p %v\n")
        writer = self.start("produce", "t", "--key-delimiter", ":", stdin=subprocess.PIPE)

        def round_trip(name):
            values = [f"{name}-{nth}" for nth in range(100)]
            writer.stdin.write("".join(f"{value}:{value}\n" for value in values).encode())
            writer.stdin.flush()
            for process in (reader, member):
                lines = [process.stdout.readline() or self.fail(process.stderr.read()) for _ in values]
                self.assertCountEqual([line.split()[1].decode() for line in lines], values)
        round_trip("first")
        for nth, (fail, mend) in enumerate(((lambda node: node.kill(), lambda node: node.start()), (self.freeze, self.thaw),
                                            (lambda node: node.terminate(), lambda node: node.start()))):
            fail(self.nodes[nth])
            round_trip(f"without-{nth}")
            mend(self.nodes[nth])
            self.await_whole(*self.nodes)
            round_trip(f"with-{nth}")
        writer.stdin.close()
        self.assertEqual(writer.wait(60), 0)

    def test_a_new_leader_takes_the_retry_of_a_producer_that_it_does_not_know(self):
        for node in self.nodes:
            node.settings["cluster.hand_back_ms"] = "1h"
            node.kill()
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.await_ready()
        self.await_whole(*self.nodes)
        for node in self.nodes:
            with contextlib.closing(wire.Connection(node)) as connection:
                for _ in range(2):
                    connection.send(wire.produce_v3("t", 0, wire.record_batch([b"goes on"], producer=7, sequence=40)))
                    connection.reply()
        self.assertEqual(clients.values(self.node, "t"), [b"goes on"])

    def test_without_a_majority_nothing_is_acknowledged_and_afterwards_all_is_there(self):
        self.ok("produce", "t", given=b"before\n")
        for node in self.nodes[1:]:
            node.kill()
        wait_until(lambda: self.run_cli("cluster", "status").status == NOT_SERVED, "the status says so")
        self.assertEqual(self.run_cli("produce", "t", "--timeout", "1", given=b"during\n").status, 1)
        self.node.kill()
        self.node.settings["metrics.listen"] = address = self.node.metrics_address
        self.node.launch()
        wait_until(lambda: 'lacking{what="leader"} 9' in (probe(address, "/metrics") or (0, ""))[1], "the lone node has metrics")
        for node in self.nodes[1:]:
            node.launch()
        for node in self.nodes:
            node.await_ready()
        self.assertEqual(set(self.ok("consume", "t").lines()) - {"during"}, {"before"})


class CutOff(NodesTest):
    def machine(self, **options):
        return super().machine({"peer.advertise": self.relay.address_for(self.peer_address(len(self.brokers) + 1))}, **options)

    def test_clients_leave_a_node_that_answers_them_but_reaches_no_other(self):
        self.relay = PeerRelay(self)
        first = self.machine()
        self.topic("t", "--partitions", "8")
        self.topic("u", "--partitions", "8")
        nodes = self.grow()
        load = Load(self, first, "t", 8)
        reader = self.start("consume", "u", "--follow")
        writer = self.start("produce", "u", "--key-delimiter", ":", stdin=subprocess.PIPE)
        for nth, self.relay.isolated in enumerate((None, first, None)):
            values = [f"{nth}-{key}\n".encode() for key in range(50)]
            writer.stdin.write(b"".join(value.strip() + b":" + value for value in values))
            writer.stdin.flush()
            self.assertCountEqual([reader.stdout.readline() for _ in values], values)
            load.continues()
        self.await_whole(*nodes)
        load.check(first)

    def test_a_node_that_reaches_no_other_gives_old_settings_only_to_those_who_allow_it(self):
        self.relay = PeerRelay(self)
        first = self.machine()
        nodes = self.grow()
        self.ok("config", "set", "colour=red")
        watch = self.start("config", "watch", "colour")
        self.assertTrue(any(b"red" in line for line in watch.stdout))
        consul = Consul(first)
        self.addCleanup(consul.close)
        consul.send("GET", f"/v1/health/service/orders?index={consul.get('/v1/health/service/orders').index}")
        self.relay.isolated = first
        self.assertEqual(consul.receive().status, 503)
        self.await_leaders(nodes[1], without=1)
        self.at(nodes[1], "config", "set", "colour=blue")
        self.assertTrue(any(b"blue" in line for line in watch.stdout))
        wait_until(lambda: [node["state"] for node in self.status(first)["nodes"]] == ["up", "down", "down"], "the node knows that it is alone")
        addresses = ",".join(f"127.0.0.1:{node.native_port}" for node in nodes)
        wait_until(lambda: self.ok("config", "get", "colour", "--broker", addresses).lines() == ["blue"], "a new client prefers the majority")
        for method in ("GET", "DELETE"):
            self.assertEqual(consul.ask(method, "/v1/kv/config/application/colour").status, 503)
        stale = consul.get("/v1/kv/config/application/colour?stale&raw")
        self.assertEqual((stale.body, stale.headers["X-Consul-KnownLeader"]), (b"red", "false"))


class Platform(NodesTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.nodes = self.grow()

    def consul(self, node):
        client = Consul(node)
        self.addCleanup(client.close)
        return client

    def test_any_node_answers_for_all_while_another_is_down(self):
        self.nodes[0].kill()
        self.await_leaders(self.nodes[1], without=1)
        for nth, node in enumerate(self.nodes[1:]):
            name, admin = f"t{nth}", clients.admin(node)
            admin.create_topics([NewTopic(name, 8, 3, config={"min.insync.replicas": "2"})])[name].result(30)
            wait_until(lambda admin=admin, name=name: replicas_of(admin, name) == {((1, 2, 3), (2, 3))}, "node 1 is not in sync")
            self.node = node
            self.ok("produce", name, given=b"a\nb\n")
            self.assertEqual(sorted(self.ok("consume", name, "--group", f"g{nth}").lines()), ["a", "b"])
            self.ok("topic", "describe", name)
            self.ok("config", "set", f"key{nth}=on")
            self.assertEqual(self.ok("config", "get", "key0").lines(), ["on"])
        for node in self.nodes[1:]:
            self.node = node
            self.assertEqual([line.split()[0] for line in self.ok("group", "list").lines()[1:]], ["g0", "g1"])
        wait_until(lambda: self.run_cli("cluster", "status").status == NOT_WHOLE, "the status says that all is served")
        self.assertIn("down", self.run_cli("status").out.decode())
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as response:
            metrics = response.read().decode()
        self.assertIn('sluice_cluster_node_up{node="1"} 0\n', metrics)
        self.assertIn('sluice_cluster_groups_lacking{what="replica"} 9\n', metrics)

    def test_a_write_at_one_node_counts_at_the_next_one_at_once(self):
        consuls = [self.consul(node) for node in self.nodes]
        for nth in range(30):
            one, other, third = (consuls[(nth + step) % 3] for step in range(3))
            one.put("key", b"%d" % nth)
            self.assertEqual(other.get("/v1/kv/key?raw").body, b"%d" % nth)
            self.assertTrue(third.ask("DELETE", "/v1/kv/key").json())
            self.assertEqual(one.get("/v1/kv/key").status, 404)
            one.register("db", "db-1", Port=5432, Check={"TTL": "1h"})
            for consul, verb, passing in ((other, "pass", ["db-1"]), (third, "fail", [])):
                self.assertEqual(consul.ask("PUT", f"/v1/agent/check/{verb}/service:db-1").status, 200)
                self.assertEqual(one.passing("db"), passing)

    def test_groups_are_listed_right_after_a_node_has_died(self):
        self.topic("t")
        self.ok("produce", "t", given=b"a\n")
        self.ok("consume", "t", "--group", "g")
        self.nodes[1].kill()
        self.assertEqual([line.split()[0] for line in self.ok("group", "list").lines()[1:]], ["g"])

    def test_instances_and_responders_outlive_the_node_that_they_began_at(self):
        service = self.start("reply", "orders.get", "--echo", "--register")
        self.assertIn(b"serving", service.stderr.readline())
        self.consul(self.nodes[1]).register("db", "db-1", Port=5432)
        observers = [self.consul(node) for node in self.nodes[1:]]
        wait_until(lambda: all(each.passing("orders") and each.passing("db") for each in observers), "all nodes list both")
        instances = observers[0].passing("orders")
        for self.node in self.nodes:
            self.assertEqual(self.ok("request", "orders.get", "17").out, b"17")
        self.nodes[0].kill()
        self.await_leaders(self.node, without=1)
        self.assertEqual(self.ok("request", "orders.get", "18").out, b"18")
        for observer in observers:
            self.assertEqual((observer.passing("orders"), observer.passing("db")), (instances, ["db-1"]))
        service.terminate()
        wait_until(lambda: not any(each.passing("orders") for each in observers), "all nodes see the instance leave")
