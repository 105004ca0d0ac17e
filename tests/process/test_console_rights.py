"""The rights of the calls of /api/v1/. Each row meets each case of rights.py."""
import contextlib
import json

from broker import wait_until
from console_api import OPENAPI, Api
from rights import (GROUP, KEY, LEFT_OUT, NEW_TOPIC, SERVICE, TOPIC, TRANSACTION, Need, RightsTest, Row, allow, may_on_cluster, secret_of, to_look_up,
                    write_rows)

FORBIDDEN = 403


def row(call, needs, shows="", **arguments):
    """A change is only planned. The answer must contain `shows`, or else it is left out."""
    (method,) = OPENAPI["paths"]["/" + call]

    def ask(api, _):
        status, answer = api.call(method.upper(), call, **arguments, **({"plan": True} if method == "post" else {}))
        return LEFT_OUT if status == 200 and shows not in json.dumps(answer) else status
    return Row(call, [Need(*need.split(), LEFT_OUT if shows else FORBIDDEN) if isinstance(need, str) else need for need in needs], ask,
               passed=200, long=None)


ROWS = [
    row("me", []), row("status", ["describe cluster"], "records_in_per_second"), row("nodes", ["describe cluster"]),
    row("access", ["describe cluster"], '"root"', find="root"), row("history", ["describe cluster"]),
    row("history", ["describe topic"], of=f"topic:{TOPIC}"), row("history", ["describe group"], of=f"group:{GROUP}"),
    row("topics", ["describe topic"], TOPIC), row("topic", ["describe topic"], name=TOPIC), row("clients", ["describe topic"], topic=TOPIC),
    row("topic", [Need("describe", "topic", FORBIDDEN), "describe_configs topic"], "retention.ms", name=TOPIC),
    row("topic", [Need("describe", "topic", FORBIDDEN), "describe group"], GROUP, name=TOPIC),
    row("records", ["read topic"], topic=TOPIC), row("records", ["read topic"], topic=TOPIC, live=""),
    row("records", ["read topic"], topic=TOPIC, whole="true"),
    row("record", ["read topic"], topic=TOPIC, offset=0), row("groups", ["describe group"], GROUP),
    row("groups", ["describe group", "describe topic"], TOPIC), row("group", [Need("describe", "group", FORBIDDEN), "describe topic"], TOPIC, id=GROUP),
    row("backlog", ["describe group"], name=GROUP),
    row("services", [to_look_up(LEFT_OUT)], SERVICE), row("service", [to_look_up(FORBIDDEN)], name=SERVICE),
    row("subjects", [to_look_up(LEFT_OUT, or_monitor=True)], SERVICE),
    row("connections", ["describe cluster"]), row("connection/close", ["alter cluster"], id="1-0"),
    row("schemas", ["read topic"], topic=TOPIC), row("topic/schema", ["alter_configs topic"], topic=TOPIC, texts=[]),
    row("settings", ["read config"], "large"), row("settings", ["read config"], key=KEY),
    row("topics/create", [Need("create", "topic", FORBIDDEN, may_on_cluster("create"))], name=NEW_TOPIC)._replace(also=("cluster",)),
    row("topic/settings", ["alter_configs topic"], name=TOPIC, settings={"retention.ms": 1}),
    row("topic/trim", ["delete topic", "describe topic"], name=TOPIC, to="end"), row("topic/delete", ["delete topic"], name=TOPIC),
    row("records/send", ["write topic"], topic=TOPIC, value="x"), row("records/copy", ["read topic", "write topic"], topic=TOPIC, offset=0),
    row("group/reset", ["read group", "describe group", "read topic", "describe topic"], id=GROUP, topic=TOPIC, to="start"),
    row("transactions", ["describe transactional_id"], TRANSACTION), row("transaction", ["describe transactional_id"], id=TRANSACTION),
    row("transaction/abort", [Need("write", "transactional_id", FORBIDDEN, may_on_cluster("alter"))], id=TRANSACTION)._replace(also=("cluster",)),
    row("group/mute", ["read group", "describe group"], id=GROUP),
    row("group/delete", ["delete group", "describe group"], id=GROUP), row("service/drain", ["serve service"], name=SERVICE, id="first"),
    row("balance/pause", ["alter cluster"], end=True),
    row("node/drain", ["alter cluster"], node=1, end=True), row("settings/write", ["alter config"], key=KEY, value="small"),
    row("settings/write", [Need("alter", "config", FORBIDDEN), "read config"], "large", key=KEY, value="small"),
]
OWN_TESTS = {"login", "changes", "settings/rollback", "group/remove-member"}
OWN_TESTS |= {"buckets", "objects", "images"}  # in test_console_buckets.py
OWN_TESTS |= {"sessions", "session/end"}  # in test_rights_sessions.py
OWN_TESTS |= {"queues", "queue", "jobs", "job", "queue/pause", "queue/redrive", "queue/purge"}  # in test_console_queues.py


