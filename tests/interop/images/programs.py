"""Fetches the foreign programs. Debian's packages are only unpacked, so they start no service and replace no installed Docker."""
import os
from pathlib import Path

from builds import Missing, conda_folder, go_program, unpacked


def for_root(*packages: str) -> Path:
    if os.geteuid() != 0:
        raise Missing(f"{packages[0]} runs in namespaces that need root rights")
    return unpacked(*packages) / "usr"


def containers_prefix() -> Path:
    return for_root("skopeo", "podman", "conmon", "runc", "libgpgme11", "libsubid4", "libassuan0", "libdevmapper1.02.1")


def docker_prefix() -> Path:
    return for_root("docker.io", "containerd", "runc", "libdevmapper1.02.1")


def crane_prefix() -> Path:
    return conda_folder("crane", "0.21.6")


def oras_prefix() -> Path:
    return conda_folder("oras", "1.2.3")


def docker_registry_program() -> Path:
    return unpacked("docker-registry") / "usr/bin/docker-registry"


def suite_program() -> Path:
    return go_program("suite", "images", "github.com/opencontainers/distribution-spec/conformance")
