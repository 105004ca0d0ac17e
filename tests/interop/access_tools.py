"""Kafka 4.3.1's tools against a guarded broker, from another host: they and `sluice auth` write the same rows."""
import re
import subprocess

from access_clients import Login, java_settings, properties
from access_site import ADDRESS, LIMIT_S
from builds import LIGHT_JVM, jars

PACKAGE = "org.apache.kafka.tools."
ACLS, CONFIGS = PACKAGE + "AclCommand", "kafka.admin.ConfigCommand"
PRODUCER, CONSUMER = PACKAGE + "ConsoleProducer", PACKAGE + "consumer.ConsoleConsumer"


def build():
    """Returns the class path. kafka-configs is in the broker's artifact."""
    return f"{jars('4.3.1', 'kafka-tools')}:{jars('4.3.1', 'kafka_2.13')}"


def same(found, expected):
    if found != expected:
        raise AssertionError(f"expected {expected!r}, found {found!r}")


def says(said, *parts):
    for part in parts:
        if part not in said:
            raise AssertionError(f"'{part}' is not in: {said[-2000:]}")


class Tools:
    """The tools log in as the administrator anna, unless a call names the settings of another user."""

    def __init__(self, site, class_path):
        self.site, self.class_path, self.auth = site, class_path, site.auth
        self.anna = self.settings("anna", site.secret("add", "anna", "--admin"))

    def file(self, name, text):
        path = self.site.directory / f"{name}.properties"
        path.write_text(text)
        return path

    def settings(self, name, secret, mechanism="SCRAM-SHA-512"):
        return self.file(name, properties(java_settings(Login(ADDRESS, mechanism, name, secret, str(self.site.ca)))))

    def remote(self, *command, given="", fails=False):
        done = subprocess.run([*self.site.remote, *command], input=given, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=LIMIT_S)
        if fails is not None and (done.returncode != 0) != fails:
            raise AssertionError(f"{command[-8:]} ended with {done.returncode}: {done.stdout[-2000:]}")
        return done.stdout

    def run(self, tool, words, user=None, **options):
        """`fails=None` accepts every exit status."""
        return self.remote("java", *LIGHT_JVM, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", self.class_path,
                           tool, "--bootstrap-server", ADDRESS, "--command-config", user or self.anna, *words.split(),
                           **options)

    def acls(self, words=""):
        """What kafka-acls lists, as a set of 'PRINCIPAL PERMISSION OPERATION TYPE PATTERN NAME'."""
        found = set()
        for line in self.run(ACLS, f"--list {words}").splitlines():
            if match := re.search(r"resourceType=(\w+), name=(\S+), patternType=(\w+)", line):
                resource = f"{match[1]} {match[3]} {match[2]}"
            elif match := re.search(r"principal=(\S+), host=\*, operation=(\w+), permissionType=(\w+)", line):
                found.add(f"{match[1]} {match[3]} {match[2]} {resource}")
        return found

    def shown(self, *words):
        """What `sluice auth` shows of a user, without the user's name and the widths of columns."""
        return sorted(" ".join(line.replace(words[-1], "WHO").split()) for line in self.auth(*words).splitlines())


def rules_of_sluice(tools):
    """kafka-acls lists and removes what `sluice auth` wrote."""
    tools.auth("user", "add", "shop", "--produce", "payments", "--own", "shop.>")
    tools.auth("user", "add", "billing", "--consume", "payments", "--serve", "invoices")
    tools.auth("deny", "shop", "--consume", "shop.audit")
    tools.auth("role", "add", "readers", "billing")
    tools.auth("allow", "Role:readers", "--consume", "news", "--group", "press")
    shop = {"User:shop ALLOW WRITE TOPIC LITERAL payments", "User:shop ALLOW CREATE TOPIC LITERAL payments",
            "User:shop ALLOW ALL GROUP LITERAL shop", "User:shop DENY READ TOPIC LITERAL shop.audit",
            *(f"User:shop ALLOW ALL {kind} PREFIXED shop." for kind in ("TOPIC", "GROUP", "TRANSACTIONAL_ID"))}
    billing = {"User:billing ALLOW READ TOPIC LITERAL payments", "User:billing ALLOW READ GROUP LITERAL billing"}
    readers = {"Role:readers ALLOW READ TOPIC LITERAL news", "Role:readers ALLOW READ GROUP LITERAL press"}
    same(tools.acls(), shop | billing | readers)
    same(tools.acls("--principal User:billing"), billing)
    same(tools.acls("--topic shop.audit --resource-pattern-type match"),
         {"User:shop ALLOW ALL TOPIC PREFIXED shop.", "User:shop DENY READ TOPIC LITERAL shop.audit"})
    says(tools.auth("list", "billing"), "payments")
    tools.run(ACLS, "--remove --force --topic payments")
    left = tools.auth("list", "billing")
    same(("payments" in left, "invoices" in left), (False, True))


