"""An instance is up only while its port speaks the mesh's TLS. The recipes of docs/develop/mesh.md pass that."""
import os
import subprocess
import time

from cli import LIMIT_S, binary
from mesh_agents import OFTEN, AgentTest, becomes, recipes, says
from meshes import with_lifetime

GRPC, LEDGER = recipes("python")


class RecipeTest(AgentTest):
    def recipe(self, text, mode="files"):
        port = self.free_port()
        text = text.replace("0.0.0.0", "127.0.0.1").replace("8443", str(port)).replace("50051", str(port))
        return self.agent("pay", mode, f"--port {port} {OFTEN}", [self.python, "-uc", text], port=port)


class Recipes(RecipeTest):
    def test_files_and_curl(self):
        server = self.recipe(LEDGER).await_up()
        self.assertEqual([(one["name"], one["port"]) for one in self.instances("pay")[server.id]["endpoints"]], [("mesh", server.port)])
        typed = next(block for block in recipes("sh") if "ledger.py" in block).partition("\n")[2].replace("ledger", "pay")
        environment = self.environment(SLUICE_BROKER=self.lines["shop"], PATH=f"{os.path.dirname(os.path.abspath(binary()))}:{os.environ['PATH']}")
        done = subprocess.run(typed, shell=True, env=environment, capture_output=True, text=True, timeout=LIMIT_S)
        self.assertEqual((done.returncode, done.stdout[:15]), (0, "HTTP/1.0 200 OK"), done.stderr)

    def test_grpc(self):
        self.local("auth allow pay --call pay")
        says(self.recipe(GRPC.replace("stock", "pay") + """
who = grpc.unary_unary_rpc_method_handler(lambda _, context: context.auth_context()["peer_spiffe_id"][0])
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Pay", {"Who": who})])
server.start()
print(channel.unary_unary("/Pay/Who")(b"", wait_for_ready=True))
server.wait_for_termination()""", "grpc"), "/user/pay'")


class Admission(RecipeTest):
    def test_programs_that_would_admit_everybody_stay_out(self):
        other = self.agent("shop", "files").await_ready()
        wrong = {"does not answer with TLS": self.program("pay", "grpc", mode="grpc"),
                 "asks for no client certificate": self.recipe(LEDGER.replace("CERT_REQUIRED", "CERT_NONE")),
                 "hostname mismatch": self.recipe(LEDGER.replace('os.environ["SLUICE_MESH_DIR"]', f'"{other.folder}"')),
                 "has not taken its callers": self.recipe(LEDGER, "grpc"),
                 "nothing listens at 127.0.0.2": self.program("pay", "https", "--host 127.0.0.2")}
        for reason, agent in wrong.items():
            says(agent, reason)
        self.assertEqual(list(self.states("pay").values()), ["starting"] * len(wrong))
        self.assertNotEqual(self.policy()["mesh"], "on")

    def test_a_caller_needs_no_right_to_serve_and_causes_no_denial(self):
        self.local("config set color=red")
        for user, printed in (("shop", ""), ("pay", "red")):
            done = self.ok("service", "run", user, "--mesh", "files", "--cache-dir", "", "--", "sh", "-c", "echo $COLOR", SLUICE_BROKER=self.lines[user])
            self.assertEqual(done.lines(), [printed])
        self.assertNotIn(b"User:shop", self.local("auth status").out)
        self.refuses("shop --mesh files --profile test -- true", "configuration", status=78, user="shop")

    def test_the_policy_turns_on_after_the_last_plain_instance(self):
        self.local("service policy pay --retry")
        plain = self.program("pay", "http", "--drain 0", mode=None).await_up()
        meshed = says(self.recipe(LEDGER).await_up(), "use plaintext, and this instance gets no calls")
        self.assertNotEqual(self.policy()["mesh"], "on")
        plain.stop()
        says(meshed, "is now --mesh on")
        self.assertEqual((self.policy()["mesh"], self.policy()["retry"]), ("on", True))
        self.assertNotIn("warning", plain.log())
        says(plain.start(), "start it with --mesh")
        self.local("service policy pay --mesh off")
        says(self.recipe(LEDGER).await_up(), "is --mesh off")
        self.assertEqual(self.policy()["mesh"], "off")

    def test_the_policy_turns_on_although_a_deny_hides_the_service(self):
        self.local("auth deny pay --call pay")
        says(self.recipe(LEDGER), "is now --mesh on")
        self.assertEqual(self.policy()["mesh"], "on")


class Renewals(RecipeTest):
    BROKER = with_lifetime(12)

    def test_a_program_that_keeps_its_certificate_is_warned_and_drained(self):
        kept = self.scratch / "kept.pem"
        agent = self.recipe(LEDGER.replace('files / "cert.pem"', f'"{kept}" if os.path.exists("{kept}") else files / "cert.pem"')).await_up()

        def is_warned():
            # On a stalled machine the certificate can end before the warning.
            if not kept.exists() or time.time() - kept.stat().st_mtime > 12:
                kept.write_bytes((agent.folder / "cert.pem").read_bytes())
            return "still presents an old certificate" in agent.log()
        agent.until(is_warned, "warns")
        becomes(says(agent, "certificate has expired"), "draining")
        kept.unlink()
        agent.await_up()
