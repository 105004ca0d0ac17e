"""The pinned programs, and the base of the chart's tests. No command reads the caller's kubeconfig."""
import os
import pathlib
import re
import shutil
import subprocess
import unittest

import yaml

from broker import scratch_directory
from builds import conda_folder

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
CHART = ROOT / "packaging/helm/sluice"
IMAGE = "--set=image.repository=registry.example/sluice"
EVERYTHING = f"--values={HERE / 'everything.yaml'}"
ARCHIVE = "--set=archive.url=s3://acme/sluice,archive.key.existingSecret=archive"
LIMIT_S = 150


def helm_4():
    return conda_folder("kubernetes-helm", "4.2.0") / "bin"


def helm_3():
    return conda_folder("kubernetes-helm", "3.19.0") / "bin"


def etcd():
    return conda_folder("etcd", "3.4.16") / "bin"


def kubernetes():
    return conda_folder("kubernetes-server", "1.34.3") / "bin"


def kubectl():
    return conda_folder("kubernetes-client", "1.34.3") / "bin"


def programs():
    return pathlib.Path(os.environ["SLUICED"]).parent


def image_says(instruction):
    return re.search(rf"^{instruction} (.*)", (ROOT / "packaging/Containerfile").read_text(), re.MULTILINE)[1]


def expand(word, variables):
    """Replaces $(NAME) and $$, as Kubernetes does in a container's command."""
    return re.sub(r"\$\$|\$\((\w+)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", word)


class ChartTest(unittest.TestCase):
    needs = (helm_4,)

    @classmethod
    def setUpClass(cls):
        cls.scratch = scratch_directory()
        if not os.environ.get("SLUICE_KEEP_FILES"):
            cls.addClassCleanup(shutil.rmtree, cls.scratch, ignore_errors=True)
        path = ":".join([*(str(need()) for need in cls.needs), os.environ["PATH"]])
        cls.environment = os.environ | {"PATH": path, "KUBECONFIG": str(cls.scratch / "kubeconfig")}

    def attempt(self, *words, given=""):
        return subprocess.run(words, input=given, env=self.environment, cwd=self.scratch, capture_output=True, text=True, timeout=LIMIT_S)

    def ok(self, *words, given=""):
        done = self.attempt(*words, given=given)
        self.assertEqual(done.returncode, 0, f"{words}\n{done.stdout[-2000:]}{done.stderr}")
        return done.stdout

    def refused(self, pattern, *words, given=""):
        done = self.attempt(*words, given=given)
        self.assertNotEqual(done.returncode, 0, words)
        self.assertRegex(done.stderr, pattern)

    def render(self, *flags, release="sluice", values=""):
        """Returns {(kind, name): object}."""
        text = self.ok("helm", "template", release, CHART, IMAGE, *flags, "--values=-", given=values)
        return {(one["kind"], one["metadata"]["name"]): one for one in yaml.load_all(text, yaml.CSafeLoader) if one}
