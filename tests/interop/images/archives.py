"""Packs a payload into an image or a chart, and finds it in what a client has pulled."""
import gzip
import io
import json
import random
import tarfile

from registries import LAYER, descriptor, digest_of, index_of, manifest_of

PAYLOAD = "payload"
LOCAL_NAME = "localhost/loaded:1"


def tar_of(files: dict[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def blob_path(content: bytes) -> str:
    return "blobs/" + digest_of(content).replace(":", "/")


def image_of(payload: bytes, architecture: str = "amd64") -> bytes:
    """The archive is both an OCI layout and an input of `docker load`. All images share their first layer."""
    layers = [tar_of({"base": random.Random(0).randbytes(600_000)}), tar_of({PAYLOAD: payload})]
    config = json.dumps({"architecture": architecture, "os": "linux", "config": {},
                         "rootfs": {"type": "layers", "diff_ids": list(map(digest_of, layers))}}).encode()
    packed = [gzip.compress(layer, 0, mtime=0) for layer in layers]
    manifest = manifest_of(config=config, layers=[descriptor(layer, f"{LAYER}+gzip") for layer in packed])
    for_docker = [{"Config": blob_path(config), "RepoTags": [LOCAL_NAME], "Layers": list(map(blob_path, packed))}]
    names = {"io.containerd.image.name": LOCAL_NAME, "org.opencontainers.image.ref.name": LOCAL_NAME}
    return tar_of({"oci-layout": b'{"imageLayoutVersion": "1.0.0"}', "manifest.json": json.dumps(for_docker).encode(),
                   "index.json": index_of(manifests=[descriptor(manifest) | {"annotations": names}])}
                  | {blob_path(blob): blob for blob in (manifest, config, *packed)})


def chart_of(payload: bytes, name: str, version: str) -> bytes:
    about = json.dumps({"apiVersion": "v2", "name": name, "version": version}).encode()
    return gzip.compress(tar_of({f"{name}/Chart.yaml": about, f"{name}/{PAYLOAD}": payload}), 0, mtime=0)


def payload_in(content: bytes) -> bytes | None:
    """Searches an archive, and the archives in it."""
    try:
        archive = tarfile.open(fileobj=io.BytesIO(content))
    except tarfile.ReadError:
        return None
    for member in filter(tarfile.TarInfo.isfile, archive):
        inner = archive.extractfile(member).read()
        if found := inner if member.name.endswith(PAYLOAD) else payload_in(inner):
            return found
    return None
