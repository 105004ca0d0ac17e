"""Kafka's Java client and librdkafka log in from another host with the tokens and certificates of outside issuers."""
import contextlib
import json
import subprocess
import time

from access_clients import CLIENTS, DEBIAN_PYTHON, Login
from access_programs import Program
from access_site import ADDRESS, LIMIT_S, TOKEN_LIFETIME_S, TOKEN_URL
from access_tools import same
from broker import wait_until
from builds import HERE
from issuer import Authority

TITLES = {"java": "Java 4.3.1", "librdkafka": "librdkafka 2.16.0"}


@contextlib.contextmanager
def running(site, name, mechanism, settings, token_url=TOKEN_URL):
    """A program that has consumed its first record. Its topic and its group have its name."""
    usual = next(client for client in CLIENTS if client.title == TITLES[name])
    client = usual._replace(settings=lambda login: usual.settings(login) | settings)
    command = [str(word).replace(TOKEN_URL, token_url) for word in client.build()]
    site.sluice("topic", "create", name)
    program = Program(site, client, command, Login(ADDRESS, mechanism, name, "unused", str(site.ca)),
                      roles="produce consume", topic=name, group=name, patience_s=LIMIT_S)
    try:
        await_records(program)
        yield program
    except AssertionError as error:
        raise AssertionError(f"{error}\n{program.said()}") from error
    finally:
        program.end()


def await_records(program, after=0):
    wait_until(lambda: time.monotonic() > after, "the end of the first tokens", LIMIT_S)
    before = len(program.acknowledged)
    wait_until(lambda: len(program.consumed) > before + 1 or program.errors, "new records", LIMIT_S)
    same(program.errors, [])


def connections(site, principal):
    return {one["id"] for one in json.loads(site.sluice("client", "list", "--output", "json")) if one["principal"] == principal}


def outside_tokens(tools):
    """The issuer is on the clients' host, so the broker gets its keys as a file."""
    site, endpoint = tools.site, HERE / "python" / "token_endpoint.py"
    with contextlib.ExitStack() as stack:
        issuer = stack.enter_context(subprocess.Popen([*site.remote, DEBIAN_PYTHON, "-B", endpoint, str(TOKEN_LIFETIME_S)],
                                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        url, keys = issuer.stdout.readline().strip(), tools.file("keys", issuer.stdout.readline())
        site.auth("issuer", "add", "corp", url, "--keys", keys, "--audience", "sluice", "--logins", "--role", "groups:platform=ops")
        site.auth("allow", "Role:ops", "--own", ">")
        programs = {name: stack.enter_context(running(site, name, "OAUTHBEARER", {"sasl.oauthbearer.token.endpoint.url": url}, url))
                    for name in TITLES}
        first = {name: connections(site, f"User:corp:{name}") for name in programs}
        expired = time.monotonic() + TOKEN_LIFETIME_S + 2
        for name, program in programs.items():
            await_records(program, expired)
            same(bool(first[name] & connections(site, f"User:corp:{name}")), True)
        issued = json.loads(issuer.communicate()[0])
        # Java's producer and consumer share a token, and those of librdkafka have one each.
        same((issued["java"] > 1, issued["librdkafka"] > 2), (True, True))


def client_certificates(tools):
    site, authority = tools.site, Authority(tools.site.directory)
    site.auth("issuer", "add", "pki", "--ca", authority.path, "--name", "dn", "--logins")
    site.auth("allow", "User:pki:CN=billing,O=Corp", "--own", ">")
    chain, key = authority.issue("CN=billing,O=Corp")
    both = authority.write(key.read_bytes() + chain.read_bytes(), "pem")
    for name, settings in (("java", {"ssl.keystore.type": "PEM", "ssl.keystore.location": both}),
                           ("librdkafka", {"ssl.certificate.location": chain, "ssl.key.location": key})):
        with running(site, name, "", settings):
            same(bool(connections(site, "User:pki:CN=billing,O=Corp")), True)
    with_scram = tools.acls()  # this client has no certificate
    same({rule.split()[0] for rule in with_scram}, {"User:pki:CN=billing,O=Corp"})


CHECKS = [outside_tokens, client_certificates]
