"""One running program in the trial of logins and rights. Each client library has such a program.

A program takes its parameters from the environment:

    ROLES        `produce`, `consume`, or both
    TOPIC        it writes GROUP-0, GROUP-1 and so on to this topic, up to four a second
    GROUP        it reads the topic from its start, in this group
    ADDRESS, MECHANISM, NAME, SECRET, CA     see access_clients.Login
    TOKEN_URL    where OAUTHBEARER gets its tokens
    SETTINGS     a file with the same parameters as properties, for librdkafka and Java
    PATIENCE_MS  for how long the library may try again before it gives up

It prints `acknowledged VALUE`, `consumed VALUE`, and `error TEXT` for each error that the library hands to it. The
library's log goes to stderr. The program never makes a second client, so a library that gives up stops the records.
The records must reach every partition, so they need keys if the library would otherwise stick to one.
"""
import contextlib
import os
import signal
import subprocess
import threading

from access_clients import properties
from access_site import TOKEN_URL


class Program:
    def __init__(self, site, client, command, login, *, roles, topic, group, patience_s):
        self.group, self.acknowledged, self.consumed, self.errors = group, [], set(), []
        settings, self.log_path = site.directory / f"{group}.properties", site.directory / f"{group}.log"
        settings.write_text(properties(client.settings(login)))
        # The clients' host reaches no proxy.
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        environment |= {name.upper(): value for name, value in login._asdict().items()}
        environment |= {"ROLES": roles, "TOPIC": topic, "GROUP": group, "TOKEN_URL": TOKEN_URL,
                        "SETTINGS": str(settings), "PATIENCE_MS": str(patience_s * 1000)}
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(["setpriv", "--pdeathsig=KILL", *site.remote, *command], env=environment,
                                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log,
                                            text=True, errors="replace", process_group=0)
        self.thread = threading.Thread(target=self.take)
        self.thread.start()

    def take(self):
        takers = {"acknowledged": self.acknowledged.append, "consumed": self.consumed.add, "error": self.errors.append}
        for line in self.process.stdout:
            word, _, text = line.partition(" ")
            if word in takers and line.endswith("\n"):  # a program may be killed while it writes
                takers[word](text.strip())

    def log(self):
        return self.log_path.read_text(errors="replace")

    def said(self):
        errors = list(dict.fromkeys(self.errors))[-5:]
        counts = f"{len(self.acknowledged)} acknowledged, {len(self.consumed)} consumed"
        return "\n".join([f"--- {self.group}: {counts}", *errors, self.log()[-1200:]])

    def end(self):
        """kcat's program has children, so the whole process group is killed."""
        if self.process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
            self.thread.join()
            self.process.stdout.close()
