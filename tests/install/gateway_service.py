"""Runs the unpacked gateway with the command and the variables of its unit. No systemd runs, so it has no sandbox."""
import re
import shlex
import shutil
import socket
import subprocess
import urllib.request

LIMIT_S = 60


def check_gateway_service(check, root, into, broker):
    path = root / "usr/lib/systemd/system/sluice-gateway.service"
    text = re.sub(r"=(/usr/bin|/etc)/", rf"={root}\1/", path.read_text())
    unit = dict(re.findall(r"^(\w+)=(.*)", text, re.MULTILINE))
    if shutil.which("systemd-analyze"):
        (into / path.name).write_text(text)
        verified = subprocess.run(["systemd-analyze", "verify", "--man=no", into / path.name], capture_output=True, text=True)
        check(verified.returncode == 0 and path.name not in verified.stderr, f"systemd takes the unit: {verified}")
    else:
        print("install: the gateway's unit is not verified, because systemd-analyze is missing")
    check(f"u {unit['User']} " in (root / "usr/lib/sysusers.d/sluice-gateway.conf").read_text(), "the package makes the unit's user")
    with open(unit["EnvironmentFile"]) as file:
        settings = file.read().replace("/etc/", f"{root}/etc/").replace(":8000", ":0 --stop-delay 0")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind("")
        manager.settimeout(LIMIT_S)
        variables = dict(word.split("=", 1) for word in shlex.split(settings, comments=True)) | {"CACHE_DIRECTORY": str(into / "cache")}
        command = ["/bin/sh", "-c", "exec " + unit["ExecStart"]]
        refused = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=LIMIT_S)
        check(str(refused.returncode) == unit["RestartPreventExitStatus"] and "gateway.line" in refused.stderr, f"it ends without its line: {refused}")
        (root / "etc/sluice/gateway.line").write_text(f"sluice://{broker}\n")
        subprocess.run([root / "usr/bin/sluice", "gateway", "route", "add", "a", "/", "--check", "--public", "--broker", broker], capture_output=True, check=True)
        process = subprocess.Popen(command, env=variables | {"NOTIFY_SOCKET": "@" + manager.getsockname()[1:].decode()},
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            check(unit["Type"] == "notify" and manager.recv(100).startswith(b"READY=1"), "it tells systemd that it is ready")
            address = re.search(r"listen=(\S+)", process.stdout.readline())[1]
            subprocess.run(unit["ExecReload"], shell=True, env={"MAINPID": str(process.pid)}, check=True)
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{address}/", timeout=LIMIT_S) as answer:
                check(answer.status == 204, "it serves its route after a reload")
        finally:
            process.terminate()
            _, said = process.communicate(timeout=LIMIT_S)
    check(process.returncode == 0 and any(one.is_file() for one in (into / "cache").rglob("*")), f"it ends well, and has a cache: {said}")
