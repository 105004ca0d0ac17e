"""A member of a share group that sends each request by hand. It reads partition 0 of one topic."""
from typing import Any

from broker import wait_until
from kafka_shapes import KafkaClient, frame_of

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
Acknowledgement = tuple[int, int, list[int]]  # the first offset, the last one, and the types


def jobs_of(reply: Any) -> list[tuple[int, int]]:
    """Returns the offset and the attempt of each job in a fetch."""
    return [(offset, some["attempt"]) for topic in reply["topics"] for part in topic["parts"] for some in part["acquired"]
            for offset in range(some["first"], some["last"] + 1)]


class ShareMember:
    def __init__(self, client: KafkaClient, group: str, topic: str, name: str = "member") -> None:
        self.client, self.group, self.name, self.epoch = client, group, name, 0
        wait_until(lambda: client.answers("FindCoordinator v0", group) == {}, "the group has a coordinator")
        assigned = wait_until(lambda: (client.ask("ShareGroupHeartbeat", group, name, 0, None, [topic])["assignment"] or {}).get("topics"), "an assignment")
        self.topic_id = assigned[0]["id"]

    def _head(self) -> tuple[str, str, int]:
        self.epoch += 1
        return self.group, self.name, self.epoch - 1

    def begin_fetch(self, *acknowledgements: Acknowledgement, most: int = 500, strict: bool = False, wait_ms: int = 15_000) -> None:
        self.client.send(frame_of("ShareFetch", *self._head(), wait_ms, 1, 1 << 20, most, most, strict, False, [(self.topic_id, [(0, acknowledgements)])], []))

    def fetch(self, *acknowledgements: Acknowledgement, **limits: Any) -> list[tuple[int, int]]:
        self.begin_fetch(*acknowledgements, **limits)
        return jobs_of(self.client.take("ShareFetch"))

    def acknowledge(self, *acknowledgements: Acknowledgement) -> int:
        """Returns the error of the request or of its partition."""
        renews = any(RENEW in types for _, _, types in acknowledgements)
        reply = self.client.ask("ShareAcknowledge", *self._head(), renews, [(self.topic_id, [(0, acknowledgements)])])
        return int(reply["error"] or reply["topics"][0]["parts"][0]["error"])

    def leave(self) -> None:
        self.epoch = -1
        self.acknowledge()
        self.client.ask("ShareGroupHeartbeat", self.group, self.name, -1, None, None)
