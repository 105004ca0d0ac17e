"""Kafka's share consumers and tools as the workers of queues (`./dev interop queues`)."""
import unittest

from . import failover, tools  # `./dev test` would run the classes that this module names

CHECKS = {f"queues: {name.removeprefix('test_')}": kind(name)
          for kind in (failover.Failover, tools.Tools) for name in unittest.defaultTestLoader.getTestCaseNames(kind)}
