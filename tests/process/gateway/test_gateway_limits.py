"""Limits, usage and quotas over several gateways. The client's simulator measures how exact a shared limit is."""
import json

from broker import wait_until
from gateways import GuardedGatewayTest


class Limits(GuardedGatewayTest):
    def test_gateways_share_a_limit(self):
        self.route("rare", check=True, limits=["1/m"])
        one, other = self.gateway(), self.gateway()
        self.assertEqual([one.get("/rare", source=address).status for address in ("127.0.0.2", "127.0.0.3")], [204, 204])
        refused = one.get("/rare", source="127.0.0.3", X_Forwarded_For="192.0.2.1")
        self.assertEqual(refused.refusal, (429, "rate_limited"))
        self.assertIn(int(refused.headers["Retry-After"]), range(1, 61))
        addresses = []

        def has_heard():
            """A count that is a second late is dropped, so new callers keep coming. Each calls the other gateway 50 turns later."""
            addresses.append(f"127.1.{len(addresses) // 250}.{len(addresses) % 250 + 1}")
            self.assertEqual(one.get("/rare", source=addresses[-1]).status, 204)
            return len(addresses) > 50 and other.get("/rare", source=addresses[-51]).status == 429

        wait_until(has_heard, "the other gateway has heard of the calls")

    def test_a_quota_counts_the_served_calls_of_all_runs(self):
        acme, gold = self.user("acme --role partner"), self.user("big --role partner --role gold")
        service = self.service()
        service.says("/orders", b"HTTP/1.1 404 No\r\n\r\nfour")
        service.says("/orders/fail", b"HTTP/1.1 500 No\r\n\r\n")
        self.route("orders", service="orders", allow=["Role:partner"], quotas=["2/month", "Role:gold=9/month"], max_body_bytes=5)
        first = self.gateway()
        calls = (("/orders/fail", b""), ("/orders", b"too large"), ("/orders", b"a"), ("/orders", b"bc"), ("/orders", b"def"))
        self.assertEqual([first.post(*call, X_Api_Key=acme).status for call in calls], [500, 413, 404, 404, 429])
        first.stop()
        last = self.records("sluice-gateway.usage")[-1]
        self.assertRegex(last["key"], r"^\d{4}-\d\d-\d\d/[0-9a-f]{16}/orders/User:acme$")
        self.assertEqual(json.loads(last["value"]), {"calls": 3, "failed": 1, "bytes_in": 3, "bytes_out": 8})
        second = self.gateway()
        wait_until(lambda: second.get("/orders/fail", X_Api_Key=acme).refusal == (429, "quota_used"), "it has read the month")
        self.assertEqual({second.get("/orders", X_Api_Key=gold).status for _ in range(3)}, {404})

    def test_a_topic_that_a_reader_has_created_still_keeps_the_usage(self):
        self.local("topic create sluice-gateway.usage")
        self.route("metered", check=True, meter=True)
        self.gateway()
        wait_until(lambda: b"34560000000" in self.local("topic describe sluice-gateway.usage --output json").out, "it keeps 400 days")
        self.assertIn(b"compact,delete", self.local("topic describe sluice-gateway.usage --output json").out)

    def test_a_stop_during_an_outage_leaves_the_usage_to_the_next_gateway(self):
        self.route("metered", check=True, meter=True)
        first = self.gateway()
        wait_until(lambda: b"sluice-gateway.usage" in self.local("topic list").out, "the topic exists")
        self.node.kill()
        self.assertEqual([first.get("/metered").status for _ in range(3)], [204] * 3)
        first.stop()
        self.gateway()
        self.node.start()
        wait_until(lambda: not list(self.scratch.glob("cache/*/usage-*")), "the file is published")
        self.assertEqual([json.loads(one["value"])["calls"] for one in self.records("sluice-gateway.usage")], [3])
