"""The agent's care of Envoy and of the program behind it, with a stand-in. `./dev interop mesh` has the real Envoy."""
import functools
import http.server
import os
import signal
import socket
import threading

from broker import wait_until
from cli import LIMIT_S
from http_service import HttpService
from mesh_agents import StandInTest, becomes, says

PROGRAM = ["sh", "-c", "trap 'echo program ends; exit 3' TERM; echo program starts $COLOR; sleep 600 & wait"]
HEALTH = """
import concurrent.futures, grpc, os, sys
check = grpc.unary_unary_rpc_method_handler(lambda asked, _: bytes([8, 1 if asked[2:] == b"Pay" and not os.path.exists(sys.argv[2]) else 2]))
server = grpc.server(concurrent.futures.ThreadPoolExecutor(), [grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": check})])
server.add_insecure_port("127.0.0.1:" + sys.argv[1])
server.start()
server.wait_for_termination()
"""


class ListenerTest(StandInTest):
    def listen(self, port, host="127.0.0.1"):
        return self.enterContext(socket.create_server((host, port), backlog=1000))


class Process(ListenerTest):
    def test_envoy_is_ready_first_and_ends_last(self):
        for name in ("unready", "inbound", "outbound"):
            (self.envoy / name).touch()
        agent = self.agent("pay", "envoy", "--drain 0 --kill-after 600", PROGRAM)
        self.await_questions(agent, "/ready")
        self.assertNotIn("program starts", agent.log())
        (self.envoy / "unready").unlink()
        says(agent, "program starts").process.terminate()
        self.await_questions(agent, "/stats")
        self.assertNotIn("program ends", agent.log())
        (self.envoy / "inbound").unlink()
        self.await_questions(says(agent, "program ends"), "/stats")
        (self.envoy / "outbound").unlink()
        self.assertEqual(agent.process.wait(LIMIT_S), 3)
        self.assertNotIn(self.envoy_pid(), agent.processes())

    def test_sigterm_ends_the_wait_for_envoy(self):
        (self.envoy / "unready").touch()
        agent = self.agent("pay", "envoy", "", PROGRAM)
        self.await_questions(agent, "/ready")
        self.assertEqual((agent.stop(), agent.folder.exists(), "program starts" in agent.log()), (143, False, False))

    def test_a_sidecar_ends_with_0_from_the_moment_when_it_is_ready(self):
        for _ in range(3):
            agent = self.agent("pay", "envoy", "--drain 0")
            wait_until((agent.folder / "ready").exists, "the sidecar is ready", LIMIT_S, pause_s=0.001)
            self.assertEqual(agent.stop(), 0)

    def test_envoy_starts_again_and_never_outlives_the_agent(self):
        agent = self.behind_envoy(self.listen(0).getsockname()[1]).await_up()
        self.assertEqual(os.getsid(self.envoy_pid()), self.envoy_pid(), "Ctrl-C would reach it")
        os.kill(self.envoy_pid(), signal.SIGSTOP)
        (self.envoy / "unready").touch()
        says(agent, "Envoy does not answer, so it gets SIGKILL")
        becomes(says(agent, "killed by SIGKILL; it starts again in 1 s"), "draining")
        (self.envoy / "unready").unlink()
        agent.await_up().process.kill()
        wait_until(lambda: not agent.processes(), "Envoy ends")

    def test_new_settings_restart_only_the_program_even_under_an_endless_call(self):
        self.local("auth allow pay --own 'otlp_logs.pay'")
        (self.envoy / "inbound").touch()
        agent = says(self.behind_envoy(self.free_port(), "--on-change restart --drain 0 --kill-after 0.5 --logs", PROGRAM), "program starts")
        self.listen(agent.port)
        agent.await_up()
        envoy = self.envoy_pid()
        self.local("config set color=red --service pay")
        says(agent, "program starts red").await_up()
        self.assertEqual(self.envoy_pid(), envoy)
        agent.until(lambda: b"starts red" in self.run_cli("logs", "pay", "--broker", str(self.node.data)).out, "keeps its lines")

    def test_the_chosen_port_stays_the_same(self):
        def chosen():
            agent = self.agent("pay", "envoy", f"--port {port} --drain 0 --host 127.0.0.77", port=port).await_ready()
            first, second = self.instances("pay")[agent.id]["endpoints"]
            self.assertEqual((first["port"], second["name"], agent.stop()), (port, "mesh", 0))
            return second["port"]
        port = self.free_port()
        usual = chosen()
        with self.listen(usual, "127.0.0.77"):
            other = chosen()
        self.assertNotEqual(other, usual)
        self.assertEqual(chosen(), other)


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Checks(ListenerTest):
    def test_the_program_and_a_checked_port_must_listen(self):
        port, other = self.free_port(), self.free_port()
        agent = says(self.behind_envoy(port, f"--check tcp:{other}"), f"nothing listens at 127.0.0.1:{port}")
        with self.listen(port):
            says(agent, f"--check fails: nothing listens at 127.0.0.1:{other}")
            self.assertEqual(self.states("pay"), {agent.id: "starting"})
            self.listen(other)
            agent.await_up()
        self.assertNotIn("warning", becomes(agent, "draining").log())

    def test_a_program_at_the_hosts_address_gets_a_warning(self):
        port = self.listen(0).getsockname()[1]
        self.listen(port, "127.0.0.78")
        self.assertIn(f"also listens at 127.0.0.78:{port}", says(self.behind_envoy(port, host="127.0.0.78"), "forge Sluice-Peer").log())

    def test_a_program_that_plaintext_callers_miss_gets_a_warning(self):
        agent = self.behind_envoy(self.listen(0).getsockname()[1], host="127.0.0.78").await_up()
        self.local("service policy pay --mesh off")
        says(agent, f"cannot reach this instance, because nothing listens at 127.0.0.78:{agent.port}")

        def is_reported():
            return b"instance_unreachable" in self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).out
        wait_until(is_reported, "the status has a warning")
        self.local("service policy pay --mesh on")
        wait_until(lambda: not is_reported(), "the warning ends")

    def test_a_check_has_the_mark_that_rollouts_skip(self):
        program, parents = HttpService(), []
        self.addCleanup(program.close)
        program.scripts["/health"] = lambda call: parents.append(call.headers["traceparent"])
        self.behind_envoy(program.port, "--check /health").until(lambda: len(parents) >= 2, "checks twice")
        self.assertNotEqual(parents[0], parents[1])
        self.assertRegex(str(parents[0]), f"^00-[0-9a-f]{{8}}{b'check'.hex()}[0-9a-f]{{14}}-[0-9a-f]{{16}}-00$")

    def test_a_path_with_a_redirect(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=self.scratch)))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        (self.scratch / "health").mkdir()
        agent = self.behind_envoy(server.server_port, "--check /health").await_up()
        (self.scratch / "health").rmdir()
        becomes(says(agent, "--check fails: HTTP 404"), "draining")
        (self.scratch / "health").touch()
        agent.await_up()

    def test_grpc(self):
        port, sick = self.free_port(), self.scratch / "sick"
        agent = self.behind_envoy(port, "--check grpc/Pay", [self.python, "-c", HEALTH, port, sick]).await_up()
        sick.touch()
        becomes(says(agent, "gRPC NOT_SERVING"), "draining")
