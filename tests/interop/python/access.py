"""`access.py CLIENT`: a client in the trial of logins and rights.

../access_programs.py describes the parameters and the output. Debian's Python runs this file too, with its libraries.
"""
import asyncio
import base64
import contextlib
import itertools
import json
import logging
import os
import ssl
import sys
import threading
import time
import urllib.request

address, mechanism, name, secret, ca_file = (os.environ[key] for key in "ADDRESS MECHANISM NAME SECRET CA".split())
TOPIC, GROUP, PATIENCE_MS = os.environ["TOPIC"], os.environ["GROUP"], int(os.environ["PATIENCE_MS"])
PROTOCOL = ("SASL_" if mechanism else "") + ("SSL" if ca_file else "PLAINTEXT")
VALUES = (f"{GROUP}-{nth}".encode() for nth in itertools.count())


def say(word, text):
    os.write(1, f"{word} {' '.join(text.split())}\n".encode())


def report(error):
    kind = type(error).__name__
    say("error", str(error) if kind in str(error) else f"{kind}: {error}")


def fetch_token():
    """Returns the token and the time of its end. An exception would end confluent-kafka 1.7's renewals for good."""
    for _ in range(PATIENCE_MS // 500):
        with contextlib.suppress(OSError):
            return request_token()
        time.sleep(0.5)
    return request_token()


def request_token():
    basic = base64.b64encode(f"{name}:{secret}".encode()).decode()
    request = urllib.request.Request(os.environ["TOKEN_URL"], b"grant_type=client_credentials",
                                     {"Authorization": f"Basic {basic}"})
    with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=ca_file), timeout=30) as answer:
        fields = json.load(answer)
    return fields["access_token"], time.time() + fields["expires_in"]


class Confluent:
    def __init__(self):
        import confluent_kafka
        self.library = confluent_kafka
        with open(os.environ["SETTINGS"], encoding="utf-8") as file:
            self.settings = dict(line.rstrip().split("=", 1) for line in file) | {"error_cb": report}

    def produce(self):
        def delivered(error, message):
            report(error) if error else say("acknowledged", message.value().decode())
        own = {"enable.idempotence": True, "message.timeout.ms": PATIENCE_MS}
        producer = self.library.Producer(self.settings | own)
        for value in VALUES:
            producer.produce(TOPIC, value, on_delivery=delivered)
            producer.poll(0)
            time.sleep(0.25)

    def consume(self):
        consumer = self.library.Consumer(self.settings | {"group.id": GROUP, "auto.offset.reset": "earliest"})
        consumer.subscribe([TOPIC])
        while True:
            message = consumer.poll(0.5)
            if message is not None:
                report(message.error()) if message.error() else say("consumed", message.value().decode())


class ConfluentWithoutOidc(Confluent):
    def __init__(self):
        super().__init__()
        if mechanism == "OAUTHBEARER":
            # settings of confluent-debian
            settings = {"bootstrap.servers": address, "security.protocol": "SASL_SSL", "ssl.ca.location": ca_file,
                        "sasl.mechanism": "OAUTHBEARER", "oauth_cb": lambda _: fetch_token()}
            # end settings
            self.settings = settings | {"error_cb": report}


def keep_refreshing_metadata():
    """kafka-python 3 never refreshes its metadata again after an error that is no KafkaError, such as a connection's reset."""
    from kafka.cluster import ClusterMetadata
    from kafka.errors import KafkaConnectionError
    refresh = ClusterMetadata.refresh_metadata

    async def refresh_or_retry(self, node_id=None):
        try:
            await refresh(self, node_id)
        except OSError as error:
            raise KafkaConnectionError(error) from error
    ClusterMetadata.refresh_metadata = refresh_or_retry


class KafkaPython:
    def __init__(self):
        import kafka
        self.library = kafka
        if older := kafka.__version__ < "3":
            from kafka.oauth.abstract import AbstractTokenProvider
        else:
            from kafka.net.sasl.oauth import AbstractTokenProvider
            keep_refreshing_metadata()

        # settings of python
        class Tokens(AbstractTokenProvider):
            def token(self):
                return fetch_token()[0]

        settings = dict(bootstrap_servers=address, security_protocol="SASL_SSL", ssl_cafile=ca_file,
                        sasl_mechanism=mechanism, sasl_plain_username=name, sasl_plain_password=secret,
                        sasl_oauth_token_provider=Tokens())
        # end settings
        self.settings = settings | {"security_protocol": PROTOCOL, "sasl_mechanism": mechanism or None}
        self.settings["api_version_auto_timeout_ms" if older else "bootstrap_timeout_ms"] = PATIENCE_MS
        if older:  # its consumer would wait 305 s for a silent node
            self.settings["request_timeout_ms"] = 15_000

    def produce(self):
        producer = self.library.KafkaProducer(**self.settings, acks="all", max_block_ms=PATIENCE_MS)
        for value in VALUES:
            try:
                producer.send(TOPIC, value, key=value).get()
                say("acknowledged", value.decode())
            except self.library.errors.KafkaError as error:
                report(error)
            time.sleep(0.25)

    def consume(self):
        consumer = self.library.KafkaConsumer(TOPIC, **self.settings, group_id=GROUP, auto_offset_reset="earliest")
        while True:
            try:
                for record in itertools.chain(*consumer.poll(1000).values()):
                    say("consumed", record.value.decode())
            except self.library.errors.KafkaConnectionError as error:  # version 3 raises it while the broker is away
                report(error)


class Aio:
    def __init__(self):
        import aiokafka
        from aiokafka.abc import AbstractTokenProvider
        self.library = aiokafka

        # settings of aio
        class Tokens(AbstractTokenProvider):
            async def token(self):
                return (await asyncio.to_thread(fetch_token))[0]

        settings = dict(bootstrap_servers=address, security_protocol="SASL_SSL",
                        ssl_context=ssl.create_default_context(cafile=ca_file),
                        sasl_mechanism=mechanism, sasl_plain_username=name, sasl_plain_password=secret,
                        sasl_oauth_token_provider=Tokens())
        # end settings
        self.settings = settings | {"security_protocol": PROTOCOL, "sasl_mechanism": mechanism or "PLAIN"}

    async def produce(self):
        async with self.library.AIOKafkaProducer(**self.settings, enable_idempotence=True) as producer:
            for value in VALUES:
                try:
                    await producer.send_and_wait(TOPIC, value, key=value)
                    say("acknowledged", value.decode())
                except self.library.errors.KafkaError as error:
                    report(error)
                await asyncio.sleep(0.25)

    async def consume(self):
        own = {"group_id": GROUP, "auto_offset_reset": "earliest"}
        async with self.library.AIOKafkaConsumer(TOPIC, **self.settings, **own) as consumer:
            async for record in consumer:
                say("consumed", record.value.decode())


def run(role):
    """An exception ends its thread, as it would in most applications."""
    try:
        asyncio.run(role()) if asyncio.iscoroutinefunction(role) else role()
    except Exception as error:
        report(error)


logging.basicConfig(level=logging.WARNING, format="%(message)s")
CLIENTS = {"confluent": Confluent, "confluent-debian": ConfluentWithoutOidc, "python": KafkaPython, "aio": Aio}
client = CLIENTS[sys.argv[1]]()
threads = [threading.Thread(target=run, args=[getattr(client, role)]) for role in os.environ["ROLES"].split()]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()  # asyncio cannot use threads once the main one has ended
