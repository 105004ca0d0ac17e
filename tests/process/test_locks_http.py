"""Consul's sessions, locks and transactions on one node."""
import json

import clients
from broker import wait_until
from consul import ConfigTest
from nodes import probe
from sessions import create, destroy, listed, pair, renew, step, txn


class LocksTest(ConfigTest):
    def setUp(self):
        super().setUp()
        self.api = self.consul()

    def hold(self, key):
        found = pair(self.api, key)
        return found and (found.get("Session"), found["LockIndex"])


class Sessions(LocksTest):
    def test_a_session_is_listed_until_its_end_and_a_renewal_changes_no_index(self):
        session = create(self.api, name="first", ttl="1h", lockdelay=3)
        info = self.api.get(f"/v1/session/info/{session}")
        (shown,) = info.json()
        self.assertEqual([shown[name] for name in ("Name", "TTL", "LockDelay", "Behavior", "NodeChecks")], ["first", "1h", 3 * 10**9, "release", ["serfHealth"]])
        self.assertEqual([listed(self.api, what) for what in ("list", f"node/{shown['Node']}", "node/other", f"info/{session[:8]}")], [[session], [session], [], []])
        waiter = self.consul()
        waiter.send("GET", f"/v1/session/list?index={info.index}")
        self.assertEqual(renew(self.api, session).json(), [shown])
        self.assertEqual([destroy(self.api, session).json() for _ in range(2)], [True, True])
        self.assertEqual((waiter.receive().json(), renew(self.api, session).status), ([], 404))

    def test_refusals_begin_with_consuls_words(self):
        for fields, words in (({"TTL": "9s"}, b"Invalid Session TTL"), ({"TTL": "25h"}, b"Invalid Session TTL"), ({"Behavior": "x"}, b"Invalid Behavior"),
                              ({"Node": "other"}, b"Missing node"), ({"Checks": ["none"]}, b"Missing check")):
            response = self.api.ask("PUT", "/v1/session/create", json.dumps(fields))
            self.assertEqual((response.status, response.body[:len(words)]), (500, words))
        for body in ("{", "[]", '{"LockDelay": "soon"}', '{"Checks": [1]}', '{"ServiceChecks": ["a"]}'):
            self.assertEqual(self.api.ask("PUT", "/v1/session/create", body).status, 400, body)
        self.assertTrue(self.api.ask("PUT", "/v1/kv/a?acquire=none").body.startswith(b"invalid session"))
        self.assertEqual((self.api.ask("PUT", "/v1/kv/a?acquire=").status, self.hold("a")), (500, None))

    def test_a_session_ends_with_its_check(self):
        for name in "abc":
            self.api.register("orders", name, Check={"TTL": "1h", "Status": "passing"})
        create(self.api, Checks=["serfHealth", "service:a"])
        create(self.api, ServiceChecks=[{"ID": "service:b"}])
        stays = create(self.api, NodeChecks=["service:c"])
        self.node.restart()
        self.api = self.consul()
        self.assertEqual(len(listed(self.api)), 3)
        for call in ("check/warn/service:c", "check/fail/service:a", "service/deregister/b"):
            self.api.ask("PUT", f"/v1/agent/{call}")
        wait_until(lambda: listed(self.api) == [stays], "two sessions end")
        self.assertIn(b"critical", self.api.ask("PUT", "/v1/session/create", '{"Checks": ["service:a"]}').body)
        self.assertIn("\nsluice_lock_sessions 1\n", probe(self.node.metrics_address, "/metrics")[1])

    def test_a_session_ends_with_a_check_of_its_node(self):
        other = self.consul("127.0.0.9")
        other.change("agent/check/register", Name="disk", TTL="1h", Status="passing")
        for name in ("disk", "fan", "load"):
            self.api.change("agent/check/register", Name=name, TTL="1h", Status="passing")
        disk, fan, load = (create(self.api, NodeChecks=[name]) for name in ("disk", "fan", "load"))
        far = create(other, Checks=["disk"])
        self.assertTrue(self.api.put(f"leader?acquire={disk}"))
        self.api.change("agent/check/warn/load")
        for call, left in (("fail/disk", {fan, load, far}), ("deregister/fan", {load, far})):
            self.api.change(f"agent/check/{call}")
            wait_until(lambda: set(listed(self.api)) == left, f"one session ends after {call}")
        self.assertEqual(self.hold("leader"), (None, 1))
        self.api.change("catalog/deregister", Node="127.0.0.9")
        wait_until(lambda: listed(self.api) == [load], "a session ends with its node")

    def test_a_session_without_checks_ends_with_its_node(self):
        stays = create(self.api)
        self.api.change("catalog/register", Node="Ext2", Address="127.0.0.9")
        for name in ("Ext2", "ext2"):
            self.assertTrue(self.api.put(f"{name}?acquire={create(self.api, Node=name, Checks=[])}"))
        self.api.change("catalog/deregister", Node="Ext2", ServiceID="none")
        self.assertEqual(len(listed(self.api, "node/Ext2")), 2)
        self.api.change("catalog/deregister", Node="Ext2")
        self.assertEqual((listed(self.api), self.hold("Ext2")), ([stays], (None, 1)))

    def test_sessions_are_no_keys(self):
        self.api.put("a", b"1")
        before = self.api.get("/v1/kv/?recurse")
        session = create(self.api)
        destroy(self.api, create(self.api))
        after = self.api.get("/v1/kv/?recurse")
        self.assertEqual((after.index, after.body, clients.values(self.node, "_config")), (before.index, before.body, [b"1"]))
        self.assertNotIn(b".sluice", self.ok("config", "export").out + txn(self.api, step("get-tree", "")).body)
        self.assertEqual([txn(self.api, step(verb, f".sluice/session/{session}")).status for verb in ("get", "delete")], [409, 409])
        self.assertEqual((self.api.ask("DELETE", "/v1/kv/?recurse").json(), txn(self.api, step("delete-tree", "")).status), (True, 200))
        self.assertEqual(listed(self.api), [session])
        self.assertIn("locks", json.loads((self.node.data / "node.json").read_text())["needs"])


