"""The peer with FastStream."""
import asyncio

from commands import LIMIT_S, SECRET, SERVERS, USER, obey
from faststream.nats import NatsBroker, NatsMessage
from faststream.security import SASLPlaintext


async def show(body: str, message: NatsMessage) -> None:
    print("heard", body, message.headers["Colour"])


async def answer(body: str) -> str:
    return f"re:{body}"


class Peer:
    async def run(self):
        self.broker = NatsBroker(SERVERS, security=SASLPlaintext(USER, SECRET) if USER else None, dont_randomize=True, logger=None)
        await self.broker.start()
        await obey(self)

    async def subscribe(self, handler, *where):
        subscriber = self.broker.subscriber(*where)
        subscriber(handler)
        await subscriber.start()

    async def listen(self, subject, _):
        await self.subscribe(show, subject)

    async def serve(self, subject, name):
        await self.subscribe(answer, subject, name)

    async def publish(self, subject, body):
        await self.broker.publish(body, subject, headers={"Colour": "red"})

    async def request(self, subject, body):
        return await (await self.broker.request(body, subject, timeout=LIMIT_S)).decode()


asyncio.run(Peer().run())
