"""Fetches and builds the clients of the trials into build/interop, in the versions that their manifests pin.

What is there already is kept.
"""
import functools
import json
import os
import pathlib
import shutil
import subprocess
import sys
import threading

HERE = pathlib.Path(__file__).resolve().parent
BUILD = HERE.parent.parent / "build" / "interop"
BUILD_LIMIT_S = 1800
LIGHT_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"]
# Each of these tools has one cache for all its runs, and a run fails if another one rewrites a file that it uses.
MAVEN_CACHE, CONDA_CACHE = threading.Lock(), threading.Lock()


class Missing(Exception):
    """A tool that is not installed."""


def once(build):
    """Remembers the results of a function. A thread waits while another one makes the same call."""
    cached, locks = functools.cache(build), {}

    @functools.wraps(build)
    def call(*arguments, **options):
        with locks.setdefault(arguments, threading.Lock()):
            return cached(*arguments, **options)
    return call


def tool(name, package):
    path = shutil.which(name)
    if not path:
        raise Missing(f"{name} is not installed ({package})")
    return path


def prepare(command, **options):
    """Runs a step of a build. It has a lower priority than the trials that run beside it."""
    done = subprocess.run(["nice", "-n", "5", *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=BUILD_LIMIT_S, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} ended with {done.returncode}:\n{done.stdout[-4000:]}")


@once
def maven_folder(name, manifest, *flags):
    """A folder with the libraries of the pom.xml in the folder `manifest`."""
    folder = BUILD / "java" / name
    if not folder.exists():
        with MAVEN_CACHE:
            prepare([tool("mvn", "Maven"), "-q", "-B", *flags, "dependency:copy-dependencies", f"-DoutputDirectory={folder}.part"], cwd=manifest,
                    env=os.environ | {"MAVEN_OPTS": f"{os.environ.get('MAVEN_OPTS', '')} -XX:TieredStopAtLevel=1"})
        folder.with_name(folder.name + ".part").rename(folder)
    return folder


def jars(version, artifact="kafka-clients", manifest="java"):
    """The library and all it needs, as a class path."""
    folder = maven_folder(f"{artifact}-{version}", HERE / manifest, f"-Dkafka.artifact={artifact}", f"-Dkafka.version={version}")
    return f"{folder}/*"


@once
def java_classes(version):
    classes = BUILD / "java" / f"classes-{version}"
    sources = [*(HERE / "java" / "src").glob("*.java"), HERE / "java" / ("older" if version < "3" else "newer") / "NewerAdmin.java"]
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-nowarn", "-d", classes, "-cp", jars(version), *sources])
    return classes


def java_program(version, log_level):
    return ["java", *LIGHT_JVM, f"-Dorg.slf4j.simpleLogger.defaultLogLevel={log_level}", "-cp", f"{java_classes(version)}:{jars(version)}", "Main"]


@once
def go_program(package="", folder="go", target="."):
    """The build is not optimised, because compiling takes more CPU than running."""
    program = BUILD / folder / (package or "interop")
    prepare([tool("go", "Go 1.26"), "build", "-buildvcs=false", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w", "-o", program, target],
            cwd=HERE / folder / package, env=os.environ | {"CGO_ENABLED": "0", "GOGC": "400"})
    return program


@once
def node_folder(name, manifest="package.json", only=None, flag="--ignore-scripts", sources="js", **environment):
    """A folder with the scripts and the libraries of a manifest, or `only` one of these libraries."""
    tool("node", "Node.js 20 or later")
    folder, package = BUILD / name, json.loads((HERE / sources / manifest).read_text())
    if only:
        package["dependencies"] = {only: package["dependencies"][only]}
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "package.json").write_text(json.dumps(package))
    for source in (HERE / sources).glob("*.js"):
        shutil.copy(source, folder)
    prepare([tool("npm", "Node.js"), "install", "--no-audit", "--no-fund", flag], cwd=folder, env=os.environ | environment)
    return folder


@once
def interpreter(name):
    """A Python that has the libraries of NAME/requirements.txt."""
    folder = BUILD / name
    if not (folder / "bin" / "pip").exists():
        prepare([sys.executable, "-m", "venv", folder])
    # In a copied checkout the script `pip` installs into the original's directory; the module does not.
    prepare([folder / "bin" / "python", "-m", "pip", "install", "-q", "-r", HERE / name / "requirements.txt"])
    return folder / "bin" / "python"


def newest_librdkafka():
    """The makers of librdkafka put their own build, which has libcurl, into confluent-kafka's wheel."""
    [library] = interpreter("python").parents[1].glob("lib/*/site-packages/confluent_kafka.libs/librdkafka*")
    return library


@once
def unpacked(*packages):
    """The files of Debian packages. They are not installed, because that would start their services."""
    folder = BUILD / "debian" / packages[0]
    if not folder.exists():
        part = folder.with_suffix(".part")
        part.mkdir(parents=True, exist_ok=True)
        prepare([tool("apt-get", "Debian"), "download", *packages], cwd=part)
        for package in list(part.glob("*.deb")):
            prepare(["dpkg-deb", "--extract", package, part])
        part.rename(folder)
    return folder


@once
def conda_folder(name, version):
    """A folder with a package of conda-forge. Its record is written last, so a folder without it is left from a run that failed."""
    folder = BUILD / f"{name}-{version}"
    if not any(folder.glob(f"conda-meta/{name}-[0-9]*.json")):
        micromamba = tool("micromamba", f"micromamba, for {name} {version}")
        shutil.rmtree(folder, ignore_errors=True)
        with CONDA_CACHE:
            prepare([micromamba, "create", "-y", "-q", "-p", folder, "-c", "conda-forge", f"{name}={version}"])
    return folder
