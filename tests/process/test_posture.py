"""Whether a node is open or guarded: the data directory decides, and the operator changes it while the node serves."""
import json
import os
import pathlib
import subprocess
import sys
import textwrap

from broker import run_to_end, wait_until
from consul import ConfigTest
from logins import LoginTest, last_words
from native_client import Messages, NativeError
from surroundings import unshare

SECRET = "0123456789abcdef" * 2


def described(node):
    return json.loads((node.data / "node.json").read_text())


class OpenNode(LoginTest):
    BROKER = ConfigTest.BROKER

    def test_the_setting_does_not_guard_a_directory_that_exists(self):
        self.node.settings["auth.new_directory"] = "guarded"
        self.node.restart()
        self.assertEqual((self.kafka().produce(), self.kafka().handshake("PLAIN")), (0, (34, [])))
        self.assertEqual((described(self.node)["format"], (self.node.data / "tls").exists()), (1, False))

    def test_anonymous_clients_cannot_change_users(self):
        part = Messages.WriteRows.Part(key="user/later", value_bytes=2)
        with self.assertRaises(NativeError) as caught:
            self.native().ask("WRITE_ROWS", Messages.WriteRows(table="_auth", parts=[part]), b"{}")
        self.assertEqual((caught.exception.error.code, described(self.node)["format"]), (801, 1))

    def test_it_becomes_guarded_while_it_serves_and_opens_again(self):
        secret = self.add("shop --produce t")
        self.assertEqual((described(self.node)["needs"], described(self.node)["posture"]), (["platform", "auth"], "open"))
        user, anonymous, native, silent = self.kafka().log_in("PLAIN", "shop", secret), self.kafka(), self.native(), self.kafka()
        self.assertEqual((user.produce("other"), anonymous.produce()), (29, 0))
        self.assertEqual(self.consul().get("/v1/kv/a", X_Consul_Token="6f9a-of-an-old-consul").status, 404)
        self.assertEqual(self.consul().get("/v1/kv/a", X_Consul_Token="slu_wrong").status, 401)
        polling = self.consul()
        polling.send("GET", "/v1/kv/a?index=1")

        asked = self.run_cli("auth", "require", "login", "--broker", str(self.node.data))
        self.assertNotEqual(asked.status, 0)
        for protocol in ("kafka", "native", "http"):
            self.assertIn(protocol, asked.out.decode() + asked.err)
        self.assertEqual(anonymous.produce(), 0)

        self.local("auth require login --yes")
        self.assertTrue(anonymous.is_closed())
        self.assertEqual((last_words(native), polling.receive().status, user.produce()), ([("ERROR", 800)], 401, 0))
        self.assertRaises(ConnectionError, silent.produce)
        wait_until(lambda: described(self.node)["posture"] == "guarded", "the stored posture")
        self.node.kill()
        self.node.start()
        self.assertRaises(ConnectionError, self.kafka().produce)
        self.local("auth open")
        wait_until(lambda: described(self.node)["posture"] == "open", "the stored posture")
        self.assertEqual(self.kafka().produce(), 0)


class GuardedNode(LoginTest):
    def test_the_directory_stays_as_its_row_says_whatever_the_setting_is(self):
        self.assertEqual(described(self.node)["posture"], "guarded")
        self.assertEqual(len(self.node.log_lines("user add NAME --admin")), 1)
        self.node.settings["auth.new_directory"] = "open"
        self.node.restart()
        self.assertRaises(ConnectionError, self.kafka().produce)
        self.local("auth open")
        self.node.settings["auth.new_directory"] = "guarded"
        self.node.restart()
        self.assertEqual(self.kafka().produce(), 0)

    def test_the_first_administrator_comes_from_a_file_only_while_there_is_no_user(self):
        path = self.scratch / "admin"
        self.node.terminate()
        self.node.settings["auth.first_admin"] = path
        for text in ("anna:short", f"local:{SECRET}", SECRET):
            path.write_text(text)
            status, _, said = run_to_end(*self.node.command()[1:])
            self.assertNotEqual(status, 0)
            self.assertIn("auth.first_admin", said)
            self.assertNotIn(SECRET, said)
        path.write_bytes(f"\ufeffanna:{SECRET}\r\n".encode())
        self.node.start()
        path.unlink()
        self.node.restart()
        self.assertEqual(self.kafka().log_in("SCRAM-SHA-256", "anna", SECRET).produce(), 0)


class OtherMachines(LoginTest):
    """The client's address differs from the node's. Both are on the loopback of a network namespace."""

    CLIENT = """
        import base64, http.client, socket, ssl, subprocess, sys
        from broker import Broker
        from cli import binary
        from logins import SaslConnection
        import wire

        class Remote(Broker):
            def command(self):
                return [word.replace("127.0.0.1:0", "0.0.0.0:9092" if nth == 4 else "0.0.0.0:4150")
                        for nth, word in enumerate(super().command())]
        node = Remote(sys.argv[1], settings={"http.listen": "10.1.1.1:8500"})
        node.launch()
        node.process.stdout.readline()
        node.port = 9092

        def auth(words):
            return subprocess.run([binary(), "auth", *words.split(), "--broker", node.data], check=True,
                                  capture_output=True, text=True).stdout
        def kafka(source, tls=False):
            connection = SaslConnection(node)
            connection.socket = socket.create_connection(("10.1.1.1", 9092), 20, (source, 0))
            if tls:
                connection.socket = ssl._create_unverified_context().wrap_socket(connection.socket)
            return connection
        def status(**headers):
            connection = http.client.HTTPConnection("10.1.1.1", 8500, source_address=("10.1.1.2", 0))
            connection.request("GET", "/v1/status/leader", headers=headers)
            return connection.getresponse().status

        secret = auth("user add shop --admin").split(":")[2].split("@")[0]
        print(len(node.log_lines("this node is open")))
        print(kafka("10.1.1.2").handshake("PLAIN"))
        print(kafka("10.1.1.2", tls=True).handshake("PLAIN")[0], kafka("10.1.1.1").handshake("PLAIN")[0])
        print(status(), status(Authorization="Bearer " + secret))
        plain = kafka("10.1.1.2").log_in("SCRAM-SHA-256", "shop", secret)
        secure = kafka("10.1.1.2", tls=True).log_in("PLAIN", "shop", secret)
        print(plain.produce(), "10.1.1.2" in auth("status"))
        auth("require tls --yes")
        late = kafka("10.1.1.2")
        late.send(wire.request(wire.API_VERSIONS, 0))
        print(plain.is_closed(), late.is_closed(), secure.produce(), kafka("10.1.1.1").produce(), status())
        node.kill()
        """

    def test_they_send_secrets_only_over_tls_and_can_be_made_to_use_it(self):
        addresses = "ip link set lo up; ip address add 10.1.1.1/32 dev lo; ip address add 10.1.1.2/32 dev lo"
        if subprocess.run([*unshare("--net"), "true"], capture_output=True).returncode:
            self.skipTest("this user may not make network namespaces")
        (self.scratch / "remote").mkdir()
        done = subprocess.run([*unshare("--net"), "sh", "-ec", addresses + '; exec "$@"', "sh", sys.executable, "-c",
                               textwrap.dedent(self.CLIENT), self.scratch / "remote"], capture_output=True, text=True,
                              env=os.environ | {"PYTHONPATH": str(pathlib.Path(__file__).parent / "harness")}, timeout=120)
        self.assertEqual(done.stdout.splitlines(), [
            "1", "(33, ['SCRAM-SHA-512', 'SCRAM-SHA-256'])", "0 0", "200 403", "3 True", "True True 3 3 403"], done.stderr)
