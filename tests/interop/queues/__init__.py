"""Kafka's share consumers and tools as the workers of queues (`./dev interop queues`)."""
import unittest

from .failover import Failover
from .tools import Tools

CHECKS = {f"queues: {name.removeprefix('test_')}": kind(name) for kind in (Failover, Tools) for name in unittest.defaultTestLoader.getTestCaseNames(kind)}
