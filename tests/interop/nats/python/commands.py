"""Reads the commands of peers.py, and calls the method of each verb."""
import asyncio
import sys

SERVERS, USER, SECRET = sys.argv[1].split(","), sys.argv[2] or None, sys.argv[3] or None
LIMIT_S = 5


async def obey(peer):
    while line := await asyncio.to_thread(sys.stdin.readline):
        verb, subject, body = line.rstrip("\n").split(" ")
        try:
            print("=", await getattr(peer, verb)(subject, body) or "ok")
        except Exception as error:
            print("= failed", repr(error))
