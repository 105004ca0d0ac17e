"""Nodes with damaged files, copied directories and wrong addresses. tests/sim/nodes has the other faults of living nodes."""
import base64
import contextlib
import http.client
import json
import shutil
import socket

import clients
from broker import run_to_end, wait_until
from cli import LIMIT_S
from confluent_kafka import TopicPartition
from nodes import NOT_SERVED, Load, NodesTest, copy_data, probe, return_to


class Damage(NodesTest):
    def flip(self, node, text):
        """Changes a letter of the record with this text in a stopped node. Returns the segment."""
        [segment] = [path for path in node.data.glob("group-*/*/*.log") if text in path.read_bytes()]
        segment.write_bytes(segment.read_bytes().replace(text, b"X" + text[1:]))
        return segment

    def await_repair(self, node, segment, text):
        wait_until(lambda: not segment.exists() and node.log_lines(segment.name, "is damaged") and node.log_lines("is sound")
                   and not (segment.parent.parent / "damaged").exists(), "the node repairs the segment")
        self.assertIn(text, b"".join(path.read_bytes() for path in segment.parent.glob("*.log")))

    def test_another_node_serves_the_record_and_the_damaged_one_heals(self):
        self.machine()
        nodes = self.grow()
        self.topic("t", "--partitions", "1")
        self.ok("produce", "t", given=b"a sound record\n")
        wait_until(lambda: [node["leads"] for node in self.status(self.node)["nodes"]] == [3, 3, 3], "each node leads its share")
        leader = clients.describe(self.node)["t"][0]
        self.assertEqual(self.ok("consume", "t").lines(), ["a sound record"])
        victim = nodes[leader - 1]
        victim.terminate()
        segment = self.flip(victim, b"a sound")
        victim.start()
        wait_until(lambda: clients.describe(self.node)["t"][0] == leader, "the node leads again")

        self.assertEqual(self.ok("consume", "t").lines(), ["a sound record"])
        self.await_repair(victim, segment, b"a sound")
        self.await_whole(*nodes)

    def test_scrubbers_heal_a_table_and_a_trim_gives_up_the_record_that_all_have_lost(self):
        self.SETTINGS = {"log.checkpoint_idle_ms": "100"}
        self.machine()
        nodes = self.grow()
        self.topic("t", "--partitions", "1")
        self.ok("config", "set", "greeting=a sound setting")
        for value in b"first\n", b"a lost record\n", b"last\n":
            self.ok("produce", "t", given=value)
        for node in nodes:
            wait_until(lambda node=node: all(any(text in path.read_bytes() for path in node.data.glob("group-*/*/*.log"))
                                             for text in (b"a sound setting", b"a lost record")), "segments have the records")
        for node in nodes:
            node.terminate()
            node.settings["disk.scrub_days"] = "0.00001"
        segments = [self.flip(node, b"a lost record") for node in nodes]
        feed = self.flip(nodes[1], b"a sound setting")
        for node in nodes:
            node.launch()
        for node in nodes:
            node.await_ready()
        self.await_repair(nodes[1], feed, b"a sound setting")
        for node in nodes:
            wait_until(lambda node=node: node.log_lines("no replica has some offsets"), "the node has asked the others")
        wait_until(lambda: [one["code"] for one in self.status(self.node)["faults"]] == ["partitions_stopped"] * 3 + ["all_replicas_damaged"],
                   "the status names the damage")
        [shown] = wait_until(lambda: [ran for ran in [self.run_cli("cluster", "status")] if b"All replicas" in ran.out and b"no leader" not in ran.out],
                             "all groups are led")
        self.assertEqual(shown.status, NOT_SERVED)
        self.assertIn(b"Node 2 has damaged files", shown.out)
        wait_until(lambda: sorted(one["code"] for one in self.run_cli("status", "--output", "json").json().get("problems", [])
                                  if one["text"].endswith("the topic 't'")) == ["all_replicas_damaged"] + ["partitions_stopped"] * 3,
                   "the problems name the topic")
        self.assertIn(b"The damage is in the topic 't'.", b" ".join(self.run_cli("cluster", "status").out.split()))

        trim = ("topic", "trim", "t", "--damaged")
        for node in nodes:
            self.assertEqual(self.at(node, *trim, "--dry-run", "--output", "json").json()["lost"], [{"partition": 0, "first": 1, "last": 1}])
        self.ok(*trim, "--yes")
        for node, segment in zip(nodes, segments):
            self.await_repair(node, segment, b"first")
        self.await_whole(*nodes)
        self.assertEqual(self.ok("consume", "t").lines(), ["first", "last"])

    def test_a_node_outlives_the_deletion_of_the_segment_that_it_writes(self):
        self.SETTINGS = {"log.checkpoint_idle_ms": "100"}
        self.machine()
        victim = self.grow()[1]
        self.topic("t", "--partitions", "1")
        self.ok("produce", "t", given=b"before\n")
        [folder] = wait_until(victim.partition_directories, "the record is in a segment")
        wait_until(lambda: list(folder.glob("*.log")) and not victim.has_open(folder), "the idle node closes its files")
        shutil.rmtree(folder)
        self.ok("produce", "t", given=b"after\n")
        self.await_repair(victim, folder / f"{0:020}.log", b"before")
        self.await_whole(victim)
        self.assertEqual(self.ok("consume", "t").lines(), ["before", "after"])

    def test_a_member_is_not_told_to_restore_a_backup(self):
        first, single = self.machine(), self.machine()
        member = self.join(self.machine())
        self.await_whole(first, member)
        for node, advice in (member, (True, False)), (single, (False, True)):
            node.terminate()
            for checkpoint in node.data.glob("group-1/checkpoint-*"):
                checkpoint.write_bytes(b"damaged")
            status, _, err = run_to_end(*node.command()[1:])
            self.assertEqual((status, ("join again" in err, "backup" in err)), (1, advice), err)


