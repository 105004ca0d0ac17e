"""Guarded nodes with a little of everything: how they are filled, and what their users see of them.

A cluster's data names the addresses of its nodes. So the addresses are fixed, on a part of the loopback network that no other
test uses, and only one Site exists on a machine at a time. The secrets and keys protect nothing.
"""
# mypy: disallow-untyped-defs
import contextlib
import hashlib
import json
import pathlib
import socket
import subprocess
from typing import Any

import clients
from access_data import secret_of
from broker import Broker, wait_until
from spread import has_three_replicas

NETWORK = "127.0.83"
KAFKA_PORT, NATIVE_PORT, PEER_PORT = 29092, 24150, 24152  # no default ports, and below those that the kernel picks
TURN_LIMIT_S, COMMAND_LIMIT_S = 120, 60
SETTINGS = {"journal.capacity_bytes": "32MiB", "journal.file_bytes": "4MiB", "memory.budget_bytes": "128MiB",
            "auth.new_directory": "guarded", "http.listen": "", "dns.listen": "",
            "cluster.hand_back_ms": "86400000",  # no leader moves while the data is compared
            "groups.offsets_retention_ms": str(3650 * 86_400_000)}  # the stored positions must not expire
USERS = {"anna": "--admin", "shop": "--produce orders --own shop.>", "billing": "--role readers --serve billing",
         "web": "--role readers", "paused": "--admin", "gone": "--admin"}


def take_turn(addresses: str) -> socket.socket:
    """Waits until no other test uses these fixed addresses. An abstract socket is a lock with their scope, and it ends with its process."""
    turn = socket.socket(socket.AF_UNIX)

    def is_taken() -> bool:
        with contextlib.suppress(OSError):
            turn.bind(f"\0sluice-tests-{addresses}")
            return True
        return False

    wait_until(is_taken, f"no other test uses the addresses of {addresses}", TURN_LIMIT_S)
    return turn


class Node(Broker):
    def __init__(self, directory: pathlib.Path, number: int, program: pathlib.Path) -> None:
        self.host = self.ip = f"{NETWORK}.{number}"
        super().__init__(directory / str(number), settings=SETTINGS | {"peer.listen": f"{self.host}:{PEER_PORT}"})
        self.directory.mkdir(exist_ok=True)
        self.program, self.port, self.native_port = str(program), KAFKA_PORT, NATIVE_PORT
        self.prefixes: dict[str, list[str]] = {}  # the words before a command, by its program

    def command(self) -> list[str]:
        return [*self.prefixes.get(self.program, []), *(word.replace("127.0.0.1:", f"{self.host}:") for word in super().command())]

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"


