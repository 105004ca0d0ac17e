"""Runs gateways with --registry, and speaks the OCI distribution API to them."""
# mypy: disallow-untyped-defs
import base64
import hashlib
import http.client
import json
import urllib.parse
from typing import Any

from broker import wait_until
from gateways import Answer, Gateway, GatewayTest, GuardedGatewayTest

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
INDEX = "application/vnd.oci.image.index.v1+json"
CONFIG = "application/vnd.oci.image.config.v1+json"
LAYER = "application/vnd.oci.image.layer.v1.tar"


def digest_of(content: bytes, algorithm: str = "sha256") -> str:
    return f"{algorithm}:{hashlib.new(algorithm, content).hexdigest()}"


def descriptor(content: bytes, media_type: str | None = None) -> dict[str, Any]:
    """Without a type, the content is a manifest."""
    return {"mediaType": media_type or json.loads(content)["mediaType"], "digest": digest_of(content), "size": len(content)}


def manifest_of(*blobs: bytes, config: bytes = b"{}", **more: Any) -> bytes:
    return json.dumps({"schemaVersion": 2, "mediaType": MANIFEST, "config": descriptor(config, CONFIG),
                       "layers": [descriptor(blob, LAYER) for blob in blobs]} | more).encode()


def index_of(*manifests: bytes, **more: Any) -> bytes:
    return json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": [descriptor(one) for one in manifests]} | more).encode()


def closing(location: str, digest: str) -> str:
    """The target of an upload's last request."""
    return f"{location}?{urllib.parse.urlencode({'digest': digest})}"


def expect(answer: Answer, status: int) -> Answer:
    assert answer.status == status, (answer.status, answer.body[:1000])
    return answer


class Registry:
    """A client of one gateway. A target without a first slash lies below /v2/. Keywords are those of Gateway.send()."""

    def __init__(self, gateway: Gateway, **usual: Any) -> None:
        self.gateway, self.port = gateway, gateway.ports["registry"]
        self.address, self.usual = f"127.0.0.1:{self.port}", usual | {"port": self.port}

    def login(self, user: str, secret: str) -> "Registry":
        return Registry(self.gateway, **self.usual | {"Authorization": "Basic " + base64.b64encode(f"{user}:{secret}".encode()).decode()})

    def send(self, method: str, target: str, body: Any = None, **more: Any) -> http.client.HTTPConnection:
        return self.gateway.send(method, target if target.startswith("/") else "/v2/" + target, body, **self.usual | more)

    def ask(self, method: str, target: str, body: Any = None, **more: Any) -> Answer:
        return self.gateway.ask(method, target if target.startswith("/") else "/v2/" + target, body, **self.usual | more)

    def get(self, target: str, **more: Any) -> Answer:
        return self.ask("GET", target, **more)

    def begin_upload(self, repository: str) -> str:
        return expect(self.ask("POST", f"{repository}/blobs/uploads/"), 202).headers["Location"]

    def push_blob(self, repository: str, content: bytes) -> str:
        """Returns the digest."""
        expect(self.ask("PUT", closing(self.begin_upload(repository), digest_of(content)), content), 201)
        return digest_of(content)

    def put_manifest(self, repository: str, tag: str | None, manifest: bytes) -> Answer:
        """Without a tag it uses the digest. Returns the answer."""
        return self.ask("PUT", f"{repository}/manifests/{tag or digest_of(manifest)}", manifest, Content_Type=json.loads(manifest)["mediaType"])

    def push(self, repository: str, tag: str | None, *layers: bytes, config: bytes = b"{}", **more: Any) -> bytes:
        """Pushes a whole image, and returns its manifest. `more` has further members, such as `subject`."""
        for blob in (config, *layers):
            self.push_blob(repository, blob)
        manifest = manifest_of(*layers, config=config, **more)
        expect(self.put_manifest(repository, tag, manifest), 201)
        return manifest

    def pull(self, repository: str, reference: str) -> list[bytes]:
        """Returns the layers of an image, or of all images of an index. It checks each digest."""
        answer = expect(self.get(f"{repository}/manifests/{reference}"), 200)
        assert digest_of(answer.body) == answer.headers["Docker-Content-Digest"]
        manifest = answer.json()
        if "manifests" in manifest:
            return [layer for child in manifest["manifests"] for layer in self.pull(repository, child["digest"])]
        digests = [one["digest"] for one in (manifest["config"], *manifest["layers"])]
        blobs = [expect(self.get(f"{repository}/blobs/{digest}"), 200).body for digest in digests]
        assert list(map(digest_of, blobs)) == digests
        return blobs[1:]


class RegistryTest(GatewayTest):
    def registry(self, *flags: object, **more: Any) -> Registry:
        """Starts a gateway, and returns a client without a login."""
        return Registry(self.gateway("--registry", "127.0.0.1:0", *flags, **more))

    def rows(self, prefix: str) -> list[str]:
        """The keys of the bucket's index."""
        values = {one["key"]: one["value"] for one in self.records("objects.oci.index")}
        return sorted(key for key, value in values.items() if value is not None and key.startswith(prefix))

    def assert_error(self, answer: Answer, status: int, code: str, *says: str) -> None:
        error = expect(answer, status).json()["errors"][0]
        self.assertEqual(error["code"], code, error)
        for words in says:
            self.assertIn(words, error["message"])


class GuardedRegistryTest(RegistryTest, GuardedGatewayTest):
    """The gateways' user owns the bucket of images."""

    def setUp(self) -> None:
        super().setUp()
        self.local("auth allow front --own 'objects.oci.>'")

    def client_of(self, registry: Registry, words: str) -> Registry:
        """Adds a user, and returns its client when the gateway knows it."""
        client = registry.login(words.split()[0], self.user(words))
        wait_until(lambda: client.get("").status == 200, "the gateway knows the user")
        return client
