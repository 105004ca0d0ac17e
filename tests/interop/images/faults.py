"""The clients and the suite use three nodes, while nodes are killed and two collectors run without waits.

nginx gives each request to the other of two gateways, and repeats none. No command may fail. No answer may have a status of 500 or
above, because some clients would hide that by a retry.
"""
import collections
import functools
import random
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import nodes
from broker import Broker, wait_until
from gateway.servers import Server, nginx_program
from images import kinds, tools
from images.programs import suite_program
from images.site import GuardedSite
from registries import closing, digest_of, expect
from workers import ALL_CORES

LIMIT_S = 240
NODE = {"kafka.advertise": "127.0.0.1", "tls.names": "127.0.0.1", "cluster.hand_back_ms": "200", "loop.spin_us": "0"}
Job = Callable[[int], object]


def payload_of(image: str) -> bytes:
    return random.Random(image).randbytes(2_000_000)


class Loops(ThreadPoolExecutor):
    """Two collectors and each client run again and again with the number of their round, until the `with` ends.

    A client stays at most two rounds ahead of the slowest one. So fast clients leave the CPU to slow ones.
    """

    def __init__(self, collect: Job, clients: list[Job]) -> None:
        jobs = [*clients, collect, collect]
        self.client_count = len(clients)
        super().__init__(len(jobs))
        self.ending, self.rounds = threading.Event(), [0] * len(jobs)
        self.outcomes = [self.submit(self.repeat, nth, job) for nth, job in enumerate(jobs)]

    def repeat(self, nth: int, job: Job) -> None:
        while not self.ending.is_set():
            job(self.rounds[nth])
            self.rounds[nth] += 1
            if nth < self.client_count:
                wait_until(lambda: self.ending.is_set() or self.rounds[nth] < min(self.rounds[:self.client_count]) + 2, "the others follow", LIMIT_S)

    def raise_failure(self) -> None:
        for outcome in self.outcomes:
            if outcome.done():
                outcome.result()

    def await_round(self) -> None:
        before = list(self.rounds)
        wait_until(lambda: self.raise_failure() or all(now > then for now, then in zip(self.rounds, before)), "each job ends a round", LIMIT_S)

    def __exit__(self, kind: type | None, *_: object) -> None:
        self.ending.set()
        self.shutdown()
        if not kind:
            self.raise_failure()


