"""Uploads and downloads of blobs, in the ways of docker, skopeo, oras and helm."""
# mypy: disallow-untyped-defs
import os

from broker import wait_until
from gateways import Answer
from registries import Registry, RegistryTest, closing, digest_of, expect

BLOB = os.urandom(1_300_000)
DIGEST = digest_of(BLOB)


class Uploads(RegistryTest):
    def assert_stored(self, registry: Registry, answer: Answer, content: bytes, algorithm: str = "sha256") -> None:
        self.assertEqual(expect(answer, 201).headers["Docker-Content-Digest"], digest_of(content, algorithm))
        self.assertEqual(digest_of(expect(registry.get(answer.headers["Location"]), 200).body), digest_of(content))

    def test_a_chunked_patch_without_a_type_a_closing_put_and_a_single_post(self) -> None:
        registry = self.registry()
        for content, algorithm in ((BLOB, "sha256"), (BLOB, "sha512"), (b"", "sha256"), (b"", "sha512")):
            digest = digest_of(content, algorithm)
            patched = expect(registry.ask("PATCH", registry.begin_upload("docker"), iter([content[:7], content[7:]])), 202)
            self.assertEqual(patched.headers["Range"], f"0-{max(len(content) - 1, 0)}")
            self.assertIn("%3A", closing("", digest))
            for method, target, body in (("PUT", patched.headers["Location"], None), ("PUT", registry.begin_upload("oras"), content),
                                         ("POST", "single/blobs/uploads/", content)):
                self.assert_stored(registry, registry.ask(method, closing(target, digest), body), content, algorithm)
        self.assertEqual((len(self.rows("object/")), self.rows("upload/")), (4, []))

    def test_no_location_comes_from_the_host(self) -> None:
        registry = self.registry()
        location = registry.ask("POST", "shop/orders/blobs/uploads/", Host="other.example").headers["Location"]
        self.assertRegex(location, r"^/v2/shop/orders/blobs/uploads/\w+$")
        self.assertEqual(registry.ask("PUT", closing(location, DIGEST), BLOB, Host="other.example").headers["Location"], f"/v2/shop/orders/blobs/{DIGEST}")

    def test_chunks_alternate_between_gateways_and_must_be_in_order(self) -> None:
        one, other = self.registry(), self.registry()
        location = one.begin_upload("a")
        expect(other.ask("PATCH", location, BLOB[:10], Content_Range="0-9"), 202)
        for wrong in ("0-9", "11-20", "ten"):
            self.assert_error(one.ask("PATCH", location, BLOB[:10], Content_Range=wrong), 416, "BLOB_UPLOAD_INVALID", "has 10 bytes")
        for body in (b"short", iter([b"short"]), iter([b"much too long"])):
            self.assert_error(one.ask("PATCH", location, body, Content_Range="10-19"), 400, "SIZE_INVALID")
        self.assertEqual(expect(one.get(location), 204).headers["Range"], "0-9")
        expect(one.ask("PATCH", location, BLOB[10:700_000], Content_Range="10-699999"), 202)
        self.assert_stored(one, other.ask("PUT", closing(location, DIGEST), BLOB[700_000:], Content_Range=f"700000-{len(BLOB) - 1}"), BLOB)

    def test_a_wrong_digest_stores_nothing_and_links_nothing(self) -> None:
        registry = self.registry()
        registry.push_blob("other", BLOB)
        for digest in (DIGEST, digest_of(b"new"), digest_of(b"new", "sha512")):
            for method, target in (("PUT", registry.begin_upload("a")), ("POST", "a/blobs/uploads/")):
                self.assert_error(registry.ask(method, closing(target, digest), b"wrong"), 400, "DIGEST_INVALID", "Nothing is stored")
            self.assert_error(registry.get(f"a/blobs/{digest}"), 404, "BLOB_UNKNOWN")
        self.assertEqual((self.rows("object/"), self.rows("upload/")), ([f"object/{DIGEST}"], []))
        for query in ("", "?digest=md5:00", "?digest=" + DIGEST.upper()):
            self.assert_error(registry.ask("PUT", registry.begin_upload("a") + query), 400, "DIGEST_INVALID")

    def test_an_upload_belongs_to_its_repository_until_it_is_cancelled(self) -> None:
        registry = self.registry()
        location, cancelled = registry.begin_upload("a"), registry.begin_upload("a")
        expect(registry.ask("DELETE", cancelled), 204)
        for target in (location.replace("/a/", "/b/"), cancelled, "a/blobs/uploads/%00%ff"):
            for method in ("GET", "PATCH", "PUT", "DELETE"):
                self.assert_error(registry.ask(method, closing(target, DIGEST)), 404, "BLOB_UPLOAD_UNKNOWN")
        expect(registry.get(location), 204)

    def test_a_broken_patch_can_go_on_and_a_broken_post_or_put_leaves_no_upload(self) -> None:
        registry = self.registry()
        location = registry.begin_upload("a")
        broken = {"PATCH": location, "POST": closing("a/blobs/uploads/", DIGEST), "PUT": closing(registry.begin_upload("a"), DIGEST)}
        for nth, (method, target) in enumerate(broken.items(), 1):
            connection = registry.send(method, target, BLOB[:1000], Content_Length=len(BLOB))
            wait_until(lambda: registry.gateway.metric("registry_pushed_bytes_total") == nth * 1000, "the gateway has the bytes")
            connection.close()
        wait_until(lambda: registry.get(location).headers["Range"] == "0-999", "the bytes are stored")
        self.assert_stored(registry, registry.ask("PUT", closing(location, DIGEST), BLOB[1000:]), BLOB)
        wait_until(lambda: not self.rows("upload/"), "no upload is left")


