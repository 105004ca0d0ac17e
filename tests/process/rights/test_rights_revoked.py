"""A change of rules reaches work that waits: fetches, subscriptions, services, followed reads and blocking queries."""
from broker import wait_until
from kafka_shapes import frame_of
from native_client import Messages, NativeError, Subscriber
from rights import GROUP, KEY, LONG, OLD_TOPIC, SERVICE, TOPIC, UNAUTHORIZED, RightsTest, allow, deny, write_rows

MIB, FOR_EVER_MS = 1 << 20, 600_000
READ = allow("read", "topic", "shop.>")
SERVE, CALL = allow("serve", "service", SERVICE), allow("call", "service", SERVICE)
READ_SETTINGS = allow("read", "config", "config/>")
REFUSED = f"^{UNAUTHORIZED}"


class Revoked(RightsTest):
    def test_a_waiting_fetch_returns_no_later_record(self):
        self.owner.ask("CREATE_TOPIC", name=OLD_TOPIC, partitions=LONG)
        self.publish(OLD_TOPIC)
        self.users(reader=[READ])
        waiting = []
        for topic, count in ((TOPIC, 1), (OLD_TOPIC, LONG)):
            client, parts = self.kafka("reader"), [(nth, -1, int(nth == 0), -1, MIB) for nth in range(count)]
            self.assertEqual(client.answers("Fetch", -1, 0, 1, MIB, 0, 0, -1, [(topic, parts)], [], ""), {topic: 0})
            client.send(frame_of("Fetch", -1, FOR_EVER_MS, 1, MIB, 0, 0, -1, [(topic, parts)], [], ""))
            waiting.append((client, topic))
        self.change({})  # the fetches begin to wait meanwhile
        self.revoke("reader", READ)
        for client, topic in waiting:
            self.publish(topic)
            parts = client.take("Fetch")["topics"][0]["parts"]
            self.assertEqual({(part["error"], part["records"]) for part in parts}, {(29, b"")})

    def test_a_fetch_session_keeps_no_right(self):
        self.users(reader=[READ])
        client = self.kafka("reader")
        session = client.ask("Fetch", -1, 0, 1, MIB, 0, 0, 0, [(TOPIC, [(0, -1, 1, -1, MIB)])], [], "")["session"]
        self.assertNotEqual(session, 0)
        self.revoke("reader", READ)
        self.publish(TOPIC)
        self.assertEqual(client.answers("Fetch", -1, 0, 1, MIB, 0, session, 1, [], [], ""), {TOPIC: 29})

    def test_a_waiting_sync_returns_no_assignment(self):
        self.users(member=[allow("read", "group", GROUP)])
        self.await_coordinator()
        member = self.kafka("member")

        def join(client, id_=""):
            client.send(frame_of("JoinGroup", GROUP, 60_000, 60_000, id_, "consumer", [("range", b"")]))
        join(self.root)
        leader = self.root.take("JoinGroup")["member"]
        join(member)
        wait_until(lambda: len(self.root.ask("DescribeGroups", [GROUP], False)["groups"][0]["members"]) == 2, "both are members")
        join(self.root, leader)
        generation, follower = self.root.take("JoinGroup")["generation"], member.take("JoinGroup")["member"]
        member.send(frame_of("SyncGroup", GROUP, generation, follower, []))
        self.change({})  # the request begins to wait meanwhile
        self.grant("member", deny("read", "group", "*"))
        self.assertEqual(self.root.ask("SyncGroup", GROUP, generation, leader, [(follower, b"all")])["error"], 0)
        reply = member.take("SyncGroup")
        self.assertEqual((reply["error"], reply["assignment"]), (30, b""))

    def test_subscriptions_lose_a_topic_and_patterns_regain_it(self):
        old_id = self.create_topic(OLD_TOPIC)
        self.users(reader=[READ])
        ways = {"names": {"names": [TOPIC, OLD_TOPIC]}, "pattern": {"patterns": ["shop.>"]},
                "partitions": {"partitions": [{"topic": TOPIC}, {"topic_id": old_id}]},
                "queue of names": {"names": [TOPIC, OLD_TOPIC], "queue_group": "named"},
                "queue of a pattern": {"patterns": ["shop.>"], "queue_group": "matched"}}
        subscribers = {way: Subscriber(self.native("reader"), **fields) for way, fields in ways.items()}
        self.grant("reader", deny("read", "topic", OLD_TOPIC))
        self.publish(OLD_TOPIC, b"forbidden")
        self.publish(TOPIC, b"allowed")
        for way, subscriber in subscribers.items():
            with self.subTest(way):
                subscriber.take_until(lambda: subscriber.events and subscriber.of(TOPIC))
                gone = [(one.handle, one.why.code) for event in subscriber.events for one in event.gone]
                self.assertEqual(gone, [(subscriber.handle(OLD_TOPIC), UNAUTHORIZED)])
                self.assertEqual((subscriber.of(TOPIC), subscriber.of(OLD_TOPIC)), ([b"allowed"], []))
        self.revoke("reader", deny("read", "topic", OLD_TOPIC))
        for way in ("pattern", "queue of a pattern"):
            subscribers[way].take_until(lambda: b"forbidden" in subscribers[way].of(OLD_TOPIC))

    def test_a_pattern_leaves_out_a_later_topic_without_the_right(self):
        self.users(reader=[READ, deny("read", "topic", "shop.hidden")])
        subscribers = [Subscriber(self.native("reader"), patterns=[">"], queue_group=queue) for queue in ("", "workers")]
        self.create_topic("shop.hidden")
        self.create_topic("shop.shown")
        for subscriber in subscribers:
            subscriber.take_until(lambda: subscriber.of("shop.shown"))
            self.assertEqual({partition.topic for partition in subscriber.partitions.values()}, {TOPIC, "shop.shown"})

    def test_a_watch_of_the_layout_tells_of_new_rights(self):
        self.users(viewer=[])
        client = self.native("viewer")
        client.send("WATCH_LAYOUT", 99, known_revision=client.ask("LAYOUT", all=True)[0].revision)
        self.grant("viewer", READ)
        client.await_frame(99, "LAYOUT_CHANGED")
        self.assertEqual([topic.name for topic in client.ask("LAYOUT", all=True)[0].topics], [TOPIC])

    def test_a_server_loses_only_the_revoked_service(self):
        self.users(server=[SERVE, allow("serve", "service", "stock")])
        server = self.native("server")
        for subject in (f"{SERVICE}.charge", "stock.count"):
            server.ask("SERVE", subject=subject, max_in_flight=1)
        self.revoke("server", SERVE)
        self.assertRaisesRegex(NativeError, REFUSED, server.await_frame, server.last_id - 1)
        wait_until(lambda: [one.subject for one in self.owner.ask("LIST_SERVERS")[0].servers] == ["stock.count"], "one server is left")
        self.assertRaisesRegex(NativeError, "^600", self.owner.ask, "REQUEST", subject=f"{SERVICE}.charge", timeout_ms=10_000)
        self.owner.send("REQUEST", 99, subject="stock.count", timeout_ms=10_000)
        self.assertEqual(server.await_frame(server.last_id)[0], "INVOKE")

    def test_a_registration_ends(self):
        self.users(server=[SERVE])
        server = self.native("server")
        server.ask("REGISTER", instance={"service": SERVICE, "state": "UP"}, token=1)
        self.revoke("server", SERVE)
        self.assertEqual(server.await_frame(server.last_id)[2].what, Messages.InstanceEvent.REMOVED)
        self.assertEqual(list(self.owner.ask("READ_ROWS", table="_discovery", prefixes=[""])[0].rows), [])

    def test_followed_reads_end(self):
        rules = [READ_SETTINGS, CALL, allow("describe", "cluster", "kafka-cluster")]
        self.users(reader=rules)
        client = self.native("reader")
        reads = [("READ_CONFIG", {"service": SERVICE}), ("READ_ROWS", {"table": "_config", "prefixes": [KEY]}),
                 ("READ_ROWS", {"table": "_discovery", "prefixes": [f"instance/{SERVICE}/"]}),
                 ("READ_ROWS", {"table": "_auth", "prefixes": ["policy"]})]
        for kind, fields in reads:
            client.ask(kind, follow=True, **fields)
        self.revoke("reader", *rules)
        for id_ in range(client.last_id - len(reads) + 1, client.last_id + 1):
            self.assertRaisesRegex(NativeError, REFUSED, client.await_frame, id_, "ERROR")

    def test_a_followed_read_forgets_and_regains_single_rows(self):
        write_rows(self.owner, "_config", {KEY: b"old", "config/stock/pool": b"old"})
        self.users(reader=[READ_SETTINGS])
        client, known, seen = self.native("reader"), {}, set()
        client.send("READ_ROWS", 99, table="_config", prefixes=["config/"], follow=True)

        def follow_until(wanted):
            while known != wanted:
                page = client.await_frame(99)[2]
                if page.whole:
                    known.clear()
                known.update({row.key: row.value for row in page.rows})
                seen.update((row.key, row.value) for row in page.rows)
        follow_until({KEY: b"old", "config/stock/pool": b"old"})
        self.grant("reader", deny("read", "config", KEY))
        write_rows(self.owner, "_config", {KEY: b"new", "config/stock/pool": b"new"})
        follow_until({"config/stock/pool": b"new"})
        self.assertNotIn((KEY, b"new"), seen)
        self.revoke("reader", deny("read", "config", KEY))
        follow_until({KEY: b"new", "config/stock/pool": b"new"})

    def test_blocking_queries_are_answered_under_the_new_rules(self):
        write_rows(self.owner, "_config", {KEY: b"4"})
        self.http("root").register(SERVICE, Check={"TTL": "1h"})
        self.users(reader=[READ_SETTINGS, CALL])
        statuses = {f"/v1/kv/{KEY}?": 403, "/v1/kv/config/?recurse&": 403, f"/v1/health/service/{SERVICE}?": 403,
                    "/v1/catalog/services?": 200, "/v1/health/state/any?": 200}
        clients = {target: self.http("reader") for target in statuses}
        for target, client in clients.items():
            before = client.get(target)
            self.assertIn(SERVICE.encode(), before.body, target)
            client.send("GET", f"{target}index={before.index}&wait=10m")
        self.change({})  # the queries begin to wait meanwhile
        self.revoke("reader", READ_SETTINGS, CALL)
        for target, client in clients.items():
            after = client.receive()
            self.assertEqual(after.status, statuses[target], target)
            self.assertFalse(after.status == 200 and SERVICE.encode() in after.body, target)
