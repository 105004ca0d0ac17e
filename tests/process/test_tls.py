"""TLS on the ports of a real broker, with its own CA and with the operator's files, and the admin socket."""
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import stat
import subprocess
import urllib.request
import xml.etree.ElementTree

import clients
import wire
from broker import BrokerTest, run_to_end, wait_until
from certificates import connect, make_pair, presented, trusting
from native_client import NativeClient

LISTENERS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0"}


def greeted(connection, **hello):
    """A native client that has said HELLO on this socket."""
    client = NativeClient.__new__(NativeClient)
    client.socket, client.stream, client.last_id, client.kept = connection, connection.makefile("rb"), 0, []
    client.ask("HELLO", min_version=1, max_version=1, client_name="test", **hello)
    return client


def metric(node, name):
    with urllib.request.urlopen(f"http://{node.metrics_address}/metrics") as page:
        found = re.search(rf"^{re.escape(name)} (\S+)$", page.read().decode(), re.MULTILINE)
    return float(found[1]) if found else None


class TlsTest(BrokerTest):
    def secured(self, port, context, name="localhost"):
        connection = connect(port, context, name)
        self.addCleanup(connection.close)
        return connection

    def assert_answers(self, connection):
        kafka = wire.Connection.__new__(wire.Connection)
        kafka.socket = connection
        kafka.send(wire.request(wire.API_VERSIONS, 0, correlation=77))
        self.assertEqual(kafka.reply()[0], 77)

    def ca_of(self, node):
        presented(node.port)  # an open node makes its CA for the first ClientHello
        return node.data / "tls" / "ca.pem"


