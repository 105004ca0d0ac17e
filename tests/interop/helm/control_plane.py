"""Kubernetes' real API server with etcd, and optionally its controllers and scheduler.

The ports are fixed, because each class of tests has a network of its own.
"""
import http.client
import json
import secrets
import subprocess
import unittest

import surroundings
from broker import wait_until
from certificates import make_pair, trusting
from helm.chart import LIMIT_S, ChartTest, etcd, helm_4, kubectl, kubernetes

NAMESPACE, ENFORCE = "shop", "pod-security.kubernetes.io/enforce"
CONTROLLERS = "statefulset,deployment,replicaset,serviceaccount,garbagecollector,endpointslice,persistentvolume-binder,pvc-protection"


class ControlPlane:
    def __init__(self, folder):
        self.folder, self.token, self.processes = folder, secrets.token_hex(), []
        self.certificate, self.key = make_pair(folder, "kubernetes")
        self.tls = trusting(self.certificate)
        (folder / "tokens").write_text(f"{self.token},tester,1,system:masters\n")
        (folder / "kubeconfig").touch(0o600)
        (folder / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443", "certificate-authority": str(self.certificate)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))

    def launch(self, program, *flags):
        with open(self.folder / f"{program.name}.log", "w") as log:
            self.processes.append(subprocess.Popen([program, *flags], cwd=self.folder, stdout=log, stderr=log))

    def start(self):
        store = "http://127.0.0.1:2379"
        self.launch(etcd() / "etcd", f"--listen-client-urls={store}", f"--advertise-client-urls={store}", "--listen-peer-urls=http://127.0.0.1:2380",
                    "--unsafe-no-fsync")
        # This etcd is too old to keep the watch cache consistent.
        self.launch(kubernetes() / "kube-apiserver", f"--etcd-servers={store}", "--watch-cache=false", "--bind-address=127.0.0.1",
                    "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=198.51.100.0/24",
                    f"--tls-cert-file={self.certificate}", f"--tls-private-key-file={self.key}", "--token-auth-file=tokens",
                    "--service-account-issuer=https://kubernetes.example", f"--service-account-key-file={self.certificate}",
                    f"--service-account-signing-key-file={self.key}", "--disable-admission-plugins=TaintNodesByCondition",
                    "--feature-gates=PodTopologyLabelsAdmission=true")
        wait_until(self.is_ready, "the API server is ready", LIMIT_S)
        self.create("/api/v1/namespaces", {"metadata": {"name": NAMESPACE, "labels": {ENFORCE: "restricted"}}})

    def start_controllers(self):
        flags = ("--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0")
        self.launch(kubernetes() / "kube-controller-manager", *flags, f"--controllers={CONTROLLERS}", "--flex-volume-plugin-dir=plugins")
        # The scheduler can miss that a pod's claim was bound. By default, it looks at that pod again only after 5 minutes.
        self.launch(kubernetes() / "kube-scheduler", *flags, "--pod-max-in-unschedulable-pods-duration=5s")

    def is_ready(self):
        for process in self.processes:
            assert process.poll() is None, (self.folder / f"{process.args[0].name}.log").read_text()[-2000:]
        try:
            # Services get their addresses some time after /readyz.
            service = {"metadata": {"name": "probe"}, "spec": {"ports": [{"port": 1}]}}
            return self.call("GET", "/readyz")[0] == 200 and self.call("POST", "/api/v1/namespaces/default/services?dryRun=All", service)[0] == 201
        except OSError:
            return False

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def call(self, method, path, body=None):
        """Returns the status and the text. A relative path is one of the namespace's core objects."""
        connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=self.tls, timeout=LIMIT_S)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            connection.request(method, path if path.startswith("/") else f"/api/v1/namespaces/{NAMESPACE}/{path}", body and json.dumps(body),
                               {"Authorization": f"Bearer {self.token}", "Content-Type": kind})
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def create(self, path, body):
        status, text = self.call("POST", path, body)
        assert status == 201, text

    def items(self, plural, group=None):
        """Returns {name: object} of the namespace."""
        status, text = self.call("GET", f"/apis/{group}/v1/namespaces/{NAMESPACE}/{plural}" if group else plural)
        assert status == 200, text
        return {one["metadata"]["name"]: one for one in json.loads(text)["items"]}


class KubernetesTest(ChartTest):
    needs = (helm_4, etcd, kubectl, kubernetes)

    @classmethod
    def setUpClass(cls):
        if not surroundings.has_own_network():
            raise unittest.SkipTest("it needs network namespaces")
        super().setUpClass()
        cls.api = ControlPlane(cls.scratch)
        cls.addClassCleanup(cls.api.stop)
        cls.api.start()
