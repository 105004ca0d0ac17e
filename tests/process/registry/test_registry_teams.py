"""Two teams share a registry, whose own login may use all images. Each request has only the rights of its caller."""
# mypy: disallow-untyped-defs
from broker import wait_until
from registries import LAYER, GuardedRegistryTest, Registry, closing, descriptor, digest_of, expect, index_of, manifest_of

ORDERS, POSTS, SECRET = "shop/orders", "blog/posts", b"the shop's layer"


class TwoTeams(GuardedRegistryTest):
    def setUp(self) -> None:
        super().setUp()
        self.nobody = self.registry()
        self.shop, self.blog = (self.client_of(self.nobody, f"{team} --own-images '{team}/>'") for team in ("shop", "blog"))
        self.image = self.shop.push(ORDERS, "1", SECRET)

    def test_no_deletion_breaks_a_running_image(self) -> None:
        index = index_of(self.image)
        expect(self.shop.put_manifest(ORDERS, "2?tag=latest", index), 201)
        self.local("service register orders --address 127.0.0.1:8080 --version 2")
        self.local("auth forget front --call orders")
        self.refused("service", "describe", "orders", status=78, SLUICE_BROKER=self.line)
        for reference in ("2", digest_of(index)):
            self.assert_error(self.shop.ask("DELETE", f"{ORDERS}/manifests/{reference}"), 403, "DENIED", "runs version 2", "--even-running")
        self.assert_error(self.shop.ask("DELETE", f"{ORDERS}/manifests/{digest_of(self.image)}"), 403, "DENIED", "the index")
        expect(self.shop.ask("DELETE", f"{ORDERS}/blobs/{digest_of(SECRET)}"), 405)
        for idle in ("1", "latest"):
            expect(self.shop.ask("DELETE", f"{ORDERS}/manifests/{idle}"), 202)
        self.blog.push(POSTS, "2", SECRET)
        expect(self.blog.ask("DELETE", f"{POSTS}/manifests/{digest_of(self.image)}"), 202)
        self.local("image collect --now --watch 0")
        self.assertEqual(self.shop.pull(ORDERS, "2"), [SECRET])

    def test_a_running_image_stays_after_its_tag_has_moved(self) -> None:
        earlier = self.shop.push(ORDERS, "latest", b"earlier")
        self.local("service register orders --address 127.0.0.1:8080 --version latest")
        self.shop.push(ORDERS, "latest", b"later")
        self.assert_error(self.shop.ask("DELETE", f"{ORDERS}/manifests/{digest_of(earlier)}"), 403, "DENIED", "runs version latest")
        prune = f"image prune {ORDERS} --untagged --keep 0 --yes -o json"
        self.assertEqual(self.local(prune).json()["manifests"], [])
        self.assertEqual(self.local(prune + " --even-running").json()["manifests"], [digest_of(earlier)])

    def test_mounts_manifests_and_lists_reach_no_content_of_the_other_team(self) -> None:
        self.shop.push(ORDERS, None, b"sbom", subject=descriptor(self.image))
        self.blog.push(POSTS, "1", subject=descriptor(self.image))
        for source in (f"&from={ORDERS}", f"&from={POSTS}", f"&from=blog/../{ORDERS}", f"&from={POSTS}&from={ORDERS}", ""):
            expect(self.blog.ask("POST", f"{POSTS}/blobs/uploads/?mount={digest_of(SECRET)}{source}"), 202)
        for manifest in (self.image, index_of(self.image)):
            self.assert_error(self.blog.put_manifest(POSTS, "2", manifest), 400, "MANIFEST_BLOB_UNKNOWN")
        foreign = descriptor(SECRET, LAYER) | {"urls": [f"http://{self.blog.address}/far"]}
        expect(self.blog.put_manifest(POSTS, "3", manifest_of(layers=[foreign])), 201)
        for path in (f"blobs/{digest_of(SECRET)}", f"blobs/{digest_of(self.image)}", f"manifests/{digest_of(self.image)}"):
            self.assertEqual([self.blog.get(f"{name}/{path}").status for name in (POSTS, ORDERS)], [404, 403])
        for client, name in ((self.shop, ORDERS), (self.blog, POSTS)):
            self.assertEqual(len(client.get(f"{name}/referrers/{digest_of(self.image)}").json()["manifests"]), 1)
            self.assertEqual(client.get("_catalog").json()["repositories"], [name])

    def test_uploads_and_deletions_change_nothing_of_the_other_team(self) -> None:
        upload = closing(self.shop.begin_upload(ORDERS), digest_of(b""))
        for method in ("GET", "PATCH", "PUT", "DELETE"):
            self.assertEqual([self.blog.ask(method, upload.replace(ORDERS, name)).status for name in (POSTS, ORDERS)], [404, 403])
        expect(self.shop.ask("PUT", upload), 201)
        self.assert_error(self.blog.ask("POST", closing(f"{POSTS}/blobs/uploads/", digest_of(SECRET)), b"other"), 400, "DIGEST_INVALID")
        self.assertEqual([self.blog.ask("DELETE", f"{name}/manifests/{digest_of(self.image)}").status for name in (POSTS, ORDERS)], [404, 403])
        self.assertEqual(self.shop.pull(ORDERS, "1"), [SECRET])

        def denials(user: str) -> dict[str, int]:
            told = self.ok("auth", "status", "-o", "json", SLUICE_BROKER=self.lines[user]).json()
            return {one["command"]: one["count"] for one in told["denials"]}
        wanted = {f"sluice auth allow blog --push {ORDERS}": 4, f"sluice auth allow blog --own-images {ORDERS}": 1}
        wait_until(lambda: denials("blog") == wanted, "the broker has the denials")
        self.assertEqual(denials("shop"), {})

    def test_head_reads_a_blob_only_for_a_pusher(self) -> None:
        reader = self.client_of(self.nobody, f"reader --pull {ORDERS}")
        target, key = f"{ORDERS}/blobs/{digest_of(SECRET)}", f"objects.oci.index object/{digest_of(SECRET)}"
        row = self.local(f"kv get {key}").lines()[0].replace(f":{len(SECRET)} ", f":{len(SECRET) + 1} ")
        self.local(f"kv put {key} '{row}'")  # the chunk no longer fits
        expect(reader.ask("HEAD", target), 200)
        expect(self.shop.ask("HEAD", target), 404)

    def test_a_rule_for_anonymous_opens_only_pulls_of_its_repositories(self) -> None:
        self.blog.push(POSTS, "1", b"public")
        self.local("auth allow ANONYMOUS --consume '>' --own-images 'blog/>'")
        challenge = f'Bearer realm="http://{self.nobody.address}/v2/_token",service="sluice"'
        wait_until(lambda: expect(self.nobody.get(""), 401).headers["WWW-Authenticate"] == challenge, "the gateway has the rule")
        for host, scheme in (("localhost:5000", "Bearer"), ("[::1]:5000", "Bearer"), ("images.example", "Basic"), ("192.0.2.1", "Basic")):
            self.assertEqual(expect(self.nobody.get("", Host=host), 401).headers["WWW-Authenticate"].split()[0], scheme)
        self.assertEqual(expect(self.shop.get("_token"), 200).headers["Cache-Control"], "no-store")
        guest, shop = (Registry(one.gateway, Authorization="Bearer " + one.get("_token").json()["token"]) for one in (self.nobody, self.shop))
        for client in (self.nobody, guest, shop):
            self.assertEqual(client.pull(POSTS, "1"), [b"public"])
        for method, target in (("GET", f"{ORDERS}/manifests/1"), ("POST", f"{POSTS}/blobs/uploads/"), ("DELETE", f"{POSTS}/manifests/1")):
            expect(guest.ask(method, target), 401)
        self.assertEqual(guest.get("_catalog").json()["repositories"], [POSTS])
        expect(self.nobody.login("shop", "wrong").get("_token"), 401)
        shop.push(ORDERS, "2")
        self.local("auth deny ANONYMOUS --pull blog/posts")
        wait_until(lambda: guest.get(f"{POSTS}/manifests/1").status == 401, "the repository is closed")
