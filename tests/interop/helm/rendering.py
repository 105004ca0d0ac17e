"""The chart's output and its refusals, without Kubernetes."""
import re

import yaml

from helm.chart import ARCHIVE, CHART, EVERYTHING, HERE, IMAGE, ROOT, ChartTest, expand, helm_3, image_says, programs

NODES, GATEWAYS = ("StatefulSet", "sluice"), ("Deployment", "sluice-gateway")
REFUSALS = {
    "image.repository=": "no image is published",
    "image.repository=registry.example:5000/sluice:1": "belongs in image.tag",
    "replicas=0": "Use 1, or 3 to 64",
    "replicas=2": "Use 1, or 3 to 64",
    "replicas=65": "Use 1, or 3 to 64",
    "replicaCount=3": "replicaCount.* not allowed",
    "gateway.enable=true": "enable.* not allowed",
    "storage.size=100GB": "storage.size",
    "auth.guarded=null": "guarded",
    "gateway.enabled=true": "sluice auth user add front",
    "auth.guarded=false,gateway.enabled=true,gateway.ingress.enabled=true": "hosts is empty",
    "gateway.nats=true": "gateway.nats needs gateway.enabled",
    "gateway.enabled=true,gateway.login.existingSecret=front,gateway.nats=true": "only over TLS",
    "auth.guarded=false,gateway.enabled=true,gateway.nats=true,gateway.replicas=9": "at most 8 gateways",
    "archive.url=s3://acme": "needs archive.key.existingSecret",
    "archive.restore=point": "archive.url is empty",
    "settings.archive.url=s3://acme": "use the value archive.url",
    "settings.cluster.join=a": "use the value replicas",
    "settings.kafka.listen=:1": "sets kafka.listen itself",
    "settings.logLevel=info": "is no setting",
    r"settings.topics.auto_create=true,settings.topics\.auto_create=false": "given twice",
    r"podLabels.app\.kubernetes\.io/name=other": "Choose another label",
}


def pod_of(workload):
    return workload["spec"]["template"]["spec"]


