"""The soak's load of NATS' clients: durable records, their jobs, live messages and requests, at either gateway."""
import contextlib
import json

from ledger import Received, Sent
from loads import Load, value_of
from nats_wire import Msg, NatsClient, pub


class Connection(contextlib.ExitStack):
    """Gives a NatsClient the one method of a test that it needs."""

    addCleanup = contextlib.ExitStack.callback


class Nats(Load):
    """The worker asks for a confirmation of each job. A confirmed job must never come again."""

    pause_s = 0.5

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.nats", "--partitions", 2)
        self.site.must("queue", "create", "soak.nats", "--topic", "soak.nats", "backoff=1s", "attempts=0", "lease=10s")
        self.stored, self.live = Sent(), Sent()
        self.worked = self.add_reader(Received("NATS' worker", self.stored))
        self.heard = self.add_reader(Received("NATS' subscriber", self.live, once=True, lossy=True))
        self.follow_topic(self.add_reader(Received("the reader of NATS' records", self.stored, ordered=False), "soak.nats"), "soak.nats")
        for job in (self.work, self.listen):
            clients.in_background(self.name, lambda job=job: self.keep_connected(job))

    def connected(self, job):
        """Returns the result of `job(client)`, or None if the connection fails."""
        with contextlib.suppress(OSError), Connection() as connection:
            client = NatsClient(connection, self.any_gateway(), auth_token=self.site.secret_of_app)
            self.trouble = str(client.greeting)
            return None if client.greeting else job(client)

    def keep_connected(self, job):
        while not self.clients.over.wait(0.5):
            self.connected(job)

    def work(self, client):
        client.send("SUB $WORK.soak.nats jobs", f"SUB {client.inbox}.* confirmations")
        while isinstance(message := client.next(), Msg):
            if message.sid == "jobs":
                self.worked.add(number := int(message.body))
                client.send(pub(message.reply, b"+ACK", f"{client.inbox}.{number}"))
            elif "status" not in message.headers:
                self.worked.confirmed.add(int(message.subject.rpartition(".")[2]))

    def listen(self, client):
        client.send("SUB soak.live.* live")
        while isinstance(message := client.next(), Msg):
            self.heard.add(int(message.body))

    def publish(self, client):
        client.send(*(pub("soak.live.tick", b"%d" % number) for number in self.live.take(5)))
        (number,) = self.stored.take()
        receipt = client.ask("soak.nats", value_of(number))
        if not isinstance(receipt, Msg) or "seq" not in json.loads(receipt.body or "{}"):
            self.trouble = str(receipt)
            return False
        self.stored.acknowledged.add(number)
        reply = client.ask("soak.echo", b"%d" % number)
        self.trouble = str(reply)
        return isinstance(reply, Msg) and reply.body == b"%d" % number

    def step(self):
        return self.connected(self.publish)
