"""openapi.py notices a field that has vanished or changed, also behind a reference, and accepts a new one."""
import unittest

from openapi import losses


def api(**topic):
    answer = {"content": {"application/json": {"schema": {"type": "array", "items": {"$ref": "#/components/schemas/Topic"}}}}}
    return {"paths": {"/topics": {"get": {"responses": {"200": answer}}}},
            "components": {"schemas": {"Topic": {"type": "object", "properties": {name: {"type": kind} for name, kind in topic.items()}}}}}


class Losses(unittest.TestCase):
    def test_only_new_fields_pass(self):
        released = api(name="string", bytes="integer")
        self.assertEqual(losses(released, api(name="string", bytes="integer", id="string")), [])
        self.assertEqual(losses(released, api(name="string")), ["GET /topics 200[].bytes is gone"])
        self.assertEqual(losses(released, api(name="string", bytes="string")), ["GET /topics 200[].bytes was ['integer'], and is ['string']"])
        self.assertIn("GET /topics is gone", losses(released, {"paths": {}}))
