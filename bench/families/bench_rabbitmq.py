"""Debian's RabbitMQ as a peer, with its defaults and on loopback only.

Its package is unpacked once into the user's cache, because an installation would start a service on all interfaces.
"""
# mypy: disallow-untyped-defs
import contextlib
import pathlib
import socket
import subprocess
import sys
from collections.abc import Iterator

import bench_kafka
import bench_servers as servers

SETTINGS = """\
listeners.tcp.1 = 127.0.0.1:{port}
distribution.listener.interface = 127.0.0.1
"""


def home() -> pathlib.Path:
    subprocess.run([servers.ROOT / "scripts" / "setup", "rabbitmq"], check=True)
    folder = servers.CACHE / "rabbitmq"
    if not folder.exists():
        print(f"bench: getting RabbitMQ into {folder}", file=sys.stderr)
        servers.CACHE.mkdir(parents=True, exist_ok=True)
        with servers.Scratch() as directory:
            subprocess.run(["apt-get", "-qq", "download", "rabbitmq-server"], cwd=directory, check=True)
            subprocess.run(["dpkg-deb", "--extract", *directory.glob("*.deb"), folder], check=True)
    return next(folder.glob("usr/lib/rabbitmq/lib/rabbitmq_server-*"))


def version() -> str:
    return home().name.split("-")[-1]


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def serving() -> Iterator[int]:
    """A new node, and its port for AMQP."""
    port, mapper, distribution = bench_kafka.free_ports(3)
    with servers.Scratch() as directory, contextlib.ExitStack() as running:
        def start(its_port: int, *command: object) -> None:
            program = running.enter_context(servers.process.spawn(list(map(str, command)), None))
            running.callback(program.kill)
            servers.process.wait_until(lambda: listens(its_port), "RabbitMQ listens", 120)

        (directory / "rabbitmq.conf").write_text(SETTINGS.format(port=port))
        # With ALLOW_INPUT the script becomes the server, instead of being its parent.
        variables = {"CONFIG_FILE": directory / "rabbitmq.conf", "MNESIA_BASE": directory, "LOG_BASE": directory, "ALLOW_INPUT": 1,
                     "ENABLED_PLUGINS_FILE": directory / "plugins", "NODENAME": "bench@localhost", "DIST_PORT": distribution,
                     "SERVER_ADDITIONAL_ERL_ARGS": "-noinput -kernel inet_dist_use_interface {127,0,0,1}"}
        script = home() / "sbin" / "rabbitmq-server"
        start(mapper, "epmd", "-address", "127.0.0.1", "-port", mapper)
        start(port, "env", f"HOME={directory}", f"ERL_EPMD_PORT={mapper}", "ERL_EPMD_ADDRESS=127.0.0.1", "ERL_CRASH_DUMP_SECONDS=0",
              *(f"RABBITMQ_{name}={value}" for name, value in variables.items()), script)
        yield port
