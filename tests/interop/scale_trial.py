"""Clients write and read in groups while their cluster is upgraded, grows, fails and shrinks (growing_site.py).

The clients are the services of cluster_trial.py, and none of them is restarted. In the end all of the first three nodes are gone.
Each acknowledged record must be stored once and in order. Kafka's reassignment tool must list the moves of the growth.
"""
import contextlib
import re

import access_clients
from access_tools import PACKAGE, same
from access_trial import step, wait_until
from builds import BUILD, HERE, prepare, tool
from cluster_site import as_router, output
from cluster_tools import Tools
from cluster_trial import GUARDED, Service
from growing_site import RELEASE, GrowingSite, zone_of
from releases import VERSIONS, library_of, programs_of

PARTITIONS, BALLAST_RECORDS = 8, 32_000
REASSIGN, TOOL = PACKAGE + "reassign.ReassignPartitionsCommand", "kafka-reassign-partitions --list"
MOVE = re.compile(r"^ballast-\d+: replicas: ([\d,]+)\. adding: (\d+)\. removing: (\d+)\.$", re.MULTILINE)


def released_library():
    library, program = library_of(RELEASE), BUILD / "native" / "service"
    program.parent.mkdir(parents=True, exist_ok=True)
    prepare([tool("clang++-19", "clang 19"), "-std=c++20", "-Wall", "-Wextra", "-Werror", HERE / "native" / "service.cc", "-I", library / "include",
             "-L", library / "lib", "-lsluice", f"-Wl,-rpath,{library / 'lib'}", "-o", program])
    return [program]


def released_command_line():
    return ["env", f"HOSTS={','.join(GrowingSite.names)}", HERE / "native" / "service.sh", programs_of(RELEASE) / "sluice"]


CLIENTS = [*(client for client in access_clients.CLIENTS if client.title.startswith(("Java 4", "librdkafka 2.16", "franz-go"))),
           access_clients.Client(f"libsluice {VERSIONS[RELEASE]}", released_library),
           access_clients.Client(f"the command line {VERSIONS[RELEASE]}", released_command_line)]


def grow_and_list(site, tools, check):
    """Ballast and slow links make the moves last until the tool has seen one."""
    site.sluice("topic", "create", "ballast", "--partitions", str(PARTITIONS))
    line = f"sluice://anna:{tools.secret}@{site.names[0]}?ca=file:{site.ca}"
    output(["env", f"SLUICE_BROKER={line}", site.program, "produce", "ballast", "--key-delimiter", ":", "--compression", "none"],
           "".join(f"{nth}:{nth:01000}\n" for nth in range(BALLAST_RECORDS)))
    site.sluice("cluster", "balance", "--pause")
    site.add_nodes(check)
    with contextlib.ExitStack() as stack:
        for node in site.nodes[3:]:
            stack.enter_context(site.slowed(node, "4mbit"))
        site.sluice("cluster", "balance", "--resume")
        for replicas, adding, removing in wait_until(lambda: MOVE.findall(tools.run(REASSIGN, "--list")), "the tool lists a move"):
            same({adding, removing} - set(replicas.split(",")), set())
            same(zone_of(site.hosts[int(adding) - 1]), zone_of(site.hosts[int(removing) - 1]))
        check()
    site.await_balance()
    wait_until(lambda: "No partition reassignments found" in tools.run(REASSIGN, "--list"), "the tool lists no move")


def go_through(site, tools, services):
    def check(title):
        return lambda: step(title, services)
    site.upgrade(check("upgrade"))
    grow_and_list(site, tools, check("growth"))
    faults = {"kill -9": site.killed, "stop and start": site.stopped, "cut off": site.cut_off, "a lost zone": site.zone_killed}
    for (title, fault), node in zip(faults.items(), reversed(site.nodes)):
        with fault(node):
            step(title, services)
        site.await_balance()
    site.lose(site.nodes[0], check("a lost node"))
    site.shrink(check("shrinking"))
    step("records", services, lambda service: same(service.stored(), "all, once"))


def run(commands, class_path):
    """`commands` has the command of each client. Returns {title: problems}."""
    released = programs_of(RELEASE)

    def trial():
        with GrowingSite(released, **GUARDED) as site, contextlib.ExitStack() as stack:
            site.join()
            services = []
            for client, command in commands.items():
                services.append(Service(site, client, command, PARTITIONS))
                stack.callback(services[-1].end)
            try:
                go_through(site, Tools(site, class_path), services)
            except Exception as error:
                error.add_note(site.said())
                raise
            return {TOOL: []} | {one.title: [": ".join(one.problem), one.said(), site.said()] if one.problem else [] for one in services}
    return as_router(trial)