class OwnCertificate(TlsTest):
    def test_every_port_serves_both_tls_and_plaintext(self):
        node = self.broker(settings=LISTENERS)
        clients.create_topic(node, "orders")
        self.assertIsNone(metric(node, "sluice_tls_certificate_days_left"))
        self.assertFalse((node.data / "tls").exists())
        context = trusting(self.ca_of(node))
        for version, cipher in ((ssl.TLSVersion.TLSv1_2, "ECDHE-ECDSA-AES128-GCM-SHA256"),
                                (ssl.TLSVersion.TLSv1_3, "TLS_AES_128_GCM_SHA256")):
            context.maximum_version = version
            connection = self.secured(node.port, context)
            self.assert_answers(connection)
            self.assertEqual((connection.cipher()[0], connection.session.has_ticket), (cipher, False))
        greeted(self.secured(node.native_port, context, "127.0.0.1")).close()
        for url in (f"{node.http_address}/v1/catalog/services", f"{node.metrics_address}/readyz"):
            with urllib.request.urlopen(f"https://{url}", context=context) as secret:
                with urllib.request.urlopen(f"http://{url}") as plain:
                    self.assertEqual(secret.read(), plain.read())
        self.assertAlmostEqual(metric(node, "sluice_tls_certificate_days_left"), 90, delta=0.1)
        wait_until(lambda: metric(node, 'sluice_tls_handshakes_total{result="ok"}') == 6, "six handshakes")
        wait_until(lambda: metric(node, "sluice_tls_connections") == 2, "two open connections")
        for name in ("ca.key", "node.pem"):
            self.assertEqual(stat.S_IMODE((node.data / "tls" / name).stat().st_mode), 0o600)
        self.assertNotIn("PRIVATE", (node.data / "tls" / "ca.pem").read_text() + node.log())
        self.assertEqual(node.terminate()[0], 0)

    def test_handshakes_do_not_yield_to_other_programs(self):
        node = self.broker()
        presented(node.port)
        priorities = {os.getpriority(os.PRIO_PROCESS, int(name.parent.name))
                      for name in pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/comm") if name.read_text() == "handshakes\n"}
        self.assertEqual(priorities, {os.getpriority(os.PRIO_PROCESS, node.process.pid)})

    def test_kcat_produces_and_consumes_megabytes(self):
        node = self.broker()
        clients.create_topic(node, "orders")
        over_tls = ["-X", "security.protocol=ssl", "-X", f"ssl.ca.location={self.ca_of(node)}",
                    "-X", "ssl.endpoint.identification.algorithm=https", "-t", "orders"]
        lines = b"".join(os.urandom(nth * 37 % 9000 + 1).hex().encode() + b"\n" for nth in range(1000))
        clients.kcat(node, "-P", *over_tls, given=lines)
        self.assertTrue(clients.kcat(node, "-C", "-e", "-q", *over_tls) == lines)
        self.assertTrue(clients.kcat(node, "-C", "-e", "-q", "-t", "orders") == lines)

    def test_a_client_hello_may_come_byte_by_byte_and_look_like_an_allowed_size(self):
        node = self.broker(shards=1, settings={"kafka.max_request_bytes": "1GiB", "memory.budget_bytes": "8GiB"})
        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        with self.assertRaises(ssl.SSLWantReadError):
            trusting().wrap_bio(incoming, outgoing).do_handshake()
        hello = outgoing.read()
        with socket.create_connection(("127.0.0.1", node.port), timeout=30) as slow:
            slow.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with socket.create_connection(("127.0.0.1", node.port), timeout=30) as other:
                for byte in hello:
                    slow.sendall(bytes([byte]))
                    self.assert_answers(other)  # so the shard has read that byte alone
            self.assertEqual(slow.recv(3), b"\x16\x03\x03")

    def test_a_missing_name_renews_the_certificate_under_the_same_ca(self):
        node = self.broker()
        context, first = trusting(self.ca_of(node)), presented(node.port)
        self.assert_answers(self.secured(node.port, context, socket.gethostname()))
        with self.assertRaises(ssl.SSLCertVerificationError):
            connect(node.port, context, "broker.example")
        wait_until(lambda: node.log_lines("closing the Kafka connection", "tls.names"), "advice in the log")
        self.assertEqual(presented(node.restart().port), first)
        node.settings |= {"kafka.advertise": "broker.example:19092", "native.advertise": "[2001:db8::2]:1",
                          "tls.names": "Other.example, 192.0.2.1,2001:db8::1"}
        node.restart()
        for name in ("broker.example", "other.example", "192.0.2.1", "2001:db8::1", "2001:db8::2", "::1"):
            self.assert_answers(self.secured(node.port, context, name))

    def test_a_lost_ca_is_not_replaced_silently(self):
        node = self.broker()
        ca = self.ca_of(node)
        before = ca.read_text()
        (node.data / "tls" / "ca.key").unlink()
        with self.assertRaises(OSError):
            presented(node.restart().port)
        wait_until(lambda: node.log_lines("its key is missing", "Restore"), "the reason in the log")
        self.assertEqual(ca.read_text(), before)
        status, _, err = run_to_end(*node.command()[1:], "--check-config")
        self.assertEqual((status, "ca.key" in err), (2, True), err)

    def test_none_refuses_tls(self):
        node = self.broker(settings=LISTENERS | {"tls.cert": "none"})
        for port in (node.port, node.native_port, int(node.http_address.split(":")[1])):
            with self.assertRaises(OSError):
                presented(port)
        wait_until(lambda: len(node.log_lines("this looks like TLS")) == 2, "the reasons in the log")
        self.assertFalse((node.data / "tls").exists())


class OperatorsFiles(TlsTest):
    def test_new_files_are_taken_under_a_live_connection_and_a_wrong_pair_is_not(self):
        certificate, key = make_pair(self.scratch, "node")
        newer, newer_key = make_pair(self.scratch, "newer", key="rsa:2048", days=60)
        first = certificate.read_text()
        node = self.broker(start=False, settings=LISTENERS | {"tls.cert": certificate, "tls.key": key})
        command = node.command()
        node.command = lambda: ["setsid", *command]  # with a terminal, SIGHUP would end it
        node.start()
        self.assertAlmostEqual(metric(node, "sluice_tls_certificate_days_left"), 30, delta=0.1)
        live = self.secured(node.port, trusting(certificate))

        shutil.copy(newer, certificate)
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: node.log_lines("does not match", "stays in use"), "a warning", limit_s=20)
        self.assertEqual(presented(node.port), first)

        shutil.copy(newer_key, key)
        node.process.send_signal(signal.SIGHUP)
        wait_until(lambda: presented(node.native_port) == newer.read_text(), "the new certificate", limit_s=20)
        self.assert_answers(self.secured(node.port, trusting(newer)))
        self.assert_answers(live)
        self.assertAlmostEqual(metric(node, "sluice_tls_certificate_days_left"), 60, delta=0.1)
        self.assertFalse((node.data / "tls").exists())

    def test_a_start_and_a_check_refuse_files_that_cannot_be_used(self):
        certificate, key = make_pair(self.scratch, "node")
        other_key = make_pair(self.scratch, "other")[1]
        locked = self.scratch / "locked.key"
        subprocess.run(["openssl", "pkey", "-in", key, "-aes128", "-passout", "pass:1234", "-out", locked], check=True)
        node = self.broker(start=False)
        for files, words in (((certificate, other_key), "does not match"), ((certificate, ""), "needs tls.key"),
                             (("", key), "needs tls.cert"), ((key, key), "no certificate"),
                             ((certificate, locked), "passphrase"), ((certificate, self.scratch), "Is a directory"),
                             ((self.scratch / "gone", key), "No such file"), ((certificate, key.read_text()), "path"),
                             (make_pair(self.scratch, "weak", key="rsa:1024"), "too small")):
            node.settings["tls.cert"], node.settings["tls.key"] = files
            for flags in ([], ["--check-config"]):
                status, _, err = run_to_end(*node.command()[1:], *flags)
                self.assertEqual((status, words in err), (2, True), err)
                self.assertNotIn(key.read_text().splitlines()[1], err)
        self.assertFalse(node.data.exists())


