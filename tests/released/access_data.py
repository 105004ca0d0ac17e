"""The users, rules and signing key in the data of a release: how they are made, and what an administrator sees of them.

The secrets are made up from the users' names, and protect nothing.
"""
import base64
import json
import os
import pathlib
import subprocess
import urllib.request

import clients


def secret_of(name):
    return f"{name}-has-this-secret-in-the-test-data-only"


def sluice(broker, *words, user=None, given=""):
    """Runs the command line to its end. Without `user` it uses the admin socket, and with the user "" it has no login."""
    login = f"sluice://{user}:{secret_of(user)}@" if user else ""
    address = str(broker.data) if user is None else f"{login}127.0.0.1:{broker.native_port}"
    return subprocess.run([pathlib.Path(os.environ["SLUICED"]).with_name("sluice"), *words], input=given, capture_output=True, text=True,
                          env=os.environ | {"SLUICE_BROKER": address, "XDG_CONFIG_HOME": str(broker.directory)}, timeout=clients.LIMIT_S)


def auth(broker, *words, **options):
    """Returns the output of a verb of `sluice auth` that must succeed."""
    done = sluice(broker, "auth", *words, **options)
    if done.returncode != 0:
        raise AssertionError(f"sluice auth {' '.join(words)}: {done.stderr}")
    return done.stdout


def fill_access(broker):
    """Makes users, one disabled and one removed, a role, allows, a deny, a limit and a signing key. Guards the directory."""
    for name, *rights in (["anna", "--admin"], ["shop", "--produce", "empty", "--own", "shop.>"], ["billing"], ["web"],
                          ["paused", "--admin"], ["gone", "--admin"]):
        file = broker.directory / "secret"
        file.write_text(secret_of(name))
        auth(broker, "user", "add", name, "--secret-file", file.as_posix(), *rights)
    for words in (["role", "add", "readers", "billing", "web"], ["allow", "Role:readers", "--consume", "cut"], ["deny", "web", "--consume", "cut"],
                  ["limit", "shop", "--produce", "10MiB", "--fetch", "50MiB"], ["user", "disable", "paused"], ["user", "remove", "gone", "--yes"],
                  ["require", "login", "--yes"], ["require", "tls", "--yes"]):
        auth(broker, *words)
    return signer_of(broker, "billing")


def signer_of(broker, user):
    """Gets a token, and returns the id and the public part of the key that has signed it."""
    header = json.loads(base64.urlsafe_b64decode(auth(broker, "token", user=user).split(".")[0] + "=="))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{broker.http_address}/oauth2/jwks.json", timeout=clients.LIMIT_S) as response:
        return next(key for key in json.load(response)["keys"] if key["kid"] == header["kid"])


def observe_access(broker):
    def listed(*words):
        return json.loads(auth(broker, *words, "--output", "json"))

    status = listed("status")
    return {"users": listed("user", "list"), "roles": listed("role", "list"), "rules": listed("list"), "limits": listed("limit"),
            "policy": {name: status[name] for name in ("requires_login", "requires_tls")}}
