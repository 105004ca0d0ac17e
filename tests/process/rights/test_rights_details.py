"""What replies hide or show, and how rules combine."""
import json

from broker import wait_until
from kafka_shapes import frame_of
from native_client import NativeError, Subscriber, batches
from rights import (BATCH, CLUSTER, GROUP, KAFKA_OPERATIONS, KEY, LIVE_GROUP, LONG, NEW_TOPIC, OLD_TOPIC, SERVICE,
                    TOPIC, UNAUTHORIZED, RightsTest, allow, deny, user_rows, write_rows)

NO_ID, UNKNOWN_ID, NOT_ASKED, MIB = bytes(16), b"\7" * 16, -2**31, 1 << 20


def mask(*operations):
    return sum(1 << KAFKA_OPERATIONS[operation] for operation in operations)


def fetch(client, topic):
    return client.answers("Fetch", -1, 0, 0, MIB, 0, 0, -1, [(topic, [(0, -1, 0, -1, MIB)])], [], "")[topic]


def produce(client, topic):
    return client.answers("Produce", None, 1, 10_000, [(topic, [(0, BATCH)])])[topic]


class Replies(RightsTest):
    def test_metadata_reveals_neither_the_id_of_a_name_nor_the_name_of_an_id(self):
        self.users(nobody=[], viewer=[allow("describe", "topic", TOPIC)])
        nobody, viewer = self.kafka("nobody"), self.kafka("viewer")
        for count in (1, LONG):
            def told(client, topic):
                one = client.ask("Metadata", [topic] * count, False, False)["topics"][0]
                return one["error"], one["name"], one["id"], len(one["parts"])
            self.assertEqual(told(nobody, (NO_ID, TOPIC)), (29, TOPIC, NO_ID, 0))
            self.assertEqual(told(nobody, (NO_ID, "missing")), (29, "missing", NO_ID, 0))
            self.assertEqual(told(nobody, (self.topic_id, None)), (29, None, self.topic_id, 0))
            self.assertEqual(told(viewer, (self.topic_id, None)), (0, TOPIC, self.topic_id, 1))

    def test_a_topic_that_a_request_creates_in_passing_needs_create(self):
        viewer = allow("describe", "topic", "*")
        self.users(viewer=[viewer], owner=[viewer, allow("create", "topic", "owner.>")],
                   planner=[viewer, allow("create", "cluster", CLUSTER)], writer=[allow("write", "topic", "*")])
        for user in ("viewer", "writer", "owner", "planner"):
            answer = self.kafka(user).answers("Metadata", [(NO_ID, f"{user}.kafka")], True, False)[f"{user}.kafka"]
            errors = self.native(user).ask("LAYOUT", names=[f"{user}.native"], create_missing=True)[0].errors
            refused = user in ("viewer", "writer")
            self.assertEqual((answer == 29, [error.code for error in errors] == [UNAUTHORIZED]), (refused, refused), user)
        wanted = {TOPIC, "owner.kafka", "owner.native", "planner.kafka", "planner.native"}
        wait_until(lambda: set(self.root.answers("Metadata", None, False, False)) == wanted, f"the topics are {wanted}")

    def test_requests_by_id_need_the_right_on_the_name(self):
        self.users(nobody=[], reader=[allow("read", "topic", TOPIC)])
        for user, error in (("nobody", 29), ("reader", 0)):
            for count in (0, LONG):
                unknown = [(UNKNOWN_ID, [(nth, -1, 0, -1, -1, MIB) for nth in range(count + 1)])]
                known, other = self.kafka(user).ask("Fetch v13", -1, 0, 0, MIB, 0, 0, -1,
                                                    [(self.topic_id, [(0, -1, 0, -1, -1, MIB)]), *unknown], [], "")["topics"]
                part = known["parts"][0]
                self.assertEqual((part["error"], b"payment" in part["records"], part["end"]), (error, not error, -1 if error else 1))
                self.assertEqual({part["error"] for part in other["parts"]}, {100})
        nobody, part = self.native("nobody"), {"topic_id": self.topic_id}
        errors = [nobody.ask("PUBLISH", payload=BATCH, parts=[part | {"batch_bytes": len(BATCH)}])[0].parts[0].error,
                  nobody.ask("OFFSETS", parts=[part | {"position": {"at": "AT_END"}}])[0].parts[0].error,
                  nobody.ask("DELETE_RECORDS", parts=[part])[0].parts[0].error]
        for kind, fields in (("DESCRIBE_TOPIC", part), ("DELETE_TOPIC", part), ("SUBSCRIBE", {"partitions": [part]})):
            with self.assertRaises(NativeError) as refused:
                nobody.ask(kind, **fields)
            errors.append(refused.exception.error)
        self.assertEqual([(error.code, TOPIC in str(error)) for error in errors], [(UNAUTHORIZED, False)] * 6, errors)

    def test_a_denial_by_id_names_the_topic_only_with_describe(self):
        self.users(nobody=[], viewer=[allow("describe", "topic", TOPIC)])
        for user in ("nobody", "viewer"):
            self.kafka(user).ask("Metadata", [(self.topic_id, None)], False, False)
            self.kafka(user).ask("DeleteTopics", [(None, self.topic_id)], 10_000)
        self.assertRaises(NativeError, self.native("nobody").ask, "DESCRIBE_TOPIC", topic_id=self.topic_id)
        told = [one for user in ("nobody", "viewer") for one in self.native(user).ask("AUTH_STATUS")[0].denials]
        hidden = f"<id {self.topic_id.hex()}>"
        self.assertCountEqual([(one.name, one.count, one.command) for one in told],
                              [(hidden, 2, "sluice auth allow nobody --consume NAME"), (hidden, 1, "sluice auth allow nobody --own NAME"),
                               (TOPIC, 1, f"sluice auth allow viewer --own {TOPIC}")])

    def test_delete_topics_by_id_names_the_topic_only_with_describe(self):
        self.users(nobody=[], viewer=[allow("describe", "topic", TOPIC)],
                   blind=[allow("delete", "topic", TOPIC), deny("describe", "topic", TOPIC)])
        for user, error, name in (("nobody", 29, None), ("viewer", 29, TOPIC), ("blind", 0, None)):
            told = self.kafka(user).ask("DeleteTopics", [(None, self.topic_id)], 10_000)["topics"][0]
            self.assertEqual((told["error"], told["name"], told["id"]), (error, name, self.topic_id))
            self.assertTrue(name or TOPIC not in (told["message"] or ""), told)

    def test_create_topics_returns_settings_only_with_describe_configs(self):
        self.users(maker=[allow("create", "topic", "shop.>"), allow("describe_configs", "topic", NEW_TOPIC)])
        asked = [(name, 1, 1, [], []) for name in (NEW_TOPIC, OLD_TOPIC, "other")]
        topics = self.kafka("maker").ask("CreateTopics", asked, 10_000, False)["topics"]
        self.assertEqual({topic["name"]: (topic["error"], bool(topic["settings"])) for topic in topics},
                         {NEW_TOPIC: (0, True), OLD_TOPIC: (0, False), "other": (29, False)})
        self.assertEqual({topic.name for topic in self.owner.ask("LAYOUT", all=True)[0].topics}, {TOPIC, NEW_TOPIC, OLD_TOPIC})

    def test_a_refusal_has_no_data(self):
        self.commit(GROUP)
        self.users(viewer=[allow("describe", "group", GROUP)])
        viewer = self.kafka("viewer")
        self.assertEqual(viewer.ask("DescribeLogDirs", None)["directories"], [])
        self.assertEqual(viewer.ask("DescribeAcls", 1, None, 1, None, None, 1, 1)["resources"], [])
        self.assertEqual(viewer.ask("DescribeConfigs", [(2, TOPIC, None)])["results"][0]["settings"], [])
        self.assertEqual(viewer.ask("ListOffsets", -1, [(TOPIC, [(0, -1)])])["topics"][0]["parts"][0]["offset"], -1)
        self.assertEqual(viewer.ask("OffsetFetch", GROUP, [(TOPIC, [0])])["topics"][0]["parts"][0]["offset"], -1)
        self.assertEqual(viewer.ask("OffsetFetch v8", [(GROUP, None)], False)["groups"][0]["topics"], [])

    def test_authorized_operations_are_the_callers(self):
        self.owner.ask("GROUP_BEAT", group=LIVE_GROUP, member="member", max_hold_ms=60_000, topics=[TOPIC])
        self.commit(GROUP)
        self.users(some=[allow("all", "topic", TOPIC), deny("delete", "topic", "shop.>"), deny("alter_configs", "topic", "*"),
                         allow("read", "group", "shop.>"), allow("create", "cluster", CLUSTER)],
                   monitor=[allow("describe", "cluster", CLUSTER), allow("alter_configs", "cluster", CLUSTER)])
        some, monitor = self.kafka("some"), self.kafka("monitor")
        on_topic = mask("read", "write", "create", "alter", "describe", "describe_configs")
        for count in (1, LONG):
            for asks in (True, False):
                def wanted(operations):
                    return operations if asks else NOT_ASKED
                metadata = ("Metadata v10", [(NO_ID, TOPIC)] * count, False, asks, asks)
                self.assertEqual(some.ask(*metadata)["topics"][0]["operations"], wanted(on_topic))
                for client, operations in ((some, 0), (monitor, mask("describe", "alter_configs", "describe_configs"))):
                    self.assertEqual(client.ask(*metadata)["operations"], wanted(operations))
                    self.assertEqual(client.ask("DescribeCluster", asks)["operations"], wanted(operations))
                for api, group in (("DescribeGroups", GROUP), ("ConsumerGroupDescribe", LIVE_GROUP)):
                    self.assertEqual(some.ask(api, [group] * count, asks)["groups"][0]["operations"], wanted(mask("read", "describe")))
        self.assertEqual(some.ask("DescribeTopicPartitions", [(TOPIC,)], 10, None)["topics"][0]["operations"], on_topic)

    def test_a_refused_record_without_acknowledgement_is_not_silent(self):
        self.users(nobody=[])
        for count in (1, LONG):
            kafka = self.kafka("nobody")
            kafka.send(frame_of("Produce", None, 0, 10_000, [(TOPIC, [(0, BATCH)] * count)]))
            self.assertTrue(kafka.is_closed())
        native = self.native("nobody")
        native.send("PUBLISH", 1, payload=BATCH, acks="ACKS_NONE", parts=[{"topic": TOPIC, "batch_bytes": len(BATCH)}])
        self.assertEqual(native.await_frame(0, "NOTICE")[2].error.code, UNAUTHORIZED)
        self.assertEqual(self.owner.publish(TOPIC, BATCH).base_offset, 1)

    def test_a_member_gets_only_topics_that_it_may_describe(self):
        hidden_id = self.create_topic(OLD_TOPIC)
        self.await_coordinator()
        self.users(member=[allow("read", "group", "*"), allow("describe", "topic", TOPIC)])
        kafka, native = self.kafka("member"), self.native("member")

        def assigned(group, names=None, expression=None):
            reply = kafka.ask("ConsumerGroupHeartbeat", group, "member", 0, None, None, 60_000, names, expression, None, [])
            return reply["error"] or {topic["id"] for topic in (reply["assignment"] or {}).get("topics", ())}
        self.assertEqual(assigned("named", [TOPIC, OLD_TOPIC]), 29)
        self.assertEqual(assigned("named", [TOPIC] * LONG + [OLD_TOPIC]), 29)
        self.assertEqual(wait_until(lambda: assigned("matched", expression="shop.*"), "an assignment"), {self.topic_id})
        beat = {"group": "native", "member": "member", "max_hold_ms": 60_000, "topics": ["shop.>"]}
        partitions = wait_until(lambda: native.ask("GROUP_BEAT", **beat)[0].partitions, "an assignment")
        self.assertEqual([partition.topic for partition in partitions], [TOPIC])
        self.grant("member", allow("describe", "topic", OLD_TOPIC))
        wait_until(lambda: assigned("matched", expression="shop.*") == {self.topic_id, hidden_id}, "the new right counts")
        self.revoke("member", allow("describe", "topic", OLD_TOPIC))
        wait_until(lambda: assigned("matched", expression="shop.*") == {self.topic_id}, "the revoked right is gone")

    def test_a_group_with_a_hidden_topic_is_described_without_members(self):
        self.users(viewer=[allow("describe", "group", "*")])
        wait_until(lambda: self.owner.ask("GROUP_BEAT", group=LIVE_GROUP, member="member", max_hold_ms=60_000,
                                          topics=[TOPIC])[0].partitions, "an assignment")
        group = self.kafka("viewer").ask("ConsumerGroupDescribe", [LIVE_GROUP], False)["groups"][0]
        self.assertEqual((group["error"], group["members"], TOPIC in str(group)), (29, [], False))


