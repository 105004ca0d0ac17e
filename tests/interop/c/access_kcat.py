"""kcat in the trial of logins and rights. ../access_programs.py describes the parameters and the output."""
import contextlib
import itertools
import os
import subprocess
import sys
import threading
import time

TOPIC, GROUP, ROLES = os.environ["TOPIC"], os.environ["GROUP"], os.environ["ROLES"]
KCAT = ["kcat", "-F", os.environ["SETTINGS"], "-E"]  # without -E it ends when it loses its last connection
PADDING = " " * 1024  # kcat reads its input in blocks of this size


def say(line):
    os.write(1, f"{line.rstrip()}\n".encode())


def follow(process):
    """A delivery report has no value. The reports of one partition come in the order of the input."""
    numbers = itertools.count()
    for line in process.stderr:
        if line.startswith("% Message delivered"):
            say(f"acknowledged {GROUP}-{next(numbers)}")
        elif line.startswith("% Delivery failed"):
            next(numbers)
            say(f"error {line}")
        elif line.startswith("% ERROR"):
            say(f"error {line}")
        else:
            sys.stderr.write(line)


def start(*arguments, **pipes):
    process = subprocess.Popen([*KCAT, *arguments], stderr=subprocess.PIPE, text=True, **pipes)
    threading.Thread(target=follow, args=[process]).start()
    return process


def consume():
    process = start("-u", "-X", "auto.offset.reset=earliest", "-G", GROUP, TOPIC, stdout=subprocess.PIPE)
    for line in process.stdout:
        say(f"consumed {line}")


def produce():
    process = start("-P", "-vv", "-t", TOPIC, "-X", "enable.idempotence=true",
                    "-X", f"message.timeout.ms={os.environ['PATIENCE_MS']}", stdin=subprocess.PIPE)
    with contextlib.suppress(BrokenPipeError):
        for nth in itertools.count():
            print(f"{GROUP}-{nth}{PADDING}", file=process.stdin, flush=True)
            time.sleep(0.25)


for role in (produce, consume):
    if role.__name__ in ROLES:
        threading.Thread(target=role).start()