class Locks(LocksTest):
    def test_a_key_has_one_holder_and_keeps_it_through_writes_and_restarts(self):
        first, second = create(self.api), create(self.api)
        self.assertEqual([self.api.put(f"a?{how}") for how in (f"acquire={first}", f"acquire={first}", f"acquire={second}", f"release={second}")],
                         [True, True, False, False])
        self.api.put("a", b"plain")
        self.assertEqual((self.hold("a"), self.api.put(f"a?release={first}"), self.hold("a")), ((first, 1), True, (None, 1)))
        self.assertTrue(self.api.put(f"a?acquire={second}", b"kept"))
        for end in (self.node.kill, self.node.terminate):
            end()
            self.node.start()
            self.api = self.consul()
            self.assertEqual(self.hold("a"), (second, 2))
        waiter = self.consul()
        waiter.send("GET", f"/v1/kv/a?raw&index={pair(self.api, 'a')['ModifyIndex']}")
        destroy(self.api, second)
        self.assertEqual((waiter.receive().body, self.hold("a")), (b"kept", (None, 2)))

    def test_changes_have_each_value_of_a_plain_key_and_no_elections(self):
        session = create(self.api)
        for path, value in (("db", "one"), (f"db?acquire={session}", "two"), (f"db?release={session}", "three"),
                            (f"leader?acquire={session}", "a"), (f"leader?acquire={session}", "b")):
            self.api.put(path, value.encode())
        txn(self.api, step("set", "db", b"four"))
        wait_until(lambda: b"three -> four" in self.ok("changes").out, "the last change is listed")
        text = self.ok("changes").out
        self.assertEqual([words in text for words in (b"one -> two", b"two -> three", b"leader")], [True, True, False])

    def test_the_work_of_one_request_is_bounded(self):
        session = create(self.api, LockDelay="60s")
        for part in range(16):
            self.assertEqual(txn(self.api, *(step("lock", f"k/{part}/{nth}", Session=session) for nth in range(125))).status, 200)
        self.assertEqual([self.api.ask("PUT", f"/v1/kv/{key}?acquire={session}").status for key in ("more", "k/0/0")], [429, 200])
        destroy(self.api, session)
        self.api.put(".a")
        self.assertEqual(len(txn(self.api, *[step("get-tree", ".")] * 128).json()["Results"]), 128)
        self.assertEqual([txn(self.api, *[step("delete-tree", "k/")] * times).status for times in (6, 5)], [413, 200])
        self.assertEqual(self.api.get("/v1/kv/?keys").json(), [".a"])

    def test_the_end_of_a_session_bars_its_keys_for_its_delay(self):
        for key, delay in (("long", "60s"), ("short", "50ms"), ("none", 0)):
            session = create(self.api, Behavior="delete", LockDelay=delay)
            self.api.put(f"{key}?acquire={session}")
            destroy(self.api, session)
            self.assertIsNone(self.hold(key))
        other = create(self.api)
        self.assertTrue(self.api.put(f"none?acquire={other}"))
        wait_until(lambda: self.api.put(f"short?acquire={other}"), "the delay ends")
        self.assertFalse(self.api.put(f"long?acquire={other}"))


