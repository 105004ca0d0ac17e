"""Helm installs and upgrades the chart on a real API server, in a namespace that enforces `restricted`."""
import copy

import yaml

from helm.chart import ARCHIVE, CHART, EVERYTHING, HERE, IMAGE, etcd, helm_3, kubectl, kubernetes
from helm.control_plane import KubernetesTest


class Admission(KubernetesTest):
    def offer_pod(self, workload):
        """The profile refuses only pods, and never their templates. So this makes the pod that a controller would make."""
        pod, name = copy.deepcopy(workload["spec"]["template"]), workload["metadata"]["name"]
        pod["metadata"]["name"] = f"{name}-63"
        if claims := workload["spec"].get("volumeClaimTemplates"):
            pod["metadata"]["labels"]["controller-revision-hash"] = f"{name}-0123456789"
            pod["spec"] |= {"hostname": f"{name}-63", "subdomain": workload["spec"]["serviceName"]}
            pod["spec"]["volumes"] += [{"name": claim["metadata"]["name"], "persistentVolumeClaim": {"claimName": "any"}} for claim in claims]
        return self.api.call("POST", "pods?dryRun=All&fieldValidation=Strict", pod)

    def admitted(self, release):
        """Returns the release's workloads, whose pods the server takes."""
        workloads = [one for plural in ("statefulsets", "deployments") for one in self.api.items(plural, "apps").values()
                     if one["metadata"]["labels"]["app.kubernetes.io/instance"] == release]
        for workload in workloads:
            status, text = self.offer_pod(workload)
            self.assertEqual(status, 201, text)
        return workloads

    def test_upgrades_change_the_version_and_all_values_but_the_storage(self):
        self.api.create("/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": "high"}, "value": 1})
        rendered = self.ok("helm", "template", "sluice", CHART, IMAGE, EVERYTHING)
        strictly = ("kubectl", "create", "--validate=strict", "--dry-run=server", "--warnings-as-errors", "--filename=-")
        self.ok(*strictly, given=rendered)
        self.refused("unknown field", *strictly, given=rendered.replace("enableServiceLinks", "enableLinks"))

        notes = self.ok("helm", "install", "sluice", CHART, IMAGE, "--set=replicas=1,gateway.enabled=true,gateway.login.existingSecret=front")
        self.assertIn("kubectl -n shop create secret generic sluice --from-literal=key=", notes)
        self.assertEqual(len(self.admitted("sluice")), 2)
        self.ok("helm", "package", CHART, "--version=9.0.0+build", "--app-version=9.0.0")
        self.ok("helm", "upgrade", "sluice", "sluice-9.0.0+build.tgz", IMAGE, EVERYTHING, "--set=updateStrategy=OnDelete")
        self.assertEqual([one["spec"]["replicas"] for one in self.admitted("sluice")], [3, 2])

    def test_upgrades_that_need_other_steps_say_which(self):
        upgrade = ("helm", "upgrade", "--install", "123", CHART, IMAGE, "--set=storage.size=1024Gi,storage.className=-,storage.labels.backup=daily")
        self.ok(*upgrade, "--set=replicas=4")
        self.refused("from 4 to 3.*sluice node remove", *upgrade)
        self.refused('storage.size was "1024Gi".*--cascade=orphan', *upgrade, "--set=replicas=4,storage.size=2Ti")
        self.ok(*upgrade, "--set=shrinkTo=3")
        self.assertEqual([one["spec"]["replicas"] for one in self.admitted("123")], [3])

    def test_a_restore_makes_or_takes_the_first_claim_and_leaves_it_to_the_nodes(self):
        self.api.create("persistentvolumeclaims", {"metadata": {"name": "data-old-sluice-0"},
                                                   "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
        for release in ("new", "old"):
            for point in ("mistyped", "point", ""):
                self.ok("helm", "upgrade", "--install", release, CHART, IMAGE, ARCHIVE, f"--set=archive.restore={point}")
                self.assertEqual([self.offer_pod(job)[0] for job in self.api.items("jobs", "batch").values()], [201] if point else [])
                self.assertEqual(len(self.admitted(release)), 0 if point else 1)
                self.assertNotIn("deletionTimestamp", self.api.items("persistentvolumeclaims")[f"data-{release}-sluice-0"]["metadata"])

    def test_the_longest_name_of_a_release(self):
        release = "1.x".ljust(53, "x")
        self.ok("helm", "install", release, CHART, IMAGE, "--set=auth.guarded=false,gateway.enabled=true,gateway.otlp=true")
        self.assertEqual(len(self.admitted(release)), 2)

    def test_the_namespace_refuses_the_pods_of_the_plain_yaml(self):
        self.api.create("serviceaccounts", {"metadata": {"name": "default"}})
        *_, nodes = yaml.safe_load_all((HERE / "plain.yaml").read_text())
        status, text = self.offer_pod(nodes)
        self.assertEqual(status, 403, text)
        self.assertIn("violates PodSecurity", text)


class AdmissionByHelm3(Admission):
    needs = (helm_3, etcd, kubectl, kubernetes)