class Principals(RightsTest):
    def test_the_rules_of_the_user_its_roles_and_all_users_apply_together(self):
        self.create_topic(OLD_TOPIC)
        rules = {"User:*": [allow("read", "topic", "shop.>"), deny("write", "topic", OLD_TOPIC)],
                 "Role:writers": [allow("write", "topic", "*")], "Role:guests": [deny("read", "topic", TOPIC)],
                 "User:dora": [deny("all", "topic", TOPIC)], "User:carl": [allow("all", "topic", "*")],
                 "User:root": [deny("all", "topic", "*")], "Role:anna": [allow("all", "topic", "*")]}
        rows = dict(rule.row(who) for who in rules for rule in rules[who])
        for user in ("anna", "bert", "carl", "dora"):
            rows |= user_rows(user)
        self.change(rows | {"role/writers/bert": {}, "role/guests/carl": {}, "role/writers/dora": {}})
        clients = {user: self.kafka(user) for user in ("anna", "bert", "carl", "dora", "root")}

        def answers(user):
            return [ask(clients[user], topic) for topic in (TOPIC, OLD_TOPIC) for ask in (fetch, produce)]
        self.assertEqual({user: answers(user) for user in clients},
                         {"anna": [0, 29, 0, 29], "bert": [0, 0, 0, 29], "carl": [29, 0, 0, 29], "dora": [29, 29, 0, 29],
                          "root": [0, 0, 0, 0]})
        self.change({"role/writers/bert": None, "role/writers/anna": {}, "role/admin/dora": {}, "role/admin/root": None})
        self.assertEqual({user: answers(user) for user in clients},
                         {"anna": [0, 0, 0, 29], "bert": [0, 29, 0, 29], "carl": [29, 0, 0, 29], "dora": [0, 0, 0, 0],
                          "root": [29, 29, 29, 29]})

    def test_only_its_name_or_describe_on_the_cluster_opens_a_topic_of_the_broker(self):
        write_rows(self.owner, "_config", {KEY: b"4"})
        self.users(wide=[allow("all", "topic", "*"), allow("all", "topic", "_>"), allow("all", "topic", "_auth>")],
                   named=[allow("all", "topic", "_auth")], monitor=[allow("describe", "cluster", CLUSTER)])
        for user, topics in (("wide", ()), ("named", ("_auth",)), ("monitor", ("_auth",))):
            kafka, native = self.kafka(user), self.native(user)
            for topic in ("_auth", "_config"):
                with self.subTest(user=user, topic=topic):
                    wait_until(lambda: fetch(self.root, topic) == 0, f"{topic} exists")
                    self.assertEqual(fetch(kafka, topic), 0 if topic in topics else 29)
                    self.assertNotEqual(produce(kafka, topic), 0)
                    self.assertNotEqual(kafka.answers("DeleteRecords", [(topic, [(0, -1)])], 10_000)[topic], 0)
                    if topic in topics:
                        self.assertTrue(native.ask("SUBSCRIBE", names=[topic])[0].partitions)
                    else:
                        self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}", native.ask, "SUBSCRIBE", names=[topic])

    def test_the_rules_for_keys_apply_to_the_topic_of_the_configuration(self):
        write_rows(self.owner, "_config", {KEY: b"4"})
        every, named = allow("read", "config", "*"), allow("read", "topic", "_config")
        readers = {"every": [every], "named": [named], "no-writer": [every, deny("alter", "config", "*")]}
        others = {"some": [allow("read", "config", "config/>"), allow("describe", "cluster", CLUSTER)],
                  "but-one": [every, deny("read", "config", KEY)], "but-some": [named, deny("all", "config", "vault/>")],
                  "no-topic": [every, deny("read", "topic", "_config")]}
        self.users(**readers, **others)
        wait_until(lambda: fetch(self.root, "_config") == 0, "_config exists")
        self.assertEqual({user: fetch(self.kafka(user), "_config") for user in readers | others},
                         dict.fromkeys(readers, 0) | dict.fromkeys(others, 29))
        self.assertRaisesRegex(NativeError, f"forget but-one --denied --read-keys {KEY}", self.native("but-one").ask, "SUBSCRIBE", names=["_config"])

    def test_no_reader_gets_the_headers_of_checks(self):
        http, tricky = self.http("root"), ',"headers":[ \\"]\\'
        check = {"HTTP": f"http://{self.node.http_address}/", "Interval": "1h", "Notes": tricky}
        http.register(SERVICE, "first", Meta={"a": "b", "headers": "[kept]"}, Checks=[
            check | {"Header": {"X-Odd": [tricky], "X-Token": ["hidden"]}}, check | {"HTTP": f"http://user:hidden@{self.node.http_address}/"}])
        record = wait_until(lambda: http.get("/api/v1/record?topic=_discovery&offset=0").json().get("value"), "the history")
        for value in (record, self.owner.ask("READ_ROWS", table="_discovery", prefixes=[""])[0].rows[0].value.decode()):
            self.assertNotRegex(value, "hidden|Basic|X-")
            row = json.loads(value)
            self.assertEqual((row["meta"]["headers"], [one["notes"] for one in row["checks"]]), ("[kept]", [tricky] * 2))

    def test_two_principals_with_one_queue_name_are_two_groups(self):
        self.users(anna=[allow("read", "topic", TOPIC)], bert=[allow("read", "topic", TOPIC)])
        members = [Subscriber(self.native(user), names=[TOPIC], queue_group="workers") for user in ("anna", "bert")]
        values = [b"%d" % nth for nth in range(8)]
        for value in values:
            self.publish(TOPIC, value)
        for member in members:
            got = []
            while len(got) < len(values):
                payload = member.client.await_frame(member.id, "DELIVER")[3]
                got += [value for _, _, found in batches(payload) for value in found]
            self.assertEqual(got, values)

    def test_a_service_knows_its_caller(self):
        self.users(billing=[allow("serve", "service", SERVICE)], shop=[allow("call", "service", SERVICE)])
        server = self.native("billing")
        server.ask("SERVE", subject=f"{SERVICE}.charge", max_in_flight=9)
        for client, principal in ((self.native("shop"), "User:shop"), (self.native("root"), "User:root"), (self.owner, "User:local")):
            client.send("REQUEST", 99, subject=f"{SERVICE}.charge", timeout_ms=10_000, headers=[{"key": "caller", "value": b"x"}])
            self.assertEqual(server.await_frame(server.last_id, "INVOKE")[2].caller, principal)

    def test_a_write_with_one_forbidden_key_changes_nothing(self):
        self.users(editor=[allow("alter", "config", "config/billing/>"), deny("alter", "config", KEY)])
        write_rows(self.owner, "_config", {KEY: b"4", "config/billing/size": b"5"})
        with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}"):
            write_rows(self.native("editor"), "_config", {f"config/billing/{nth}": b"1" for nth in range(LONG)} | {KEY: None})
        refusal = self.http("editor").ask("DELETE", "/v1/kv/config/billing/?recurse")
        self.assertEqual(refusal.status, 403)
        self.assertIn(b"may not change every key", refusal.body)
        rows = self.owner.ask("READ_ROWS", table="_config", prefixes=[""])[0].rows
        self.assertEqual([row.key for row in rows], [KEY, "config/billing/size"])
