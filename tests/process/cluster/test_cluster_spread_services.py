"""Five nodes share the replicas. All of them serve every feature, and tell the same figures or call them unknown."""
import base64
import contextlib
import itertools
import json
import re
from concurrent.futures import ThreadPoolExecutor

import transactions as tx
from broker import wait_until
from confluent_kafka import Producer
from console_api import ConsoleSetUp
from gateways import Gateway
from kafka_shapes import KafkaClient
from native_client import NativeClient
from nodes import probe
from spread import SpreadTest, places

PARTITIONS = range(8)
ENDS = [partition + 2 for partition in PARTITIONS]
LAGS = [end - 1 for end in ENDS]
NOT_LEADER = 6


def kafka(node, *request):
    with contextlib.closing(KafkaClient(node)) as client:
        return client.ask(*request)


def samples(node, pattern):
    return [int(found) for found in re.findall(f"^sluice_{pattern}", probe(node.metrics_address, "/metrics?partitions=1")[1], re.MULTILINE)]


def column(told, name):
    return [partition.get(name) for partition in told["partitions"]]


def coordinating_partition(name):
    """Java's hash of a name that is too short to overflow it."""
    return sum(ord(letter) * 31 ** nth for nth, letter in enumerate(reversed(name))) % 50


class Services(SpreadTest, ConsoleSetUp):
    """The steps share one cluster, because it takes seconds to grow."""

    def test_every_node_serves_all_features_and_no_figure_is_silently_partial(self):
        self.add()
        self.add(shards=2)
        self.spread(3)
        self.fill()
        self.check_topics()
        self.check_own_replicas()
        self.check_group()
        self.check_transaction()
        self.check_queue()
        self.check_views_locks_requests_and_gateways()
        self.check_changes()
        self.check_colliding_routes()
        self.check_without_a_leader()

    def eventually(self, look, wanted, limit_s=30):
        """Figures may be two seconds old, and a call may meet an election."""
        last = None

        def agrees():
            nonlocal last
            try:
                last = look()
            except (AssertionError, ConnectionError) as error:
                last = error
            return last == wanted
        with contextlib.suppress(AssertionError):
            wait_until(agrees, "the wanted answer", limit_s)
        self.assertEqual(last, wanted)

    def everywhere(self, look, wanted):
        for self.node in self.living():
            self.eventually(look, wanted)

    def told(self, *words):
        return self.ok(*words, "--output", "json").json()

    def api(self, call, **arguments):
        with contextlib.closing(self.api_of(self.node)) as api:
            return api.read(call, **arguments)

    def producer(self, **settings):
        return Producer({"bootstrap.servers": self.node.address, "enable.idempotence": True, "log_level": 0} | settings)

    def is_doomed(self, topic, partition):
        return all(victim in self.holders(topic, partition) for victim in self.victims)

    def surviving_name(self, topic, kind):
        """A name whose coordinator outlives the victims."""
        self.eventually(lambda: kafka(self.node, "FindCoordinator", kind, ["x"]) and len(places(self.node, topic)), 50)
        return next(name for name in "abcdefghijklmnopqrstuvwxyz" if not self.is_doomed(topic, coordinating_partition(name)))

    def fill(self):
        for topic, flags in (("t", ()), ("held", ()), ("quick", ("--set", "storage=memory")), ("prices", ("--set", "cleanup.policy=compact")), ("clicks", ())):
            self.topic(topic, "--partitions", str(len(PARTITIONS)), *flags)
        self.assertGreater(sum(bool(self.lacked_by(node, "t")) for node in self.nodes), 2)
        self.send("t")

        def loss(pair):
            self.victims = pair
            return [sum(self.is_doomed(topic, partition) for partition in PARTITIONS) for topic in ("t", "held", "prices")]

        def rank(pair):
            """Without partition 0, the leader of another one has to report the metrics of a queue."""
            lost = loss(pair)
            return not self.is_doomed("t", 0), lost
        self.victims = min((pair for pair in itertools.combinations(self.nodes, 2) if all(loss(pair))), key=rank)
        self.group, self.writer_id = self.surviving_name("__consumer_offsets", 0), self.surviving_name("__transaction_state", 1)

    def send(self, topic, writer=None):
        writer = self.producer() if writer is None else writer
        writer.list_topics(topic, 20)
        for partition, end in enumerate(ENDS):
            for nth in range(end):
                writer.produce(topic, f"record {partition}.{nth}", partition=partition)
        self.assertEqual(writer.flush(30), 0)

    def check_topics(self):
        self.everywhere(lambda: column(self.told("topic", "describe", "t"), "end"), ENDS)

        def sizes():
            seen = set()
            for self.node in self.nodes:
                for told in self.told("topic", "list", "t")[0], self.api("topic", name="t"):
                    seen.add((told["records"], told["bytes"]))
            return [(records, bool(size)) for records, size in seen]
        self.eventually(sizes, [(sum(ENDS), True)])
        self.everywhere(lambda: len(self.api_of(self.node).search(topic="t", text=".1")), len(PARTITIONS))
        self.everywhere(lambda: len(self.ok("consume", "t").lines()), sum(ENDS))
        self.everywhere(lambda: (column(self.told("topic", "describe", "quick"), "records"), self.api("topic", name="quick")["records"]), ([0] * 8, 0))

    def check_own_replicas(self):
        def described():
            topics = kafka(self.node, "DescribeLogDirs", [("t", list(PARTITIONS))])["directories"][0]["topics"]
            return sorted(part[0] for topic in topics for part in topic[1])

        def wrong_producers():
            parts = tx.parts(kafka(self.node, "DescribeProducers", [("t", list(PARTITIONS))]))
            return [part for nth, part in enumerate(parts)
                    if (part["error"], len(part[3])) != ((0, 1) if self.leader("t", nth) is self.node else (NOT_LEADER, 0))]
        for self.node in self.nodes:
            own = [partition for partition in PARTITIONS if self.node in self.holders("t", partition)]
            self.eventually(described, own)
            self.eventually(lambda: samples(self.node, r'partition_size_bytes{topic="t",partition="(\d+)"'), own)
            self.eventually(wrong_producers, [])

    def group_metrics(self):
        return [[value for node in self.living() for value in samples(node, rf'{name}{{group="{self.group}".*}} (\d+)')]
                for name in ("group_lag_records", "group_unknown_lag_partitions")]

    def group_lags(self):
        return [(told["lag"], column(told, "lag")) for told in (self.told("group", "describe", self.group), self.api("group", id=self.group))]

    def backlogs(self):
        with contextlib.closing(self.api_of(self.node)) as api:
            answers = [api.call("GET", "backlog", name=name) for name in (self.group, "mailer")]
        return [(status, told.get("backlog")) for status, told in answers]

    def check_group(self):
        positions = [("t", [(partition, 1, "") for partition in PARTITIONS])]
        self.eventually(lambda: any(not any(part["error"] for part in tx.parts(kafka(node, "OffsetCommit", self.group, -1, "", positions))) for node in self.nodes), True)
        self.everywhere(self.group_lags, [(sum(LAGS), LAGS)] * 2)
        self.everywhere(lambda: ([one["lag"] for one in self.told("group", "list")], self.api("status")["lag"]), ([sum(LAGS)], sum(LAGS)))
        self.eventually(self.group_metrics, [[sum(LAGS)], []])
        self.everywhere(lambda: "__consumer_offsets" in self.producer().list_topics(timeout=20).topics, True)

    def held_back(self):
        return [(told["held_back"], {one["partition"]: one["held_back"] for one in told["partitions"]})
                for told in (self.told("transaction", "describe", self.writer_id), self.api("transaction", id=self.writer_id))]

    def check_transaction(self):
        self.writer = self.producer(**{"transactional.id": self.writer_id, "transaction.timeout.ms": 900_000})
        self.addCleanup(delattr, self, "writer")
        self.writer.list_topics("held", 20)
        tx.patiently(self.writer.init_transactions)
        self.writer.begin_transaction()
        self.send("held", self.writer)
        tx.patiently(self.writer.commit_transaction)
        self.writer.begin_transaction()
        self.send("held", self.writer)
        self.everywhere(lambda: len(self.ok("consume", "held").lines()), sum(ENDS))
        self.everywhere(self.held_back, [(sum(ENDS), dict(enumerate(ENDS)))] * 2)
        self.everywhere(lambda: [one["held_back"] for one in self.told("transaction", "list")], [sum(ENDS)])

    def marks(self):
        status = self.api("status")
        return {status.get("problems_complete")} | {told.get("groups_complete") for told in (status, self.api("topics"), self.api("topic", name="t"))}

    def queue_metrics(self):
        return [[value for node in self.living() for value in samples(node, rf"queue_{series} (\d+)")]
                for series in ('jobs{queue="mailer",state="dead"}', 'unknown_partitions{queue="mailer"}')]

    def check_queue(self):
        self.ok("queue", "create", "mailer", "--topic", "t")
        self.everywhere(lambda: (self.told("queue", "describe", "mailer")["ready"], [one["ready"] for one in self.api("topic", name="t")["queues"]]),
                        (sum(ENDS), [sum(ENDS)]))
        self.everywhere(self.backlogs, [(200, sum(LAGS)), (200, sum(ENDS))])
        self.node = self.lacking("t", 0)
        self.eventually(lambda: self.work_off("t", "mailer", status=65) or self.told("queue", "describe", "mailer")["dead"], sum(ENDS))
        self.everywhere(lambda: len(self.told("queue", "peek", "mailer", "--dead", "--count", "100")), sum(ENDS))

    def check_colliding_routes(self):
        def add(path, nth):
            api, key, route = self.api_of(self.nodes[nth]), f"sluice-gateway-race/route/{path}{nth}", json.dumps({"path": f"/{path}", "check": True, "public": True})
            steps = json.dumps([{"KV": {"Verb": "cas", "Key": key, "Value": base64.b64encode(route.encode()).decode()}}])
            answer = api.ask("PUT", "/v1/txn", steps) if nth % 2 else api.ask("PUT", f"/v1/kv/{key}?cas=0", route)
            self.assertNotIn(b".sluice", answer.body)
            return answer.status
        with ThreadPoolExecutor(5) as pool:
            self.assertEqual(list(pool.map(add, "abcde", range(5))), [200] * 5)
            self.assertEqual(sorted(pool.map(add, "xxxxx", range(5))), [200] + [400] * 4)
        self.assertNotIn(b".sluice", self.ok("consume", "_config", "--format", "json").out)

    def check_views_locks_requests_and_gateways(self):
        self.start("reply", "orders.price", "--command", "printf 7")
        for name, target in (("clicks", {"publish": "clicks"}), ("price", {"request": "orders.price"})):
            route = json.dumps({"path": f"/{name}", "public": True} | target)
            self.eventually(lambda name=name, route=route: self.api_of(self.node).ask("PUT", f"/v1/kv/sluice-gateway/route/{name}", route).status, 200)
        self.everywhere(lambda: self.ok("request", "orders.price", "x").lines(), ["7"])
        # An admin socket leads to one node. The others lack this service, as a node does that has just returned.
        local = self.start("reply", "orders.tax", "--echo", "--broker", str(self.nodes[0].data))
        self.everywhere(lambda: self.ok("request", "orders.tax", "x").lines(), ["x"])
        local.kill()
        self.eventually(lambda: "nobody serves" in self.run_cli("request", "orders.tax", "x").err, True)
        self.everywhere(lambda: self.ok("lock", "nightly", "--", "echo", "held").lines(), ["held"])
        for nth, self.node in enumerate(self.nodes):
            self.ok("kv", "put", "prices", "apple", str(nth))
            self.assertEqual(self.through(self.nodes[nth - 1], "kv", "get", "prices", "apple").lines(), [str(nth)])
            flags = ["--broker", self.broker_text(), "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--cache-dir", str(self.scratch / f"cache-{nth}")]
            gateway = Gateway(self, flags, self.scratch / f"gateway-{nth}.log").await_ready()
            self.eventually(lambda one=gateway, body=str(nth).encode(): (one.post("/clicks", body).status < 300, one.post("/price").status), (True, 200))
            if self.node is next(node for node in self.nodes if node not in self.victims):
                self.early_gateway = gateway
            else:
                gateway.kill()
        self.eventually(lambda: set(self.ok("consume", "clicks").lines()), set("01234"))

    def check_changes(self):
        def read_again():
            self.ok("group", "reset", "again", "--topic", "t", "--to", "start")
            return len(set(self.ok("consume", "t", "--group", "again").lines()))
        self.everywhere(read_again, sum(ENDS))
        self.node = self.lacking("t", 0)
        attempts = itertools.count()
        self.eventually(lambda: self.told("backup", str(self.scratch / f"backup-{next(attempts)}"), "t")["records"], sum(ENDS))
        self.everywhere(lambda: self.api_of(self.node).call("POST", "records/send", topic="clicks", partition=0, value="x")[0], 200)

    def check_partial_lists(self, ends, doomed):
        records, missing = sum(filter(None, ends)), ends.count(None)

        def marked():
            """The verbs run side by side, because each waits for the leaders."""
            verbs = ("topic list", "topic list __consumer_offsets t -o json", "topic describe prices", "queue describe mailer", "gateway webhook list", "gateway webhook list -o json")
            with ThreadPoolExecutor(len(verbs)) as pool:
                table, listed, compacted, queue, hooks, hooks_listed = pool.map(lambda verb: self.ok(*verb.split()), verbs)
            self.assertRegex(table.out.decode(), rf"\nt +8 +at least {records} +at least .*B +\?")
            self.assertRegex(table.out.decode(), r"\nprices +8 +\? +at least ")
            self.assertIn(f"'t' leave out at least {missing} of 8 partitions", table.err)
            self.assertIn("records      ?", compacted.lines())
            self.assertIn(b"so far    at least ", queue.out)
            self.assertIn(b"at least 0", hooks.out)
            wide, topic = listed.json()
            self.assertEqual(wide["missing_partitions"], doomed)
            return topic["records"], topic["missing_partitions"], "error" in topic, topic["complete"], hooks_listed.json()[0]["complete"]
        self.eventually(marked, (records, missing, True, False, False))

    def check_backup_of_served_topics(self):
        attempts = itertools.count()

        def saved():
            copy = self.scratch / f"served-{next(attempts)}"
            made = self.run_cli("backup", copy, "single.*", "--timeout", "8")
            self.assertEqual((made.status, "lacks the positions" in made.err), (1, True), made.err)
            return [topic["name"] for topic in self.told("backup", str(copy), "--verify")["topics"]]
        self.eventually(saved, self.served_singles)

    def partitions_of_posts(self):
        """A producer takes the next partition after 16 batches, so these posts make a whole round."""
        taken = set()
        for _ in range(16 * len(PARTITIONS)):
            answer = self.early_gateway.post("/clicks", b"x")
            self.assertEqual(answer.status, 200)
            taken.add(json.loads(answer.body)["partition"])
        return taken

    def check_without_a_leader(self):
        def known(topic, figures):
            return [None if self.is_doomed(topic, partition) else figure for partition, figure in enumerate(figures)]
        ends, lags, holds = known("t", ENDS), known("t", LAGS), known("held", ENDS)
        doomed = known("__consumer_offsets", range(50)).count(None)
        self.eventually(self.marks, {True})
        self.eventually(self.queue_metrics, [[sum(ENDS)], []])
        self.ok("gateway", "webhook", "add", "hook", "--topic", "prices", "--url", "https://127.0.0.1/")
        groups = sorted(name for name in (self.group, "again") if not self.is_doomed("__consumer_offsets", coordinating_partition(name)))
        served = set(known("clicks", PARTITIONS)) - {None}
        singles = [self.topic(f"single.{nth}", "--partitions", "1") for nth in PARTITIONS]
        self.served_singles = [name for name in singles if not self.is_doomed(name, 0)]
        for victim in self.victims:
            victim.kill()

        def console():
            topic = self.api("topic", name="t")
            return column(topic, "records"), {topic["records"], topic["bytes"], topic["records_per_second"], topic["queues"][0]["dead"]}

        def described():
            with NativeClient(self.node.native_port) as client:
                return [None if one.error.code else one.end_offset for one in client.ask("DESCRIBE_TOPIC", name="t")[0].partitions]
        self.everywhere(described, ends)
        self.everywhere(console, (ends, {None}))
        self.everywhere(self.group_lags, [(None, lags)] * 2)
        self.everywhere(self.held_back, [(None, dict(enumerate(holds)))] * 2)
        self.eventually(self.group_metrics, [[sum(filter(None, lags))], [lags.count(None)]])
        self.eventually(self.queue_metrics, [[sum(filter(None, ends))], [ends.count(None)]])
        self.everywhere(self.marks, {False})
        self.eventually(self.backlogs, [(503, None)] * 2)
        # A new coordinator counts the group's consumer as present until its commit is a minute old.
        for text in f"'mailer': at least {sum(filter(None, ends))} jobs are dead", f"is at least {sum(filter(None, lags))} records behind":
            self.eventually(lambda text=text: any(text in one["text"] for one in self.api("status")["problems"]), True, 90)
        self.eventually(lambda: f"records      at least {sum(filter(None, ends))}" in self.ok("topic", "describe", "t").lines(), True)
        self.check_partial_lists(ends, doomed)
        self.eventually(lambda: self.api("status")["topics_with_unknown_rate"] > 0, True)
        self.eventually(lambda: [(sorted(line.split()[0] for line in ran.lines()[1:]), ran.status, "may lack some groups" in ran.err)
                                 for ran in [self.run_cli("group", "list")]], [(groups, 1, True)])
        for words in ("group", "list", "--output", "json"), ("kv", "list", "prices"), ("queue", "peek", "mailer", "--count", "500"):
            self.eventually(lambda words=words: bool(self.refused(*words, "--timeout", "1", says=["`sluice cluster status`"])), True)
        self.assertNotEqual(self.run_cli("backup", str(self.scratch / "partial"), "t", "--timeout", "1").status, 0)
        self.check_backup_of_served_topics()
        self.eventually(self.partitions_of_posts, served)

        self.victims[0].start()
        self.eventually(self.partitions_of_posts, set(PARTITIONS))
        self.everywhere(self.group_lags, [(sum(LAGS), LAGS)] * 2)
