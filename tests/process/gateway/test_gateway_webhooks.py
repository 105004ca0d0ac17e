"""Webhooks of real gateways. All receivers and all refused addresses are on loopback."""
import base64
import collections
import email.utils
import hmac
import json
import pathlib
import queue
import re
import ssl
import time

from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import GatewayTest, GuardedGatewayTest
from http_service import HttpService

TOPIC, QUEUE, ALLOW = "shop.orders", "sluice-gateway.webhook.acme", ("--webhook-allow", "127.0.0.1")
Post = collections.namedtuple("Post", "headers body answers")


class Receiver(HttpService):
    """Each post waits until the test answers it."""

    def __init__(self, test, pair=None):
        super().__init__()
        test.addCleanup(self.close)
        self.posts, self.scripts["/hook?token=hush"] = queue.Queue(), self.serve
        self.url = f"{'https' if pair else 'http'}://127.0.0.1:{self.port}/hook?token=hush"
        if pair:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*pair)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)

    def serve(self, call):
        self.posts.put(post := Post(call.headers, b"".join(call.pieces()), queue.Queue()))
        call.wfile.write(f"HTTP/1.1 {post.answers.get()}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n".encode())

    def take(self, answer="200 OK"):
        post = self.posts.get(timeout=LIMIT_S)
        if answer:
            post.answers.put(answer)
        return post


class WithReceiver:
    def setUp(self):
        super().setUp()
        self.receiver = Receiver(self)
        self.local(f"topic create {TOPIC} --partitions 1")

    def define(self, **fields):
        self.put("webhook/acme", json.dumps({"topic": TOPIC, "url": self.receiver.url, "salt": "one"} | fields))

    def webhook(self, settings="backoff=none", **fields):
        self.local(f"queue create {QUEUE} --topic {fields.get('topic', TOPIC)} keep=false {settings}")
        self.define(**fields)

    def produce(self, *values, flags=""):
        self.local(f"produce {TOPIC} {flags}", given="".join(f"{value}\n" for value in values).encode())

    def await_queue(self, **wanted):
        wait_until(lambda: wanted.items() <= self.local(f"queue describe {QUEUE} --output json").json().items(), f"the queue has {wanted}")

    def jobs(self):
        return self.local(f"queue peek {QUEUE} --output json").json()

    def secret(self, salt):
        return hmac.digest((self.node.data / "auth.key").read_bytes(), f"webhook\nsluice-gateway/webhook/acme\n{salt}".encode(), "sha256")

    def assert_signed(self, post, *secrets):
        content = f"{post.headers['webhook-id']}.{post.headers['webhook-timestamp']}.".encode() + post.body
        self.assertEqual(post.headers["webhook-signature"].split(), ["v1," + base64.b64encode(hmac.digest(one, content, "sha256")).decode() for one in secrets])


