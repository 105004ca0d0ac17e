"""The peer with nats-py."""
import asyncio

import nats
import nats.micro
from commands import LIMIT_S, SECRET, SERVERS, USER, obey


async def show(message):
    print("heard", message.data.decode(), message.headers["Colour"])


async def answer(request):
    await (request.respond_error("400", "refused") if request.data == b"bad" else request.respond(b"re:" + request.data))


async def work(job):
    body, attempt = job.data.decode(), job.headers["sluice-attempt"]
    print("job", body, attempt)
    if body == "bad":
        await job.term()
    elif body == "later":
        await job.nak(delay=3600)
    elif (body, attempt) == ("again", "1"):
        await job.nak()
    elif (body, attempt) != ("hold", "1"):
        await job.in_progress()
        await job.ack()


class Peer:
    async def run(self):
        self.nc = await nats.connect(SERVERS, user=USER, password=SECRET, dont_randomize=True)
        await obey(self)

    async def flush(self):
        """The first PING can overtake the commands in the library's buffer."""
        await self.nc.flush(LIMIT_S)
        await self.nc.flush(LIMIT_S)

    async def listen(self, subject, _):
        await self.nc.subscribe(subject, cb=show)
        await self.flush()

    async def publish(self, subject, body):
        await self.nc.publish(subject, body.encode(), headers={"Colour": "red"})

    async def serve(self, subject, name):
        service = await nats.micro.add_service(self.nc, name=name, version="1.0.0")
        await service.add_endpoint(name="call", subject=subject, handler=answer)
        await self.flush()

    async def work(self, subject, _):
        await self.nc.subscribe(subject, cb=work)

    async def request(self, subject, body):
        try:
            reply = await self.nc.request(subject, body.encode(), LIMIT_S)
        except nats.errors.NoRespondersError:
            return "nobody"
        return (reply.headers or {}).get("Nats-Service-Error-Code", "") + reply.data.decode()

    async def store(self, subject, body):
        return (await self.nc.jetstream().publish(subject, body.encode(), LIMIT_S)).seq


asyncio.run(Peer().run())
