"""The registry's limits, its figures, its collection, and its life beside the broker."""
# mypy: disallow-untyped-defs
import contextlib
import os
import socket

from broker import wait_until
from cli import LIMIT_S
from gateways import Gateway, read_until
from registries import Registry, RegistryTest, closing, digest_of, expect


class Limits(RegistryTest):
    def await_transfers(self, registry: Registry, *wanted: int) -> None:
        wait_until(lambda: tuple(map(registry.gateway.metric, ("registry_transfers", "registry_waiting_transfers"))) == wanted, f"the transfers are {wanted}")

    def test_the_65th_transfer_waits_and_a_manifest_does_not(self) -> None:
        registry, layer = self.registry(), os.urandom(100_000)
        registry.push("a", "1", layer)
        stalled = [registry.send("PATCH", registry.begin_upload("a"), Content_Length=9) for _ in range(64)]
        self.await_transfers(registry, 64, 0)
        waiting = registry.send("GET", f"a/blobs/{digest_of(layer)}")
        self.await_transfers(registry, 64, 1)
        expect(registry.get("a/manifests/1"), 200)
        stalled.pop().close()
        self.assertEqual(waiting.getresponse().read(), layer)
        for connection in stalled:
            connection.close()
        self.await_transfers(registry, 0, 0)

    def test_a_download_follows_its_client_and_ends_with_it(self) -> None:
        registry, layer = self.registry(), bytes(48 << 20)
        target = f"a/blobs/{registry.push_blob('a', layer)}"
        idle = registry.send("GET", target)
        self.assertEqual(len(registry.get(target).body), len(layer))
        self.await_transfers(registry, 1, 0)
        self.assertLess(registry.gateway.metric("registry_pulled_bytes_total"), 1.5 * len(layer))
        idle.close()
        self.await_transfers(registry, 0, 0)

    def test_a_full_bucket_refuses_pushes_and_serves_pulls(self) -> None:
        registry, layer = self.registry(), bytes(6 << 20)
        registry.push("a", "1", b"small")
        self.local("bucket set oci --max-size 2MiB")
        self.assert_error(registry.ask("PUT", closing(registry.begin_upload("a"), digest_of(layer)), iter([layer])), 413, "DENIED", "garbage")
        registry.gateway.await_problem("no_space")
        self.assertEqual((registry.pull("a", "1"), self.rows("upload/")), ([b"small"], []))
        self.local("bucket set oci --max-size 1GiB")
        registry.push("a", "2", layer)
        self.assertEqual(registry.gateway.metric('problems{code="no_space"}'), 0)


class Life(RegistryTest):
    def test_the_flag_alone_is_enough_even_if_the_usual_port_is_taken(self) -> None:
        with socket.socket() as other:
            with contextlib.suppress(OSError):
                other.bind(("127.0.0.1", 8000))
                other.listen()
            gateway = Gateway(self, ["--broker", self.line, "--cache-dir", "", "--registry", "127.0.0.1:0"], self.scratch / "alone.log")
            Registry(gateway).push("a", "1")

    def test_wrong_flags(self) -> None:
        for flag, value in (("--movable-tags", "shop/a:dev"), ("--collect-every", "0"), ("--registry", "http://127.0.0.1:5000")):
            gateway = self.gateway(flag, value, ready=False)
            self.assertEqual(gateway.process.wait(LIMIT_S), 2)
            self.assertIn(flag, gateway.log())

    def test_a_client_that_tries_tls_gets_http_and_a_web_page_nothing(self) -> None:
        registry = self.registry()
        with socket.create_connection(("127.0.0.1", registry.port), LIMIT_S) as connection:
            connection.sendall(b"\x16\x03\x01\x00\x0a\x01")
            self.assertRegex(read_until(connection, b"\r\n"), b"^HTTP/1.1 400")
        self.assert_error(registry.ask("POST", "a/blobs/uploads/", Origin="https://shop.example"), 403, "DENIED", "web pages")
        hosts = ("shop.example:5000", "localhost:5000", "[::1]:5000")
        self.assertEqual([registry.get("_catalog", Host=host, Accept_Language="en").status for host in hosts], [403, 200, 200])

    def test_an_upload_outlasts_a_crash_of_the_broker_and_the_drain_of_its_gateway(self) -> None:
        registry, half = self.registry(), os.urandom(700_000)
        connection = registry.send("PUT", closing(registry.begin_upload("a"), digest_of(2 * half)), half, Content_Length=2 * len(half))
        wait_until(lambda: registry.gateway.metric("registry_pushed_bytes_total") == len(half), "the gateway has a half")
        self.node.kill()
        self.node.start()
        registry.gateway.process.terminate()
        wait_until(lambda: registry.gateway.admin("/readyz").status == 503, "the gateway drains")
        connection.send(half)
        self.assertEqual(connection.getresponse().status, 201)
        connection.close()
        self.assertEqual(registry.gateway.process.wait(LIMIT_S), 0)
        self.assertEqual(digest_of(self.registry().get(f"a/blobs/{digest_of(2 * half)}").body), digest_of(2 * half))

    def test_a_deleted_bucket_is_empty_until_a_push_creates_it(self) -> None:
        registry = self.registry()
        registry.push("a", "1", b"old")
        self.local("bucket delete oci --yes")
        self.assert_error(registry.get("a/manifests/1"), 404, "MANIFEST_UNKNOWN")
        self.assertEqual(registry.get("_catalog").json(), {"repositories": []})
        registry.push("a", "1", b"new")
        self.assertEqual(registry.pull("a", "1"), [b"new"])

    def test_the_collection_repeats_and_the_status_has_the_figures(self) -> None:
        registry = self.registry("--collect-every", "100ms")
        digest, before = registry.push_blob("a", b"young"), registry.gateway.metric("registry_collections_total")
        wait_until(lambda: registry.gateway.metric("registry_collections_total") >= before + 2, "it has collected twice")
        expect(registry.ask("HEAD", f"a/blobs/{digest}"), 200)
        expect(registry.get("a/manifests/1"), 404)
        self.assertEqual(registry.gateway.metric('refusals_total{route=":registry",reason="manifest_unknown"}'), 1)
        told = wait_until(lambda: self.run_cli("gateway", "status", "--output", "json").json()["gateways"][0].get("registry"), "the gateway reports")
        self.assertEqual(told["listen"], [f"http://{registry.address}"])
        self.assertRegex(self.local("gateway status").lines()[4], rf"^http://{registry.address} ")