class Posts(WithReceiver, GatewayTest):
    def test_a_record_arrives_signed_with_its_attributes(self):
        self.webhook(key="anna")
        gateway = self.gateway(*ALLOW)
        self.produce("no key")
        self.produce("other", flags="--key annabel")
        self.produce(large := "x" * 900_000, flags="--key anna --header content-type=text/csv --header 'ce_subject=ü\r\nx: y' --header private=1")
        post = self.receiver.take()
        self.assertEqual([post.headers[name] for name in ("content-type", "ce-subject", "x", "private")], ["text/csv", "%C3%BC%0D%0Ax:%20y", None, None])
        self.assertEqual(post.body.decode(), large)
        self.assert_signed(post, self.secret("one"))
        self.await_queue(done=3)
        self.assertEqual((len(self.receiver.seen), gateway.metric('webhook_deliveries_total{webhook="acme"}')), (1, 1))

    def test_a_restore_of_its_topic_begins_only_without_gateways(self):
        self.webhook()
        self.produce("waits")
        self.local(f"backup {self.scratch}/copy {TOPIC}")
        self.local(f"topic delete {TOPIC} --yes")
        gateway = self.gateway(*ALLOW)
        wait_until(lambda: b"sluice-gateway" in self.local("service list").out, "the gateway is listed")
        self.refused("restore", self.scratch / "copy", says=["stop the gateways", "nothing was changed"])
        gateway.stop()
        wait_until(lambda: self.run_cli("restore", self.scratch / "copy").status == 0, "the restore")
        self.gateway(*ALLOW)
        self.assertEqual(self.receiver.take().body, b"waits")

    def test_https_needs_a_known_ca(self):
        pair = make_pair(self.scratch, "receiver")
        self.receiver = Receiver(self, pair)
        self.webhook("attempts=1")
        distrusting = self.gateway(*ALLOW)
        self.produce("a")
        self.await_queue(dead=1)
        self.assertIn("certificate", self.jobs()[0]["reason"])
        distrusting.stop()
        self.gateway(*ALLOW, "--webhook-ca-file", pair[0])
        self.local(f"queue redrive {QUEUE} --yes")
        self.assertEqual(self.receiver.take().body, b"a")

    def test_both_secrets_sign_until_the_rotation_ends(self):
        self.webhook()
        self.gateway(*ALLOW)
        for left_s, salts in ((3600, ["two", "one"]), (-1, ["two"])):
            self.define(salt="two", previous_salt="one", previous_until_ms=int(time.time() + left_s) * 1000)
            self.produce("a")
            self.assert_signed(self.receiver.take(), *map(self.secret, salts))

    def test_a_new_auth_key_changes_the_secret(self):
        self.webhook()
        self.gateway(*ALLOW)
        self.produce("a")
        self.assert_signed(self.receiver.take(), self.secret("one"))
        self.await_queue(done=1)
        self.node.keep_ports()
        self.node.terminate()
        (self.node.data / "auth.key").write_bytes(b"k" * 32)
        self.node.start()
        self.produce("b")
        self.assert_signed(self.receiver.take(), self.secret("one"))

    def test_a_stop_waits_for_the_eight_posts_under_way(self):
        self.webhook()
        gateway = self.gateway(*ALLOW)
        self.produce(*range(20))
        posts = [self.receiver.take(None) for _ in range(8)]
        idle = gateway.send("GET", "/")
        idle.getresponse().read()
        gateway.process.terminate()
        self.assertEqual(idle.sock.recv(1), b"")
        self.await_queue(running=8, ready=12)
        for post in posts:
            post.answers.put("204 No Content")
        self.assertEqual(gateway.process.wait(LIMIT_S), 0)
        self.await_queue(done=8, ready=12, retried=0)
        self.assertEqual((len({post.headers["webhook-id"] for post in posts}), len(self.receiver.seen)), (8, 8))

    def test_another_gateway_repeats_the_post_of_a_killed_one(self):
        self.webhook("backoff=none lease=2s")
        gateway = self.gateway(*ALLOW)
        self.produce("a")
        first = self.receiver.take(None)
        gateway.kill()
        self.gateway(*ALLOW)
        self.assertEqual(self.receiver.take().headers["webhook-id"], first.headers["webhook-id"])


class Answers(WithReceiver, GatewayTest):
    def test_errors_and_redirects_are_retried_with_a_new_time(self):
        self.webhook("attempts=2 backoff=1500ms")
        self.gateway(*ALLOW)
        self.produce("a")
        first, second = self.receiver.take("307 Moved\r\nLocation: /elsewhere"), self.receiver.take("400 Private words")
        self.assertGreater(second.headers["webhook-timestamp"], first.headers["webhook-timestamp"])
        self.assert_signed(second, self.secret("one"))
        self.await_queue(dead=1)
        self.assertEqual((self.jobs()[0]["reason"], len(self.receiver.seen)), ("the receiver answered 400", 2))

    def test_retry_after_counts_if_it_is_later(self):
        self.webhook("backoff=1h")
        self.gateway(*ALLOW)
        for asked in (1, 7200, email.utils.formatdate(time.time() + 3 * 3600, usegmt=True), 10 ** 30):
            self.produce("a")
            self.receiver.take(f"429 Later\r\nRetry-After: {asked}")
        self.await_queue(waiting=4)
        self.assertEqual(sorted(round((job["time_ms"] / 1000 - time.time()) / 3600) for job in self.jobs()), [1, 2, 3, 10])

    def test_a_new_url_gets_the_post_under_way(self):
        self.webhook("attempts=1")
        self.gateway(*ALLOW)
        self.produce("a")
        self.receiver.take(None)
        self.receiver = Receiver(self)
        self.define()
        self.assertEqual(self.receiver.take().body, b"a")


