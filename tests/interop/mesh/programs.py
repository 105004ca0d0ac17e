"""Fetches and builds the foreign programs of these tests. A peer is the start of a command, as in harness/mesh_peer.py."""
from builds import BUILD, HERE, LIGHT_JVM, go_program, interpreter, maven_folder, once, prepare, tool

GRPC_JAVA = "1.85.1"
# Each TLS context puts its key into a store in memory, with 10,000 rounds of a hash. These tests make hundreds of contexts.
CHEAP_KEY_STORE = "-Dkeystore.pkcs12.keyPbeIterationCount=1"


def python_program():
    """A Python with grpcio and xds-protos."""
    return interpreter("mesh/python")


def go_peer():
    return [go_program("go", "mesh")]


@once
def java_peer():
    libraries = maven_folder(f"grpc-xds-{GRPC_JAVA}", HERE / "mesh/java", f"-Dgrpc.version={GRPC_JAVA}")
    classes = BUILD / "mesh/java"
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-d", classes, "-cp", f"{libraries}/*", HERE / "mesh/java/Peer.java"])
    return ["java", *LIGHT_JVM, CHEAP_KEY_STORE, "-cp", f"{classes}:{libraries}/*", "Peer"]
