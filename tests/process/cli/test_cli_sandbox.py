"""`sluice sandbox`. `self.node` is the user's real broker, which no sandbox may reach."""
import os
import re
import shutil
import signal
import subprocess

from broker import wait_until
from cli import LIMIT_S, CliTest, OnTerminal, binary
from leftovers import processes_with

FILE = """owner: shop
topics:
  shop.orders: {partitions: 6}
  shop.secrets: {}
users:
  billing: {consume: ['shop.>'], produce: [invoices], serve: [billing], deny: {produce: ['shop.s>']}}
settings:
  billing: {db.pool: 8}
  billing,prod: {db.pool: 64}
"""
CLIENTS = """
import urllib.request
from os import environ
import confluent_kafka

def produce(prefix):
    settings = {"bootstrap.servers": environ["KAFKA_BOOTSTRAP_SERVERS"]}
    if "SLUICE_USER" in environ:
        settings |= {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-512",
                     "sasl.username": environ[prefix + "USER"], "sasl.password": environ[prefix + "SECRET"]}
    producer, errors = confluent_kafka.Producer(settings), []
    producer.produce("shop.orders", "apples", partition=5, on_delivery=lambda error, _: errors.append(error and error.name()))
    producer.flush()
    return errors

def test_kafka():
    assert produce("SLUICE_ADMIN_") == [None]
    assert produce("SLUICE_") == ["TOPIC_AUTHORIZATION_FAILED" if "SLUICE_USER" in environ else None]

def test_consul():
    call = urllib.request.Request(f"http://{environ['CONSUL_HTTP_ADDR']}/v1/kv/config/billing/db.pool?raw",
                                  headers={"X-Consul-Token": environ.get("CONSUL_HTTP_TOKEN", "")})
    assert urllib.request.urlopen(call).read() == b"8"
"""


