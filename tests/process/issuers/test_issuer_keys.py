"""The fetching of an issuer's keys, on one node and in a cluster. tests/sim/node has the intervals."""
import contextlib
import json
import time

from broker import wait_until
from certificates import make_pair
from issuer import DISCOVERY, KEY_SET, Issuer, Key
from issuer_case import IssuerTest
from logins import SaslConnection
from native_client import NativeClient, NativeError
from nodes import NodesTest, probe
from rights import OwnerClient, write_rows


class Fetching(IssuerTest):
    def test_a_login_waits_for_a_new_key_on_every_port(self):
        def by_http(token):
            self.assertEqual(self.consul().get("/v1/status/leader", X_Consul_Token=token).status, 200)
        for name, log_in in (("native", self.native), ("kafka", self.bearer), ("bare", lambda token: self.bearer(token, 0)), ("http", by_http)):
            issuer = self.provider()
            self.trust(name=name, issuer=issuer)
            issuer.rotate()
            log_in(issuer.token())
            self.assertEqual([key["kid"] for key in self.stored(name)["keys"]], ["after-first"])

    def test_a_gateway_asks_for_a_fetch(self):
        self.trust("")
        self.issuer.rotate()
        self.native(self.add("front --gateway sluice-gateway")).ask("REFRESH_ISSUER", name="corp")
        wait_until(lambda: self.stored()["keys"][0]["kid"] == "after-first", "the new key")

    def test_each_failure_is_named(self):
        def pointing(issuer, url):
            return {DISCOVERY: (200, {}, json.dumps({"issuer": issuer.url, "jwks_uri": url}))}
        many = json.dumps({"keys": [Key(str(nth), "RS256").jwk for nth in range(40)]})
        for nth, (why, answers) in enumerate((
                ("no redirect", lambda _: {KEY_SET: (302, {"Location": self.issuer.origin + KEY_SET}, "")}),
                ("--keys", lambda _: {DISCOVERY: (401, {}, "")}),
                ("no JSON object", lambda _: {DISCOVERY: (200, {}, "[" * 200_000)}),
                ("names the issuer", lambda _: {DISCOVERY: self.provider().answer(DISCOVERY)}),
                ("jwks_uri", lambda issuer: pointing(issuer, "file:///keys")),
                ("262144|256 KiB", lambda issuer: {KEY_SET: (200, {}, issuer.key_set() + " " * (256 << 10))}),
                ("too many", lambda _: {KEY_SET: (200, {}, many)}),
                ("no key for signatures", lambda _: {KEY_SET: (200, {}, '{"keys":[1,null,{}]}')}))):
            issuer = self.provider()
            issuer.answers = answers(issuer)
            state = self.trust(name=f"n{nth}", issuer=issuer)
            self.assertRegex(state["failure"], why)
            self.assertEqual(state["keys"], [])
        self.assertEqual(self.issuer.asked, {})

    def test_https_needs_a_trusted_ca(self):
        pair = make_pair(self.scratch, "provider")
        issuer = self.provider(pair=pair)
        self.assertIn("not from a CA that this system trusts", self.trust(issuer=issuer)["failure"])
        self.auth(f"issuer set corp --ca-file {pair[0]}")
        wait_until(lambda: not self.stored()["failure"], "a good fetch")
        self.bearer(issuer.token())

    def test_an_outage_stops_nobody_and_becomes_a_problem_after_an_hour(self):
        def problems():
            return {one["code"]: one for one in self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).json()["problems"]}
        self.assertNotIn(b"issuers", (self.node.data / "node.json").read_bytes())
        self.trust()
        self.assertIn(b"issuers", (self.node.data / "node.json").read_bytes())
        self.issuer.answers = {DISCOVERY: (503, {}, "")}
        self.node.restart()
        wait_until(lambda: self.stored()["failure"], "the failure")
        self.bearer(self.issuer.token())
        self.assertIn(b"status 503", self.auth("status").out)
        self.assertNotIn("issuer_unreachable", problems())
        with contextlib.closing(OwnerClient(self.node.data)) as owner:
            (row,) = owner.ask("READ_ROWS", table="_auth", prefixes=["issuer-keys/"])[0].rows
            write_rows(owner, "_auth", {row.key: json.loads(row.value) | {"failing_since": int(time.time() - 3600) * 1000}})
        self.assertIn("status 503", str(wait_until(lambda: problems().get("issuer_unreachable"), "the problem")))
        metrics = probe(self.node.metrics_address, "/metrics")[1]
        self.assertIn('sluice_auth_issuer_keys{issuer="corp"} 1', metrics)
        self.assertIn('sluice_auth_issuer_failing_seconds{issuer="corp"} 3', metrics)
        self.auth(f"issuer set corp --url {self.issuer.origin}/other")
        self.assertEqual(self.stored()["keys"], [], "the keys of the old URL do not count")


class InACluster(NodesTest):
    def test_the_controller_fetches_for_all_nodes_and_so_does_its_successor(self):
        def logs_in(node):
            with NativeClient(node.native_port, greet=False) as client, contextlib.suppress(NativeError):
                return client.ask("HELLO", min_version=1, max_version=1, credential=issuer.token())[0].principal
        self.machine()
        nodes, issuer = self.grow(), self.enterContext(contextlib.closing(Issuer()))
        self.at(nodes[1], "auth", "issuer", "add", "corp", issuer.url, "--audience", "sluice", "--logins")
        wait_until(lambda: all(self.at(node, "auth", "issuer", "list", "--output", "json").json()[0]["keys"] for node in nodes), "the keys")
        controller = wait_until(lambda: next((node for node in nodes if node.log_lines("keys of the issuer")), None), "a line in a log")
        others = [node for node in nodes if node is not controller]
        issuer.rotate()
        with contextlib.closing(SaslConnection(others[0])) as kafka:
            kafka.log_in("OAUTHBEARER", "", issuer.token())

        clients = [self.enterContext(NativeClient(node.native_port)) for node in nodes]
        write_rows(clients[0], "_config", {"g/webhook/a": {"salt": "s"}})
        self.assertEqual(len({client.ask("WEBHOOK_SECRETS", key="g/webhook/a")[0].secrets[0] for client in clients}), 1)

        controller.kill()
        issuer.rotate()
        wait_until(lambda: all(map(logs_in, others)), "logins with the third key")
        others[0].kill()
        with NativeClient(others[1].native_port) as alone:
            def is_refused():
                try:
                    alone.ask("CATCH_UP")
                except NativeError as refusal:
                    return refusal.error.retriable
            wait_until(is_refused, "a node without a majority confirms nothing")
            self.assertRaises(NativeError, alone.ask, "READ_ROWS", table="_auth", prefixes=[""], only_current=True)
