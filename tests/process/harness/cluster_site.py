"""Three nodes, each on a host of its own, and faults of their network, disks and clocks. The calling process routes between them.

The hosts are network namespaces in a user namespace. So they need no root, they end with their processes, and nothing in
them reaches another network. A cut drops packets, and closes no connection.
"""
import contextlib
import ctypes
import json
import multiprocessing
import os
import pathlib
import re
import select
import shutil
import signal
import struct
import subprocess
import traceback

import broker
from surroundings import NEW_NETWORK, NEW_USER

NAMES = ("m1.example", "m2.example", "m3.example")
ALL_NODES = "sluice.example"  # it has the addresses of the members
NODES_NETWORK, CLIENTS_IP, NOBODY = "192.0.2.0/25", "192.0.2.129", "02:00:00:00:00:00"
NEW_MOUNTS = 0x20000
LIMIT_S = 120
IN_FIRST_RECORD = 70
SCRUB_DAYS = "0.0001"  # nine seconds


class NoNamespaces(Exception):
    pass


def output(command, given=""):
    done = subprocess.run(command, input=given, capture_output=True, text=True, timeout=LIMIT_S)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} ended with {done.returncode}: {done.stderr[-2000:]}")
    return done.stdout


def shell(script, enter=()):
    output([*enter, "sh", "-ec", f"PATH=$PATH:/usr/sbin; {script}"])


def as_router(work):
    """Returns what `work()` returns in a child process that has a network of its own. Only there can a Site be made."""
    def in_child(results):
        try:
            user, group = os.getuid(), os.getgid()
            libc = ctypes.CDLL(None, use_errno=True)
            if not shutil.which("ip", path="/usr/sbin:/usr/bin") or libc.unshare(NEW_USER | NEW_NETWORK | NEW_MOUNTS) != 0:
                return results.send(NoNamespaces("it needs user namespaces and iproute2"))
            libc.prctl(broker.PR_SET_PDEATHSIG, signal.SIGKILL)
            for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
                pathlib.Path("/proc/self", name).write_text(text)
            for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
                del os.environ[name]
            results.send(work())
        except Exception:
            results.send(AssertionError(traceback.format_exc()))
    context = multiprocessing.get_context("fork")
    reader, writer = context.Pipe(duplex=False)
    child = context.Process(target=in_child, args=(writer,))
    child.start()
    writer.close()
    try:
        result = reader.recv()
    finally:
        child.kill()  # the threads of client libraries may linger
        child.join()
    if isinstance(result, Exception):
        raise result
    return result