class Cluster(GuardedSite):
    needs = [nginx_program, suite_program, *(kind.prefix for kind in tools.ALL)]
    BROKER = {"shards": 1, "settings": GuardedSite.BROKER["settings"] | NODE | {"peer.listen": f"127.0.0.1:{nodes.PEER_PORT}"}}

    def open(self) -> None:
        for nth in (2, 3):
            node = self.broker(shards=1, settings=NODE | {"peer.listen": f"127.0.0.{nth}:{nodes.PEER_PORT}", "http.listen": "", "dns.listen": ""})
            self.ok("cluster", "join", "--broker", str(node.data), given=self.local("cluster invite").out)
        wait_until(lambda: all(node["leads"] for node in self.local("cluster status --wait --output json").json()["nodes"]), "all nodes lead")
        self.user("operator --own 'objects.oci.>'")  # its line names all nodes
        self.direct, self.other = self.registry_with_tls(), self.registry_with_tls()
        self.balancer = self.enterContext(Server(self.scratch))
        self.address = f"127.0.0.1:{self.balancer.port}"
        self.balancer.nginx(f"""log_format short '$upstream_addr $status $request';
            upstream gateways {{ server {self.direct.address} max_fails=0; server {self.other.address} max_fails=0; keepalive 32; }}
            server {{ listen {self.address} ssl; ssl_certificate {self.ca}; ssl_certificate_key {self.key}; access_log requests short;
              location / {{ proxy_pass https://gateways; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_next_upstream off;
                client_max_body_size 0; proxy_request_buffering off; proxy_buffering off; }} }}""")
        self.kept: list[str] = []

    def push_and_pull(self, tool: tools.Tool, number: int) -> None:
        """Each second image is deleted. Its repository then rests, so the collectors remove its links beside the shared layer."""
        repository = f"shop/{tool.program}-{number}"
        image = f"{repository}:1.0.0"
        tool.push(image, payload_of(image))
        self.assertTrue(tool.pull(image) == payload_of(image), image)
        if number % 2:
            self.kept.append(image)
        else:
            manifest = expect(self.direct.get(f"{repository}/manifests/1.0.0"), 200)
            expect(self.other.ask("DELETE", f"{repository}/manifests/{digest_of(manifest.body)}"), 202)

    def index_with_referrer(self, crane: tools.Crane, oras: tools.Oras, number: int) -> None:
        image = f"shop/index-{number}:1"
        kinds.push_index(crane, image)
        kinds.attach(oras, image, kinds.SBOM, image.encode())
        self.assertEqual(kinds.attached(oras, image), [image.encode()])
        self.kept.append(image)

    def collect(self, _: int = 0) -> None:
        self.ok("image", "collect", "--now", SLUICE_BROKER=self.lines["operator"], limit_s=LIMIT_S)

    def kill_amid_transfers(self, node: Broker) -> None:
        """The clients' transfers are short. These two are larger than all buffers, so the kill always falls into them.

        A thread reads the pull from the kill on, because the gateway ends a download that nobody reads for a minute.
        """
        name, blob = "shop/large", random.randbytes(32 << 20)
        old, half = blob[::-1], len(blob) // 2
        self.direct.push(name, "1", old)
        push = self.other.send("PUT", closing(self.direct.begin_upload(name), digest_of(blob)), blob[:half], Content_Length=str(len(blob)))
        pull = self.direct.send("GET", f"{name}/blobs/{digest_of(old)}").getresponse()
        node.kill()
        with ThreadPoolExecutor(1) as reader:
            pulled = reader.submit(pull.read)
            push.send(blob[half:])
            self.assertEqual(push.getresponse().status, 201)
            self.assertTrue(self.direct.get(f"{name}/blobs/{digest_of(blob)}").body == blob)
            self.assertTrue(pulled.result() == old)

    def bring_back(self, node: Broker) -> None:
        node.start()
        self.local("cluster status --wait")

    def requests(self) -> list[list[str]]:
        return [line.split(" ", 2) for line in (self.balancer.folder / "requests").read_text().splitlines()]

    def check_requests(self) -> None:
        requests = self.requests()
        self.assertEqual([request for request in requests if int(request[1]) >= 500], [])
        counts = collections.Counter(request[0] for request in requests)
        self.assertGreater(min(counts[self.direct.address], counts[self.other.address]), len(requests) // 3)

    def survive(self, victim: Broker, clients: list[type[tools.Tool]]) -> None:
        jobs = [functools.partial(self.push_and_pull, self.tool(kind)) for kind in clients]
        jobs.append(functools.partial(self.index_with_referrer, self.tool(tools.Crane), self.tool(tools.Oras)))
        with Loops(self.collect, jobs) as loops:
            self.kill_amid_transfers(victim)
            loops.await_round()
            self.bring_back(victim)
        self.collect()
        self.check_requests()
        self.assertTrue(self.kept)
        for image in self.kept:
            self.assertTrue(self.other.pull(*image.split(":")), image)
        self.assertEqual(self.direct.get(f"shop/oras-0/blobs/{digest_of(payload_of('shop/oras-0:1.0.0'))}").status, 404)


class QuickKill(Cluster):
    def test_skopeo_crane_and_oras_go_on_without_the_first_node(self) -> None:
        self.survive(self.node, [tools.Skopeo, tools.Oras])


class Kills(Cluster):
    cores = ALL_CORES

    def test_all_clients_go_on_without_the_first_node(self) -> None:
        self.survive(self.brokers[0], tools.ALL)

    def test_all_clients_go_on_without_the_second_node(self) -> None:
        self.survive(self.brokers[1], tools.ALL)

    def test_all_clients_go_on_without_the_third_node(self) -> None:
        self.survive(self.brokers[2], tools.ALL)

    def test_the_suite_passes_while_each_node_is_killed(self) -> None:
        def await_requests() -> None:
            goal = len(self.requests()) + 100
            wait_until(lambda: loops.raise_failure() or len(self.requests()) > goal, "the suite goes on", LIMIT_S, 0.1)
        with Loops(self.collect, [lambda number: self.pass_suite(f"shop/suite-{number}")]) as loops:
            for node in self.brokers:
                await_requests()
                node.kill()
                await_requests()
                self.bring_back(node)
        self.check_requests()
