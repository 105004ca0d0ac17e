"""The clients in the trial of logins and rights: how each is built, and the settings of those that read a file."""
import functools
import typing

from access_site import TOKEN_URL
from builds import BUILD, HERE, LIGHT_JVM, go_program, interpreter, jars, newest_librdkafka, node_folder, prepare, tool

SECRETS = ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")
MECHANISMS = (*SECRETS, "OAUTHBEARER")
DEBIAN_PYTHON = "/usr/bin/python3"
JAVA_SECURITY = "org.apache.kafka.common.security"


class Login(typing.NamedTuple):
    """An empty mechanism means no login, and an empty CA means plaintext."""
    address: str
    mechanism: str
    name: str
    secret: str
    ca: str

    def protocol(self):
        return ("SASL_" if self.mechanism else "") + ("SSL" if self.ca else "PLAINTEXT")


def librdkafka_settings(login):
    settings = {"bootstrap.servers": login.address, "security.protocol": login.protocol(),
                "ssl.ca.location": login.ca, "sasl.mechanism": login.mechanism}
    if login.mechanism == "OAUTHBEARER":
        return settings | {"sasl.oauthbearer.method": "oidc", "sasl.oauthbearer.token.endpoint.url": TOKEN_URL,
                           "sasl.oauthbearer.client.id": login.name, "sasl.oauthbearer.client.secret": login.secret,
                           "https.ca.location": login.ca}
    return settings | ({"sasl.username": login.name, "sasl.password": login.secret} if login.mechanism else {})


def java_settings(login):
    settings = {"bootstrap.servers": login.address, "security.protocol": login.protocol(),
                "ssl.truststore.type": login.ca and "PEM", "ssl.truststore.location": login.ca,
                "sasl.mechanism": login.mechanism}
    if login.mechanism == "OAUTHBEARER":
        return settings | {
            "sasl.oauthbearer.token.endpoint.url": TOKEN_URL,
            "sasl.login.callback.handler.class": f"{JAVA_SECURITY}.oauthbearer.OAuthBearerLoginCallbackHandler",
            "sasl.jaas.config": f'{JAVA_SECURITY}.oauthbearer.OAuthBearerLoginModule required \\\n'
                                f'  clientId="{login.name}" clientSecret="{login.secret}" \\\n'
                                f'  ssl.truststore.type="PEM" ssl.truststore.location="{login.ca}";'}
    module = "plain.PlainLoginModule" if login.mechanism == "PLAIN" else "scram.ScramLoginModule"
    jaas = f'{JAVA_SECURITY}.{module} required \\\n  username="{login.name}" password="{login.secret}";'
    return settings | {"sasl.jaas.config": login.mechanism and jaas}


def java_2_settings(login):
    own = {"sasl.oauthbearer.token.endpoint.url": "", "sasl.login.callback.handler.class": "Tokens",
           "sasl.jaas.config": f"{JAVA_SECURITY}.oauthbearer.OAuthBearerLoginModule required;"}
    return java_settings(login) | (own if login.mechanism == "OAUTHBEARER" else {})


def properties(settings):
    return "".join(f"{name}={value}\n" for name, value in settings.items() if value)


@functools.cache
def c():
    program = BUILD / "c" / "access"
    program.parent.mkdir(parents=True, exist_ok=True)
    prepare([tool("cc", "a C compiler"), "-O1", "-Wall", "-Wextra", "-Werror", HERE / "c" / "access.c", "-lrdkafka",
             "-o", program])
    return [program]


def newest_c():
    library = newest_librdkafka()
    link = BUILD / "c" / "newest" / "librdkafka.so.1"
    link.parent.mkdir(parents=True, exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(library)
    return ["env", f"LD_LIBRARY_PATH={link.parent}:{library.parent}", *c()]


def kcat():
    tool("kcat", "kcat")
    return [DEBIAN_PYTHON, "-B", HERE / "c" / "access_kcat.py"]


def java(version):
    classes = BUILD / "java" / f"access-{version}"
    path = f"{jars(version)}:{jars('2.21.2', 'jose4j-and-jackson', 'java/access')}"
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-d", classes, "-cp", path,
             *(HERE / "java" / "access").glob("*.java")])
    return ["java", *LIGHT_JVM, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={TOKEN_URL}", "-cp", f"{classes}:{path}", "Access"]


def go(client):
    return [go_program(f"access/{client}")]


def js(client):
    folder = node_folder("js-kafkajs", only="kafkajs") if client == "kafkajs" else node_folder("js")
    return ["node", folder / "access.js", client]


def python(client, debian=False):
    return [DEBIAN_PYTHON if debian else interpreter("python"), "-B", HERE / "python" / "access.py", client]


class Client(typing.NamedTuple):
    title: str
    build: typing.Callable  # returns the command
    settings: typing.Callable = lambda login: {}
    mechanisms: tuple = MECHANISMS
    in_ci: bool = False


CLIENTS = [
    Client("librdkafka 2.0.2", c, librdkafka_settings, SECRETS),
    Client("librdkafka 2.16.0", newest_c, librdkafka_settings, in_ci=True),
    Client("kcat 1.7.1", kcat, librdkafka_settings, SECRETS),
    Client("Java 2.8.2", lambda: java("2.8.2"), java_2_settings),
    Client("Java 3.9.2", lambda: java("3.9.2"), java_settings),
    Client("Java 4.3.1", lambda: java("4.3.1"), java_settings, in_ci=True),
    Client("franz-go 1.22.2", lambda: go("franz")),
    Client("Sarama 1.61.1", lambda: go("sarama"), in_ci=True),
    Client("kafka-go 0.4.51", lambda: go("segmentio"), mechanisms=SECRETS),
    Client("confluent-kafka 1.7.0", lambda: python("confluent-debian", debian=True), librdkafka_settings),
    Client("confluent-kafka 2.16.1", lambda: python("confluent"), librdkafka_settings),
    Client("kafka-python 2.0.2", lambda: python("python", debian=True)),
    Client("kafka-python 3.0.12", lambda: python("python")),
    Client("aiokafka 0.14.0", lambda: python("aio"), in_ci=True),
    Client("KafkaJS 2.2.4", lambda: js("kafkajs"), in_ci=True),
    Client("@platformatic/kafka 2.12.1", lambda: js("platformatic")),
]
