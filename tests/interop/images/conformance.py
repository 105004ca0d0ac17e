"""Runs the conformance suite of the OCI distribution specification, with the cases that are newer than version 1.1."""
import re
import subprocess
import tempfile
from pathlib import Path

from images.programs import suite_program

LIMIT_S = 280
# The specification allows a registry to lack these. Their cases are skipped.
LEFT_OUT = {"Blob delete", "Blob delete atomic", "Blob anonymous mount"}


def pass_suite(scratch: Path, address: str, ca: Path | None, user: str, secret: str, prefix: str = "shop") -> int:
    """Returns the number of passed cases. The suite skips what a registry refuses, so each other part must have passed."""
    settings = {"VERSION": "dev", "REGISTRY": address, "TLS": "enabled" if ca else "disabled", "USERNAME": user, "PASSWORD": secret,
                "REPO1": f"{prefix}/first", "REPO2": f"{prefix}/second"}
    with tempfile.TemporaryDirectory(dir=scratch) as folder:
        done = subprocess.run([suite_program()], cwd=folder, capture_output=True, text=True, timeout=LIMIT_S,
                              env={f"OCI_{name}": value for name, value in settings.items()} | {"SSL_CERT_FILE": str(ca or "")})
    cases, _, summary = done.stdout.partition("\nConfiguration:")
    failures = re.findall(r"^.*: (?:FAIL|Error)\n(?: *- .*\n)+", cases, re.MULTILINE)
    assert done.returncode == 0 and "Result: Pass" in summary, ("".join(failures) or cases)[:6000] + done.stderr[:2000]
    results = dict(re.findall(r"^  ([A-Z].*?)\.*: +(\w+)$", summary, re.MULTILINE))
    skipped = {part for part, result in results.items() if result == "Skip"}
    assert skipped <= LEFT_OUT, f"the suite has skipped {skipped - LEFT_OUT}"
    return int(results["Pass"])
