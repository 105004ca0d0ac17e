"""One node becomes three: by `sluice cluster invite` and `join`, or by the setting `cluster.join`."""
import json
import stat

import clients
from broker import run_to_end, wait_until
from nodes import Load, NodesTest, probe


class Invitations(NodesTest):
    def test_one_node_becomes_three_under_load_and_then_dies(self):
        first = self.machine()
        self.topic("t", "--partitions", "8")
        load = Load(self, first, "t", 8)
        load.continues()
        self.assertIn("single node", self.ok("cluster", "status").out.decode())
        second = self.join(self.machine(shards=1))
        self.assertIn("a copy, but no failover", self.ok("cluster", "status", "--wait").out.decode())
        third = self.join(self.machine(shards=3), inviter=second)
        self.assertIn("Any one node may die", self.ok("cluster", "status", "--wait").out.decode())
        self.assertEqual(stat.S_IMODE((third.data / "cluster.key").stat().st_mode), 0o600)
        wait_until(lambda: len(load.producer.list_topics(timeout=10).brokers) == 3, "the producer knows all nodes")
        wait_until(lambda: any(node["load_bytes_per_s"] for node in self.status(third)["nodes"]), "the status shows the load")
        first.kill()
        load.continues()
        load.check(third)

    def test_what_is_refused(self):
        first, second = self.machine(), self.machine()
        join = ("cluster", "join", "--broker", str(second.data))
        self.refused("cluster", "invite", status=78, says=["admin socket"])
        self.refused("cluster", "invite", "--broker", str(self.broker().data), says=["kafka.advertise"])
        line = self.at(first, "cluster", "invite").out
        self.assertNotIn(line[30:60].decode(), self.refused(*join, given=line[:60], says=["no whole invitation"]).err)
        self.at(second, "topic", "create", "mine")
        self.refused(*join, given=line, says=["has topics"])
        self.at(second, "topic", "delete", "mine", "--yes")
        self.ok(*join, given=b"\xef\xbb\xbf  " + line.strip() + b"\r\n")
        self.ok(*join, given=line)
        self.assertEqual(len(self.await_whole(first)["nodes"]), 2)
        other = self.machine()
        self.refused(*join, given=self.at(other, "cluster", "invite").out, says=["another cluster"])
        self.refused("node", "drain", "1", says=["three nodes"])
        self.refused("node", "remove", "7", "--yes", says=["no member 7"])

    def test_a_guarded_cluster_has_the_same_logins_and_ca_everywhere(self):
        first = self.machine({"auth.new_directory": "guarded", "tls.names": "127.0.0.1"})
        self.at(first, "topic", "create", "t")
        self.at(first, "auth", "user", "add", "early", "--admin")
        nodes = self.grow()
        line = self.at(first, "auth", "user", "add", "late", "--admin").lines()[0]
        self.ok("produce", "t", given=b"one\n", SLUICE_BROKER=line)
        self.assertIn(",".join(node.address for node in nodes), self.at(first, "auth", "user", "add", "java", "--format", "java").out.decode())
        token = self.ok("auth", "token", SLUICE_BROKER=line).lines()[0]
        first.kill()
        self.assertEqual(self.ok("consume", "t", SLUICE_BROKER=line).out, b"one\n")
        for node in nodes[1:]:
            self.ok("topic", "list", SLUICE_BROKER=f"sluice://:{token}@127.0.0.1:{node.native_port}")
            self.assertEqual(self.run_cli("topic", "list", "--broker", f"127.0.0.1:{node.native_port}").status, 77)
            self.assertEqual((node.data / "auth.key").read_bytes(), (first.data / "auth.key").read_bytes())
            self.assertIn("early", self.at(node, "auth", "user", "list").out.decode())

    def test_auth_lists_the_clients_and_denials_of_all_nodes(self):
        first = self.machine()
        self.at(first, "topic", "create", "t")
        _, second, third = self.grow()
        secrets = {name: self.at(first, "auth", "user", "add", name).lines()[0].split("@")[0] for name in ("ben", "eve")}
        self.ok("topic", "list", SLUICE_BROKER=f"127.0.0.1:{third.native_port}")

        def denied(broker):
            return [(one["principal"], one["count"]) for one in self.ok("auth", "status", "-o", "json", SLUICE_BROKER=broker).json()["denials"]]
        counts = []
        for node in second, third:
            wait_until(lambda node=node: "eve" in self.at(node, "auth", "user", "list").out.decode(), "the node knows the users")
            self.refused("status", status=78, SLUICE_BROKER=f"{secrets['ben']}@127.0.0.1:{node.native_port}")
            counts += denied(str(first.data))
        once = dict(denied(str(second.data)))["User:ben"] // 2
        self.assertEqual(counts, [("User:ben", once), ("User:ben", 2 * once)])
        self.assertEqual(denied(f"{secrets['ben']}@127.0.0.1:{first.native_port}"), counts[1:])
        self.assertEqual(denied(f"{secrets['eve']}@127.0.0.1:{first.native_port}"), [])
        self.refused("auth", "require", "login", "--broker", str(first.data), says=["libsluice", "Cut off 1 client?"])
        third.kill()
        self.assertIn("node 3 does not answer", self.at(first, "auth", "status").err)

    def test_a_context_of_the_first_node_outlives_it(self):
        first = self.machine()
        self.topic("t")
        self.ok("login", given=self.at(first, "auth", "user", "add", "anna", "--admin").out)
        self.ok("context", "add", "plain", f"127.0.0.1:{first.native_port}")
        stored = self.config / "sluice/contexts.json"
        contexts = [["--context", name] for name in json.loads(stored.read_text())["contexts"]]
        self.assertEqual(len(contexts), 2)
        self.grow()
        for context in contexts:
            self.assertEqual(self.ok("topic", "list", *context).err, "")
        first.kill()
        for context in contexts:
            self.assertIn("another node of its cluster", self.ok("topic", "describe", "t", *context).err)
        stored.write_text(stored.read_text().replace('"cluster_id": "', '"cluster_id": "other'))
        self.refused("topic", "list", *contexts[0], says=["cannot reach", str(first.native_port)])