class Problems(WithReceiver, GatewayTest):
    def test_loopback_needs_the_flag_in_each_spelling(self):
        self.webhook("attempts=1")
        gateway = self.gateway("--webhook-allow", "127.0.0.2")
        for count, host in enumerate(("127.0.0.1", "localhost", "[::ffff:127.0.0.1]"), 1):
            self.define(url=self.receiver.url.replace("127.0.0.1", host))
            self.produce("a")
            self.await_queue(dead=count)
            gateway.await_problem("refused_address")
        self.assertEqual((["--webhook-allow" in job["reason"] for job in self.jobs()], self.receiver.seen), ([True] * 3, []))
        wait_until(lambda: "--webhook-allow" in str(self.records("sluice-gateway.figures")), "the figures have the problem")
        self.assertNotIn("hush", f"{gateway.log()} {self.jobs()} {self.records('sluice-gateway.figures')}")

    def test_a_deleted_queue_is_not_made_anew(self):
        self.webhook()
        gateway = self.gateway(*ALLOW)
        self.produce("a")
        self.receiver.take()
        self.local(f"queue delete {QUEUE} --yes")
        gateway.await_problem("missing_queue")
        self.produce("old")
        self.gateway(*ALLOW).await_problem("missing_queue")
        self.local(gateway.log().partition("topic's end: sluice ")[2].splitlines()[0])
        self.produce("new")
        self.assertEqual(self.receiver.take().body, b"new")
        wait_until(lambda: not gateway.metric('problems{code="missing_queue"}'), "the problem ends")

    def test_a_bad_value_stops_the_webhook_until_it_is_corrected(self):
        self.webhook("attempts=1")
        gateway = self.gateway(*ALLOW)
        for bad in ({"only_if": "paid"}, {"topic": "sluice-gateway.usage"}, {"url": "ftp://127.0.0.1"}):
            self.define(**bad)
            gateway.await_problem("bad_webhook")
            self.produce("a")
            self.await_queue(ready=1, running=0)
            self.define(salt=str(len(self.receiver.seen)))
            self.assert_signed(self.receiver.take(), self.secret(len(self.receiver.seen) - 1))
            self.await_queue(done=len(self.receiver.seen))
            self.assertEqual(gateway.metric('problems{code="bad_webhook"}'), 0)

    def test_a_webhook_beyond_the_limit_waits_for_a_removal(self):
        platform = self.platform()
        for nth in range(1000):
            platform.put(f"sluice-gateway/webhook/{nth}", json.dumps({"topic": TOPIC, "url": self.receiver.url, "salt": "one"}))
        gateway = self.gateway(*ALLOW)
        self.webhook()
        self.produce("a")
        gateway.await_problem("too_many_webhooks")
        self.await_queue(ready=1)
        self.put("webhook/7", None)
        self.assertEqual((self.receiver.take().body, gateway.metric('problems{code="too_many_webhooks"}')), (b"a", 0))


class Guarded(WithReceiver, GuardedGatewayTest):
    def test_the_manuals_verifier_takes_the_printed_secrets(self):
        page, manual = pathlib.Path(__file__).parents[3] / "docs/develop/webhooks.md", {}
        exec(re.findall(r"```python\n(.*?)```", page.read_text(), re.DOTALL)[-1], manual)
        self.gateway(*ALLOW)
        self.produce("earlier")
        secrets = {re.search(r"whsec_\S+", self.local(f"gateway webhook {words}").out.decode())[0]
                   for words in (f"add acme --topic {TOPIC} --url {self.receiver.url}", "rotate acme")}
        self.produce("no JSON")
        post = self.receiver.take()
        for body, is_genuine in ((b"no JSON", True), (b"forged", False)):
            self.assertEqual([manual["is_genuine"](secret, body, post.headers) for secret in secrets], [is_genuine] * 2)

    def test_410_pauses_the_queue_and_uses_no_attempt(self):
        self.webhook("attempts=1")
        self.gateway(*ALLOW)
        self.produce("a")
        self.receiver.take("410 Gone")
        self.await_queue(paused=True, ready=1)
        self.local(f"queue resume {QUEUE}")
        self.assert_signed(self.receiver.take(), self.secret("one"))

    def test_a_missing_right_is_a_problem_until_it_is_granted(self):
        self.local("produce payroll a --create")
        self.webhook(topic="payroll")
        gateway = self.gateway(*ALLOW)
        gateway.await_problem("missing_right")
        self.assertEqual(self.receiver.seen, [])
        self.local("auth allow front --consume payroll")
        self.assertEqual(self.receiver.take().body, b"a")
