"""The common words of the tests of the mesh's agent, and a test case with a stand-in for Envoy."""
import os
import pathlib
import re
import sys

import envoy_stand_in
from meshes import MeshTest

OFTEN = "--check-every 0.3"
SLEEP = ["sleep", "600"]


def says(agent, text):
    return agent.until(lambda: text in agent.log(), f"says '{text}'")


def becomes(agent, state):
    return agent.until(lambda: agent.test.states(agent.service).get(agent.id) == state, f"is {state}")


def recipes(language):
    page = pathlib.Path(__file__).resolve().parents[3] / "docs/develop/mesh.md"
    return re.findall(rf"^```{language}\n(.*?)^```", page.read_text(), re.MULTILINE | re.DOTALL)


class AgentTest(MeshTest):
    """`shop` may call `pay`, and may serve nothing."""

    def setUp(self):
        super().setUp()
        self.user("pay --serve pay")
        self.user("shop --call pay")

    def policy(self):
        return self.local("service policy pay --output json").json()

    def refuses(self, words, *parts, status=1, user="pay", **environment):
        self.refused("service", "run", *words.split(), status=status, says=parts, SLUICE_BROKER=self.lines[user], **environment)


class StandInTest(AgentTest):
    """`self.envoy` is the directory that steers the stand-in."""

    def setUp(self):
        super().setUp()
        self.envoy = self.scratch / "envoy"
        self.envoy.mkdir()
        (self.envoy / "envoy").write_text(f'#!/bin/sh\ncd "{self.envoy}" && exec "{sys.executable}" -BS "{envoy_stand_in.__file__}" "$@"\n')
        (self.envoy / "envoy").chmod(0o755)
        (self.envoy / "asked").touch()

    def environment(self, **more):
        return super().environment(**{"PATH": f"{self.scratch}/envoy:{os.environ['PATH']}"} | more)

    def behind_envoy(self, port, flags="", command=(), host="127.0.0.1"):
        outer = self.free_port()
        return self.agent("pay", "envoy", f"--host {host} --port {port} --mesh-port {outer} {OFTEN} {flags}", command, port=port,
                          STAND_IN_HOST=host, STAND_IN_PORT=str(outer))

    def envoy_pid(self):
        return int((self.envoy / "pid").read_text())

    def await_questions(self, agent, path):
        """The agent has then seen Envoy's present state several times."""
        before = (self.envoy / "asked").read_text().count(path)
        agent.until(lambda: (self.envoy / "asked").read_text().count(path) >= before + 4, f"asks for {path}")
