"""Manifests, tags, referrers and lists."""
# mypy: disallow-untyped-defs
import re

from registries import CONFIG, LAYER, MANIFEST, Registry, RegistryTest, descriptor, digest_of, expect, index_of, manifest_of


def pages(registry: Registry, target: str, member: str) -> list[list]:
    found = []
    while target:
        answer = expect(registry.get(target), 200)
        found.append(answer.json()[member])
        target = answer.headers["Link"] and re.findall(r'^<(/v2/.*)>; rel="next"$', answer.headers["Link"])[0]
    return found


class Manifests(RegistryTest):
    def test_a_large_one_is_kept_byte_for_byte_and_a_larger_one_is_refused(self) -> None:
        registry = self.registry()
        manifest = registry.push("a", "1", annotations={"bulk": "x" * 3_900_000})
        answer = registry.get("a/manifests/1")
        self.assertEqual((answer.body == manifest, answer.headers["Content-Type"]), (True, MANIFEST))
        larger = manifest.ljust((4 << 20) + 1)
        for body in (larger, iter([larger]), manifest_of(*(b"%d" % nth for nth in range(1001)))):
            self.assert_error(registry.ask("PUT", "a/manifests/2", body), 413, "SIZE_INVALID")

    def test_what_a_manifest_needs(self) -> None:
        registry = self.registry()
        manifest = registry.push("other", "1", b"layer")
        registry.push_blob("a", b"{}")
        self.assert_error(registry.put_manifest("a", "1", manifest), 400, "MANIFEST_BLOB_UNKNOWN", digest_of(b"layer"))
        self.assert_error(registry.put_manifest("a", "1", index_of(manifest)), 400, "MANIFEST_BLOB_UNKNOWN", digest_of(manifest))
        self.assert_error(registry.put_manifest("a", digest_of(b"other"), manifest_of()), 400, "DIGEST_INVALID")
        self.assert_error(registry.put_manifest("a", ".1", manifest_of()), 400, "MANIFEST_INVALID")
        self.assert_error(registry.ask("PUT", "a/manifests/1", b"[" * 100_000), 400, "MANIFEST_INVALID")
        for reference in ("1", ".1", digest_of(manifest)):
            self.assert_error(registry.get(f"a/manifests/{reference}"), 404, "MANIFEST_UNKNOWN")
        foreign = descriptor(b"far", LAYER) | {"urls": [f"http://127.0.0.1:{registry.gateway.port}/far"]}
        expect(registry.put_manifest("a", "1", manifest_of(layers=[foreign], subject=descriptor(manifest))), 201)
        self.assertEqual(registry.gateway.metric('calls_total{route=""}'), 0)

    def test_only_the_listed_tags_move(self) -> None:
        usual, own, strict = self.registry(), self.registry("--movable-tags", "dev-*,edge"), self.registry("--movable-tags", "")
        tags = ("1.5.0", "latest", "sha256-ab.sig", "buildcache", "dev-7", "edge")
        for name, registry, movable in (("a", usual, tags[1:4]), ("b", own, tags[4:]), ("c", strict, ())):
            first, second = registry.push(name, None, b"1"), registry.push(name, None, b"2")
            for tag in tags:
                self.assertEqual([registry.put_manifest(name, tag, one).status for one in (first, first, second)], [201, 201, 201 if tag in movable else 403], tag)
                self.assertEqual(usual.pull(name, tag), [b"2" if tag in movable else b"1"])
        self.assert_error(strict.put_manifest("a", "1.5.0", second), 403, "DENIED", "1.5.0")

    def test_another_gateway_sees_each_deletion_at_once(self) -> None:
        one, other = self.registry(), self.registry()
        child = one.push("a", None, b"layer")
        index = index_of(child)
        self.assertEqual(expect(other.put_manifest("a", f"{digest_of(index)}?tag=1&tag=2", index), 201).headers["OCI-Tag"], "1, 2")
        self.assertEqual(one.pull("a", "2"), [b"layer"])
        self.assert_error(one.ask("DELETE", f"a/manifests/{digest_of(child)}"), 403, "DENIED", digest_of(index))
        for deleted, gone in (("1", "1"), (digest_of(index), "2"), (digest_of(child), digest_of(child))):
            expect(other.ask("HEAD", f"a/manifests/{gone}"), 200)
            expect(one.ask("DELETE", f"a/manifests/{deleted}"), 202)
            expect(other.ask("HEAD", f"a/manifests/{gone}"), 404)
            expect(other.ask("DELETE", f"a/manifests/{deleted}"), 404)


class Lists(RegistryTest):
    def test_pages_of_tags_and_repositories(self) -> None:
        registry = self.registry()
        for repository, tag in (("a", "3"), ("a", "1"), ("a", "2"), ("a/b", "4"), ("c", None)):
            registry.push(repository, tag)
        for query, wanted in (("", [["1", "2", "3"]]), ("n=2", [["1", "2"], ["3"]]), ("n=2&last=1", [["2", "3"]]), ("n=0", [[]]), ("last=9", [[]])):
            self.assertEqual(pages(registry, f"a/tags/list?{query}", "tags"), wanted, query)
        self.assertEqual(registry.get("c/tags/list").json(), {"name": "c", "tags": []})
        self.assertEqual(pages(registry, "_catalog?n=2", "repositories"), [["a", "a/b"], ["c"]])
        self.assert_error(registry.get("a/tags/list?n=-1"), 400, "UNSUPPORTED")
        self.assert_error(registry.get("none/tags/list"), 404, "NAME_UNKNOWN")

    def test_referrers(self) -> None:
        registry, subject, sbom = self.registry(), descriptor(manifest_of()), "application/spdx+json"
        target = f"a/referrers/{subject['digest']}"
        self.assertEqual(pages(registry, target, "manifests"), [[]])
        plain = registry.push("a", None, subject=subject)
        self.assertEqual(registry.put_manifest("a", None, plain).headers["OCI-Subject"], subject["digest"])
        members: list[dict] = [{"artifactType": sbom, "annotations": {"by": name}} for name in ("anna", "b\u00f6rje")]
        typed = [descriptor(registry.push("a", None, subject=subject, **more)) | more for more in members]
        self.assertCountEqual(pages(registry, target, "manifests")[0], [descriptor(plain) | {"artifactType": CONFIG}, *typed])
        self.assertCountEqual(filter(None, pages(registry, f"{target}?n=1&artifactType={sbom}", "manifests")), [[one] for one in typed])
        self.assertEqual(registry.get(f"{target}?artifactType=a/b").headers["OCI-Filters-Applied"], "artifactType")
