"""Each server refuses wrong callers, and each caller refuses wrong servers. A refused call must not reach a program."""
import shutil

from broker import wait_until
from certificates import make_pair
from cryptography import x509
from mesh.parties import GRPC, HTTP, SERVERS, AllParties, FewParties, arrived_at
from mesh.programs import go_peer
from meshes import curl, listens

# gRPC resets the stream behind an early answer, and curl 7.88 may then drop that answer.
NO_RIGHT = r"^failed .*( 403|grpc-status: 7|curl: \(92\))"


def spiffe_id(agent):
    return agent.certificate().extensions.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(x509.UniformResourceIdentifier)[0]


class QuickServers(FewParties):
    callers = ["shop"]

    def test_only_a_caller_with_the_right_is_admitted(self):
        self.add_users()
        strangers = ("shop2", "sho", "Shop")
        for name in strangers:
            self.user(f"{name} --call other")
        shop, *others = (self.agent(name.lower(), "files", user=name).await_ready() for name in ("shop", *strangers))
        forged, forged_key = make_pair(self.scratch, "shop", f"URI:{spiffe_id(shop)}")
        claims = ["-H", "Sluice-Peer: boss", "-H", f"X-Forwarded-Client-Cert: URI={spiffe_id(shop)}"]
        for server in self.start_servers():
            with self.subTest(server.service):
                where, how = (server.service, server.mesh_port), {"grpc": HTTP not in SERVERS[server.service].speaks}
                for other in others:
                    self.assertRegex(other.curl(*where, *claims, request="no-right 0", **how), NO_RIGHT)
                self.assertRegex(shop.curl(*where, "--cert", forged, "--key", forged_key, request="foreign-ca 0", **how), "^failed")
                self.assertRegex(curl(f"https://127.0.0.1:{server.mesh_port}", "-k", *claims, request="no-certificate 0", **how), "^failed")
                self.assertRegex(curl(f"http://127.0.0.1:{server.mesh_port}", *claims, request="plaintext 0", **how), "^failed")
                self.assertRegex(shop.curl(*where, *claims, request="right 0", **how), f"^ok {server.id} (.*/user/)?shop$")
                self.assertEqual(arrived_at(server), {"right"})

    def test_a_revocation_holds_on_an_open_connection(self):
        """The caller has no xDS, so the server must refuse it."""
        self.add_users()
        shop = self.program("shop", "caller", mode="files")
        servers = self.start_servers(services=[name for name in self.services if GRPC in SERVERS[name].speaks])
        channels = {one.service: shop.channel(f"127.0.0.1:{one.mesh_port} {one.service}.service.sluice") for one in servers}
        refused = "failed PERMISSION_DENIED"
        for command, result in (("mesh status", "ok"), ("auth user disable shop", refused), ("auth user enable shop", "ok"),
                                (f"auth forget shop {self.right_to_call()}", refused)):
            self.local(command)
            for service, channel in channels.items():
                wait_until(lambda: channel().startswith(result), f"{service} says {result} after {command}")

    def test_a_grpc_program_without_the_xds_server_is_never_up(self):
        self.add_users()
        watch = self.start("service", "watch", "grpcio", "--output", "json", "--broker", str(self.node.data))
        wrong = self.program("grpcio", "grpc", mode="grpc")
        wrong.until(lambda: listens(wrong.port) and "xDS server" in wrong.log(), "says what is wrong")
        right = self.program("grpcio", "xds").await_up()
        self.assertIn(right.id.encode(), next(line for line in watch.stdout if b'"up"' in line))
        self.assertNotEqual(self.states("grpcio").get(wrong.id), "up")


class AllServers(QuickServers, AllParties):
    test_a_grpc_program_without_the_xds_server_is_never_up = None


class QuickCallers(FewParties):
    """The services `go` and `envoy-http` have no programs here. Their instances point to other programs."""

    services = ["grpcio", "files", "go", "envoy-http"]

    def point(self, service, port):
        self.local(f"service register {service} --id impostor --address 127.0.0.1:{port} --endpoint mesh={port}")

    def assert_refused(self, channels, services):
        for (caller, service), channel in channels.items():
            for _ in range(3 if service in services else 0):
                self.assertRegex(channel("misled 0"), "^failed", f"{caller} to {service}")
        self.assertNotIn("misled", arrived_at(*self.agents))

    def test_the_certificate_of_another_service_is_refused(self):
        """The callers have connections to the impostors already, under their true names."""
        self.add_users()
        for victim, impostor in zip(self.services[2:], self.start_servers(services=self.services[:2])):
            self.point(victim, impostor.mesh_port)
        channels = self.start_callers()
        for (caller, service), channel in channels.items():
            if service in self.services[:2]:
                self.assertRegex(channel(), f"^ok {service}-", caller)
        self.assert_refused(channels, self.services[2:])

    def test_a_plain_instance_causes_no_downgrade(self):
        self.services = self.services[:2]
        self.add_users()
        servers = self.start_servers()
        self.await_mesh_on()
        plain = [self.start_plain(service) for service in self.services]
        channels = self.start_callers()
        for (caller, service), channel in list(channels.items()) * 6:
            self.assertRegex(channel(), f"^ok {service}-.*{caller}$")
        for agent in plain:
            self.assertIn(agent.id, self.run_cli("mesh", "status", "--broker", str(self.node.data)).out.decode())
        for agent in servers:
            agent.stop()
        self.assert_refused(channels, self.services)
        for agent in plain:
            self.point(agent.service, agent.port)
        self.assert_refused(channels, self.services)
        self.assertEqual(arrived_at(*plain), set())


class AllCallers(QuickCallers, AllParties):
    def test_the_right_name_from_a_foreign_ca_is_refused(self):
        self.services = ["files-go"]
        self.add_users()
        [true] = self.start_servers()
        folder = shutil.copytree(true.folder, self.scratch / "forged")
        make_pair(folder, "cert", f"DNS:files-go.service.sluice,URI:{spiffe_id(true)}")[1].rename(folder / "key.pem")
        true.stop()
        impostor = self.program("files-go", "https", mode=None, peer=go_peer(), SLUICE_MESH_DIR=str(folder))
        self.point("files-go", impostor.until(lambda: listens(impostor.port), "listens").port)
        self.assert_refused(self.start_callers(), self.services)
        self.assertRegex(self.calling["by-curl"].curl("files-go", impostor.port, "-k"), "^ok")
