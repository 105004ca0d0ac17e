"""Logins and rights at the registry of a guarded broker."""
# mypy: disallow-untyped-defs
import os
import subprocess

from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from issuer import Signer
from registries import GuardedRegistryTest, closing, digest_of, expect


class Logins(GuardedRegistryTest):
    def test_all_paths_of_the_api_ask_for_basic(self) -> None:
        secret = self.user("ci --push 'shop/>'")
        registry = self.registry()
        for client in (registry, registry.login("ci", "wrong"), registry.login("other", secret), registry.login("boss", self.admin_secret)):
            for method, target in (("GET", ""), ("GET", "_catalog"), ("GET", "shop/a/manifests/1"), ("POST", "shop/a/blobs/uploads/")):
                answer = client.ask(method, target)
                self.assert_error(answer, 401, "UNAUTHORIZED", "docker login")
                self.assertEqual((answer.headers["WWW-Authenticate"], answer.headers["Docker-Distribution-API-Version"]), ('Basic realm="sluice"', "registry/2.0"))
        expect(registry.get("/"), 200)
        registry.login("ci", secret).push("shop/a", "1")
        self.logged(route=":registry", principal="User:ci", method="PUT", path="/v2/shop/a/manifests/1", status=201)

    def test_the_token_of_an_issuer_is_a_password(self) -> None:
        signer = Signer("https://ci.example")
        (self.scratch / "keys").write_text(signer.key_set())
        self.local(f"auth issuer add ci {signer.url} --audience sluice --keys {self.scratch / 'keys'} --logins")
        self.local("auth allow User:ci:anna --push a")
        client = self.registry().login("ci", signer.token())
        client.push("a", "1")
        self.assert_error(client.get("b/tags/list"), 403, "DENIED", "User:ci:anna --pull b")

    def test_plaintext_from_afar_is_not_asked_for_a_secret(self) -> None:
        registry = self.registry("--trust-proxy", "127.0.0.1")
        self.assert_error(registry.get("", X_Forwarded_For="192.0.2.1", X_Forwarded_Proto="http"), 403, "DENIED", "--tls-cert")
        expect(registry.get("", X_Forwarded_For="192.0.2.1", X_Forwarded_Proto="https"), 401)

    def test_a_blob_passes_through_tls_and_http2(self) -> None:
        (chain, key), secret, blob = make_pair(self.scratch, "front"), self.user("ci --push a"), os.urandom(6 << 20)
        blobs = f"https://{self.registry('--tls-cert', chain, '--tls-key', key).address}/v2/a/blobs/"

        def curl(*words: str) -> bytes:
            usual = ["curl", "-sSf", "--noproxy", "*", "--http2", "--cacert", chain, "-u", f"ci:{secret}", "-w", "%{http_version}"]
            return subprocess.check_output([*usual, *words], input=blob, timeout=LIMIT_S)
        self.assertEqual(curl("--data-binary", "@-", closing(blobs + "uploads/", digest_of(blob))), b"2")
        self.assertEqual(digest_of(curl(blobs + digest_of(blob))), digest_of(blob + b"2"))


class Rights(GuardedRegistryTest):
    def test_each_request_needs_its_right(self) -> None:
        registry = self.registry()
        clients = [self.client_of(registry, words) for words in ("none --own-images 'shopping/>'", "node --pull 'shop/>'", "ci --push 'shop/>'", "ops --own-images 'shop/>'")]
        manifest, upload = clients[2].push("shop/a", "1"), clients[2].begin_upload("shop/a").removeprefix("/v2/shop/a/")
        needs = {"--pull": ["GET manifests/1", "GET tags/list", f"GET blobs/{digest_of(b'{}')}", f"GET referrers/{digest_of(manifest)}"],
                 "--push": ["PUT manifests/2", "POST blobs/uploads/", f"GET {upload}", f"PATCH {upload}", f"DELETE {upload}"],
                 "--own-images": ["DELETE manifests/1"]}
        for rank, (flag, requests) in enumerate(needs.items(), 1):
            for method, path in map(str.split, requests):
                *denied, allowed = (client.ask(method, f"shop/a/{path}", manifest if method == "PUT" else None) for client in clients[:rank + 1])
                self.assertLess(allowed.status, 300, (method, path))
                for answer in denied:
                    self.assert_error(answer, 403, "DENIED", f"{flag} shop/a")
        self.assertEqual([client.get("_catalog").json()["repositories"] for client in clients[:2]], [[], ["shop/a"]])

    def test_a_mount_needs_the_right_on_its_source(self) -> None:
        registry = self.registry()
        owner, client = self.client_of(registry, "ops --push '>'"), self.client_of(registry, "ci --push mine --pull base")
        shared, private = owner.push_blob("base", b"shared"), owner.push_blob("private", b"private")
        for query in ("&from=private", "&from=base", "&from=base/../private", ""):
            self.assertIn("/uploads/", expect(client.ask("POST", f"mine/blobs/uploads/?mount={private}{query}"), 202).headers["Location"])
        self.assert_error(client.get(f"mine/blobs/{private}"), 404, "BLOB_UNKNOWN")
        expect(client.ask("HEAD", f"private/blobs/{private}"), 404)
        self.logged(method="HEAD", status=404, reason="forbidden")
        mounted = expect(client.ask("POST", f"mine/blobs/uploads/?mount={shared}&from=base"), 201)
        self.assertEqual(client.get(mounted.headers["Location"]).body, b"shared")

    def test_a_revocation_stops_the_writes_under_way(self) -> None:
        client = self.client_of(self.registry(), "ci --push a")
        body = client.push("a", "1")
        held = [client.send("PUT", target, Content_Length=len(body)) for target in ("a/manifests/2", closing(client.begin_upload("a"), digest_of(body)))]
        wait_until(lambda: client.gateway.metric("registry_transfers") == 2, "both have passed the first check")
        self.local("auth forget ci --push a")
        wait_until(lambda: client.get("a/tags/list").status == 403, "the gateway has the change")
        for connection in held:
            connection.send(body)
            self.assertEqual(connection.getresponse().status, 403)
        wait_until(lambda: not self.rows("upload/"), "the upload is dropped")

    def test_a_gateway_without_the_bucket_names_its_right(self) -> None:
        self.local("auth forget front --own 'objects.oci.>'")
        client, remedy = self.client_of(self.registry(), "ci --push a"), "auth allow front --own 'objects.oci.>'"
        self.assert_error(client.ask("POST", "a/blobs/uploads/"), 403, "DENIED", remedy)
        client.gateway.await_problem("missing_right")
        self.local(remedy)
        client.push("a", "1")

    def test_with_an_existing_bucket_the_gateway_need_not_own_it(self) -> None:
        for words in ("auth forget front --own 'objects.oci.>'", "bucket create oci", "auth allow front --consume 'objects.oci.>' --produce 'objects.oci.>'"):
            self.local(words)
        client = self.client_of(self.registry("--collect-every", "100ms"), "ci --push a")
        client.push("a", "1", b"layer")
        self.assertEqual(client.pull("a", "1"), [b"layer"])
        wait_until(lambda: client.gateway.metric("registry_collections_total"), "it collects")
