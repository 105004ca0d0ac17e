"""The pods' commands form clusters, by the steps of the manual. No kubelet and no container engine runs (machines.py)."""
import json
import os
import re
import unittest

import yaml

from broker import SMALL, wait_until
from certificates import make_pair
from helm.chart import CHART, HERE, LIMIT_S, ROOT
from helm.control_plane import ENFORCE, NAMESPACE, KubernetesTest
from helm.machines import ZONES, Machines

CA = "/run/secrets/tls/ca.crt"


def block(heading, language):
    """The first such block of a section of the manual."""
    text = "".join((ROOT / "docs/operate" / page).read_text() for page in ("kubernetes.md", "kubernetes-changes.md"))
    return re.search(rf"^## {heading}\n.*?^```{language}\n(.*?)^```", text, re.MULTILINE | re.DOTALL)[1]


@unittest.skipUnless(os.geteuid() == 0, "only root can start commands as the pods' user")
class ClusterTest(KubernetesTest):
    """Each class has one test, which has the API server to itself."""

    name, domain = "sluice", "cluster.local"

    def setUp(self):
        self.api.start_controllers()
        self.machines = Machines(self.api, self.domain)
        self.addCleanup(self.machines.stop)
        self.said, self.pods = self.machines.said, self.machines.pods
        self.environment["PATH"] = f"{self.machines.bin}:{self.environment['PATH']}"
        (self.scratch / "packaging").symlink_to(ROOT / "packaging")
        self.values = yaml.safe_load(block("Installing", "yaml"))
        self.values["settings"] |= SMALL

    def type(self, commands):
        (self.scratch / "values.yaml").write_text(json.dumps(self.values))
        return self.ok("bash", "-exc", commands)

    def follow(self, heading):
        return self.type(block(heading, "sh"))

    def helm(self, verb, release="sluice"):
        return self.ok("helm", verb, release, CHART, "--values=-", given=json.dumps(self.values))

    def inside(self):
        return "kubectl", "exec", "-i", f"{self.name}-0", "--"

    def sluice(self, *words, line=None):
        return self.ok(*self.inside(), "env", *([f"SLUICE_BROKER={line.strip()}"] if line else []), "sluice", *words)

    def await_nodes(self, count):
        """Returns the nodes by their pods' names."""
        self.ok("kubectl", "rollout", "status", f"statefulset/{self.name}")
        nodes = json.loads(self.sluice("cluster", "status", "--wait", "--output=json"))["nodes"]
        self.assertEqual(sorted(node["address"].split(".")[0] for node in nodes), [f"{self.name}-{nth}" for nth in range(count)])
        return {node["address"].split(".")[0]: node for node in nodes}

    def assert_has_the_record(self):
        self.assertEqual(self.sluice("consume", "orders", line=(self.scratch / "anna.line").read_text()), "hello\n")

    def call(self, scheme, service, port, path, *flags):
        """Calls a port of a service from the first pod, until that succeeds."""
        [target] = [one["targetPort"] for one in self.api.items("services")[service]["spec"]["ports"] if one["port"] == port]
        url = f"{scheme}://{service}.{NAMESPACE}.svc.{self.domain}:{target}{path}"
        return wait_until(lambda: self.attempt(*self.inside(), "curl", "--silent", "--fail", *flags, url).stdout, f"{url} answers")