class Transactions(LocksTest):
    def test_each_step_sees_the_earlier_ones(self):
        session = create(self.api)
        self.api.put("t/old", b"0")
        index = pair(self.api, "t/old")["ModifyIndex"]
        results = txn(self.api, step("check-index", "t/old", Index=index), step("cas", "t/a", b"1", Flags=2**64 - 1), step("get-tree", "t/"),
                      step("delete-cas", "t/old", Index=index), step("delete-tree", "t/"), step("check-not-exists", "t/a"), step("get-or-empty", "t/a"),
                      step("lock", "l", b"2", Session=session), step("check-session", "l", Session=session), step("get", "l"),
                      step("unlock", "l", Session=session), step("set", "x"), step("delete", "x")).json()["Results"]
        self.assertEqual([(one["KV"]["Key"], one["KV"]["Value"]) for one in results],
                         [("t/old", None), ("t/a", None), ("t/a", "MQ=="), ("t/old", "MA=="), ("t/a", None), ("l", None), ("l", None), ("l", "Mg=="), ("l", None), ("x", None)])
        self.assertEqual((results[1]["KV"]["Flags"], self.api.get("/v1/kv/?recurse").json()), (2**64 - 1, [results[8]["KV"]]))

    def test_slashes_before_a_key_are_ignored(self):
        results = txn(self.api, step("set", "/sl"), step("get-tree", "//s")).json()["Results"]
        self.assertEqual([one["KV"]["Key"] for one in results], ["sl", "sl"])

    def test_one_failed_step_undoes_all(self):
        self.api.put("a", b"0")
        for failing in (step("get", "none"), step("cas", "a"), step("check-index", "a", Index=99), step("check-not-exists", "a"), step("set", ""),
                        step("delete-cas", "a", Index=99), step("rename", "a"), *(step(verb, "a", Session="none") for verb in ("lock", "unlock", "check-session"))):
            response = txn(self.api, step("set", "b"), failing)
            self.assertEqual((response.status, [one["OpIndex"] for one in response.json()["Errors"]], self.hold("b")), (409, [1], None), failing)

    def test_limits_and_refusals(self):
        self.api.put("large", bytes(2**19))
        for steps, status, words in (([], 200, "Results"), ([step("set", "a")] * 129, 413, "128"), ([step("set", "a", bytes(2**19 + 1))], 413, "524288"),
                                     ([step("get", "large")] * 17, 413, "recurse"), ([{"Node": {"Verb": "get"}}], 400, "only KV"), ([1], 400, "operation 0"),
                                     ([step("set", "a", Value="?")], 400, "base64"), ([step("cas", "a", Index=-1)], 400, "Index")):
            response = txn(self.api, *steps)
            self.assertEqual((response.status, words in response.body.decode()), (status, True), response.body[:200])
