"""A guarded broker on one host and its clients on another. Both hosts are network namespaces with a veth pair.

A client on the broker's own host would be local, and could use plaintext. The namespaces belong to a user namespace,
so they need no root, and they end with the processes in them. Nothing in them can reach another network.
"""
import os
import pathlib
import re
import select
import shutil
import signal
import subprocess

import broker
from builds import Missing, tool

HOST, BROKER_IP, CLIENTS_IP = "broker.example", "192.0.2.1", "192.0.2.2"
ADDRESS, TOKEN_URL = f"{HOST}:9092", f"https://{HOST}:8500/oauth2/token"
TOKEN_LIFETIME_S = 30  # KafkaJS logs in again before each request in the last 10 s
LIMIT_S = 120


def output(command, given=""):
    done = subprocess.run(command, input=given, capture_output=True, text=True, timeout=LIMIT_S)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} ended with {done.returncode}: {done.stderr[-2000:]}")
    return done.stdout


class Host:
    """`command` makes namespaces. A process holds them until its input ends."""

    def __init__(self, command, *namespaces):
        self.holder = subprocess.Popen([*command, "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        said = self.holder.stdout.readline()
        if said != "\n":
            raise Missing(f"user namespaces are not available: {said}")
        self.enter = ["nsenter", f"--target={self.holder.pid}", "--preserve-credentials", "--user", *namespaces]

    def run(self, script):
        output([*self.enter, "sh", "-ec", f"PATH=$PATH:/usr/sbin; {script}"])


class Node(broker.Broker):
    """Its ports are fixed, because it has a network of its own."""

    def __init__(self, directory, host):
        super().__init__(directory, settings={
            "auth.new_directory": "guarded", "auth.token_lifetime_ms": TOKEN_LIFETIME_S * 1000,
            "kafka.advertise": ADDRESS, "native.advertise": f"{HOST}:4150", "http.listen": "0.0.0.0:8500"})
        self.host, self.port, self.native_port = host, 9092, 4150

    def command(self):
        return [*self.host.enter, *(word.replace("127.0.0.1:", "0.0.0.0:") for word in super().command())]

    def await_ready(self):
        readable, _, _ = select.select([self.process.stdout], [], [], broker.START_LIMIT_S)
        if not readable or not self.process.stdout.readline().startswith(b"sluiced ready "):
            raise AssertionError(f"the broker is not ready: {self.log()[-2000:]}")


class Site:
    """Clients trust `ca`, which has the node's own CA and the operator's. `other_ca` has only the operator's."""

    def __enter__(self):
        tool("ip", "iproute2"), tool("openssl", "openssl")
        self.directory, self.hosts, self.node = broker.scratch_directory(), [], None
        self.ca, self.other_ca = self.directory / "ca.pem", self.directory / "operator-ca.pem"
        try:
            self.connect_hosts()
            self.node = Node(self.directory, self.hosts[0]).start()
            self.new_key("operator-ca", "-subj", "/CN=Operator CA", "-addext", "keyUsage=critical,keyCertSign")
            self.ca.write_text(self.auth("ca") + self.other_ca.read_text())
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        try:
            if self.node:
                self.node.kill()
        finally:
            for host in self.hosts:
                host.holder.kill()
                host.holder.communicate()
            if not os.environ.get("SLUICE_KEEP_FILES"):
                shutil.rmtree(self.directory, ignore_errors=True)

    def connect_hosts(self):
        self.hosts.append(server := Host(["unshare", "--map-root-user", "--net"], "--net"))
        self.hosts.append(clients := Host([*server.enter, "unshare", "--net", "--mount"], "--net", "--mount"))
        self.remote = clients.enter
        names = self.directory / "hosts"
        names.write_text(f"127.0.0.1 localhost {os.uname().nodename}\n{BROKER_IP} {HOST}\n")
        server.run(f"ip link add wire type veth peer name wire netns {clients.holder.pid}")
        for host, address in ((server, BROKER_IP), (clients, CLIENTS_IP)):
            host.run(f"ip address add {address}/24 dev wire; ip link set wire up; ip link set lo up")
        output([*self.remote, "mount", "--bind", names, "/etc/hosts"])

    def sluice(self, *words, given=""):
        program = pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
        return output([*self.hosts[0].enter, program, "--broker", self.node.data / "admin.sock", *words], given)

    def auth(self, *words):
        return self.sluice("auth", *words)

    def secret(self, *words):
        """Runs `auth user add` or `auth user rotate`, and returns the secret of its connection line."""
        return re.fullmatch(r"sluice://[^:]+:(slu_[\w-]+)@\S+\n", self.auth("user", *words))[1]

    def new_key(self, name, *options, kind=("ec", "-pkeyopt", "ec_paramgen_curve:P-256")):
        path = self.directory / name
        output(["openssl", "req", "-x509", "-noenc", "-days", "30", "-newkey", *kind, "-keyout", f"{path}.key",
                "-out", f"{path}.pem", *options])

    def issue(self, **key):
        """Writes a new certificate of the operator's CA to the files of `tls.cert` and `tls.key`."""
        self.new_key("node", "-subj", f"/CN={HOST}", "-CA", self.other_ca, "-CAkey", self.other_ca.with_suffix(".key"),
                     "-addext", f"subjectAltName=DNS:{HOST}", "-addext", "basicConstraints=CA:FALSE", **key)

    def await_issued(self):
        def served():
            return output([*self.remote, "openssl", "s_client", "-connect", ADDRESS])
        issued = (self.directory / "node.pem").read_text()
        broker.wait_until(lambda: issued in served(), "the broker shows the new certificate", LIMIT_S)

    def restart_with_operators_certificate(self):
        self.issue()
        self.node.settings |= {"tls.cert": self.directory / "node.pem", "tls.key": self.directory / "node.key"}
        self.node.kill()
        self.node.start()
        self.await_issued()

    def replace_certificate(self):
        self.issue(kind=["rsa:2048"])
        self.node.process.send_signal(signal.SIGHUP)
        self.await_issued()