class ThreeNodes(ClusterTest):
    def test_a_guarded_cluster_with_gateways_serves_a_call_and_survives_updates(self):
        self.assertIn("Any one node may die", self.follow("Installing"))
        self.assertIn("hello\n", self.follow("The first login"))
        self.assertEqual(self.ok(*self.inside(), "id", "-u"), "4150\n")
        self.refused("Read-only file system", *self.inside(), "touch", "/file")
        self.refused("login|TLS", *self.inside(), "sluice", "--broker=sluice-1.sluice", "topic", "list")

        self.values |= yaml.safe_load(block("Gateways", "yaml"))
        self.follow("Gateways")
        self.assertIn("offset", self.call("http", "sluice-gateway", 80, "/clicks", "-dcart"))
        line = re.sub(r"@[^?]+", "@sluice-client", (self.scratch / "anna.line").read_text())
        self.assertIn("cart\n", self.sluice("consume", "clicks", line=line))
        self.ok(*self.inside(), "sh", "-c", "sluice auth ca >/tmp/ca.pem")
        self.call("https", "sluice-http", 8500, "/v1/status/leader", "--cacert", "/tmp/ca.pem")
        kafka = ("security.protocol=sasl_ssl", "ssl.ca.location=/tmp/ca.pem", "sasl.mechanism=PLAIN", "sasl.username=anna",
                 "sasl.password=" + re.search(r"anna:(.*)@", line)[1])
        self.assertEqual(self.ok(*self.inside(), "kcat", "-Ce", "-bsluice-client:9092", "-torders", *(f"-X{one}" for one in kafka)), "hello\n")
        self.assertIn("sluice_cluster_node_up", self.call("http", "sluice", 4151, "/metrics"))
        self.assertEqual([(pod.starts, pod.passes("livenessProbe")) for pod in self.machines.history], [(1, True)] * 5)

        self.values["settings"]["log_levl"] = "info"
        self.helm("upgrade")
        wait_until(lambda: "log_levl" in self.machines.history[-1].log(), "the last pod names the mistake", LIMIT_S)
        self.assert_has_the_record()
        del self.values["settings"]["log_levl"]
        self.values["podSecurityContext"] = {"fsGroupChangePolicy": "Always"}  # some storage drivers ignore the policy
        self.helm("upgrade")
        self.await_nodes(3)
        self.assertEqual([pod.name for pod in self.machines.history[5:] if "gateway" not in pod.name], ["sluice-2", "sluice-2", "sluice-1", "sluice-0"])
        self.assertEqual([pod.process.returncode for pod in self.machines.history[:3]], [0] * 3)
        self.assert_has_the_record()
        self.call("http", "sluice-gateway", 80, "/clicks", "-dcart")


class OneNode(ClusterTest):
    def test_it_grows_to_three_which_survive_a_lost_volume_and_a_new_release(self):
        self.values["replicas"] = 1
        self.follow("Installing")
        self.follow("The first login")
        self.values["replicas"] = 3
        self.follow("Upgrades and settings")
        self.await_nodes(3)
        self.assert_has_the_record()

        self.type("kubectl delete pvc data-sluice-0 --wait=false; kubectl delete pod sluice-0")
        wait_until(lambda: len(self.machines.history) == 5 and self.machines.history[-1].passes("readinessProbe"), "the new pod is ready", LIMIT_S)
        self.await_nodes(3)
        self.assertRegex(self.ok("kubectl", "get", "pv"), "Released +shop/data-sluice-0")
        self.assert_has_the_record()

        self.ok("helm", "uninstall", "sluice")
        wait_until(lambda: not self.api.items("pods"), "the pods are gone", LIMIT_S)
        self.helm("install")
        self.await_nodes(3)
        self.assert_has_the_record()


class ScaledByHand(ClusterTest):
    def test_new_pods_join_a_single_node_only_after_an_upgrade(self):
        self.values["replicas"] = 1
        self.follow("Installing")
        self.follow("The first login")
        self.ok("kubectl", "scale", "statefulset/sluice", "--replicas=3")
        wait_until(lambda: sum("helm upgrade" in pod.log() for pod in self.machines.history[1:]) == 2, "both new pods refuse to start", LIMIT_S)
        self.values["replicas"] = 3
        self.follow("Upgrades and settings")
        self.await_nodes(3)
        self.assert_has_the_record()


class FiveNodes(ClusterTest):
    def test_they_know_their_zones_and_change_their_number_without_restarts(self):
        self.values["replicas"] = 5
        self.follow("Installing")
        self.follow("The first login")
        nodes, machines = self.await_nodes(5), {name: pod.spec["nodeName"] for name, pod in self.pods.items()}
        self.assertEqual({name: node["zone"] for name, node in nodes.items()}, {name: ZONES[machine] for name, machine in machines.items()})
        self.assertEqual((len(set(machines.values())), len({node["zone"] for node in nodes.values()})), (5, 3))

        self.values["storage"] = {"size": "200Gi"}
        self.follow("Volumes")
        # The last node of a zone can't be removed. With six nodes, each zone has two.
        self.values["replicas"] = 6
        self.follow("Upgrades and settings")
        self.environment["NODE"] = str(self.await_nodes(6)["sluice-5"]["id"])
        self.values["replicas"] = 5
        self.follow("Fewer nodes")
        self.await_nodes(5)
        self.assertEqual(len(self.machines.history), 6)
        self.assert_has_the_record()


