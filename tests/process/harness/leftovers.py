"""Finds the processes that a test has caused, also in other sessions, by a variable that they have inherited."""
import contextlib
import os
import pathlib


def processes_with(**variables):
    """Returns the names by process id. A zombie has no variables."""
    wanted, found = {os.fsencode(f"{name}={value}") for name, value in variables.items()}, {}
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if wanted <= set((process / "environ").read_bytes().split(b"\0")):
                found[int(process.name)] = (process / "comm").read_text().strip()
    return found
