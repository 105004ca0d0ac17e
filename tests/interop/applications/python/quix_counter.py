"""`quix_counter.py SETTINGS GUARANTEE` counts the records of each key. ../trial.py has the rules."""
import json
import os
import sys

from quixstreams import Application
from quixstreams.checkpointing.exceptions import CheckpointConsumerCommitError
from quixstreams.kafka import ConnectionConfig

SETTINGS, GUARANTEE = sys.argv[1:]


def count(value, state):
    if value == 0:
        state.delete("count")
    elif GUARANTEE == "exactly-once" or value == state.get("count", 0) + 1:
        state.set("count", state.get("count", 0) + 1)
    return state.get("count", 0)


connection = ConnectionConfig.from_librdkafka_dict(json.loads(SETTINGS), ignore_extras=True)
app = Application(connection, consumer_group="quix", auto_offset_reset="earliest",
                  processing_guarantee=GUARANTEE, commit_interval=0.5, state_dir="state", consumer_extra_config={"group.instance.id": "only"},
                  producer_extra_config={"transactional.id": "quix-1"} if GUARANTEE == "exactly-once" else {})
app.dataframe(app.topic("orders")).apply(count, stateful=True).to_topic(app.topic("totals"))
try:
    app.run()
except CheckpointConsumerCommitError as error:  # Quix Streams does not repeat a commit that meets the move of its coordinator
    print(error, file=sys.stderr, flush=True)
    os.execv(sys.executable, sys.orig_argv)