class Site(contextlib.AbstractContextManager):
    """The nodes 1 to `count` in `directory`, and a command line. Both programs are those in `programs` at first."""

    def __init__(self, directory: pathlib.Path, count: int, programs: pathlib.Path) -> None:
        self.directory, self.cli = directory, programs / "sluice"
        self.nodes = [Node(directory, number, programs / "sluiced") for number in range(1, count + 1)]
        self.pin = ""  # with the hash of a CA, users connect by TLS
        self.turn = take_turn(NETWORK)

    def __exit__(self, *_: object) -> None:
        with self.turn, contextlib.ExitStack() as ends:
            for node in self.nodes:
                ends.callback(node.kill)

    def start(self) -> None:
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.await_ready()

    def await_whole(self) -> None:
        for node in self.nodes:
            self.run(node, "cluster status --wait", user=None)

    def status(self, node: Node) -> Any:
        return json.loads(self.attempt(node, "cluster status --output json", user=None).stdout)

    def finish_upgrade(self) -> None:
        """Returns when the nodes have deleted their spare replicas."""
        wait_until(lambda: self.attempt(self.nodes[0], "cluster upgrade --finish").returncode == 0, "all nodes have told their levels")
        wait_until(lambda: has_three_replicas(self.nodes), "each group has three replicas", TURN_LIMIT_S)
        self.await_whole()

    def environment(self, node: Node, user: str | None = "anna") -> dict[str, str]:
        """The user None takes the admin socket, and the user "" has no login."""
        login = f"{user}:{secret_of(user)}@" if user else ""
        line = f"sluice://{login}{node.host}:{node.native_port}" + (f"?ca={self.pin}" if self.pin else "")
        return {"SLUICE_BROKER": str(node.data) if user is None else line, "HOME": str(self.directory), "TZ": "UTC", "LC_ALL": "C.UTF-8"}

    def attempt(self, node: Node, words: str, user: str | None = "anna", given: str = "") -> subprocess.CompletedProcess:
        return subprocess.run([self.cli, *words.split()], input=given, capture_output=True, text=True, timeout=COMMAND_LIMIT_S,
                              env=self.environment(node, user))

    def run(self, node: Node, words: str, user: str | None = "anna", given: str = "") -> str:
        """Returns the output of a command that must succeed."""
        done = self.attempt(node, words, user, given)
        if done.returncode != 0:
            raise AssertionError(f"`{self.cli} {words}` at {node.host} ended with {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def kafka_login(self, user: str) -> dict[str, str]:
        """The settings of librdkafka."""
        tls = {"security.protocol": "sasl_ssl", "ssl.ca.location": str(self.directory / "ca.pem")} if self.pin else {}
        return {"security.protocol": "sasl_plaintext", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user,
                "sasl.password": secret_of(user)} | tls

    def trust_the_ca(self) -> None:
        """From now on, all users insist on the CA that the first node has now."""
        ca = json.loads(self.run(self.nodes[0], "auth ca --output json", user=None))
        (self.directory / "ca.pem").write_text(ca["pem"])
        self.pin = ca["pin"]

    def fill(self) -> None:
        """Fills the first node. The others join it, and the last one takes more changes."""
        first = self.nodes[0]
        for name, rights in USERS.items():
            self.run(first, f"auth user add {name} {rights} --secret-file -", user=None, given=secret_of(name))
        for words in ("auth allow Role:readers --consume orders", "auth deny web --consume orders", "auth user disable paused",
                      "auth user remove gone --yes", "auth limit shop --produce 10MiB --fetch 50MiB",
                      "topic create orders --partitions 3 --set retention.ms=-1"):
            self.run(first, words)
        self.change(first, 1)
        for node in self.nodes[1:]:
            self.run(node, "cluster join", user=None, given=self.run(first, "cluster invite", user=None))
        self.await_whole()
        self.change(self.nodes[-1], 2)
        self.run(first, "service drain orders v1 --comment outdated")

    def change(self, node: Node, step: int) -> None:
        """Adds records, a group, settings and an instance, and changes the route. Each step has another number."""
        self.run(node, f"produce orders --key-delimiter : --header step={step} --compression {('none', 'lz4', 'zstd')[step % 3]}",
                 user="shop", given="".join(f"customer-{nth % 11}:order {step}.{nth}\n" for nth in range(300)))
        for words in (f"consume orders --group step-{step} --from start --count {100 * step}",
                      f"config set db.pool={step} log.level=info", f"config set db.pool={step}0 trial=on --service orders --comment step-{step}",
                      "config unset trial --service orders",
                      f"service register orders --id v{step} --address 192.0.2.{step}:8080 --version {step}.0.0 --tag blue --meta zone=a",
                      f"service route orders --split 1.*={100 - 10 * step}"):
            self.run(node, words)

    def observe(self, node: Node) -> dict[str, Any]:
        """What clients see through one node. Looking changes nothing of it."""
        def shown(words: str) -> Any:
            return json.loads(self.run(node, f"{words} --output json"))

        wait_until(lambda: self.status(node)["groups_without_leader"] == 0, "all groups have leaders")
        records = sorted(self.run(node, r"consume orders --format %p,%o,%T,%k,%v,%h\n").splitlines())
        by_kafka = clients.kcat(node, *(f"-X{name}={value}" for name, value in self.kafka_login("billing").items()), "-C", "-e", "-t", "orders")
        groups = sorted(group["group"] for group in shown("group list"))
        return {"records": {"count": len(records), "digest": hashlib.sha256("\n".join(records).encode()).hexdigest()},
                "records that kcat reads": len(by_kafka.splitlines()),
                "positions": [f"{group}: {part['topic']}-{part['partition']} at {part['position']}"
                              for group in groups for part in shown(f"group describe {group}")["partitions"]],
                "settings": shown("config explain --service orders"), "history": shown("config history --service orders"),
                "service": shown("service show orders"), "users": shown("auth user list"), "roles": shown("auth role list"),
                "rules": shown("auth list"), "limits": shown("auth limit"),
                "exit status of a reader": {user or "no login": self.attempt(node, "consume orders --count 1", user).returncode
                                            for user in (*USERS, "")}}


def known_part(seen: Any, earlier: Any) -> Any:
    """Returns an observation without the fields that the earlier one lacks, because a later `sluice` may add fields to its JSON."""
    if isinstance(seen, dict) and isinstance(earlier, dict):
        return {name: known_part(value, earlier[name]) for name, value in seen.items() if name in earlier}
    if isinstance(seen, list) and isinstance(earlier, list) and len(seen) == len(earlier):
        return [known_part(*pair) for pair in zip(seen, earlier)]
    return seen
