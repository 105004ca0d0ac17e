"""Consul's sessions and transactions, for any client of consul.py."""
import base64
import json


def create(consul, **fields):
    response = consul.ask("PUT", "/v1/session/create", json.dumps(fields))
    assert response.status == 200, response.body
    return response.json()["ID"]


def destroy(consul, session):
    return consul.ask("PUT", f"/v1/session/destroy/{session}")


def renew(consul, session):
    return consul.ask("PUT", f"/v1/session/renew/{session}")


def listed(consul, what="list"):
    return [one["ID"] for one in consul.get(f"/v1/session/{what}").json()]


def pair(consul, key):
    response = consul.get(f"/v1/kv/{key}")
    return None if response.status == 404 else response.json()[0]


def step(verb, key, value=b"", **fields):
    return {"KV": {"Verb": verb, "Key": key, "Value": base64.b64encode(value).decode(), **fields}}


def txn(consul, *steps):
    return consul.ask("PUT", "/v1/txn", json.dumps(steps))