def rules_of_kafka(tools):
    """`sluice auth` lists and removes what kafka-acls wrote. The same rule from both is one rule."""
    tools.auth("user", "add", "first")
    tools.auth("user", "add", "second")
    nothing = tools.shown("list", "first")
    rights = [("allow", "--consume", "payments", "--group", "books"), ("allow", "--produce", "shop.>"),
              ("deny", "--consume", "audit")]
    for verb, *words in rights:
        tools.auth(verb, "second", *words)
    both = "--{0}-principal User:first --{0}-principal User:second"
    tools.run(ACLS, f"--add {both.format('allow')} --operation Read --topic payments --group books")
    tools.run(ACLS, f"--add {both.format('allow')} --operation Write --operation Create --topic shop. "
                    "--resource-pattern-type prefixed")
    tools.run(ACLS, f"--add {both.format('deny')} --operation Read --topic audit")
    says(tools.auth("list", "first"), "payments", "books", "shop.>", "audit")
    same(tools.shown("list", "first"), tools.shown("list", "second"))
    for _, *words in rights:
        tools.auth("forget", "first", *words)
    same(tools.shown("list", "first"), nothing)
    left = tools.acls()
    same((len(left), {rule.split()[0] for rule in left}), (5, {"User:second"}))
    says(tools.run(ACLS, "--add --allow-principal User:first --allow-host 192.0.2.2 --operation Read --topic payments",
                   fails=True), "host")
    user = tools.settings("third", tools.site.secret("add", "third"))
    says(tools.run(ACLS, "--list", user, fails=True), "ClusterAuthorizationException")


def users(tools):
    """A password that kafka-configs sets makes a user, and kafka-configs describes the users of `sluice auth`."""
    carl = "--entity-type users --entity-name carl"
    tools.run(CONFIGS, f"{carl} --alter --add-config SCRAM-SHA-256=[iterations=8192,password=open-sesame]")
    says(tools.auth("user", "list"), "carl")
    says(tools.run(CONFIGS, "--entity-type users --describe"), "'carl' are SCRAM-SHA-256=iterations=8192\n",
         "'anna' are SCRAM-SHA-256=iterations=4096, SCRAM-SHA-512=iterations=4096")
    tools.site.sluice("topic", "create", "notes")
    tools.run(ACLS, "--add --allow-principal User:carl --producer --consumer --topic notes --group carl")
    user = tools.settings("carl", "open-sesame", "SCRAM-SHA-256")
    tools.run(PRODUCER, "--topic notes --sync", user, given="hello\n")
    read = "--topic notes --group carl --from-beginning --max-messages 1"
    says(tools.run(CONSUMER, read, user), "hello\n")
    says(tools.run(CONFIGS, f"{carl} --alter --add-config SCRAM-SHA-512=[iterations=20000,password=x]", fails=True),
         "UnacceptableCredentialException")
    tools.run(CONFIGS, f"{carl} --alter --delete-config SCRAM-SHA-256")
    says(tools.run(CONSUMER, read, user, fails=None), "SaslAuthenticationException")


def quotas(tools):
    for name in ("first", "second"):
        tools.auth("user", "add", name)

    def limits(name):
        return [line for line in tools.shown("user", "show", name) if "MiB" in line]
    tools.auth("limit", "first", "--produce", "1MiB", "--fetch", "5MiB")
    says(tools.run(CONFIGS, "--entity-type users --entity-name first --describe"),
         "producer_byte_rate=1048576.0", "consumer_byte_rate=5242880.0")
    second = "--entity-type users --entity-name second --alter"
    tools.run(CONFIGS, f"{second} --add-config producer_byte_rate=1048576,consumer_byte_rate=5242880")
    same(bool(limits("second")), True)
    same(limits("second"), limits("first"))
    tools.run(CONFIGS, f"{second} --delete-config producer_byte_rate,consumer_byte_rate")
    same(limits("second"), [])
    tools.run(CONFIGS, "--entity-type users --entity-default --alter --add-config producer_byte_rate=2097152")
    says(tools.run(CONFIGS, "--entity-type users --entity-default --describe"), "producer_byte_rate=2097152.0")
    says(tools.run(CONFIGS, f"{second} --add-config request_percentage=50", fails=True), "request_percentage")


def console(tools):
    """The settings that `sluice auth user add --format` prints work as they are. Only billing reads payments."""
    def printed(name, form, *options):
        return tools.file(name, tools.auth("user", "add", name, *options, "--format", form))
    shop = printed("shop", "java", "--produce", "payments")
    billing = printed("billing", "java", "--consume", "payments")
    read = "--topic payments --from-beginning --max-messages 2"
    tools.run(PRODUCER, "--topic payments --sync", shop, given="one\ntwo\n")
    says(tools.run(CONSUMER, read, billing), "one\ntwo\n")
    stray = tools.file("stray", billing.read_text().replace("group.id=billing", "group.id=other"))
    says(tools.run(CONSUMER, read, stray, fails=None), "GroupAuthorizationException")
    says(tools.run(PRODUCER, "--topic payments --sync", billing, given="three\n", fails=None), "AuthorizationException")
    tools.auth("allow", "shop", "--consume", "other")
    says(tools.run(CONSUMER, f"{read} --group shop", shop, fails=None), "TopicAuthorizationException")
    audit = printed("audit", "librdkafka", "--consume", "payments", "--ca-file", tools.site.directory / "audit.pem")
    same(tools.remote("kcat", "-q", "-F", audit, "-C", "-e", "-t", "payments"), "one\ntwo\n")


CHECKS = [rules_of_sluice, rules_of_kafka, users, quotas, console]