class Downloads(RegistryTest):
    def test_ranges_and_conditions(self) -> None:
        registry = self.registry()
        target, size = f"a/blobs/{registry.push_blob('a', BLOB)}", len(BLOB)
        for text, first, end in (("0-0", 0, 1), ("524287-1048576", 524287, 1048577), ("-5", size - 5, size), ("9-", 9, size)):
            part = expect(registry.get(target, Range=f"bytes={text}"), 206)
            self.assertEqual((part.headers["Content-Range"], part.body == BLOB[first:end]), (f"bytes {first}-{end - 1}/{size}", True))
        self.assertEqual(expect(registry.get(target, Range=f"bytes={size}-"), 416).headers["Content-Range"], f"bytes */{size}")
        head = expect(registry.ask("HEAD", target), 200).headers
        self.assertEqual((head["Content-Length"], head["Docker-Content-Digest"]), (str(size), DIGEST))
        expect(registry.get(target, If_None_Match=head["ETag"]), 304)
        expect(registry.get(target, Range="bytes=0-0", If_Range='"other"'), 200)
        self.assert_error(registry.ask("DELETE", target), 405, "UNSUPPORTED", "Delete the manifests")

    def test_head_and_mount_take_a_marked_link_as_absent(self) -> None:
        registry = self.registry()
        registry.push_blob("a", BLOB)
        self.local(f"kv put objects.oci.index link/a@{DIGEST} marked")
        expect(registry.ask("HEAD", f"a/blobs/{DIGEST}"), 404)
        expect(registry.ask("POST", f"b/blobs/uploads/?mount={DIGEST}&from=a"), 202)

    def test_after_a_failed_pull_the_next_push_repairs_the_blob(self) -> None:
        registry = self.registry()
        digest = registry.push_blob("a", b"layer")
        target, [chunk] = f"a/blobs/{digest}", self.records("objects.oci.data")
        self.local(f"produce objects.oci.data --partition {chunk['partition']} --key later", given=b"chunk\n")
        self.local("topic alter objects.oci.data --yes --set cleanup.policy=compact,delete")
        self.local(f"topic trim objects.oci.data --partition {chunk['partition']} --before {chunk['offset'] + 1} --yes")
        self.local("topic alter objects.oci.data --yes --set cleanup.policy=compact")
        expect(registry.get(target), 500)
        expect(registry.ask("HEAD", target), 404)
        expect(registry.ask("POST", f"b/blobs/uploads/?mount={digest}&from=a"), 202)
        registry.push_blob("a", b"layer")
        expect(registry.ask("HEAD", target), 200)
        self.assertEqual(registry.get(target).body, b"layer")
        registry.gateway.await_problem("corrupt")

    def test_head_and_mount_find_damage_without_a_pull_and_see_a_repair_elsewhere(self) -> None:
        one, other = self.registry(), self.registry()
        target, key = f"a/blobs/{one.push_blob('a', BLOB)}", f"objects.oci.index object/{DIGEST}"
        expect(one.ask("HEAD", target), 200)
        row = self.local(f"kv get {key}").lines()[0].replace(f":{len(BLOB)} ", f":{len(BLOB) + 1} ")
        self.local(f"kv put {key} '{row}'")  # the last chunk no longer fits
        expect(one.ask("HEAD", target), 404)
        expect(other.ask("POST", f"b/blobs/uploads/?mount={DIGEST}&from=a"), 202)
        other.push_blob("b", BLOB)
        expect(one.ask("HEAD", target), 200)
