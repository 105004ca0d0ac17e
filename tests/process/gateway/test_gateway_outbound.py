"""The requests of gateways to the outside: alerts and webhooks, with and without a proxy. All servers are on loopback."""
import os
import subprocess

from broker import BrokerTest, wait_until
from certificates import make_pair
from cli import LIMIT_S
from forward_proxy import FAR_HOST, ForwardProxy, speak_tls
from gateways import GatewayTest, gateway_binary
from http_service import HttpService


class WithProxy:
    def setUp(self):
        super().setUp()
        self.proxy, self.plain, self.secure = ForwardProxy(self), HttpService(), HttpService()
        self.pair = make_pair(self.scratch, "receiver", f"DNS:localhost,DNS:{FAR_HOST}")
        speak_tls(self.secure, self.pair)
        self.addCleanup(self.plain.close)
        self.addCleanup(self.secure.close)
        self.near, self.far = (f"https://{host}:{self.secure.port}/hush" for host in ("localhost", FAR_HOST))


class OutboundAlerts(WithProxy, BrokerTest):
    def trial(self, url, **variables):
        done = subprocess.run([gateway_binary(), "--alert-test", "--alert", f"json={url}"], capture_output=True, text=True, timeout=LIMIT_S,
                              env=os.environ | {"SSL_CERT_FILE": str(self.pair[0])} | variables)
        self.assertNotIn("hush", done.stdout + done.stderr)
        return done.stderr if done.returncode else "taken"

    def test_the_variables_choose_the_way(self):
        plain = f"http://{FAR_HOST}:{self.plain.port}/hush"
        self.assertEqual([self.trial(self.far, HTTPS_PROXY=self.proxy.url), self.trial(plain, HTTP_PROXY=self.proxy.url),
                          self.trial(self.near, https_proxy=self.proxy.url, NO_PROXY="x,localhost"),
                          self.trial(plain.replace(FAR_HOST, "127.0.0.1"), http_proxy=self.proxy.url),
                          self.trial(self.far, ALL_PROXY=ForwardProxy(self, self.pair).url)], ["taken"] * 5)
        self.assertEqual(self.proxy.seen, [("CONNECT", f"{FAR_HOST}:{self.secure.port}"), ("POST", plain)])

    def test_a_proxys_failure_names_only_its_variable(self):
        self.proxy.status, stranger = 403, ForwardProxy(self, make_pair(self.scratch, "stranger"))
        for words, value in (("status 403", self.proxy.url), ("login", self.proxy.url.replace("%40", "")), ("names no proxy", "ftp://hush"),
                             ("no address", f"hush:hush@{FAR_HOST}"), ("certificate", stranger.url)):
            self.assertRegex(self.trial(self.near, HTTPS_PROXY=value), f"(?=.*HTTPS_PROXY).*{words}")
        self.assertIn("login", self.trial(f"http://{FAR_HOST}", http_proxy=self.proxy.url.replace("%40", "")))
        self.proxy.status = 401
        self.assertIn("login", self.trial(self.near, HTTPS_PROXY=self.proxy.url))
        self.assertEqual(self.secure.seen, [])

    def test_each_kind_of_answer_has_its_outcome(self):
        self.assertIn("certificate", self.trial(self.near.replace("localhost", "127.0.0.1")))
        for words, answer in (("taken", b"HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"), ("not HTTP", b"SSH-2.0\r\n"),
                              ("has failed", b""), ("has failed", b"HTTP/1.1 200 OK\r\n" + b"a: %0999d\r\n" % 0 * 70 + b"\r\n")):
            self.plain.says("/hush", answer)
            self.assertIn(words, self.trial(f"http://127.0.0.1:{self.plain.port}/hush"))


class OutboundWebhooks(WithProxy, GatewayTest):
    def start(self, allowed, **variables):
        self.local("topic create t --partitions 1")
        self.local(f"gateway webhook add acme --topic t --url {self.near}")
        self.gateway("--webhook-allow", allowed, "--webhook-ca-file", self.pair[0],
                     before=["env", f"HTTPS_PROXY={self.proxy.url}", *(f"{name}={value}" for name, value in variables.items())])

    def post(self, url):
        self.local(f"gateway webhook set acme --url {url}")
        self.local("produce t a")

    def await_failure(self, words):
        wait_until(lambda: words in str(self.local("queue peek sluice-gateway.webhook.acme --output json").json()), words)

    def test_the_proxy_gets_only_checked_addresses_and_its_tunnels_are_reused(self):
        self.start("127.0.0.1,::1")
        self.local("produce t", given=b"a\n" * 100)
        wait_until(lambda: len(self.secure.seen) == 100, "the posts")
        self.assertLess(len(self.proxy.seen), 50)
        self.post(self.near.replace("localhost", "127.0.0.2"))
        self.await_failure("does not list 127.0.0.2")
        self.post(self.far)
        self.await_failure("--webhook-allow proxy")
        self.assertLessEqual({target.rpartition(":")[0] for _, target in self.proxy.seen}, {"127.0.0.1", "[::1]"})

    def test_a_trusted_proxy_gets_names_and_the_guard_keeps_the_rest(self):
        own_pair = make_pair(self.scratch, "proxy")
        self.proxy = ForwardProxy(self, own_pair)
        self.start("proxy", NO_PROXY="localhost", SSL_CERT_FILE=own_pair[0])
        self.post(self.far)
        wait_until(lambda: self.secure.seen, "the post")
        self.post(self.near)
        self.await_failure("does not list")
        self.post(self.near.replace("localhost", "127.0.0.2"))
        self.await_failure("does not list 127.0.0.2")
        self.assertEqual(self.proxy.seen, [("CONNECT", f"{FAR_HOST}:{self.secure.port}")])
