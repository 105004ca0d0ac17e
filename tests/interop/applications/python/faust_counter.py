"""`faust_counter.py ADDRESSES` counts the records of each key. ../trial.py has the rules."""
import sys

import faust

app = faust.App("faust", broker=[f"kafka://{address}" for address in sys.argv[1].split(",")], datadir="state",
                topic_partitions=2, broker_session_timeout=10, broker_heartbeat_interval=1, broker_commit_interval=1, stream_recovery_delay=0)
# Faust empties its queues at the end of a recovery, after it has begun to fetch. That can drop input.
app.flow_control.clear = lambda: None
counts = app.Table("counts", default=int, key_type=str)
totals = app.topic("totals", key_serializer="raw", value_serializer="raw")


@app.agent(app.topic("orders", key_type=str, key_serializer="raw"))
async def count(orders):
    async for key, value in orders.items():
        if value == 0:
            counts.pop(key, None)
        elif value == counts[key] + 1:
            counts[key] = value
        stored = await totals.send(key=key.encode(), value=b"%d" % counts[key])
        await stored


sys.argv[1:] = ["worker", "--without-web", "--loglevel=warn"]
app.main()
