"""The commands of Java programs. The profiles of java/pom.xml pin their libraries."""
from builds import BUILD, HERE, LIGHT_JVM, maven_folder, once, prepare, tool

SOURCES = HERE / "applications" / "java"


def libraries(profile):
    return f"{maven_folder(f'application-{profile}', SOURCES, f'-P{profile}')}/*"


def java(class_path, main):
    """A killed JVM leaves its temporary files, so they go to its working directory."""
    return [tool("java", "a JDK 17"), *LIGHT_JVM, "-Xms128m", "-Xmx768m", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
            "-Djava.io.tmpdir=.", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.NetworkClient=error", "-cp", class_path, main]


@once
def program(profile, main):
    classes, source = BUILD / "applications" / f"classes-{profile}", SOURCES / f"{main}.java"
    compiled = classes / f"{main}.class"
    if not compiled.exists() or compiled.stat().st_mtime < source.stat().st_mtime:
        prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-proc:none", "-nowarn", "-d", classes, "-cp", libraries(profile), source])
    return java(f"{classes}:{libraries(profile)}", main)
