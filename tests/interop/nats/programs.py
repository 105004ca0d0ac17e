"""Fetches and builds the clients of these tests, and the programs of the manual's page."""
import re
import shutil

from bench_nats import find_server
from builds import BUILD, HERE, LIGHT_JVM, go_program, interpreter, maven_folder, node_folder, once, prepare, tool

JNATS = "2.21.1"
NATS_PY_WITH_TESTS = "2.12.0"  # the newest source package has no tests
SOURCES, PAGE = HERE / "nats", HERE.parents[1] / "docs/develop/languages.md"
nats_server = once(find_server)


def blocks(language):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", PAGE.read_text())


def from_page(language, name):
    [text], path = blocks(language), BUILD / "nats" / language / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def python(script):
    return [interpreter("nats/python"), "-uB", SOURCES / "python" / script]


@once
def nats_py_sources():
    """Returns their folder."""
    pip, folder = [interpreter("nats/python"), "-m", "pip"], BUILD / "nats" / f"nats_py-{NATS_PY_WITH_TESTS}"
    if not folder.exists():
        prepare([*pip, "download", "--no-deps", "--no-binary", "nats-py", "--dest", folder.parent, f"nats-py=={NATS_PY_WITH_TESTS}"])
        shutil.unpack_archive(f"{folder}.tar.gz", folder.parent)
    return folder


def node(script):
    return ["node", node_folder("nats/js", sources="nats/js") / script]


@once
def java():
    jars, classes = maven_folder(f"jnats-{JNATS}", SOURCES / "java", f"-Djnats.version={JNATS}"), BUILD / "nats/java"
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-d", classes, "-cp", f"{jars}/*", SOURCES / "java/Peer.java",
             from_page("java", "First.java")])
    return ["java", *LIGHT_JVM, "-cp", f"{classes}:{jars}/*"]


CLIENTS = {"go": lambda: [go_program("peer", "nats/go")], "python": lambda: python("peer.py"), "java": lambda: [*java(), "Peer"],
           "js2": lambda: [*node("peer.js"), "nats"], "js3": lambda: [*node("peer.js"), "@nats-io/transport-node"]}
FRAMEWORKS = {"faststream": lambda: python("fast_stream.py"), "nestjs": lambda: node("nest.js"), "moleculer": lambda: node("moleculer.js")}
FIRST = {"python": once(lambda: python(from_page("python", "first.py"))), "node": once(lambda: node(from_page("js", "first.mjs"))),
         "go": once(lambda: [go_program("", "nats/go", from_page("go", "first.go"))]), "java": lambda: [*java(), "First"]}