class BeforeTheThird(NodesTest):
    def test_a_name_that_does_not_resolve_is_refused(self):
        self.machine({"kafka.advertise": "no..name"})
        self.refused("cluster", "invite", "--broker", str(self.node.data), says=["does not resolve"])

    def test_a_standby_says_that_nothing_is_served_without_its_leader(self):
        first, second = self.machine(), self.join(self.machine())
        self.await_whole(first, second)
        first.kill()
        wait_until(lambda: self.status(second)["groups_without_leader"] == 9, "the status says so")

    def test_clients_of_the_single_node_learn_of_the_others(self):
        first = self.machine({"cluster.hand_back_ms": "86400000"})
        self.topic("t")
        reader, service = self.start("consume", "t", "--follow"), self.start("reply", "orders.get", "--echo")
        self.assertIn(b"serving", service.stderr.readline())
        self.ok("produce", "t", given=b"before\n")
        self.assertEqual(reader.stdout.readline(), b"before\n")
        others = [self.join(self.machine()) for _ in range(2)]
        self.await_whole(*others)
        first.kill()
        self.node = others[0]
        self.ok("produce", "t", given=b"after\n")
        self.assertEqual(reader.stdout.readline(), b"after\n")
        wait_until(lambda: self.run_cli("request", "orders.get", "17").out == b"17", "the responder answers")


class JoinBySetting(NodesTest):
    def listed(self, secret="a secret of 32 characters or more\n"):
        key = self.scratch / f"key-{len(self.brokers)}"
        key.write_text(secret)
        return self.machine({"cluster.join": ",".join(map(self.peer_address, (1, 2, 3))), "cluster.key_file": key}, start=False)

    def test_three_start_together_and_a_rebuilt_founder_takes_its_old_place(self):
        nodes = [self.listed() for _ in range(3)]
        for node in reversed(nodes):
            node.launch()
        for node in nodes:
            node.await_ready()
        self.assertEqual(len(self.await_whole(nodes[0])["nodes"]), 3)
        self.await_whole(*nodes)
        self.topic("t")
        clients.produce(nodes[2], "t", ["kept"])
        self.rebuild(nodes[0])
        nodes[0].start()
        self.assertEqual([node["id"] for node in self.await_whole(*nodes)["nodes"]], [2, 3, 4])
        nodes[1].kill()
        self.assertEqual(self.ok("consume", "t").out, b"kept\n")

    def test_a_node_with_another_key_says_what_it_waits_for(self):
        nodes = [self.listed(), self.listed(), self.listed("another secret of 32 characters or more")]
        for node in nodes:
            node.launch()
        wait_until(lambda: nodes[0].log_lines("waits for the nodes", self.peer_address(3), "key"), "the reason in the log")
        self.assertEqual(nodes[0].terminate(), (0, ""))

    def test_probes_are_answered_while_a_node_waits_for_the_others(self):
        node = self.listed()
        node.settings["metrics.listen"] = address = f"{self.network}.1:4151"
        node.launch()
        wait_until(lambda: probe(address, "/livez") == (200, "live: the broker starts\n"), "it is live")
        self.assertEqual(probe(address, "/readyz"), (503, "not ready: the node waits for the other nodes of its cluster\n"))

    def test_an_invitation_serves_as_the_key_file(self):
        self.machine()
        self.topic("t")
        node = self.listed(self.at(self.node, "cluster", "invite").out.decode()).start()
        self.assertEqual(len(self.await_whole(node)["nodes"]), 2)

    def test_settings_that_cannot_work(self):
        (self.scratch / "short").write_text("short")
        for more, says in (([], "cluster.key_file"), (["--set", f"cluster.key_file={self.scratch}/short"], "32 characters")):
            status, _, err = run_to_end("--data-dir", str(self.scratch / "data"), "--set", f"cluster.join={self.peer_address(1)}", *more)
            self.assertEqual(status, 2)
            self.assertIn(says, err)
