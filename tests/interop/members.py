"""A member of a consumer group for each client library. group_trial.py says what a member does.

$FETCH_BYTES limits the bytes that a member fetches from a partition at once.
"""
import os
import typing

from builds import BUILD, HERE, conda_folder, go_program, interpreter, java_program, node_folder, prepare, tool


def c_member(version, protocol):
    """Debian's librdkafka and a current one have the same interface."""
    program, environment = BUILD / "c" / "member", []
    program.parent.mkdir(parents=True, exist_ok=True)
    prepare([tool("cc", "a C compiler"), "-O1", "-Wall", "-Wextra", "-Werror", HERE / "c" / "member.c", "-lrdkafka", "-o", program])
    if version != "debian":
        environment = ["env", f"LD_LIBRARY_PATH={conda_folder('librdkafka', version)}/lib"]
    settings = ["session.timeout.ms=6000", "heartbeat.interval.ms=500"] if protocol == "classic" else ["group.protocol=consumer"]
    return lambda address, group, topic: [*environment, program, address, group, topic, *settings]


def java_member(version, protocol):
    program = java_program(version, "warn")
    return lambda address, group, topic: [*program, address, "member", protocol, group, topic]


def go_member(client):
    if client == "sarama":
        program = go_program("sarama_member")
        return lambda address, group, topic: [program, address, group, topic]
    program = go_program()
    return lambda address, group, topic: [program, address, "member", client, group, topic]


def js_member(client):
    if client == "confluent":
        folder = node_folder("js-confluent", "confluent/package.json", flag="--build-from-source", npm_config_nodedir="/usr",
                             CKJS_LINKING="dynamic")
    elif client == "kafkajs":
        folder = node_folder("js-kafkajs", only="kafkajs")  # it has no dependencies, so CI installs nothing that is not pinned
    else:
        folder = node_folder("js")
    return lambda address, group, topic: ["node", folder / "member.js", address, client, group, topic]


def python_member(client):
    program = [interpreter("python"), HERE / "python" / "member.py"]
    return lambda address, group, topic: [*program, address, client, group, topic]


def rust_member(package):
    """The current crate compiles its own librdkafka. -O0 keeps that short."""
    folder = BUILD / package
    prepare([tool("cargo", "Rust"), "build", "-q", "--locked", "--target-dir", folder], cwd=HERE / package,
            env=os.environ | {"CFLAGS": "-O0 -g0", "CARGO_PROFILE_DEV_DEBUG": "0"})
    return lambda address, group, topic: [folder / "debug" / "interop", address, group, topic]


BUILDERS = {"c": c_member, "java": java_member, "go": go_member, "js": js_member, "python": python_member, "rust": rust_member}


class Client(typing.NamedTuple):
    title: str
    language: str
    variant: tuple = ()  # the arguments of the language's builder
    exact: bool = False  # its member commits before it gives up a partition
    in_ci: bool = False

    def build(self):
        """Returns a function of the address, the group and the topic, which gives a member's command."""
        return BUILDERS[self.language](*self.variant)


CLIENTS = [
    Client("librdkafka 2.0.2", "c", ("debian", "classic"), exact=True, in_ci=True),
    Client("librdkafka 2.14", "c", ("2.14", "classic"), exact=True),
    Client("librdkafka 2.14, new protocol", "c", ("2.14", "consumer")),
    Client("Java 2.8.2", "java", ("2.8.2", "classic"), exact=True),
    Client("Java 3.9.2", "java", ("3.9.2", "classic"), exact=True),
    Client("Java 4.3.1", "java", ("4.3.1", "classic"), exact=True),
    Client("Java 4.3.1, new protocol", "java", ("4.3.1", "consumer"), exact=True, in_ci=True),
    Client("franz-go", "go", ("franz",)),
    Client("franz-go, new protocol", "go", ("franz-new",)),
    Client("Sarama", "go", ("sarama",), exact=True, in_ci=True),
    Client("kafka-go", "go", ("segmentio",)),
    Client("KafkaJS", "js", ("kafkajs",), in_ci=True),
    Client("@platformatic/kafka", "js", ("platformatic",)),
    Client("@confluentinc/kafka-javascript", "js", ("confluent",)),
    Client("confluent-kafka", "python", ("confluent",)),
    Client("confluent-kafka, new protocol", "python", ("confluent-new",)),
    Client("kafka-python", "python", ("python",)),
    Client("aiokafka", "python", ("aio",), exact=True, in_ci=True),
    Client("rust-rdkafka", "rust", ("rust",), exact=True),
    Client("rust-rdkafka 0.33.2", "rust", ("rust/debian",), exact=True, in_ci=True),
]