class FullDisk(NodesTest):
    def test_the_node_sends_its_clients_to_the_others(self):
        self.machine()
        first, full, _ = self.grow()
        secret = self.at(first, "auth", "user", "add", "anna", "--admin").lines()[0].split("@")[0]
        full.settings["disk.min_free_bytes"] = str(shutil.disk_usage(full.data).total)
        full.restart()
        wait_until(lambda: [(one["node"], one["code"]) for one in self.status(full)["faults"]] == [(2, "disk_full")], "the status names the disk")
        self.assertEqual(probe(full.metrics_address, "/readyz")[0], 503)
        self.assertEqual(clients.produce(full, "new", ["taken"]), [(0, 0)])
        clients.kcat(full, "-P", "-t", "newer", given=b"taken\n")
        self.assertNotEqual(clients.admin(full).list_topics(timeout=LIMIT_S).controller_id, 2)
        self.ok("auth", "token", SLUICE_BROKER=f"{secret}@127.0.0.1:{full.native_port}")
        basic = base64.b64encode(secret.removeprefix("sluice://").encode()).decode()
        with contextlib.closing(http.client.HTTPConnection(full.http_address, timeout=LIMIT_S)) as connection:
            connection.request("POST", "/oauth2/token", "grant_type=client_credentials",
                               {"Authorization": f"Basic {basic}", "Content-Type": "application/x-www-form-urlencoded"})
            self.assertEqual(connection.getresponse().status, 503)


