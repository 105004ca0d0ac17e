"""The test cases of this folder: an open registry in plaintext, and a guarded one with TLS."""
from pathlib import Path
from typing import TypeVar

import surroundings
from certificates import make_pair, trusting
from images.conformance import pass_suite
from images.tools import Tool
from registries import GuardedRegistryTest, Registry, RegistryTest

SomeTool = TypeVar("SomeTool", bound=Tool)


class Site(RegistryTest):
    """The tools use `address`. `direct` is the test's own client."""

    address, direct, ca, user_name, secret = "", None, None, "", ""

    def setUp(self) -> None:
        if not surroundings.has_own_network():
            self.skipTest("the kernel gives this test no network of its own")
        super().setUp()

    def tool(self, kind: type[SomeTool], logs_in: bool = True) -> SomeTool:
        tool = self.enterContext(kind(self.scratch, self.address, self.ca))
        if self.secret and logs_in:
            tool.login(self.user_name, self.secret)
        return tool

    def pass_suite(self, prefix: str = "shop") -> int:
        return pass_suite(self.scratch, self.address, self.ca, self.user_name, self.secret, prefix)


class OpenSite(Site):
    def setUp(self) -> None:
        super().setUp()
        self.direct = Registry(self.gateway("--registry", "127.0.0.1:5000"))
        self.address = self.direct.address


class GuardedSite(Site, GuardedRegistryTest):
    """The user `ci` owns the images below shop/, and `machine` may pull them."""

    ca: Path

    def setUp(self) -> None:
        super().setUp()
        self.ca, self.key = make_pair(self.scratch, "registry")
        self.user_name, self.secret, self.machine_secret = "ci", self.user("ci --own-images 'shop/>'"), self.user("machine --pull 'shop/>'")
        self.open()

    def open(self) -> None:
        self.direct = self.registry_with_tls()
        self.address = self.direct.address

    def registry_with_tls(self) -> Registry:
        gateway = self.registry("--tls-cert", self.ca, "--tls-key", self.key).gateway
        return Registry(gateway, tls=trusting(self.ca)).login(self.user_name, self.secret)
