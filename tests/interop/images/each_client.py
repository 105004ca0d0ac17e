"""The suite and each client talk to one gateway without a proxy, so that their own ways of HTTP arrive."""
import os

from images import tools
from images.programs import suite_program
from images.site import GuardedSite, OpenSite

IMAGE = "shop/orders:1.5.0"
PAYLOAD_BYTES = 3_000_000
CASES_OF_THE_SUITE = 742


class EachClient:
    needs = [suite_program, *(kind.prefix for kind in tools.ALL)]

    def test_the_conformance_suite(self) -> None:
        self.assertGreaterEqual(self.pass_suite(), CASES_OF_THE_SUITE)

    def test_skopeo(self) -> None:
        self.check(tools.Skopeo)

    def test_podman(self) -> None:
        self.check(tools.Podman)

    def test_docker(self) -> None:
        self.check(tools.Docker)

    def test_containerd(self) -> None:
        self.check(tools.Containerd)

    def test_crane(self) -> None:
        self.check(tools.Crane)

    def test_oras(self) -> None:
        self.check(tools.Oras)

    def test_helm(self) -> None:
        self.check(tools.Helm)


class QuickOpen(EachClient, OpenSite):
    def check(self, kind: type[tools.Tool]) -> None:
        """A repeated push succeeds, and another image under the same tag fails. ctr prints only the status."""
        tool, payload = self.tool(kind), os.urandom(PAYLOAD_BYTES)
        tool.push(IMAGE, payload)
        tool.push(IMAGE, payload)
        with self.assertRaisesRegex(tools.Failed, "403" if kind is tools.Containerd else "movable-tags"):
            tool.push(IMAGE, b"another")
        self.assertTrue(tool.pull(IMAGE) == payload)
        self.assertIn("1.5.0", self.ok("image", "list", "shop/orders").out.decode())
        with self.assertRaisesRegex(tools.Failed, "(?i)not found|manifest.unknown"):
            tool.pull("shop/orders:9.9.9")


class QuickGuarded(EachClient, GuardedSite):
    def check(self, kind: type[tools.Tool]) -> None:
        """The client prints the right that its user lacks."""
        tool, payload = self.tool(kind, logs_in=False), os.urandom(PAYLOAD_BYTES)
        with self.assertRaisesRegex(tools.Failed, "(?i)401 |unauthorized|credential|authoriz"):
            tool.pull(IMAGE)
        tool.login(self.user_name, self.secret)
        tool.push(IMAGE, payload)
        tool.login("machine", self.machine_secret)
        self.assertTrue(tool.pull(IMAGE) == payload)
        with self.assertRaisesRegex(tools.Failed, "403" if kind is tools.Containerd else "--push"):
            tool.push("shop/orders:1.6.0", b"another")


class Public(EachClient, GuardedSite):
    def open(self) -> None:
        self.local("auth allow ANONYMOUS --pull shop/orders")
        super().open()

    def check(self, kind: type[tools.Tool]) -> None:
        """A public repository changes the challenge for all clients."""
        payload = os.urandom(1000)
        with kind(self.scratch, self.address, self.ca) as tool:
            tool.login(self.user_name, self.secret)
            tool.push(IMAGE, payload)
        with kind(self.scratch, self.address, self.ca) as tool:
            self.assertTrue(tool.pull(IMAGE) == payload)