class Copies(NodesTest):
    def test_a_node_keeps_the_committed_records_that_the_others_have_lost(self):
        self.machine()
        first, second, third = self.grow()
        self.topic("t", "--partitions", "1")
        self.await_whole(first, second, third)
        third.terminate()
        copy = copy_data(third)
        self.await_whole(third.start())
        second.terminate()
        self.ok("produce", "t", given=b"acknowledged\n")
        self.assertEqual(self.ok("consume", "t").lines(), ["acknowledged"])
        self.ok("config", "set", "colour=blue")
        third.kill()
        first.terminate()
        return_to(third, copy)
        second.launch()
        third.start()
        first.launch()
        self.assertEqual(first.end_status(LIMIT_S), 1)
        self.assertIn("leads without committed entries", first.log())
        self.assertEqual(run_to_end("recover", "--yes", *first.command()[1:])[0], 0)
        self.assertEqual(clients.values(first.start(), "t"), [b"acknowledged"])

    def test_a_clone_ends_and_the_status_tells_of_it(self):
        self.machine()
        first, _, third = self.grow()
        third.terminate()
        clone = self.machine(start=False, shards=3)
        return_to(clone, copy_data(third))
        self.await_whole(third.start())
        clone.launch()
        self.assertEqual(clone.end_status(LIMIT_S), 3)
        self.assertIn("another process runs as this node", clone.log())
        wait_until(lambda: [(one["node"], one["code"]) for one in self.status(first)["faults"]] == [(3, "node_cloned")], "the status tells of it")

    def test_a_member_without_a_majority_lists_the_nodes_that_it_waits_for(self):
        self.machine()
        nodes = self.grow()
        for node in nodes:
            node.kill()
        nodes[0].launch()
        wait_until(lambda: nodes[0].log_lines("serves no clients"), "the node says that it waits")
        status = self.status(nodes[0])
        self.assertEqual([(node["id"], node["state"]) for node in status["nodes"]], [(1, "up"), (2, "down"), (3, "down")])
        self.assertEqual(status["nodes"][2]["address"], self.peer_address(3))
        self.assertEqual([node["votes"] for node in status["nodes"]], [status["groups"]] * 3)
        self.assertGreater(status["groups_without_leader"], 0)

    def test_a_member_that_has_stopped_cleanly_serves_nobody_without_a_majority(self):
        self.machine()
        first, *others = self.grow()
        for node in first, *others:
            node.terminate()
        first.launch()
        wait_until(lambda: first.log_lines("serves no clients"), "the node says that it waits")
        with socket.create_connection(("127.0.0.1", first.native_port), LIMIT_S) as client:
            self.assertEqual(client.recv(1), b"", "a client is sent away, and can try another node")
        self.assertEqual(first.terminate(), (0, ""))

    def test_the_wait_outlasts_the_start_of_a_known_cluster(self):
        self.machine()
        nodes = self.grow()
        self.ok("context", "create", "known", f"127.0.0.1:{nodes[0].native_port}")
        words = ("cluster", "status", "--context", "known")
        self.ok(*words, "--wait")
        for node in nodes:
            node.kill()
        waiting = self.start(*words, "--wait", "--timeout", "120")
        nodes[0].launch()
        wait_until(lambda: nodes[0].log_lines("serves no clients"), "the node says that it waits")
        self.refused(*words, says=["majority", "--broker DATA_DIR"])
        for node in nodes[1:]:
            node.launch()
        self.assertEqual(waiting.wait(120), 0)


class Addresses(NodesTest):
    def test_all_machines_get_new_addresses_at_once(self):
        self.machine()
        nodes = self.grow()
        (self.scratch / "invitation").write_bytes(self.at(self.node, "cluster", "invite").out)
        addresses = [self.peer_address(nth) for nth in (13, 11, 12)]
        for node, address in zip(nodes, sorted(addresses)):
            node.kill()
            node.settings |= {"cluster.hand_back_ms": "86400000", "peer.listen": address}
            node.settings |= {"cluster.join": ",".join(addresses), "cluster.key_file": self.scratch / "invitation"}
        for node in nodes:
            node.launch()
        for node in nodes:
            node.await_ready()
        self.assertEqual([node["address"] for node in self.await_whole(*nodes)["nodes"]], sorted(addresses))

    def test_the_client_address_of_another_member_is_refused(self):
        first = self.machine()
        second = self.machine({"kafka.advertise": first.address})
        self.refused("cluster", "join", "--broker", str(second.data), given=self.at(first, "cluster", "invite").out,
                     says=[f"node 1 has the address {first.address}", "kafka.advertise"])
        second.settings["kafka.advertise"] = "127.0.0.1"
        self.await_whole(self.join(second.restart()))
        second.terminate()
        status, out, err = run_to_end(*second.command()[1:], "--set", f"native.advertise=127.0.0.1:{first.native_port}", limit_s=LIMIT_S)
        self.assertEqual((status, out, "native.advertise of its own" in err), (2, "", True), err)

    def test_kafka_clients_of_the_single_node_learn_of_the_growth(self):
        first = self.machine({"cluster.hand_back_ms": "86400000"})
        self.topic("t", "--partitions", "1")
        informed = set()

        def take_statistics(text):
            told = json.loads(text)
            informed.update(told["type"] for one in told["brokers"].values() if one["nodeid"] == 2)
        settings = {"statistics.interval.ms": 50, "stats_cb": take_statistics, "topic.metadata.refresh.interval.ms": 300_000}
        load, reader = Load(self, first, "t", 1, **settings), clients.consumer(first, **settings)
        self.addCleanup(reader.close)
        reader.assign([TopicPartition("t", 0, 0)])
        self.assertEqual(reader.poll(LIMIT_S).value(), b"0")
        others = [self.join(self.machine()) for _ in range(2)]
        self.await_whole(*others)
        wait_until(lambda: reader.consume(100_000, 0.1) and informed == {"producer", "consumer"}, "both know a second node")
        first.kill()
        load.continues()
        load.check(others[0])