class Rendering(ChartTest):
    def test_lint(self):
        self.ok("helm", "lint", "--strict", CHART, IMAGE, EVERYTHING)

    def test_the_chart_fits_the_image(self):
        version = re.search(r"project\(sluice VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        self.assertEqual(yaml.safe_load((CHART / "Chart.yaml").read_text())["version"], version)
        pod = pod_of(self.render()[NODES])
        self.assertEqual(pod["containers"][0]["image"], f"registry.example/sluice:{version}")
        self.assertEqual("{runAsUser}:{fsGroup}".format(**pod["securityContext"]), image_says("USER"))
        self.assertIn({"name": "data", "mountPath": image_says("VOLUME")}, pod["containers"][0]["volumeMounts"])
        self.assertRegex(image_says("COPY --from=build"), "sluice-broker_.*sluice-cli_.*sluice-gateway_")

    def test_each_rendering_is_the_same_and_has_no_secret(self):
        first, second = (self.ok("helm", "template", "sluice", CHART, IMAGE, EVERYTHING, *flags) for flags in ([], ["--is-upgrade"]))
        self.assertEqual(first, second)
        self.assertNotIn("kind: Secret", first)

    def test_the_nats_port_has_a_service_of_its_own(self):
        closed, opened = (self.render(values=f"auth: {{guarded: false}}\ngateway: {{enabled: true, nats: {nats}}}") for nats in (False, True))
        self.assertNotIn("nats", str(closed))
        self.assertEqual(opened["Service", "sluice-gateway"], closed["Service", "sluice-gateway"])
        service = opened["Service", "sluice-nats"]["spec"]
        self.assertEqual([port["port"] for port in service["ports"]], [4222])
        self.assertEqual(service["selector"], opened[GATEWAYS]["spec"]["selector"]["matchLabels"])
        self.assertRegex(" ".join(pod_of(opened[GATEWAYS])["containers"][0]["args"]), r"--nats=\S*:4222")

    def test_wrong_values_are_refused(self):
        for values, pattern in REFUSALS.items():
            with self.subTest(values):
                self.refused(pattern, "helm", "template", CHART, IMAGE, "--set", values)
        self.refused("image.tag", "helm", "template", CHART, IMAGE, "--values=-", given="image: {tag: 1.10}")

    def test_settings_reach_the_node_as_they_were_written(self):
        values = """settings: {groups.offsets_retention_ms: 1209600000, topics: {auto_create: false}, log_level: off, shards: 0, dns.listen: "",
                               discovery.check_networks: [192.0.2.0/25, 192.0.2.128/25], auth.issuer: "https://id.example/$(POD)$$"}"""
        words = [expand(word, {"POD": "sluice-0", "ZONE": ""}) for word in pod_of(self.render(values=values)[NODES])["containers"][0]["args"]]
        for setting in ("groups.offsets_retention_ms=1209600000", "topics.auto_create=false", "log_level=off", "shards=0", "dns.listen=",
                        "discovery.check_networks=192.0.2.0/25,192.0.2.128/25", "auth.issuer=https://id.example/$(POD)$$",
                        "auth.new_directory=guarded"):
            self.assertIn(f"--set={setting}", words)
        (self.scratch / "key").write_text("k" * 32)
        self.ok(programs() / "sluiced", *words, "--set=cluster.key_file=key", "--set=data_dir=data", "--check-config")

    def test_the_settings_of_the_archive_lead_to_its_secrets(self):
        self.assertNotIn("archive", str(self.render(values="archive: null")) + str(self.render()))
        objects = self.render(ARCHIVE, values="""{archive: {endpoint: "https://s3.example", region: eu, credentials: {existingSecret: s3, key: aws}},
                                                  serviceAccount: {annotations: {eks.amazonaws.com/role-arn: role}}}""")
        self.assertEqual(objects["ServiceAccount", "sluice"]["metadata"]["annotations"], {"eks.amazonaws.com/role-arn": "role"})
        pod = pod_of(objects[NODES])
        mounts = {one["name"]: one["mountPath"] for one in pod["containers"][0]["volumeMounts"]}
        files = {(one["secret"]["secretName"], item["key"]): f"{mounts[one['name']]}/{item['path']}"
                 for one in pod["volumes"] if "secret" in one for item in one["secret"]["items"]}
        for setting in ("url=s3://acme/sluice", "endpoint=https://s3.example", "region=eu", f"key_file={files['archive', 'key']}",
                        f"credentials={files['s3', 'aws']}"):
            self.assertIn(f"--set=archive.{setting}", pod["containers"][0]["args"])

    def test_a_restore_runs_in_place_of_the_nodes_and_with_their_settings(self):
        for replicas, count in ((1, []), (5, ["--nodes", "5"])):
            flags = (EVERYTHING, ARCHIVE, f"--set=replicas={replicas}")
            nodes, objects = self.render(*flags)[NODES], self.render(*flags, "--set=archive.restore=point")
            self.assertNotIn(NODES, objects)
            [pod] = [pod_of(one) for one in objects.values() if one["kind"] == "Job"]
            job, node = pod["containers"][0], pod_of(nodes)["containers"][0]
            self.assertEqual(job["command"] + job["args"], ["sluiced", "recover", "--archive", "--at", "point", *count, "--yes", *node["args"]])
            self.assertEqual(job["env"], [{"name": "POD", "value": "sluice-0"}, *node["env"][1:]])
            self.assertEqual(job["volumeMounts"], node["volumeMounts"])
            self.assertNotIn("livenessProbe", job)
            self.assertEqual(pod["volumes"], [{"name": "data", "persistentVolumeClaim": {"claimName": "data-sluice-0"}}, *pod_of(nodes)["volumes"]])
            self.assertEqual(objects["PersistentVolumeClaim", "data-sluice-0"]["spec"], nodes["spec"]["volumeClaimTemplates"][0]["spec"])

    def test_growth_beyond_three_restarts_no_pod(self):
        self.assertEqual(*(self.render(f"--set=replicas={count}")[NODES]["spec"]["template"] for count in (3, 64)))

    def test_a_chart_for_one_node_starts_only_the_first_pod(self):
        node = pod_of(self.render("--set=replicas=1")[NODES])["containers"][0]

        def command(pod):
            words = [expand(word, {"POD": pod}) for word in node["command"]]
            return "env", f"POD={pod}", f"PATH={programs()}:{self.environment['PATH']}", *words, "--version"
        self.assertEqual(self.ok(*command("sluice-0")), self.ok(programs() / "sluiced", "--version"))
        for pod in ("sluice-1", "sluice-10"):
            self.refused(f"{pod} does not start.*helm upgrade", *command(pod))

    def test_values_reach_the_pods_of_both_kinds(self):
        objects, given = self.render(EVERYTHING, "--set=metrics.podMonitor.enabled=true"), yaml.safe_load((HERE / "everything.yaml").read_text())
        for kind, name in (NODES, GATEWAYS):
            pod, spec = pod_of(objects[kind, name]), objects[kind, name]["spec"]
            for field in ("nodeSelector", "tolerations", "priorityClassName"):
                self.assertEqual(pod[field], given[field])
            self.assertEqual(set(pod["affinity"]), {"nodeAffinity", "podAntiAffinity"})
            self.assertEqual(pod["imagePullSecrets"], [{"name": "first"}, {"name": "second"}])
            self.assertEqual(pod["containers"][0]["image"], "registry.example/sluice:20261230")
            self.assertIs(pod["enableServiceLinks"], False)
            self.assertEqual(spec["template"]["metadata"]["labels"], spec["selector"]["matchLabels"] | {"team": "42", "tier": "data"})
            self.assertEqual(objects[kind, name]["metadata"]["annotations"]["note"], given["commonAnnotations"]["note"])
            self.assertEqual(objects["PodDisruptionBudget", name]["spec"], {"maxUnavailable": 1, "selector": spec["selector"]})
            self.assertEqual(objects["PodMonitor", name]["spec"]["selector"], spec["selector"])

    def test_null_leaves_ids_and_numbers_to_the_platform(self):
        objects = self.render(EVERYTHING, values="{podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}, gateway: {replicas: null}}")
        self.assertEqual(set(pod_of(objects[NODES])["securityContext"]), {"runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"})
        self.assertNotIn("replicas", objects[GATEWAYS]["spec"])

    def test_only_the_nodes_get_the_seccomp_profile_for_io_uring(self):
        objects = self.render(EVERYTHING, values="{seccompProfile: sluice.json}")
        self.assertEqual([pod_of(objects[part])["containers"][0]["securityContext"].get("seccompProfile") for part in (NODES, GATEWAYS)],
                         [{"type": "Localhost", "localhostProfile": "sluice.json"}, None])

    def test_similar_releases_share_no_name(self):
        for first, second in (("x" * 52 + "a", "x" * 52 + "b"), ("a.b", "a-b")):
            self.assertFalse(self.render(release=first).keys() & self.render(release=second).keys())


class RenderingByHelm3(Rendering):
    needs = (helm_3,)
