"""The events that the calls of each_calls_each.py go through. Each service has an instance in `old` and one in `new`."""
import collections
import contextlib
import datetime
import os
import select
import signal
import ssl
import time

from cli import LIMIT_S
from cryptography import x509
from mesh.parties import FewParties, arrived_at
from mesh.traffic import CALLS_A_CONNECTION, Traffic


def ids(agents):
    return {agent.id for agent in agents}


def bundle(agent):
    """The ids of the keys of the CAs that an agent trusts."""
    texts = (agent.folder / "ca.pem").read_text().split(ssl.PEM_HEADER)[1:]
    authorities = [x509.load_pem_x509_certificate((ssl.PEM_HEADER + text).encode()) for text in texts]
    return {one.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value.digest for one in authorities}


def signer(certificate):
    return certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier


def end_together(pids):
    """Returns when the processes have closed their sockets."""
    handles = [os.pidfd_open(pid) for pid in pids]
    for handle in handles:
        with contextlib.suppress(ProcessLookupError):
            signal.pidfd_send_signal(handle, signal.SIGKILL)
    for handle in handles:
        assert select.select([handle], [], [], LIMIT_S)[0]
        os.close(handle)


class Steps(FewParties):
    notice_s = 0.25  # A caller may need so long to see that a connection has ended.

    def go_through(self, *steps):
        self.add_users()
        self.old, self.new = self.start_version("1.4.0"), self.start_version("1.5.0")
        self.channels = self.start_callers()
        self.witness, self.traffic = self.calling["by-curl"], Traffic(self)
        for step in (self.first_calls, *steps):
            began = time.monotonic()
            step()
            with self.subTest(step.__name__):
                self.traffic.check(step.__name__, began)
        self.traffic.stop()
        self.assertEqual(self.traffic.failures(), [])
        self.check_logs()
        calls = [call for calls in self.traffic.calls.values() for call in calls]
        print(f"{len(self.channels)} pairs have made {len(calls)} calls; {sum(call.excused for call in calls)} were killed or had no right")

    def check_logs(self):
        lines = [line for agent in self.agents for line in agent.log().splitlines()]
        repeated = [line for line, count in collections.Counter(lines).items() if line.startswith("got c") and count > 1]
        self.assertEqual(repeated, [], "a call has arrived twice without --retry")
        self.assertEqual([line for line in lines if "plaintext" in line or "rejected" in line], [])

    def start_version(self, version):
        return self.start_servers(f"--version {version}")

    def reach(self, agents):
        self.traffic.until(lambda calls: ids(one for one in agents if one.service == calls[0].service) <= {call.instance for call in calls},
                           f"each caller reaches {ids(agents)}")

    def reach_only(self, agents):
        self.traffic.settles(lambda call: call.instance in ids(agents), f"calls go only to {ids(agents)}")
        self.assertEqual([call for call in self.traffic.goes_on() if call.instance not in ids(agents)], [])

    def start_calls(self):
        with self.traffic.slowly():
            for pair, channel in self.channels.items():
                self.traffic.start(*pair, channel)
            self.traffic.goes_on(1)

    def first_calls(self):
        self.start_calls()
        self.reach(self.old + self.new)

    def route_all(self, flags):
        for service in self.services:
            self.local(f"service route {service} {flags}")

    def split(self):
        self.route_all("--split 1.5.*=100")
        self.reach_only(self.new)
        self.route_all("--split 1.4.*=50 --split 9.*=50")  # one part is empty, and the other replaces the only one
        self.reach_only(self.old)
        self.route_all("--split 1.5.*=50")
        self.reach(self.old + self.new)

    def no_split(self):
        self.route_all("--clear")

    def drain(self):
        for agent in self.old:
            self.local(f"service drain {agent.service} {agent.id}")
        self.reach_only(self.new)
        for agent in self.old:
            self.local(f"service drain {agent.service} {agent.id} --undo")
        self.reach(self.old)

    def kill(self):
        """The agent dies with its program and its Envoy."""
        self.kill_each(lambda agent: list(agent.processes()))

    def crash(self):
        """Only the program dies."""
        self.kill_each(lambda agent: [pid for pid, name in agent.processes().items() if name not in ("sluice", "envoy")])

    def kill_each(self, victims_of):
        """A call may fail if the victim has read it. One more call of each caller may have been on its way there."""
        deaths = {}
        for agent in self.old:
            victims, before = victims_of(agent), arrived_at(agent)
            agent.until(lambda: arrived_at(agent) - before, "has a call")
            began = time.monotonic()
            end_together(victims)
            deaths[agent.service] = began, time.monotonic()
        self.traffic.settles(lambda call: call.instance in ids(self.new), "calls go to the survivors", 4)
        read, elsewhere, on_the_way = arrived_at(*self.old), arrived_at(*self.new), set()
        for call in self.traffic.failures():
            began, ended = deaths[call.service]
            if call.instance or call.id in elsewhere or call.ended < began or call.began > ended + self.notice_s:
                continue
            call.excused = call.id in read or (call.caller, call.service) not in on_the_way
            if call.id not in read:
                on_the_way.add((call.caller, call.service))
        with self.traffic.slowly():
            self.old = self.start_version("1.4.0")
        self.reach(self.old)

    def stop_all(self, agents):
        for agent in agents:
            agent.process.terminate()
        for agent in agents:
            self.assertIn(agent.process.wait(LIMIT_S), (0, 128 + signal.SIGTERM), agent.id)

    def rolling_restart(self):
        """Each instance returns at its port. The second one stops as soon as the first one is up."""
        for agents in (self.old, self.new):
            self.stop_all(agents)
            with self.traffic.slowly():
                for agent in [agent.start() for agent in agents]:
                    agent.await_up()
        self.reach(self.old + self.new)

    def revocation(self):
        """Half of the callers lose their rights and get them back, while the other half must notice nothing."""
        for losers in (self.callers[::2], self.callers[1::2]):
            began = time.monotonic()
            for caller in losers:
                self.local(f"auth forget {caller} {self.right_to_call()}")
            self.traffic.settles(lambda call: call.caller not in losers or not call.instance, f"{losers} are refused", 4)
            refused = {call.id for call in self.traffic.goes_on() if call.caller in losers}
            self.assertEqual(refused & arrived_at(*self.agents), set())
            for caller in losers:
                self.local(f"auth allow {caller} {self.right_to_call()}")
            self.reach(self.old + self.new)
            arrived = arrived_at(*self.agents)  # calls under way go on
            for call in self.traffic.failures():
                call.excused = call.caller in losers and call.ended > began and call.id not in arrived

    def presented(self):
        """Each handshake also verifies the certificate's name, times and CA."""
        return [self.witness.presented_by(agent) for agent in self.old + self.new]

    def renewals(self):
        """It lasts until all certificates of its start have expired."""
        first = self.presented()
        end = max(one.not_valid_after for one in first + [agent.certificate() for agent in self.agents])
        with self.traffic.slowly(reconnects=True):
            self.traffic.until(lambda _: datetime.datetime.utcnow() > end, "the first certificates expire")
            self.traffic.goes_on(CALLS_A_CONNECTION)
        for before, after in zip(first, self.presented()):
            self.assertGreater(after.not_valid_after, end)
            self.assertEqual(after.public_key().public_numbers(), before.public_key().public_numbers())

    def change_ca(self, cause):
        before = bundle(self.witness)
        running = [agent for agent in self.agents if agent.process.poll() is None]
        with self.traffic.slowly(reconnects=True):
            cause()
            for agent in running:
                agent.until(lambda: not before & bundle(agent), "drops the old CA")
            self.assertEqual(set(map(signer, self.presented())), bundle(self.witness))
            self.traffic.goes_on(CALLS_A_CONNECTION)

    def new_ca(self):
        self.change_ca(lambda: self.local("mesh ca rotate"))

    def new_ca_now(self):
        self.change_ca(lambda: self.local("mesh ca rotate --now"))

    def new_auth_key(self):
        def replace():
            self.node.terminate()
            (self.node.data / "auth.key").unlink()
            self.node.start()
        self.change_ca(replace)

    def absence(self):
        """Callers and instances start from their caches. No drain reaches a caller meanwhile, so the calls pause for the stop."""
        self.node.kill()
        self.traffic.goes_on()
        self.traffic.stop()
        restarting = self.old + [agent for agent in self.calling.values() if agent in self.agents]
        self.stop_all(restarting)
        for agent in restarting:
            agent.start()
        for caller, service in self.channels:
            self.openers[caller](service)  # it waits for the caller
        self.start_calls()
        with self.traffic.slowly():
            self.reach(self.old)
            self.node.start()
            for agent in self.old + self.new:
                agent.await_up()
        self.reach(self.old + self.new)