def preload_faults(directory):
    """Returns the words that give a command the faults of write_faults()."""
    library = directory / "faulty_machine.so"
    output(["cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("faulty_machine.c")])
    (directory / "faults").touch()
    write_faults(directory)
    return ["env", f"LD_PRELOAD={library}", f"FAULTS={directory / 'faults'}"]


def write_faults(directory, sync_ms=0, hangs=False, full=False, clock_ahead_s=0):
    with open(directory / "faults", "r+b") as file:
        file.write(struct.pack("4q", sync_ms, hangs, full, clock_ahead_s))


class Node(broker.Broker):
    """Its ports are fixed, because it has a network of its own."""

    def __init__(self, directory, nth, settings):
        directory.mkdir()
        self.id, self.name = nth + 1, directory.name
        super().__init__(directory, settings={"kafka.advertise": self.name, "http.listen": "0.0.0.0:8500", "dns.listen": "0.0.0.0:8600",
                                              "cluster.hand_back_ms": "500"} | settings)
        self.port, self.native_port = 9092, 4150
        self.preload = []
        self.wire, self.gateway, self.ip = f"wire{nth}", f"192.0.2.{4 * nth + 1}", f"192.0.2.{4 * nth + 2}"
        self.http_address, self.dns_address = f"{self.ip}:8500", f"{self.ip}:8600"
        self.holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.enter = ["nsenter", f"--target={self.holder.pid}", "--net"]
        shell(f"ip link add {self.wire} type veth peer name wire netns {self.holder.pid}; ip address add {self.gateway}/30 dev {self.wire}; "
              f"ip link set {self.wire} up; ip route add {self.ip} dev {self.wire} src {CLIENTS_IP}")
        shell(f"ip address add {self.ip}/30 dev wire; ip link set wire up; ip link set lo up; ip route add default via {self.gateway}", self.enter)

    @property
    def address(self):
        return f"{self.ip}:{self.port}"

    def command(self):
        return [*self.enter, *self.preload, *(word.replace("127.0.0.1:", "0.0.0.0:") for word in super().command())]

    def allow_faults(self):
        """From its next start on, the node has the faults of set_faults()."""
        self.preload = preload_faults(self.directory)
        self.io_engine, self.settings["journal.sync"] = "threads", "fdatasync"

    def set_faults(self, **faults):
        write_faults(self.directory, **faults)

    def await_ready(self):
        readable, _, _ = select.select([self.process.stdout], [], [], broker.START_LIMIT_S)
        if not readable or not self.process.stdout.readline().startswith(b"sluiced ready "):
            raise AssertionError(f"the node is not ready: {self.log()[-2000:]}")


class Site:
    """All nodes run, and are single ones until join(). Each fault is a context manager that takes a node."""

    remote = ()  # clients run where the caller does
    names = NAMES  # of all hosts. The first three run from the start

    def __init__(self, **settings):
        self.settings = settings

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.directory = broker.scratch_directory()
            if not os.environ.get("SLUICE_KEEP_FILES"):
                stack.callback(shutil.rmtree, self.directory, ignore_errors=True)
            self.ca, self.program = self.directory / "ca.pem", pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
            shell(f"ip link set lo up; ip address add {CLIENTS_IP}/32 dev lo; echo 1 >/proc/sys/net/ipv4/ip_forward")
            self.hosts = [Node(self.directory / name, nth, self.settings) for nth, name in enumerate(self.names)]
            self.nodes = self.hosts[:len(NAMES)]
            self.name_members(self.nodes[:1])
            output(["mount", "--bind", self.directory / "hosts", "/etc/hosts"])
            for node in self.hosts:
                stack.callback(node.holder.communicate)
                stack.callback(node.holder.kill)
                stack.callback(node.kill)
            self.start()
            if self.settings.get("auth.new_directory") == "guarded":
                self.ca.write_text(self.sluice("auth", "ca"))
            self.end = stack.pop_all().close
        return self

    def __exit__(self, *_):
        self.end()

    def start(self):
        for node in self.nodes:
            node.start()

    def name_members(self, members):
        lines = [f"127.0.0.1 localhost {os.uname().nodename}", *(f"{node.ip} {node.name}" for node in self.hosts),
                 *(f"{node.ip} {ALL_NODES}" for node in members)]
        (self.directory / "hosts").write_text("\n".join(lines) + "\n")

    def sluice(self, *words, at=0, given=""):
        return output([self.program, "--broker", self.nodes[at].data, *words], given)

    def secret(self, *words):
        return re.fullmatch(r"sluice://[^:]+:(slu_[\w-]+)@\S+\n", self.sluice("auth", "user", "add", *words))[1]

    def join(self):
        for nth in (1, 2):
            self.sluice("cluster", "join", at=nth, given=self.sluice("cluster", "invite"))
        self.await_whole()
        self.name_members(self.nodes)

    def await_whole(self):
        """Waits until all nodes see each other in sync. Returns the number of groups that each leads."""
        status = [json.loads(self.sluice("cluster", "status", "--wait", "-o", "json", at=nth)) for nth in range(len(self.nodes))][-1]
        return [node["leads"] for node in status["nodes"]]

    def await_balance(self):
        broker.wait_until(lambda: len(set(self.await_whole())) == 1, "each node leads its share", LIMIT_S)

    def said(self):
        return "\n".join(f"--- {node.name} said:\n{node.log()[-1500:]}" for node in self.nodes)

    # ---- Faults ----

    def allow_faults(self):
        """Restarts the nodes, so that faulty() works."""
        for node in self.nodes:
            with self.stopped(node):
                node.allow_faults()
            self.await_whole()

    def await_fault(self, node, code):
        """Waits until the status of each node names the fault."""
        def is_named(asked):
            shown = subprocess.run([self.program, "--broker", asked.data, "cluster", "status", "-o", "json"], capture_output=True, timeout=LIMIT_S)
            return (node.id, code) in [(fault["node"], fault["code"]) for fault in json.loads(shown.stdout)["faults"]]
        broker.wait_until(lambda: all(map(is_named, self.nodes)), f"each status names {code}")

    @contextlib.contextmanager
    def faulty(self, node, code, **faults):
        node.set_faults(**faults)
        yield
        self.await_fault(node, code)
        node.set_faults()

    @contextlib.contextmanager
    def damaged(self, node, read_all):
        """Flips a bit in the first batch of each partition. `read_all()` or the scrubber meets the damage, and the node repairs it."""
        with self.stopped(node):
            segments = [path for folder in node.partition_directories() for path in folder.glob(f"{0:020}*.log") if path.stat().st_size]
            for path in segments:
                with open(path, "r+b") as file:
                    os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, IN_FIRST_RECORD)[0] ^ 1]), IN_FIRST_RECORD)
            node.settings["disk.scrub_days"] = SCRUB_DAYS
        del node.settings["disk.scrub_days"]
        self.await_balance()
        read_all()
        yield
        assert segments, "the node had no segment"
        broker.wait_until(lambda: not any(path.exists() for path in segments), "new files have replaced the damaged segments", LIMIT_S)

    @contextlib.contextmanager
    def outdated(self, node, write_more):
        """The node returns to a copy of its directory, from before `write_more()`."""
        with self.stopped(node):
            copy = shutil.copytree(node.data, node.directory / "copy", ignore=shutil.ignore_patterns("*.sock"))
        self.await_whole()
        write_more()
        with self.stopped(node):
            write_more()
            shutil.rmtree(node.data)
            copy.rename(node.data)
        yield

    @contextlib.contextmanager
    def killed(self, node):
        node.kill()
        yield
        node.start()

    @contextlib.contextmanager
    def stopped(self, node):
        status, _ = node.terminate()
        assert status == 0, f"SIGTERM has ended the node with {status}"
        yield
        node.start()

    @contextlib.contextmanager
    def upgraded(self, node):
        with self.stopped(node):
            node.program = broker.next_release()
            yield

    @contextlib.contextmanager
    def frozen(self, node):
        node.process.send_signal(signal.SIGSTOP)
        yield
        node.process.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def drained(self, node):
        self.sluice("node", "drain", str(node.id))
        yield
        self.sluice("node", "drain", str(node.id), "--end")

    @contextlib.contextmanager
    def cut_off(self, node):
        """Both ends of the node's wire send to a hardware address that nobody has."""
        shell(f"ip neighbour replace {node.ip} lladdr {NOBODY} dev {node.wire}")
        shell(f"ip neighbour replace {node.gateway} lladdr {NOBODY} dev wire", node.enter)
        yield
        shell(f"ip neighbour delete {node.ip} dev {node.wire}")
        shell(f"ip neighbour delete {node.gateway} dev wire", node.enter)

    @contextlib.contextmanager
    def dropping(self, *routes):
        """Drops the packets of each (source, destination). None stands for all nodes. Clients still reach every node."""
        rules = [f"from {source.ip if source else NODES_NETWORK} to {to.ip if to else NODES_NETWORK} blackhole" for source, to in routes]
        shell("; ".join(f"ip rule add {rule}" for rule in rules))
        yield
        shell("; ".join(f"ip rule delete {rule}" for rule in rules))

    @contextlib.contextmanager
    def slowed(self, node, rate):
        shell(f"tc qdisc add dev {node.wire} root tbf rate {rate} burst 16kb latency 400ms")
        shell(f"tc qdisc add dev wire root tbf rate {rate} burst 16kb latency 400ms", node.enter)
        yield
        shell(f"tc qdisc delete dev {node.wire} root")
        shell("tc qdisc delete dev wire root", node.enter)
