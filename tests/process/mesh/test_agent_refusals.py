"""`service run --mesh` refuses what can't work, says what to do, and does not start the program."""
import socket

from cli import CliTest
from mesh_agents import StandInTest

RUN = " -- echo started"


class WithoutLogins(CliTest):
    def test_wrong_flags(self):
        for words, part in {
            "": "COMMAND is required",
            "--instances 2": "COMMAND is required",
            "--mesh files": "--mesh-dir DIRECTORY",
            "--mesh files --mesh-dir d --logs": "need a program",
            "--mesh on" + RUN: "envoy",
            "--mesh-dir d" + RUN: "--mesh-dir needs --mesh",
            "--upstream a=1" + RUN: "--upstream needs --mesh envoy",
            "--mesh grpc --upstream a=1" + RUN: "xds:///",
            "--mesh files --mesh-metrics 1" + RUN: "--mesh-metrics needs --mesh envoy",
            "--mesh files --mesh-dir d --instances 2": "--instances needs a program",
            "--mesh envoy --instances 2 --port 1 --upstream a=2" + RUN: "--upstream names 2",
            "--mesh envoy --instances 2 --port 1 --mesh-port 2" + RUN: "2 apart",
            "--mesh grpc --port 1 --check grpc" + RUN: "--check does not work",
            "--mesh files --endpoint mesh=1" + RUN: "another name",
            "--mesh envoy --mesh-port 1" + RUN: "needs --port",
            "--mesh envoy --port 1 --check tcp:70000" + RUN: "tcp[:PORT]",
            "--mesh envoy --upstream a" + RUN: "SERVICE=PORT",
            "--mesh envoy --upstream =1" + RUN: "SERVICE=PORT",
            "--mesh envoy --upstream a=0" + RUN: "1 to 65535",
            "--mesh envoy --upstream a=1 --upstream b=1" + RUN: "--upstream a and --upstream b both have the port 1",
            "--mesh envoy --port 1 --mesh-port 1" + RUN: "--port and --mesh-port both",
            "--mesh grpc --mesh-dir " + "d" * 97 + RUN: "more than 96 bytes",
        }.items():
            with self.subTest(words):
                self.refused("service", "run", "pay", *words.split(), status=2, says=[part])
        self.refused("service", "run", "pay", "--mesh", "", *RUN.split(), status=2)

    def test_wrong_surroundings(self):
        def refuses(mode, status, part, **environment):
            self.refused("service", "run", "pay", "--mesh", mode, *RUN.split(), status=status, says=[part], **environment)
        refuses("grpc", 2, "unset GRPC_XDS_BOOTSTRAP", GRPC_XDS_BOOTSTRAP="other.json")
        refuses("envoy", 127, "https://github.com/envoyproxy/envoy/releases", PATH=str(self.scratch))
        refuses("files", 77, "sluice auth user add pay --serve pay")


class WithLogins(StandInTest):
    def test_a_missing_right_and_taken_ports(self):
        self.refuses(f"pay --port {self.free_port()} --mesh files" + RUN, "--serve pay", status=78, user="shop")
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        for flags in ("--port ", "--upstream a=", "--mesh-metrics ", f"--port {self.free_port()} --mesh-port "):
            self.refuses(f"pay --mesh envoy {flags}{taken}" + RUN, f"the port {taken} of --", "is in use")

    def test_directories_of_others_stay_as_they_are(self):
        first = self.agent("pay", "files").await_ready()
        self.refuses(f"pay --mesh files --mesh-dir {first.folder}", "another agent uses")
        self.assertTrue((first.folder / "ready").exists())
        (self.scratch / "key.pem").write_text("mine")
        self.refuses(f"pay --mesh files --mesh-dir {self.scratch}" + RUN, "key.pem is not from an agent")
        self.refuses(f"pay --mesh files --mesh-dir {self.scratch}/key.pem" + RUN, "Not a directory")
        self.assertEqual((self.scratch / "key.pem").read_text(), "mine")

    def test_an_envoy_that_cannot_start(self):
        (self.envoy / "broken").touch()
        self.refuses("pay --mesh envoy" + RUN, "envoy: this release is too old", "Envoy has ended: exit status 1")
        self.assertEqual(self.instances("pay"), {})
