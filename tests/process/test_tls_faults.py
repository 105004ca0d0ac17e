"""What an operator is told when certificates are wrong: by the log, `--check-config`, `sluice status` and the handouts."""
import datetime
import ipaddress
import shutil
import signal
import subprocess
import time

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from broker import run_to_end, wait_until
from certificates import presented
from cli import LIMIT_S, CliTest
from test_tls import metric

HERE = ("localhost", "127.0.0.1")
GUARDED = {"auth.new_directory": "guarded"}
UNAUTHENTICATED = 77


class Issued:
    """A certificate that is valid between two days, counted from now. It is a CA if it has no hosts."""

    def __init__(self, name, issuer=None, hosts=(), days=(-1, 30), usages=()):
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
        now = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
        self.begins, ends = (now + datetime.timedelta(days=one) for one in days)
        made = x509.CertificateBuilder((issuer or self).subject, self.subject, self.key.public_key(),
                                       x509.random_serial_number())
        made = made.not_valid_before(self.begins).not_valid_after(ends)
        made = made.add_extension(x509.BasicConstraints(not hosts, None), True)
        if usages:
            made = made.add_extension(x509.ExtendedKeyUsage(usages), False)
        if hosts:
            names = [x509.IPAddress(ipaddress.ip_address(one)) if one[0].isdigit() else x509.DNSName(one) for one in hosts]
            made = made.add_extension(x509.SubjectAlternativeName(names), False)
        self.pem = made.sign((issuer or self).key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()

    def install(self, directory, *chain):
        """Writes node.pem and node.key. Returns the settings that name them."""
        (directory / "node.pem").write_text("".join(one.pem for one in (self, *chain)))
        (directory / "node.key").write_bytes(self.key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
        return {"tls.cert": directory / "node.pem", "tls.key": directory / "node.key"}


class FaultTest(CliTest):
    BROKER = {"start": False}

    def environment(self, **more):
        return super().environment(**{"SLUICE_BROKER": str(self.node.data)} | more)

    def run_with(self, settings):
        self.node.settings |= settings | {"metrics.listen": "127.0.0.1:0"}
        command = self.node.command
        self.node.command = lambda: ["setsid", *command()]  # with a terminal, SIGHUP would end it
        self.node.start()
        self.node.command = command

    def problems(self):
        """The problems with TLS, by their codes."""
        found = self.run_cli("status", "--output", "json").json()["problems"]
        return {one["code"]: one for one in found if one["code"].startswith(("tls", "certificate"))}

    def reload_until(self, condition, what):
        wait_until(lambda: self.node.process.send_signal(signal.SIGHUP) or condition(), what)

    def check(self):
        status, _, err = run_to_end(*self.node.command()[1:], "--check-config")
        return status, err


class Reloads(FaultTest):
    def test_a_valid_certificate_stays_until_the_new_one_is_valid(self):
        root = Issued("root")
        old_ca = Issued("old", root, days=(-9, -1))
        first = Issued("first", root, HERE)
        self.run_with(first.install(self.scratch))
        for chain, words in (([Issued("a", root, HERE, (-9, -1))], "has expired"),
                             ([Issued("b", root, HERE, (1, 9))], "not valid before"),
                             ([Issued("c", old_ca, HERE), old_ca], "has expired"), ([Issued("d", root, HERE)], "not match")):
            chain[0].install(self.scratch, *chain[1:])
            if words == "not match":
                (self.scratch / "node.pem").write_text(first.pem)
            self.reload_until(lambda: words in self.problems().get("certificate_files_refused", {}).get("text", ""), words)
            self.assertEqual(presented(self.node.port), first.pem)
            wait_until(lambda: self.node.log_lines(words, "stays in use"), "a warning")
            status, err = self.check()
            self.assertEqual((status, words in err), (2, True), err)
        soon = Issued("soon", root, HERE, (3 / 86400, 30))
        soon.install(self.scratch)
        self.reload_until(lambda: presented(self.node.port) == soon.pem, "the new certificate")
        self.assertGreaterEqual(time.time(), soon.begins.timestamp() - 1)
        self.assertEqual(self.problems(), {})

    def test_a_start_with_a_certificate_of_the_future_is_reported(self):
        self.run_with(Issued("early", None, HERE, (1, 30)).install(self.scratch))
        self.assertEqual(list(self.problems()), ["certificate_not_yet_valid"])
        wait_until(lambda: self.node.log_lines("warning", "not valid before"), "a warning")

    def test_a_missing_advertised_name_is_a_warning(self):
        self.run_with(Issued("all", None, ["*.example.org"]).install(self.scratch) | {"kafka.advertise": "a.example.org:9092"})
        self.assertEqual((self.problems(), self.check()), ({}, (0, "")))
        other = Issued("other", None, ["b.example.org"])
        other.install(self.scratch)
        self.reload_until(lambda: presented(self.node.port) == other.pem, "the new certificate")
        self.assertIn("a.example.org", self.problems()["certificate_lacks_name"]["text"])
        wait_until(lambda: self.node.log_lines("warning", "does not name a.example.org"), "a warning")
        status, err = self.check()
        self.assertEqual((status, "does not name a.example.org" in err), (0, True), err)
        self.node.settings["native.advertise"] = "c.example.org"
        self.assertIn("does not name a.example.org, c.example.org", self.check()[1])

    def test_a_certificate_for_clients_is_a_warning(self):
        root, ca, client = Issued("root"), self.scratch / "company.pem", [x509.OID_CLIENT_AUTH]
        ca.write_text(root.pem)
        self.run_with(Issued("node", root, HERE, usages=client).install(self.scratch))
        self.refused("topic", "list", status=UNAUTHENTICATED, says=["not for servers"], SLUICE_BROKER=f"sluice://{self.broker_text()}?ca=file:{ca}")
        wait_until(lambda: self.node.log_lines("warning", "not for servers"), "a warning")
        middle = Issued("middle", root, usages=client)
        Issued("node", middle, HERE).install(self.scratch, middle)
        self.assertIn("not for servers", self.check()[1])
        Issued("node", root, HERE, usages=[*client, x509.OID_SERVER_AUTH]).install(self.scratch)
        self.assertEqual(self.check(), (0, ""))

    def test_the_earliest_expiry_of_the_chain_counts(self):
        short = Issued("short", Issued("root"), days=(-1, 2))
        self.run_with(Issued("node", short, HERE).install(self.scratch, short))
        self.assertAlmostEqual(metric(self.node, "sluice_tls_certificate_days_left"), 2, delta=0.1)
        self.assertEqual(list(self.problems()), ["certificate_expires"])


class Status(FaultTest):
    def test_a_lost_key_of_the_ca_is_reported_before_and_after_a_restart(self):
        self.run_with({})
        self.assertEqual(self.problems(), {})
        presented(self.node.port)
        key = self.node.data / "tls/ca.key"
        key.rename(self.scratch / "kept")
        self.reload_until(lambda: "certificate_files_refused" in self.problems(), "a warning")
        self.node.terminate()
        self.run_with({})
        self.assertIn("ca.key", self.problems()["tls_unusable"]["text"])
        (self.scratch / "kept").rename(key)
        self.reload_until(lambda: not self.problems(), "the cure")
        self.assertIn("BEGIN CERTIFICATE", presented(self.node.port))

    def test_none_is_a_problem_only_while_tls_is_required(self):
        self.run_with(GUARDED)
        self.node.settings["tls.cert"] = "none"
        self.node.restart()
        self.assertIn('"none"', self.problems()["tls_unusable"]["text"])
        wait_until(lambda: self.node.log_lines("warning", "TLS is required"), "a warning")
        self.ok("auth", "open")
        self.assertEqual(self.problems(), {})


class Handouts(FaultTest):
    def test_ca_file_names_the_operators_ca(self):
        root, ca = Issued("root"), self.scratch / "company.pem"
        ca.write_text(root.pem)
        self.run_with(GUARDED | Issued("node", root, HERE).install(self.scratch))
        rotate = ("auth", "user", "rotate", "web", "--yes", "--format")
        self.assertIn("?ca=file:PATH", self.ok("auth", "user", "add", "web", "--monitor").err)
        self.assertIn("ssl.truststore.location=PATH", self.ok(*rotate, "java").err)
        self.assertIn("ssl.ca.location=PATH", self.ok(*rotate, "librdkafka").err)
        self.assertIn(f"ssl.truststore.location={ca}", self.ok(*rotate, "java", "--ca-file", ca).lines())
        (self.scratch / "kcat.conf").write_bytes(self.ok(*rotate, "librdkafka", "--ca-file", ca).out)
        done = subprocess.run(["kcat", "-F", self.scratch / "kcat.conf", "-L"], capture_output=True, timeout=LIMIT_S)
        self.assertEqual(done.returncode, 0, done.stderr)
        (line,) = self.ok(*rotate, "line", "--ca-file", ca).lines()
        self.assertIn("?ca=file:", line)
        for wrong, words in (("gone", "No such file"), ("node.key", "no certificate")):
            self.refused(*rotate, "line", "--keep", "0", "--ca-file", self.scratch / wrong, says=[words])
        self.ok("topic", "list", SLUICE_BROKER=line)
        self.assertEqual(ca.read_text(), root.pem)

    def test_errors_about_the_operators_certificate_name_its_cures(self):
        root, ca = Issued("root"), self.scratch / "company.pem"
        ca.write_text(root.pem)
        self.run_with(Issued("node", root, ["other.example"]).install(self.scratch))
        for end, words in (("tls=on", "?ca=file:PATH"), (f"ca=file:{ca}", "get a certificate with this name")):
            err = self.refused("topic", "list", status=UNAUTHENTICATED, says=[words],
                               SLUICE_BROKER=f"sluice://{self.broker_text()}?{end}").err
            self.assertNotRegex(err, "--admin|tls.names")
        wait_until(lambda: self.node.log_lines("handshake failed", "tls.cert"), "advice in the log")
        self.assertEqual(self.node.log_lines("tls.names"), [])

    def test_a_missing_intermediate_is_named_as_a_cause(self):
        root, ca = Issued("root"), self.scratch / "company.pem"
        ca.write_text(root.pem)
        self.run_with(Issued("node", Issued("middle", root), HERE).install(self.scratch))
        for end in ("tls=on", f"ca=file:{ca}"):
            self.refused("topic", "list", status=UNAUTHENTICATED, says=["intermediate"], SLUICE_BROKER=f"sluice://{self.broker_text()}?{end}")

    def test_after_a_new_ca_the_user_needs_only_its_hash(self):
        self.run_with(GUARDED)
        (line,) = self.ok("auth", "user", "add", "web", "--ca-file", self.scratch / "ca.pem").lines()
        self.assertEqual((self.scratch / "ca.pem").read_bytes(), self.ok("auth", "ca").out)
        shutil.rmtree(self.node.data / "tls")
        self.node.restart()
        start = f"{line.split('@')[0]}@{self.broker_text()}?ca="
        err = self.refused("topic", "list", status=UNAUTHENTICATED, says=["sluice auth ca --output json"],
                           SLUICE_BROKER=start + line.split("?ca=")[1]).err
        self.assertNotIn("--admin", err)
        self.ok("topic", "list", SLUICE_BROKER=start + self.ok("auth", "ca", "--output", "json").json()["pin"])