class Sandbox(CliTest):
    def setUp(self):
        super().setUp()
        self.temporary = self.scratch / ("a, b's native=x:1 ü " + "long" * 30)
        self.temporary.mkdir()
        self.file = self.scratch / "shop.yaml"
        self.file.write_text(FILE)

    def environment(self, **more):
        return super().environment(**{"TMPDIR": str(self.temporary), "PATH": "/usr/bin:/bin"} | more)

    def processes(self):
        return processes_with(TMPDIR=self.temporary)

    def leftovers(self):
        return [*os.listdir(self.temporary), *self.processes().values()]

    def script(self, script, *flags, **more):
        done = self.run_cli("sandbox", *flags, "--", "sh", "-c", script, **more)
        self.assertEqual(self.leftovers(), [])
        return done

    def waiting(self, before=""):
        sandbox = self.start("sandbox", "--", "sh", "-c", before + "setsid sleep 999 & echo ready; wait")
        self.assertEqual(sandbox.stdout.readline(), b"ready\n")
        return sandbox

    def test_pytest_with_the_clients_of_kafka_and_consul(self):
        (self.scratch / "test_clients.py").write_text(CLIENTS)
        real = self.environment(KAFKA_BOOTSTRAP_SERVERS=self.node.address, SLUICE_USER="real", http_proxy=f"http://{self.node.address}")
        for line in ("sandbox -f shop.yaml -- pytest", "sandbox -f shop.yaml --as billing -- pytest"):
            done = subprocess.run([binary(), *line.split()], cwd=self.scratch, env=real, capture_output=True, text=True, timeout=2 * LIMIT_S)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.assertIn("2 passed", done.stdout)
        self.assertIn("users: {billing: {produce: [shop.orders]}}", done.stderr)

    def test_the_streams_and_the_status_are_the_commands(self):
        done = self.script("cat; ls /proc/$$/fd >&2; exit 7", "-f", self.file, given=b"a\0b")
        self.assertEqual((done.status, done.out), (7, b"a\0b"))
        self.assertEqual([fd for fd in done.err.split() if fd != "10"], ["0", "1", "2"])  # 10 is the shell's own
        self.assertEqual(self.script("kill -9 $$").status, 137)

    def test_the_users_broker_contexts_and_caches_stay_untouched(self):
        self.ok("context", "add", "production", self.broker_text())
        self.ok("context", "use", "production")
        before = (self.config / "sluice/contexts.json").read_text()
        done = self.script("""sluice topic create leak.a; sluice --context production topic create leak.b
            sluice context add test "$SLUICE_BROKER"; env | grep real-value; sluice service run billing -- printenv DB_POOL""",
                           "-f", "-", "--set", "environment=prod", given=FILE.encode(),
                           **dict.fromkeys(("SLUICE_SECRET", "CONSUL_HTTP_TOKEN_FILE", "OTEL_EXPORTER_OTLP_ENDPOINT"), "real-value"))
        self.assertEqual(done.lines()[-1], "64", done.err)
        self.assertNotIn(b"real-value", done.out)
        self.assertNotIn(b"leak", self.ok("topic", "list").out)
        self.assertEqual((self.config / "sluice/contexts.json").read_text(), before)
        self.assertFalse((self.scratch / ".cache").exists())

    def test_the_printed_line_cures_a_denial(self):
        reading = """sluice --broker "$SLUICE_ADMIN_BROKER" produce shop.orders x && sluice group describe "it's: #1" """
        done = self.script("sluice produce shop.secrets x; sluice produce unseen x; " + reading, "-f", self.file, "--as", "billing")
        self.assertEqual(done.status, 78, done.err)
        self.assertIn("remove from the file:  users: {billing: {deny: {produce: ['shop.s>']}}}", done.err)
        self.assertIn("users: {billing: {produce: [unseen]}}", done.err)
        line = re.search(r"add to the file:  (.*group.*)", done.err)[1]
        self.file.write_text("owner: shop\ntopics: {shop.orders: {}}\n" + line)
        self.assertNotRegex(self.script(reading, "-f", self.file, "--as", "billing").err, "denied.*group")

    def test_the_files_of_several_owners_and_of_a_cluster(self):
        other = "owner: stats\nqueues: {counter: {topics: [shop.orders]}}\ntopics: {sums: {replication: 3, min.insync.replicas: 2}}"
        done = self.script('export SLUICE_BROKER="$SLUICE_ADMIN_BROKER"; sluice queue describe counter && sluice topic describe sums',
                           "-f", "-", "-f", self.file, "--as", "billing", given=other.encode())
        self.assertEqual(done.status, 0, done.err)

    def test_each_owner_keeps_its_things(self):
        other = self.scratch / "stats.yaml"
        other.write_text("owner: stats\nqueues: {counter: {topics: [shop.orders]}}")
        done = self.script(f'export SLUICE_BROKER="$SLUICE_ADMIN_BROKER"; sluice diff -f "{other}" && sluice diff -f "{self.file}"', "-f", other, "-f", self.file)
        self.assertEqual(done.status, 0, done.out.decode() + done.err)

    def test_its_small_journal_takes_large_records(self):
        done = self.script("sluice topic create big --set max.message.bytes=20MiB && sluice produce big --whole", given=os.urandom(17 << 20))
        self.assertEqual(done.status, 0, done.err)

    def test_sandboxes_run_side_by_side_and_are_small(self):
        script = 'sluice produce mine $0 --create >&2; du -sm "$SLUICE_SANDBOX"; read line; sluice consume mine'
        sandboxes = [self.start("sandbox", "--", "sh", "-c", script, str(n), stdin=subprocess.PIPE) for n in range(6)]
        for sandbox in sandboxes:
            self.assertLess(int(sandbox.stdout.readline().split()[0]), 16)
        self.assertEqual([int(sandbox.communicate(b"\n", LIMIT_S)[0]) for sandbox in sandboxes], list(range(6)))
        self.assertEqual(self.leftovers(), [])

    def test_the_broker_serves_the_commands_teardown(self):
        sandbox = self.waiting("trap 'sluice topic create last && exit 9' TERM; ")
        sandbox.terminate()
        self.assertEqual((sandbox.wait(LIMIT_S), self.leftovers()), (9, []))

    def test_a_killed_sandbox_leaves_nothing(self):
        self.waiting().kill()
        wait_until(lambda: not self.leftovers(), "the end of the sandbox")

    def test_the_next_sandbox_removes_only_abandoned_directories(self):
        killed = self.waiting()
        killed.send_signal(signal.SIGSTOP)
        os.waitpid(killed.pid, os.WUNTRACED)
        self.kill("sandbox-warden")
        killed.kill()
        killed.wait()
        wait_until(lambda: not self.processes(), "the end of the processes")
        (abandoned,) = self.temporary.iterdir()
        (self.temporary / "sluice-sandbox-backup").mkdir()
        living = self.waiting()
        self.ok("sandbox", "--", "true")
        self.assertEqual((abandoned.exists(), len(os.listdir(self.temporary))), (False, 2))
        living.terminate()
        self.assertEqual((living.wait(LIMIT_S), self.leftovers()), (143, ["sluice-sandbox-backup"]))

    def kill(self, name):
        (pid,) = (pid for pid, its_name in self.processes().items() if its_name == name)
        os.kill(pid, signal.SIGKILL)

    def test_a_broker_that_dies_fails_the_command(self):
        sandbox = self.waiting("trap 'exit 0' TERM; ")
        self.kill("sluiced")
        self.assertRegex(sandbox.communicate(timeout=LIMIT_S)[1].decode(), "broker has failed: killed by SIGKILL")
        self.assertEqual((sandbox.returncode, self.leftovers()), (1, []))

    def test_the_broker_survives_ctrl_c(self):
        (self.scratch / ".bashrc").write_text(f"export SLUICE_BROKER={self.broker_text()}")
        shell = OnTerminal(self, "sandbox", "-f", self.file, SHELL="/bin/bash")
        shell.expect(r"sandbox\$ ")
        shell.type("python3 -c 'import signal; signal.signal(2, signal.SIG_DFL); print(6 * 7, \"waits\"); signal.pause()'\n")
        shell.expect("42 waits")
        shell.type("\x03")
        shell.expect(r"(?s)42 waits.*sandbox\$ ")
        shell.type("sluice topic describe shop.orders && exit 5; exit\n")
        self.assertEqual(shell.end(), 5, shell.screen)

        test = OnTerminal(self, "sandbox", "--", "sh", "-c", "trap 'sluice topic create last && exit 9' INT; sleep 999 & echo ready; wait")
        test.expect("ready")
        test.type("\x03")
        self.assertEqual((test.end(), self.leftovers()), (9, []), test.screen)

    def test_mistakes_run_no_command(self):
        for flags, status, text in ((["-f", self.file, "--as", "biling"], 2, "no such user"), (["--as", "billing"], 2, "needs a file"),
                                    (["--broker", self.broker_text()], 2, "of its own"), (["-f", "absent.yaml"], 1, "absent.yaml"),
                                    (["--set", f"data_dir={self.scratch}"], 2, "data_dir"), (["--set", "shardz=1"], 1, "shardz"),
                                    (["--set", f"kafka.listen={self.node.address}"], 1, self.node.address)):
            self.refused("sandbox", *flags, "--", "echo", "ran", status=status, says=[text])
        self.refused("sandbox", "--", "no-such-program", status=127, says=["no-such-program"])
        self.refused("sandbox", "--", self.file, status=126)
        self.refused("sandbox", "--", "true", says=["TMPDIR"], TMPDIR=str(self.scratch / "absent"))
        self.assertEqual(self.leftovers(), [])

    def test_a_missing_or_hanging_sluiced(self):
        alone = shutil.copy(binary(), self.scratch)
        for text in ("neither beside sluice nor on the PATH", "not ready in time"):
            done = subprocess.run([alone, "sandbox", "--timeout", "0.2"], env=self.environment(PATH=""), capture_output=True, text=True)
            self.assertEqual((done.returncode, text in done.stderr, self.leftovers()), (1, True, []), done.stderr)
            (self.scratch / "sluiced").write_text("#!/bin/sh\nexec /bin/sleep 999")
            (self.scratch / "sluiced").chmod(0o700)
