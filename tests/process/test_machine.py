"""Real machines: names that resolve late, and file systems that may refuse direct I/O. The tests mount what they need
in a namespace of their own, which needs root."""
import os
import subprocess

import clients
from broker import BrokerTest, wait_until


class OwnMounts(BrokerTest):
    def launch(self, mounts, **options):
        """Starts a broker that sees these mounts, which are shell commands. No other process sees them."""
        if os.geteuid() != 0:
            self.skipTest("mounting takes root")
        probe = subprocess.run(["unshare", "--mount", "sh", "-e", "-c", mounts], capture_output=True, text=True)
        if probe.returncode != 0:
            self.skipTest(f"this cannot be mounted here: {probe.stderr.strip()}")
        broker = self.broker(start=False, shards=1, **options)
        command = ["unshare", "--mount", "sh", "-e", "-c", mounts + '\nexec "$@"', "sh", *broker.command()]
        with open(broker.log_path, "ab") as log:
            broker.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log)
        return broker


class LateName(OwnMounts):
    def start_with_unknown_name(self):
        self.hosts = self.scratch / "hosts"
        self.hosts.write_text("127.0.0.1 localhost\n")
        (self.scratch / "nsswitch.conf").write_text("hosts: files\n")
        broker = self.launch(f"mount --bind {self.hosts} /etc/hosts\n"
                             f"mount --bind {self.scratch}/nsswitch.conf /etc/nsswitch.conf\n",
                             settings={"metrics.listen": "late.example:0"})
        wait_until(lambda: broker.log_lines("metrics.listen", "late.example", "tries again"), "the broker says what it waits for")
        return broker

    def test_is_waited_for(self):
        broker = self.start_with_unknown_name()
        with open(self.hosts, "a") as hosts:
            hosts.write("127.0.0.1 late.example\n")
        wait_until(lambda: broker.log_lines("late.example", "resolves after"), "the broker finds the name")
        self.assertIn(b" metrics=late.example:", broker.process.stdout.readline())
        self.assertEqual(broker.terminate()[0], 0)

    def test_sigterm_ends_the_wait(self):
        broker = self.start_with_unknown_name()
        self.assertEqual(broker.terminate()[0], 0)


class Overlay(OwnMounts):
    def test_above_a_tmpfs(self):
        point = self.scratch / "broker-0"
        point.mkdir()
        mounts = (f"mount -t tmpfs -o size=300M tmpfs {self.scratch}/broker-0\ncd {self.scratch}/broker-0\nmkdir lower upper work data\n"
                  "mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay data\n")
        for engine in ("threads", "auto"):
            with self.subTest(engine=engine):
                broker = self.launch(mounts, directory=point, io_engine=engine, settings={"log.direct_bytes": "8KiB", "memory.spill_bytes": "64KiB"})
                broker.await_ready()
                values = ["%d " % n + "x" * 2000 for n in range(500)]
                clients.produce(broker, "events", values)
                self.assertEqual(clients.values(broker, "events"), [value.encode() for value in values])
                self.assertEqual(broker.terminate()[0], 0)
                os.unlink(broker.log_path)


class VolumeOfRoot(BrokerTest):
    def test_the_admin_socket_admits_the_brokers_own_user_and_no_other(self):
        """A volume of Kubernetes belongs to root. The users here ignore the modes of files, so only the broker can refuse them."""
        def as_user(number, *command):
            return ["setpriv", f"--reuid={number}", "--securebits=+no_setuid_fixup", "--inh-caps=+dac_override", "--ambient-caps=+dac_override", *command]

        def is_admitted(number):
            sluice = os.path.join(os.path.dirname(broker.program), "sluice")
            return subprocess.run(as_user(number, sluice, "--broker", broker.data, "topic", "list"), capture_output=True).returncode == 0

        if subprocess.run(as_user(4150, "true"), capture_output=True).returncode != 0:
            self.skipTest("changing the user takes root")
        broker = self.broker(start=False, shards=1, io_engine="threads")
        (broker.data / "lost+found").mkdir(parents=True)
        command = as_user(4150, *broker.command())
        broker.command = lambda: command
        broker.start()
        self.assertEqual([is_admitted(number) for number in (0, 4150, 4151)], [True, True, False])