class Scanners(TlsTest):
    """Other people's tools list the protocols and ciphers of a broker that the test has started."""

    def test_sslscan_finds_only_tls_1_2_and_1_3_with_strong_ciphers(self):
        node = self.broker()
        # testssl asks for SSL 2 and 3. sslscan may die of SIGPIPE there, because the broker closes after the first bytes.
        done = subprocess.run(["sslscan", "--tlsall", "--no-heartbleed", "--no-groups", "--xml=-", node.address],
                              capture_output=True, check=True, timeout=120)
        found = xml.etree.ElementTree.fromstring(done.stdout)
        self.assertEqual([one.get("version") for one in found.iter("protocol") if one.get("enabled") == "1"], ["1.2", "1.3"])
        ciphers = [one.get("cipher") for one in found.iter("cipher")]
        self.assertEqual(len(ciphers), 6, ciphers)
        self.assertEqual([one for one in ciphers if not re.fullmatch("(TLS_|ECDHE-).*(GCM|CHACHA20).*", one)], [])

    def test_testssl_rates_nothing_above_low(self):
        node, report = self.broker(), self.scratch / "report.json"
        done = subprocess.run(["testssl", "--protocols", "--std", "--nodns", "none", "--quiet", "--warnings", "off",
                               "--jsonfile", report, node.address], capture_output=True, text=True, timeout=280)
        found = {one["id"]: one for one in json.loads(report.read_text())}
        offered = [name for name in ("SSLv2", "SSLv3", "TLS1", "TLS1_1", "TLS1_2", "TLS1_3") if found[name]["finding"].startswith("offered")]
        self.assertEqual(offered, ["TLS1_2", "TLS1_3"], done.stdout)
        self.assertEqual([one for one in found.values() if one["severity"] in ("MEDIUM", "HIGH", "CRITICAL", "FATAL")], [])


class AdminSocket(BrokerTest):
    def greet(self, node):
        directory = os.open(node.data, os.O_PATH)
        self.addCleanup(os.close, directory)
        connection = socket.socket(socket.AF_UNIX)
        connection.settimeout(30)
        connection.connect(f"/proc/self/fd/{directory}/admin.sock")
        client = greeted(connection)
        self.addCleanup(client.close)
        return client

    def test_it_serves_beyond_the_connection_limit_and_after_a_crash(self):
        node = self.broker(directory=self.scratch / ("d" * 120), settings={"kafka.max_connections": 1})
        self.assertEqual(stat.S_IMODE((node.data / "admin.sock").stat().st_mode), 0o600)
        self.greet(node)
        with NativeClient(node.native_port):
            self.greet(node).close()
            self.greet(node)
            self.assertTrue(wire.Connection(node).is_closed())
        node.kill()
        self.greet(node.start())
        node.terminate()
        self.assertFalse((node.data / "admin.sock").exists())

    def test_the_node_serves_without_it_if_its_name_is_taken(self):
        node = self.broker(start=False)
        (node.data / "admin.sock").mkdir(parents=True)
        NativeClient(node.start().native_port).close()
        self.assertTrue(node.log_lines("warn", "without its admin socket"))