class OtherValues(ClusterTest):
    domain = "corp.example"

    def test_a_long_name_another_user_own_certificates_and_outside_names(self):
        release, secret = "x" * 53, "s" * 32
        [self.name] = [name for kind, name in self.render(release=release) if kind == "StatefulSet"]
        make_pair(self.scratch, "own", f"DNS:*.sluice.example,DNS:*.{NAMESPACE}.svc.{self.domain}")
        self.type(f"kubectl create secret generic admin --from-literal=admin=anna:{secret}\n"
                  "kubectl create secret generic own --from-file=tls.crt=own.pem --from-file=tls.key=own.key --from-file=ca.crt=own.pem")
        self.values |= {"clusterDomain": self.domain, "ipv6": True, "external": {"domain": "sluice.example"}, "tls": {"existingSecret": "own"},
                        "auth": {"firstAdmin": {"existingSecret": "admin"}}, "zoneFieldPath": "metadata.labels['missing']",
                        "podSecurityContext": {"runAsUser": 50000, "runAsGroup": 0, "fsGroup": 50000},
                        "gateway": {"enabled": True, "otlp": True, "registry": {"enabled": True},
                                    "login": {"existingSecret": "front"}, "tls": {"existingSecret": "own"}}}
        self.type("\n".join(re.findall(r"^  \S.*", self.helm("install", release), re.MULTILINE)).replace(" > front", f" --ca-file {CA} > front"))
        self.await_nodes(3)
        self.assertIn(f"{self.name}-0.sluice.example:4150", (self.scratch / "front.line").read_text())
        self.ok("kubectl", "rollout", "status", f"deployment/{self.name}-gateway")
        self.assertEqual(self.ok("kubectl", "exec", self.machines.history[-1].name, "--", "ls", "/run/secrets/tls"), "ca.crt\n")

        anna = f"sluice://anna:{secret}@{self.name}-1.sluice.example?ca=file:{CA}"
        self.sluice("auth", "allow", "front", "--produce=clicks", line=anna)
        key = re.search(r"acme:(.*)@", self.sluice("auth", "user", "add", "acme", line=anna))[1]
        self.sluice("gateway", "route", "add", "clicks", "/clicks", "--publish=clicks", "--allow=acme", line=anna)
        caller = ("--cacert", CA, "--oauth2-bearer", key)
        self.assertIn("offset", self.call("https", f"{self.name}-gateway", 443, "/clicks", *caller, "-dcart"))
        self.call("https", f"{self.name}-otlp", 4318, "/v1/logs", *caller, "--json", "{}")
        self.assertIn("repositories", self.call("https", f"{self.name}-registry", 5000, "/v2/_catalog", *caller))


class LongName(ClusterTest):
    def test_the_own_ca_signs_it_and_the_notes_work_as_typed(self):
        self.name = "sluice".ljust(52, "x")
        self.values |= {"replicas": 1, "clusterDomain": self.domain}
        printed = self.type("\n".join(re.findall(r"^  \S.*", self.helm("install", self.name), re.MULTILINE)))
        self.sluice("produce", "orders", "hello", "--create", line=re.search(r"sluice://\S+", printed)[0])


class PlainYaml(ClusterTest):
    def test_the_chart_takes_over_its_pods_and_data(self):
        self.ok("kubectl", "label", "namespace", NAMESPACE, f"{ENFORCE}-")
        self.type(block("Installing", "sh").splitlines()[0])
        self.ok("kubectl", "apply", "--filename", HERE / "plain.yaml")
        self.ok("kubectl", "rollout", "status", "statefulset/sluice")
        self.sluice("cluster", "status", "--wait")
        self.sluice("produce", "orders", "hello", "--create")
        self.values |= yaml.safe_load(block("From plain YAML", "yaml"))
        self.follow("From plain YAML")
        self.await_nodes(3)
        self.assertEqual([pod.name for pod in self.machines.history[3:]], ["sluice-2", "sluice-1", "sluice-0"])
        self.assertEqual(self.sluice("consume", "orders", line="sluice-client"), "hello\n")
        self.values["gateway"] = {"enabled": True}
        self.helm("upgrade")
        self.ok("kubectl", "rollout", "status", "deployment/sluice-gateway")
