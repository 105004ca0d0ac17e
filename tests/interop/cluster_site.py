"""Three guarded nodes and their clients, each on a host of its own. The clients' host routes between the nodes.

The hosts are network namespaces, as in access_site.py. A cut drops packets, and closes no connection.
"""
import contextlib
import json
import os
import pathlib
import re
import shutil

import broker
from access_site import LIMIT_S, Host, Node, output
from builds import tool

NAMES = ("m1.example", "m2.example", "m3.example")
NOBODY = "02:00:00:00:00:00"


def addresses_of(nth):
    """Returns the addresses of the router and of the node, in the node's network."""
    return f"192.0.2.{4 * nth + 1}", f"192.0.2.{4 * nth + 2}"


class Site:
    """All nodes run, and are single ones until join()."""

    def __enter__(self):
        tool("ip", "iproute2")
        self.directory, self.hosts, self.nodes = broker.scratch_directory(), [], []
        self.ca, self.program = self.directory / "ca.pem", pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
        try:
            self.connect_hosts()
            self.ca.write_text(self.sluice("auth", "ca"))
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        with contextlib.ExitStack() as stack:
            if not os.environ.get("SLUICE_KEEP_FILES"):
                stack.callback(shutil.rmtree, self.directory, ignore_errors=True)
            for host in self.hosts:
                stack.callback(host.holder.communicate)
                stack.callback(host.holder.kill)
            for node in self.nodes:
                stack.callback(node.kill)

    def connect_hosts(self):
        self.hosts.append(router := Host(["unshare", "--map-root-user", "--net", "--mount"], "--net", "--mount"))
        self.router, self.remote = router, router.enter
        names = self.directory / "hosts"
        names.write_text(f"127.0.0.1 localhost {os.uname().nodename}\n" +
                         "".join(f"{addresses_of(nth)[1]} {name}\n" for nth, name in enumerate(NAMES)))
        output([*self.remote, "mount", "--bind", names, "/etc/hosts"])
        router.run("ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward")
        for nth, name in enumerate(NAMES):
            self.hosts.append(host := Host([*router.enter, "unshare", "--net"], "--net", "--mount"))
            near, far = addresses_of(nth)
            router.run(f"ip link add wire{nth} type veth peer name wire netns {host.holder.pid}; "
                       f"ip address add {near}/30 dev wire{nth}; ip link set wire{nth} up")
            host.run(f"ip address add {far}/30 dev wire; ip link set wire up; ip link set lo up; ip route add default via {near}")
            (self.directory / name).mkdir()
            self.nodes.append(node := Node(self.directory / name, host))
            del node.settings["native.advertise"]
            node.settings |= {"kafka.advertise": name, "cluster.hand_back_ms": "500", "groups.session_timeout_ms": "10000"}
            node.start()

    def sluice(self, *words, at=0, given=""):
        return output([*self.remote, self.program, "--broker", self.nodes[at].data, *words], given)

    def secret(self, *words):
        return re.fullmatch(r"sluice://[^:]+:(slu_[\w-]+)@\S+\n", self.sluice("auth", "user", "add", *words))[1]

    def join(self):
        for nth in (1, 2):
            self.sluice("cluster", "join", at=nth, given=self.sluice("cluster", "invite"))
        self.sluice("cluster", "status", "--wait")

    def await_balance(self):
        """Waits until all nodes are in sync, and each leads its third of the groups."""
        def is_balanced():
            status = [json.loads(self.sluice("cluster", "status", "--wait", "-o", "json", at=nth)) for nth in range(len(NAMES))][-1]
            return all(node["leads"] == status["groups"] // len(NAMES) for node in status["nodes"])
        broker.wait_until(is_balanced, "each node leads its share", LIMIT_S)

    def cut(self, nth):
        """Both ends of the node's wire send to a hardware address that nobody has."""
        near, far = addresses_of(nth)
        self.router.run(f"ip neighbour replace {far} lladdr {NOBODY} dev wire{nth}")
        self.nodes[nth].host.run(f"ip neighbour replace {near} lladdr {NOBODY} dev wire")

    def mend(self, nth):
        near, far = addresses_of(nth)
        self.router.run(f"ip neighbour delete {far} dev wire{nth}")
        self.nodes[nth].host.run(f"ip neighbour delete {near} dev wire")

    def said(self):
        return "\n".join(f"--- {name} said:\n{node.log()[-1000:]}" for name, node in zip(NAMES, self.nodes))
