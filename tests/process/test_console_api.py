"""What /api/v1/ shows and changes on one open node."""
import base64
import gzip
import json
import re
import shlex
import stat

import clients
import wire
from broker import wait_until
from console_api import OPENAPI, ApiTest
from native_client import ROOT, NativeClient


def pick(item, *names):
    return tuple(item[name] for name in names)


class Lists(ApiTest):
    def test_the_openapi_file_has_every_call(self):
        routes = re.findall(r'ApiRoute\{"(\w+)", "([\w/-]+)"', (ROOT / "broker/http/api/console_server.cc").read_text())
        served = self.api.get("/api/v1/openapi.json").json()
        self.assertEqual(served, OPENAPI)
        self.assertEqual({(method.upper(), path[1:]) for path, methods in served["paths"].items() for method in methods}, set(routes))

    def test_an_empty_node_answers_every_list(self):
        self.assertEqual(pick(self.api.read("status"), "status", "problems", "environment", "topics", "nodes"), ("ok", [], "prod", 0, 1))
        for call in ("topics", "groups", "services", "sessions", "settings", "changes", "access"):
            self.assertEqual(pick(self.api.read(call), "items", "total"), ([], 0), call)
        self.assertEqual([pick(node, "id", "may_stop") for node in self.api.read("nodes")["items"]], [(1, False)])
        self.assertEqual(len(self.api.read("history", span="1d")["series"]["lag"]), 96)
        self.assertEqual(pick(self.api.read("me"), "user", "requires_login"), (None, False))

    def test_topics_are_sorted_filtered_and_paged(self):
        for name, records in (("a.small", 1), ("b.large", 30), ("c.middle", 10)):
            self.send_lines(name, *["x" * 100] * records)
        wait_until(lambda: [one["records"] for one in self.api.read("topics", sort="size")["items"]] == [30, 10, 1], "the figures")
        page = self.api.read("topics", find="L", offset=1, limit=1)
        self.assertEqual(([one["name"] for one in page["items"]], page["total"]), (["b.large"], 3))
        topic = self.api.read("topic", name="b.large")
        self.assertEqual((sum(one["end"] for one in topic["partitions"]), topic["settings"]["retention.ms"]["is_default"]), (30, True))
        self.assertEqual(set(self.api.read("history", of="topic:b.large")["series"]), {"records_in", "bytes_in"})

    def test_the_last_minutes_have_a_value_every_five_seconds_while_records_flow(self):
        idle = self.api.read("history", span="5m")
        self.assertEqual((idle["step_ms"], idle["series"]["lag"]), (5000, [None] * 60))
        self.send_lines("t", "a", "b", "c")
        self.set_position("g", "t", 1)
        wait_until(lambda: self.api.read("status")["lag"] == 2, "a round has seen the records")
        wait_until(lambda: 2 in self.api.read("history", span="5m")["series"]["lag"], "a sample is taken without a viewer")
        self.assertIn(2, self.api.read("history", of="group:g", span="5m")["series"]["lag"])

    def test_a_list_has_each_name_at_once(self):
        def listed(call, field):
            return [one[field] for one in self.api.read(call)["items"]]
        with NativeClient(self.node.native_port) as client:
            for name in map(str, range(20)):
                client.ask("CREATE_TOPIC", name=name, partitions=1)
                self.assertEqual(listed("topics", "name"), [name])
                self.set_position(name, name, 0)
                self.assertIn(name, listed("groups", "group"))
                client.ask("DELETE_TOPIC", name=name)
                self.assertEqual(listed("topics", "name"), [])

    def test_a_body_may_be_long_but_not_deep(self):
        for body, says in (('{"name":[' + ",".join(["{}"] * 340_000) + "]}", "no list"), ('{"name":' + "[" * 8 + "]" * 8 + "}", "8 levels"),
                           (json.dumps({"nmae": '"' + "[" * 20}), "no argument")):
            answer = self.api.ask("POST", "/api/v1/topics/create", body)
            self.assertEqual(answer.status, 400)
            self.assertIn(says, answer.json()["message"])

    def test_a_wrong_request_says_what_to_do(self):
        self.topic("t")
        for method, call, arguments, status, says in (
                ("GET", "topics", {"sort": "colour"}, 400, "one of name, size"), ("GET", "topics", {"limit": 501}, 400, "1 to 500"),
                ("GET", "topic", {}, 400, "`name` is missing"), ("GET", "topic", {"name": "u"}, 404, "no topic 'u'"),
                ("GET", "group", {"id": ".."}, 404, "no group '..'"), ("GET", "changes", {"from": "noon"}, 400, "is a time"),
                ("GET", "records", {"topic": "t", "where": "a"}, 400, "begins with key"),
                ("GET", "records", {"topic": "t", "cursor": "a"}, 400, "begin without"),
                ("GET", "records", {"topic": "t", "partition": 99}, 404, "99"),
                ("GET", "record", {"topic": "t", "offset": 0}, 404, "it is empty"),
                ("POST", "topic/delete", {"name": "t", "plna": True}, 400, "no argument `plna`"),
                ("POST", "topic/settings", {"name": "t", "settings": {"retention.ms": "soon"}}, 400, "retention.ms"),
                ("POST", "topics/create", {"name": "t"}, 409, "'t'")):
            got, answer = self.api.call(method, call, **arguments)
            self.assertEqual((got, says in answer["message"]), (status, True), answer)
        for method, target, body, status in (("GET", "topic/delete?name=t", None, 405), ("GET", "nothing", None, 404),
                                             ("POST", "topic/delete", "[" * 100_000, 400), ("POST", "topic/delete?name=t", "{}", 400)):
            self.assertEqual(self.api.ask(method, "/api/v1/" + target, body).status, status, target)
        self.api.read("topic", name="t")

    def test_a_partition_is_stuck_although_its_member_commits(self):
        self.topic("payments", "--partitions", "1")
        self.send_lines("payments", *"abcde")
        self.set_position("billing", "payments", 2)
        end = self.idle_member("billing", "payments")
        wait_until(lambda: [one["code"] for one in self.api.read("status")["problems"]] == ["group_stuck"], "the problem")
        group = self.api.read("group", id="billing")
        self.assertEqual((group["lag"], pick(group["cause"], "code", "topic", "partition", "offset")), (3, ("stuck", "payments", 0, 2)))
        self.assertIn("billing-7f (127.0.0.1)", group["cause"]["text"])
        self.assertEqual(self.api.call("POST", "group/reset", id="billing", to="end")[0], 409)
        end()
        wait_until(lambda: self.api.read("groups")["items"][0]["cause"]["code"] == "no_members", "the next cause")
        self.api.post("topic/trim", name="payments", to="end")
        wait_until(lambda: self.api.read("group", id="billing")["lag"] == 0, "an empty topic has no lag")
        self.assertEqual(self.api.read("group", id="billing")["cause"]["code"], "deleted_unread")
        self.assertEqual(set(self.api.read("history", of="group:billing")["series"]), {"lag"})

    def test_the_age_of_a_lag_is_that_of_its_next_record(self):
        self.topic("t", "--partitions", "1")
        now = self.api.read("status")["time_ms"]
        clients.produce(self.node, "t", list("abcde"), 0, [now - hours * 3_600_000 for hours in (4, 3, 2, 1, 0)], linger_ms=200, compression_codec="lz4")
        self.set_position("g", "t", 1)
        self.assertEqual(self.api.read("group", id="g")["partitions"][0]["behind_ms"] // 3_600_000, 3)

    def test_writers_and_readers_are_listed_after_they_have_gone(self):
        self.topic("t", "--partitions", "1")
        clients.produce(self.node, "t", [b"x" * 1000], client_id="hourly")
        self.ok("consume", "t")
        listed = {one["direction"]: one for one in self.api.read("clients", topic="t")["items"]}
        self.assertEqual(pick(listed["writes"], "client_id", "principal"), ("hourly", "User:ANONYMOUS"))
        self.assertRegex(listed["writes"]["address"], r"^127\.0\.0\.1:\d+$")
        self.assertEqual([one["bytes"] // 1000 for one in listed.values()], [1, 1])

    def test_changes_have_who_before_and_after_as_the_command_has(self):
        self.ok("config", "set", "db.pool=64", "--service", "orders")
        self.ok("config", "set", "db.pool=8", "--service", "orders", "--comment", "sale is over")
        self.api.post("topics/create", name="refunds", partitions=2)
        self.api.post("topic/settings", name="refunds", settings={"retention.ms": 5000}, comment="too large")
        changes = self.api.read("changes")["items"]
        self.assertEqual([pick(one, "text", "comment") for one in changes], [
            ("topic refunds: (default) -> retention.ms=5000", "too large"), ("created topic refunds (2 partitions)", ""),
            ("orders/db.pool: 64 -> 8", "sale is over"), ("orders/db.pool: (unset) -> 64", "")])
        self.assertEqual({one["from"] for one in changes}, {"127.0.0.1"})
        self.assertEqual(self.ok("changes", "--output", "json").json(), changes[::-1])
        self.assertEqual(self.api.read("changes", find="SALE")["total"], 1)
        self.assertEqual(self.api.read("changes", **{"from": "2999-01-01T00:00Z"})["total"], 0)
        self.refused("changes", "--from", "noon", status=2)

    def test_looking_and_changing_topics_keeps_the_released_format(self):
        self.api.post("topics/create", name="t", comment="why")
        self.assertEqual([one["comment"] for one in self.api.read("changes")["items"]], ["why"])
        self.assertEqual(json.loads((self.node.data / "node.json").read_text())["format"], 1)

    def test_a_setting_names_the_keys_that_it_overrides(self):
        self.ok("config", "set", "db.pool=4", "log=info")
        self.ok("config", "set", "db.pool=8", "--service", "orders", "--profile", "prod")
        listed = self.api.read("settings", service="orders")["items"]
        self.assertEqual([(one["name"], one["value"], [other["value"] for other in one["overrides"]]) for one in listed],
                         [("db.pool", "8", ["4"]), ("log", "info", [])])


class Records(ApiTest):
    def setUp(self):
        super().setUp()
        self.topic("t", "--partitions", "3")

    def test_a_search_finds_each_match_in_every_codec_whatever_its_time(self):
        now = self.api.read("status")["time_ms"]
        times = [now - 5 * 365 * 86_400_000, now + 600_000, 1, now - 50, now - 3_600_000] * 60
        for nth, codec in enumerate(("none", "gzip", "snappy", "lz4", "zstd")):
            values = [json.dumps({"codec": codec, "n": n, "pad": "x" * 50}) for n in range(len(times))]
            clients.produce(self.node, "t", values, nth % 3, times, compression_codec=codec, batch_num_messages=40)
        found = self.api.search(topic="t", where="value.n >= 290", limit=5)
        self.assertEqual(len({pick(one, "partition", "offset") for one in found}), 50)
        self.assertEqual(len(self.api.search(topic="t", text='"zstd"', partition=1)), 300)
        self.assertEqual(sum(step["searched_records"] for step in self.api.steps(topic="t", text="none of them")), 1500)

    def test_the_newest_matches_come_first_and_times_limit_a_search(self):
        times = [1_000_000 * n for n in range(1, 2001)]
        clients.produce(self.node, "t", [str(n) for n in range(2000)], 0, times, batch_num_messages=10)
        self.assertEqual([one["value"] for one in self.api.search(topic="t")], [str(n) for n in reversed(range(2000))])
        self.assertLess(len(self.api.read("records", topic="t", limit=10)["items"]), 100)
        self.assertEqual([one["value"] for one in self.api.search(topic="t", to=times[7], **{"from": times[5]})], ["6", "5"])

    def test_a_cursor_outlives_the_process_and_not_the_topic(self):
        clients.produce(self.node, "t", [str(n) for n in range(100)], 0, [1_000_000 * n for n in range(1, 101)], batch_num_messages=1)
        first = self.api.read("records", topic="t", limit=1)
        self.api = self.api_of(self.node.restart())
        self.api.post("topic/trim", name="t", partition=0, offset=10)
        rest = self.api.read("records", topic="t", cursor=first["cursor"], limit=500)
        self.assertEqual({int(one["value"]) for one in first["items"] + rest["items"]}, set(range(10, 100)))
        self.api.post("topic/delete", name="t")
        self.topic("t")
        self.assertEqual(self.api.call("GET", "records", topic="t", cursor=first["cursor"])[0], 409)

    def test_the_live_view_counts_what_it_skips_and_shows_a_late_clock(self):
        clients.produce(self.node, "t", ["old"])
        step = self.api.read("records", topic="t", live="")
        self.assertEqual([one["value"] for one in step["items"]], ["old"])
        clients.produce(self.node, "t", ["late"], 2, [1000])
        step = self.api.read("records", topic="t", live=step["cursor"])
        self.assertEqual([one["value"] for one in step["items"]], ["late"])
        clients.produce(self.node, "t", [str(n) for n in range(5000)], 1)
        step = self.api.read("records", topic="t", live=step["cursor"])
        self.assertEqual((len(step["items"]), step["items"][0]["value"], step["skipped"]), (100, "4999", 4900))

    def test_a_large_value_is_cut_in_lists_and_whole_in_its_file(self):
        self.topic("large", "--partitions", "1", "--set", "max.message.bytes=3000000")
        value = "<html>" + "ä" * 1_000_000
        clients.produce(self.node, "large", [value], message_max_bytes=3_000_000, compression_codec="zstd")
        self.assertEqual(pick(self.api.search(topic="large")[0], "value", "value_bytes"), (value[:259], 2_000_006))
        self.assertEqual(len(self.api.read("record", topic="large", offset=0)["value"].encode()), 1 << 20)
        file = self.api.get("/api/v1/record?topic=large&offset=0&part=value")
        self.assertEqual((file.body == value.encode(), file.headers["Content-Type"], file.headers["X-Content-Type-Options"]),
                         (True, "application/octet-stream", "nosniff"))
        self.assertIn("attachment", file.headers["Content-Disposition"])

    def test_whole_records_come_in_bounded_steps_and_the_newest_first(self):
        value = "x" * 400_000
        for partition, times in enumerate(([5000 + nth for nth in range(12)], [9 ** nth for nth in range(1, 13)])):
            clients.produce(self.node, "t", [value] * 12, partition, times, compression_codec="zstd")
            steps = list(self.api.steps(topic="t", partition=partition, text="xx", whole="true"))
            self.assertEqual([(one["offset"], one["value"] == value) for step in steps for one in step["items"]], [(11 - nth, True) for nth in range(12)])
            self.assertLessEqual(max(len(step["items"]) for step in steps), 3)
            self.assertEqual(sum(step["searched_records"] for step in steps), 12)

    def test_whole_records_of_one_moment_and_of_the_future_are_all_found(self):
        future_ms = self.api.read("status")["time_ms"] + 1_800_000
        clients.produce(self.node, "t", ["x" * 400_000] * 15, 0, [5000] * 5 + [future_ms] * 5 + [7000] * 5, compression_codec="zstd")
        self.assertEqual(sorted(one["offset"] for one in self.api.search(topic="t", whole="true")), list(range(15)))

    def test_the_live_view_of_whole_records_is_bounded(self):
        cursor = self.api.read("records", topic="t", live="")["cursor"]
        clients.produce(self.node, "t", ["x" * 400_000] * 20, compression_codec="zstd")
        step = self.api.read("records", topic="t", live=cursor, whole="true")
        self.assertEqual(({len(one["value"]) for one in step["items"]}, len(step["items"]) + step["skipped"]), ({400_000}, 20))
        self.assertLessEqual(len(step["items"]), 3)

    def test_a_search_reaches_numbers_in_headers_and_text_in_binary_values(self):
        self.send_records("t", *({"key": level, "headers": [{"name": "level", "value": level}],
                                  "value_base64": base64.b64encode(b"\xff\0\n" * 400 + b"\xe2" + f"Müller {level}".encode() + b"\x80").decode()}
                                 for level in ("9", "13", "100")))
        for asked, keys in (({"where": "header.level >= 13"}, {"13", "100"}), ({"text": "Müller 9"}, {"9"}),
                            ({"text": "MÜLLER 1", "ignore_case": "true"}, {"13", "100"}), ({"where": 'value ~ "M.ller (9|13)"'}, {"9", "13"})):
            self.assertEqual({one["key"] for one in self.api.search(topic="t", **asked)}, keys, asked)

    def test_an_unreadable_batch_is_a_row_and_the_search_goes_on(self):
        with NativeClient(self.node.native_port) as client:
            for batch in (wire.record_batch([b"a"]), wire.record_batch([], codec=1, records=gzip.compress(b"\xff" * 40), count=3),
                          wire.record_batch([b"b"])):
                self.assertFalse(client.publish("t", batch).HasField("error"))
        rows = sorted(self.api.search(topic="t"), key=lambda one: one["offset"])
        self.assertEqual([(one["offset"], one.get("value") or one["last_offset"]) for one in rows], [(0, "a"), (1, 3), (4, "b")])

    def test_a_record_that_is_too_large_for_a_condition_is_a_row(self):
        most = 2 << 20
        for value in (b'{"id":7}'.ljust(most), b'{"id":7}'.ljust(most + 1), b"x" * (most + 1)):
            clients.produce(self.node, "t", [value], compression_type="zstd", message_max_bytes=2 * most)
        self.send_records("t", {"value": "many", "headers": [{"name": "h", "value": "v"}] * 100_001}, flags=("--partition", "0"))

        def found(**arguments):
            return {one["offset"]: "not searched" in one.get("unreadable", "") for one in self.api.search(topic="t", **arguments)}
        self.assertEqual(found(where="value.id = 7"), {0: False, 1: True})
        self.assertEqual(found(where="value.id = 7 and key = other"), {})
        self.assertEqual(found(text='"id":7'), {0: False, 1: False})
        self.assertEqual(found(where="header.h = v"), {3: True})
        self.assertEqual(found(text="many"), {3: False})

    def test_a_memory_topic_is_searched(self):
        self.topic("quick", "--set", "storage=memory")
        self.send_lines("quick", "one", "two")
        self.assertEqual([one["value"] for one in self.api.search(topic="quick", text="tw")], ["two"])


class Plans(ApiTest):
    def setUp(self):
        super().setUp()
        self.topic("t", "--partitions", "1")
        self.send_lines("t", *"abcde")
        self.set_position("g", "t", 1)

    def position(self):
        return self.ok("group", "describe", "g", "--output", "json").json()["partitions"][0]["position"]

    def run_command(self, plan):
        program, *words = shlex.split(plan["command"])
        self.assertEqual(program, "sluice")
        self.ok(*words, *(["--yes"] if words[1] in ("delete", "trim") else []))

    def test_a_reset_goes_exactly_where_its_plan_said(self):
        plan = self.api.post("group/reset", id="g", to="end", plan=True)
        self.assertEqual((plan["effects"], self.position()), (["Partition 0 of t moves from 1 to 5, and skips 4 records."], 1))
        self.send_lines("t", "f")
        self.api.post("group/reset", id="g", to="end", expect=plan["expect"])
        self.assertEqual((self.position(), len(self.node.log_lines("User:ANONYMOUS at 127.0.0.1", "moves from 1 to 5"))), (5, 1))
        status, answer = self.api.call("POST", "group/reset", id="g", to="end", expect=plan["expect"])
        self.assertEqual((status, answer["plan"]["effects"], self.position()), (409, ["Partition 0 of t moves from 5 to 6, and skips 1 record."], 5))

    def test_a_topic_that_was_created_again_is_not_deleted(self):
        plan = self.api.post("topic/delete", name="t", plan=True)
        self.assertIn("Group g has not read 4 records of them.", plan["effects"])
        self.run_command(plan)
        self.topic("t")
        status, answer = self.api.call("POST", "topic/delete", name="t", expect=plan["expect"])
        self.assertEqual((status, self.api.read("topics")["total"]), (409, 1))
        self.api.post("topic/delete", name="t", expect=answer["plan"]["expect"])
        self.assertEqual(self.api.call("GET", "topic", name="t")[0], 404)

    def test_a_write_is_undone_and_a_stale_plan_is_refused(self):
        key, long = "config/orders/db.pool", "6" * 5000
        self.api.post("settings/write", key=key, value=long)
        plan = self.api.post("settings/write", key=key, value="16", plan=True)
        revision = self.api.post("settings/write", key=key, value="8")["revision"]
        self.assertEqual(self.api.call("POST", "settings/write", key=key, value="16", expect=plan["expect"])[0], 409)
        self.api.post("settings/rollback", revision=revision)
        self.assertEqual(self.api.read("settings", key=key)["items"][0]["value"], long)

    def test_the_plan_of_a_setting_shows_the_lines_that_differ_and_whom_it_concerns(self):
        key, lines = "config/application/data", "".join(f"line {nth}\n" for nth in range(1, 400))
        first = self.api.post("settings/write", key=key, value=lines)["revision"]
        self.assertEqual(self.api.post("settings/write", key=key, value=lines.replace("line 200", "line 2"))["effects"][:2],
                         [f"{key}, line 200: line 200 -> line 2", "All services get this key, unless they override it."])
        self.assertIn("changed again later", self.api.post("settings/rollback", revision=first, plan=True)["effects"][2])

    def test_a_record_is_sent_again_byte_for_byte(self):
        sent = {"key_base64": "/wA=", "value": None, "headers": [{"name": "a", "value": None}, {"name": "a", "value_base64": "gA=="}]}
        self.topic("dead", "--partitions", "4")
        place = self.api.post("records/send", topic="dead", **sent)
        self.assertEqual(self.api.post("records/copy", topic="dead", partition=place["partition"], offset=0, to="t")["offset"], 5)
        (printed,) = self.ok("consume", "t", "--from", "5", "--format", "json").json_lines()
        self.assertEqual(printed, printed | sent)
        self.assertLessEqual(printed.items(), self.api.read("record", topic="t", offset=5).items())
        self.assertEqual(self.api.call("POST", "records/send", topic="__consumer_offsets", value="x")[0], 400)

    def test_the_command_of_each_plan_does_the_same(self):
        self.consul().register("orders", "a")
        revision = self.api.post("settings/write", key="config/orders,prod/a", value="1")["revision"]
        for call, arguments, is_done in (
                ("topics/create", {"name": "u", "partitions": 2, "settings": {"retention.ms": 7}},
                 lambda: len(self.api.read("topic", name="u")["partitions"]) == 2),
                ("topic/settings", {"name": "u", "settings": {"retention.ms": None}},
                 lambda: self.api.read("topic", name="u")["settings"]["retention.ms"]["is_default"]),
                ("group/reset", {"id": "g", "topic": "t", "partition": 0, "offset": 3}, lambda: self.position() == 3),
                ("group/reset", {"id": "g", "time": "2020-01-01T00:00Z"}, lambda: self.position() == 0),
                ("topic/trim", {"name": "t", "offset": 2}, lambda: clients.watermarks(self.node, "t") == (2, 5)),
                ("group/delete", {"id": "g"}, lambda: self.api.read("groups")["total"] == 0),
                ("settings/rollback", {"revision": revision}, lambda: self.api.read("settings")["total"] == 0),
                ("settings/write", {"key": "config/orders/b", "value": "it's $2"},
                 lambda: [one["value"] for one in self.api.read("settings")["items"]] == ["it's $2"]),
                ("service/drain", {"name": "orders", "id": "a"}, lambda: self.api.read("service", name="orders")["draining"] == 1)):
            self.run_command(self.api.post(call, plan=True, **arguments))
            wait_until(is_done, f"the command of {call} has its effect", 10)


class Guards(ApiTest):
    BROWSER = {"Accept_Language": ""}

    def test_a_page_under_a_foreign_name_reads_nothing(self):
        for path in ("/api/v1/topics", "/ui/", "/v1/kv/?keys", "/v1/catalog/services"):
            refused = self.api.get(path, Host="rebound.example.com:8500", **self.BROWSER)
            self.assertEqual((refused.status, b"tls.names" in refused.body), (421, True), path)
            for headers in ({}, self.BROWSER | {"Sec_Fetch_Mode": "cors"}):
                self.assertNotEqual(self.api.get(path, Host="rebound.example.com", **headers).status, 421, path)
        for host in ("10.1.2.3:8500", "[::1]:8500", "broker", "a.localhost", "a.local:1", "a.b.internal", "Broker.example.org"):
            self.assertEqual(self.api.get("/api/v1/topics", Host=host, **self.BROWSER).status, 200, host)

    def test_other_sites_are_refused(self):
        for headers, status in (({"Sec_Fetch_Site": "cross-site"}, 403), ({"Sec_Fetch_Site": "same-site"}, 403), ({"Origin": "null"}, 403),
                                ({"Origin": "http://other.example.com"}, 403), ({"Origin": "http://127.0.0.1:1"}, 403),
                                ({"Origin": f"http://{self.node.http_address}"}, 200), ({"Origin": "https://broker.example.org"}, 200),
                                ({"Sec_Fetch_Site": "same-origin", "Origin": "https://proxy.example.com"}, 200)):
            self.assertEqual(self.api.ask("POST", "/api/v1/topics/create", '{"name": "t", "plan": true}', **headers).status, status, headers)
        self.assertEqual(self.api.ask("PUT", "/v1/kv/a", "1", Origin=f"http://{self.node.http_address}").status, 403)

    def test_a_stored_page_is_sandboxed_text(self):
        self.api.put("page", b"<script>alert(1)</script>")
        headers = self.api.get("/v1/kv/page?raw").headers
        self.assertEqual((headers["Content-Type"].split(";")[0], headers["X-Content-Type-Options"], headers["Content-Security-Policy"]),
                         ("text/plain", "nosniff", "sandbox"))

    def test_the_console_can_be_turned_off(self):
        off = self.api_of(self.broker(settings={"http.listen": "127.0.0.1:0", "http.console": "false"}))
        self.assertEqual([off.get(path).status for path in ("/", "/ui/", "/api/v1/status", "/v1/status/leader")], [404, 404, 404, 200])
        self.assertEqual(self.api.get("/").headers["Location"], "ui/")

    def test_a_directory_of_pages_gives_nothing_else_away(self):
        (self.scratch / "pages").mkdir()
        (self.scratch / "pages/index.html").write_text("page")
        (self.scratch / "secret").write_text("secret")
        served = self.api_of(self.broker(settings={"http.listen": "127.0.0.1:0", "http.console_dir": self.scratch / "pages"}))
        self.assertEqual([served.get("/ui/" + name).status for name in ("", "../secret", "%2e%2e%2fsecret", "..")], [200, 404, 404, 404])

    def test_the_command_keeps_the_token_out_of_the_browsers_arguments(self):
        line = self.ok("auth", "user", "add", "anna", "--admin", "--broker", str(self.node.data)).out
        self.ok("auth", "require", "login", "--yes", "--broker", str(self.node.data))
        (self.scratch / "line").write_bytes(line)
        as_anna = {"SLUICE_BROKER": f"file:{self.scratch}/line"}
        address, token = self.ok("console", **as_anna).lines()
        self.assertEqual((address, self.api_of(self.node, token).read("me")["user"]), (f"http://{self.node.http_address}/ui/", "anna"))
        file = self.scratch / "sluice-console.html"
        self.assertEqual(set(self.ok("console", BROWSER="echo", **as_anna).lines()), {address, str(file)})
        self.assertEqual((stat.S_IMODE(file.stat().st_mode), f"{address}#login=ey" in file.read_text()), (0o600, True))
