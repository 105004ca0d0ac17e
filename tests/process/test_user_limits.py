"""One user can't take all of a node: the reserve of connections, and the amounts of `sluice auth limit`."""
from broker import wait_until
from logins import LoginTest
from native_client import NativeError


class LimitTest(LoginTest):
    def problems(self):
        status = self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).json()
        return {problem["code"]: problem["text"] for problem in status["problems"]}


class Connections(LimitTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"kafka.max_connections": 100}}

    def gets_in(self, secret):
        try:
            return self.native(secret)
        except NativeError:
            return None

    def test_the_last_tenth_is_for_small_users_and_administrators(self):
        leaky, shop, anna = self.add("leaky --produce t"), self.add("shop --produce t"), self.add("anna --admin")
        for secret in [anna] * 10 + [leaky] * 80:
            self.native(secret)
        self.assertRaisesRegex(NativeError, "kept for other users", self.native, leaky)
        self.assertRaises(ConnectionError, self.kafka().log_in, "PLAIN", "leaky", leaky)
        self.assertIn("'leaky' has the most: 80", self.problems()["connections_nearly_used_up"])
        for _ in range(5):
            wait_until(lambda: self.gets_in(anna), "a place for the administrator", pause_s=0.6)  # refused connections linger
        self.assertIsNone(self.gets_in(anna))
        self.assertEqual(self.kafka().log_in("PLAIN", "shop", shop).produce(), 0)

    def test_a_limit_counts_both_protocols_and_its_default_spares_administrators(self):
        shop, anna = self.add("shop --produce t"), self.add("anna --admin")
        self.local("auth limit * --connections 2")
        first = self.kafka().log_in("PLAIN", "shop", shop)
        for secret in (shop, anna, anna, anna):
            self.native(secret)
        self.assertRaisesRegex(NativeError, "limit of connections", self.native, shop)
        self.refused("topic", "list", says=["your user's share"], SLUICE_BROKER=f"sluice://shop:{shop}@127.0.0.1:{self.node.native_port}")
        self.assertIn("'shop' has 2 of its 2", self.problems()["user_connections_used_up"])
        self.assertIn(b"connections 2 (default)", self.local("auth user show shop").out)
        first.close()
        wait_until(lambda: self.gets_in(shop), "a free place")
        for wrong in ("0", "1.5", "1KiB", "many"):
            self.refused("auth", "limit", "shop", "--connections", wrong, status=2)
