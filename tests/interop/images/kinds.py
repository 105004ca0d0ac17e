"""Indexes, referrers, mounts and lists, as foreign clients make and read them."""
import json

from images.site import GuardedSite
from images.tools import Containerd, Crane, Docker, Failed, Oras, Podman, Skopeo

SBOM = "application/spdx+json"


def push_index(crane: Crane, image: str) -> None:
    """Each child's payload is its architecture. The children keep no tag."""
    children = {architecture: f"{image}-{architecture}" for architecture in ("amd64", "arm64")}
    for architecture, child in children.items():
        crane.push(child, architecture.encode(), architecture)
    crane.run("index", "append", "-t", crane.at(image), *(f"--manifest={crane.at(child)}" for child in children.values()))
    for child in children.values():
        crane.run("delete", crane.at(child))


def attach(oras: Oras, image: str, artifact_type: str, payload: bytes) -> None:
    oras.run("attach", "--distribution-spec=v1.1-referrers-api", "--artifact-type", artifact_type, "-a", "made.by=ci", oras.at(image),
             oras.file(payload, "payload"))


def attached(oras: Oras, image: str, *flags: str) -> list[bytes]:
    """The payloads of the image's referrers."""
    found = json.loads(oras.run("discover", "--distribution-spec=v1.1-referrers-api", "--format=json", *flags, oras.at(image)))["manifests"]
    assert all(one["annotations"]["made.by"] == "ci" for one in found), found
    return sorted(oras.pull(f"{image.split(':')[0]}@{one['digest']}") for one in found)


class QuickKinds(GuardedSite):
    needs = [kind.prefix for kind in (Crane, Oras, Skopeo, Docker)]

    def test_an_index_keeps_its_children_and_referrers_through_a_copy_and_a_collection(self) -> None:
        crane, oras = self.tool(Crane), self.tool(Oras)
        push_index(crane, "shop/draft:1")
        attach(oras, "shop/draft:1", SBOM, b"parts")
        attach(oras, "shop/draft:1", "application/x.signature", b"signed")
        oras.run("copy", "--recursive", oras.at("shop/draft:1"), oras.at("shop/orders:1"))
        self.local("image remove shop/draft:1 --yes")
        self.local("image collect --now")
        self.assertEqual(crane.run("catalog", self.address).split(), ["shop/orders"])
        self.assertEqual(attached(oras, "shop/orders:1"), [b"parts", b"signed"])
        self.assertEqual(attached(oras, "shop/orders:1", "--artifact-type", SBOM), [b"parts"])
        self.assertEqual(crane.pull("shop/orders:1", "--platform=linux/arm64"), b"arm64")
        for kind in (Skopeo, Podman, Docker, Containerd):
            self.assertEqual(self.tool(kind).pull("shop/orders:1"), b"amd64", kind)

    def test_clients_mount_tag_list_and_delete(self) -> None:
        crane, skopeo = self.tool(Crane), self.tool(Skopeo)
        for tag in "12":
            skopeo.push(f"shop/draft:{tag}", tag.encode())
            crane.run("copy", crane.at(f"shop/draft:{tag}"), crane.at(f"shop/orders:{tag}"))
            crane.run("tag", crane.at(f"shop/orders:{tag}"), "latest")
        self.assertEqual(crane.run("ls", crane.at("shop/orders")).split(), ["1", "2", "latest"])
        self.assertEqual(skopeo.pull("shop/orders:latest"), b"2")
        skopeo.run("delete", f"docker://{skopeo.at('shop/orders:2')}")
        self.assertEqual(json.loads(skopeo.run("list-tags", f"docker://{skopeo.at('shop/orders')}"))["Tags"], ["1"])
        self.assertIn("PASS", crane.run("validate", "--remote", crane.at("shop/draft:2")))
        with self.assertRaisesRegex(Failed, "DENIED|403"):
            crane.run("copy", crane.at("shop/orders:1"), crane.at("bank/orders:1"))
