"""Fetches and builds the foreign programs of these tests, and the peer of `./dev bench diagnostics`."""
import os
import shutil

from builds import BUILD, HERE, LIGHT_JVM, go_program, interpreter, jars, maven_folder, node_folder, once, prepare, tool

AGENT, KAFKA, VICTORIA_LOGS = "2.34.0", "4.3.1", "v1.52.2"
SOURCES = HERE / "telemetry"


@once
def java_folder():
    """It has opentelemetry-javaagent.jar and shop.jar."""
    folder = BUILD / "telemetry" / "java"
    folder.mkdir(parents=True, exist_ok=True)
    agent = f"opentelemetry-javaagent-{AGENT}"
    shutil.copy(maven_folder(agent, SOURCES / "java", f"-Dagent.version={AGENT}") / f"{agent}.jar", folder / "opentelemetry-javaagent.jar")
    shutil.copytree(jars(KAFKA).removesuffix("*"), folder / "lib", dirs_exist_ok=True)
    (folder / "manifest").write_text("Main-Class: Shop\nClass-Path: " + "\n  ".join(f"lib/{jar}" for jar in os.listdir(folder / "lib")) + "\n")
    light = [f"-J{flag}" for flag in LIGHT_JVM]
    prepare([tool("javac", "a JDK 17"), *light, "-d", "classes", "-cp", "lib/*", *SOURCES.glob("java/*.java")], cwd=folder)
    prepare([tool("jar", "a JDK 17"), *light, "cfm", "shop.jar", "manifest", "-C", "classes", "."], cwd=folder)
    return folder


def python_programs():
    """The folder that has `python` and `opentelemetry-instrument`."""
    return interpreter("telemetry/python").parent


def js_folder():
    return node_folder("telemetry/js", sources="telemetry/js")


def collector_program():
    return go_program("collector", "telemetry")


def victoria_logs_program():
    """The build is optimised, because it is measured."""
    program = BUILD / f"victoria-logs-{VICTORIA_LOGS}" / "victoria-logs"
    if not program.exists():
        prepare([tool("go", "Go 1.26"), "install", f"github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs@{VICTORIA_LOGS}"],
                env=os.environ | {"GOBIN": str(program.parent), "CGO_ENABLED": "0", "GOGC": "400"})
    return program
