"""What `--gateway` permits: its topics and queues, the hashes of secrets, and the secrets of webhooks."""
import base64
import contextlib
import hashlib
import hmac
import json

from logins import LoginTest
from native_client import NativeError
from rights import CLUSTER, UNAUTHORIZED, OwnerClient, allow, write_rows

HOOK = "sluice-gateway/webhook/acme"


def hash_row(secret):
    return {"sha256": base64.b64encode(hashlib.sha256(secret.encode()).digest()).decode()}


class Hashes:
    """Follows the rows below secret/."""

    def __init__(self, client):
        self.client, self.id, self.rows = client, client.next_id(), {}
        client.send("READ_ROWS", self.id, table="_auth", prefixes=["secret/"], follow=True, with_hashes=True, only_current=True)

    def next(self):
        """Takes a page, and returns the rows that have a value."""
        page = self.client.await_frame(self.id)[2]
        self.rows = ({} if page.whole else self.rows) | {row.key.removeprefix("secret/user/"): row.value for row in page.rows}
        return {key: json.loads(value) for key, value in self.rows.items() if value}


class GatewayRights(LoginTest):
    def setUp(self):
        super().setUp()
        self.front = self.add("front --gateway sluice-gateway --consume t")
        self.owner = self.enterContext(contextlib.closing(OwnerClient(self.node.data)))

    def rights(self):
        return [right for one in self.local("auth list front --output json").json() for right in one["rights"]]

    def test_it_covers_its_own_topics_and_queues_and_no_settings(self):
        line = {"SLUICE_BROKER": f"sluice://front:{self.front}@{self.broker_text()}"}
        queue = "sluice-gateway.webhook.acme"
        self.local(f"queue create {queue} --topic t")
        self.assertEqual(self.kafka().log_in("PLAIN", "shop", self.add("shop --produce t")).produce(), 0)
        self.assertEqual(self.ok("work", "t", "--queue", queue, "--until-empty", "--", "cat", **line).out, b"x")
        self.ok("queue", "pause", queue, **line)
        self.ok("topic", "create", "sluice-gateway.usage", "--compact", **line)
        self.ok("produce", "sluice-gateway.access", "--create", given=b"call\n", **line)
        self.refused("topic", "create", "sluice-gateway-other.usage", status=78, **line)
        client = self.native(self.front)
        client.ask("READ_ROWS", table="_config", prefixes=["sluice-gateway/"])
        self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}", client.ask, "READ_ROWS", table="_config", prefixes=["config/"])
        self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}", write_rows, client, "_config", {HOOK: {}})

    def test_cluster_action_stays_until_the_last_gateway_is_forgotten(self):
        self.local("auth allow front --gateway sluice-gateway-b")
        self.local("auth forget front --gateway sluice-gateway --consume t")
        self.assertEqual(self.rights(), ["--gateway sluice-gateway-b"])
        following = Hashes(self.native(self.front))
        following.next()
        self.local("auth forget front --gateway sluice-gateway-b")
        self.assertEqual(self.rights(), [])
        self.assertRaisesRegex(NativeError, "sluice auth allow front --gateway sluice-gateway", following.next)
        for name in ("orders", ">", "sluice-gateway>", "sluice-gatewayx", "sluice-gateway-", "sluice-gateway-A"):
            self.refused("auth", "allow", "front", "--gateway", name, status=2, says=["sluice-gateway-partners"])

    def test_it_gets_only_hashes_and_none_of_an_administrator(self):
        anna, shop = self.add("anna --admin"), self.add("shop --role team")
        self.native(anna).ask("TOKEN")  # the node makes a private key
        self.local("auth user disable anna")
        following, own = Hashes(self.native(self.front)), {"front/1": hash_row(self.front)}
        self.assertEqual(following.next(), own | {"shop/1": hash_row(shop)})
        write_rows(self.owner, "_auth", dict([allow("alter", "cluster", CLUSTER).row("Role:team")]))
        self.assertEqual(following.next(), own)
        self.local("auth role remove team shop")
        self.assertEqual(following.next(), own | {"shop/1": hash_row(shop)})
        self.local("auth user rotate shop --keep 1h")
        self.assertEqual({key: set(row) for key, row in following.next().items()},
                         {"front/1": {"sha256"}, "shop/1": {"sha256", "expires"}, "shop/2": {"sha256"}})
        self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}", Hashes(self.native(self.add("watcher --monitor"))).next)
        self.local("auth open")
        anonymous = Hashes(self.native())
        self.assertEqual(anonymous.next(), {})
        self.assertIn("shop/1", anonymous.rows)

    def test_the_secrets_of_a_webhook_come_from_the_key_of_the_node(self):
        def secrets(credential, key=HOOK):
            return list(self.native(credential).ask("WEBHOOK_SECRETS", key=key)[0].secrets)
        deep = b'{"a":' + b"[" * 30_000 + b"]" * 30_000 + b',"b":1,"c":2,"salt":5}'
        write_rows(self.owner, "_config", {HOOK: {"salt": "new", "previous_salt": "old"}, HOOK + "2": deep, "sluice-gateway/route/a": {"salt": "a"}})
        wanted = [hmac.digest((self.node.data / "auth.key").read_bytes(), f"webhook\n{HOOK}\n{salt}".encode(), "sha256") for salt in ("new", "old")]
        for credential in (self.front, self.add(f"writer --write-keys {HOOK}")):
            self.assertEqual(secrets(credential), wanted)
        for user in ("reader --read-keys > --monitor", "other --gateway sluice-gateway-b"):
            self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}", secrets, self.add(user))
        for key, why in ((HOOK + "2", "'salt'"), (HOOK + "3", "no such webhook"), ("sluice-gateway/route/a", "GATEWAY/webhook/NAME")):
            self.assertRaisesRegex(NativeError, why, secrets, self.front, key)
        self.local("auth open")
        self.assertEqual(secrets(""), wanted)