class ConsoleRights(RightsTest):
    def setUp(self):
        super().setUp()
        self.await_coordinator()
        self.commit(GROUP)
        self.publish(TOPIC)
        write_rows(self.owner, "_config", {KEY: b"large"})
        self.http("root").register(SERVICE, "first")
        self.owner.ask("SERVE", subject=f"{SERVICE}.get", max_in_flight=1)

    def api(self, user):
        return self.closing(Api(self.node, secret_of(user)))

    def test_each_call_needs_its_rights(self):
        self.assertEqual({one.name for one in ROWS} | OWN_TESTS, {path[1:] for path in OPENAPI["paths"]})
        self.begin_transaction()
        self.check_table(ROWS, self.api)

    def test_removing_a_member_needs_read_on_its_group(self):
        self.owner.ask("GROUP_BEAT", group=GROUP, member="m", max_hold_ms=60_000, topics=[TOPIC])
        self.users(viewer=[allow("describe", "group", GROUP)], reader=[allow("read", "group", GROUP)])
        self.assertEqual([self.api(user).call("POST", "group/remove-member", id=GROUP, member="m")[0] for user in ("viewer", "reader", "reader")], [403, 200, 404])

    def test_the_secret_of_a_scaler_gets_the_whole_backlog_and_no_name_of_a_topic(self):
        self.users(keda=[allow("describe", "group", GROUP)])
        told = self.api("keda").read("backlog", name=GROUP)
        self.assertGreater(told["partitions"], 0)
        self.assertEqual(told["backlog"], self.owner.ask("READ_BACKLOG", name=GROUP.encode())[0].backlog)
        self.assertNotIn(TOPIC, json.dumps(told))
        self.assertEqual(self.api("keda").call("GET", "backlog", name="unknown")[0], 403)

    def test_no_call_answers_without_a_login_and_none_offers_basic(self):
        for path, (method,) in OPENAPI["paths"].items():
            with contextlib.closing(Api(self.node)) as nobody:
                response = nobody.ask(method.upper(), "/api/v1" + path)
            self.assertEqual((response.status, response.headers.get_all("WWW-Authenticate")), (401, ['Bearer realm="sluice"']), path)

    def test_changes_and_their_undo_need_the_topics_of_their_tables(self):
        feed, key = allow("read", "topic", "_config"), allow("alter", "config", KEY)
        self.users(reader=[feed], writer=[key], both=[feed, key])
        self.assertEqual([{one["table"] for one in self.api(user).read("changes", limit=500)["items"]} for user in ("writer", "reader", "root")],
                         [set(), {"_config"}, {"_cluster", "_config", "_auth"}])
        self.assertNotIn("sha256", json.dumps(self.api("root").read("changes", limit=500)))
        revision = self.api("both").post("settings/write", key=KEY, value="small")["revision"]
        self.assertEqual([self.api(user).call("POST", "settings/rollback", revision=revision)[0] for user in ("reader", "writer", "both")], [403, 403, 200])
        self.assertEqual(self.api("root").read("changes", limit=1)["items"][0]["by"], "User:both")

    def test_answers_say_what_they_hide(self):
        self.users(anna=[allow("describe", "group", GROUP)])
        self.assertEqual((self.api("anna").read("group", id=GROUP)["hidden_partitions"], len(self.api("anna").read("changes")["denied"])), (1, 4))

    def test_a_denial_has_its_command_and_others_do_not_see_it(self):
        self.users(anna=[], bob=[])
        command = self.api("anna").call("GET", "records", topic=TOPIC)[1]["command"]
        self.assertEqual(command, f"sluice auth allow anna --consume {TOPIC}")
        wait_until(lambda: self.api("root").read("access")["denials"], "the figures have the denial")
        self.assertEqual([[one["command"] for one in self.api(user).read("access", who="anna")["denials"]] for user in ("root", "anna", "bob")],
                         [[command], [command], []])

    def test_a_refused_plan_is_no_denial(self):
        self.users(anna=[])
        anna = self.api("anna")
        for plan, denials in ((True, []), (False, [TOPIC, NEW_TOPIC])):
            for call, name in (("topic/delete", TOPIC), ("topics/create", NEW_TOPIC)):
                status, answer = anna.call("POST", call, name=name, plan=plan)
                self.assertEqual((status, "sluice auth allow anna" in answer["message"]), (FORBIDDEN, True), answer)
            self.assertCountEqual([one.name for one in self.owner.ask("AUTH_STATUS")[0].denials], denials)

    def test_a_login_ends_with_its_user(self):
        self.users(anna=[])
        session = self.closing(Api(self.node, self.api("anna").post("login")["token"]))
        self.assertEqual((session.read("me")["user"], session.post("login")["user"]), ("anna", "anna"))
        self.change({"user/anna": {"enabled": False}})
        self.assertEqual([session.call("GET", "me")[0], session.call("POST", "login")[0]], [401, 401])
