// The whole library, except for coroutines (sluice/awaitable.h) and the broker for unit tests (sluice/testing.h).
//
//   auto client = sluice::Client::connect().get().value();
//   client.producer().publish("orders", "two apples").get().value();
//   client.subscribe({.topics = {"orders"}, .from = sluice::Position::start(), .group = "billing"},
//                    [](const sluice::Record& order) { bill(order); }).get().value();
//   client.run().value();
#pragma once

#include <sluice/auth.h>
#include <sluice/client.h>
#include <sluice/cluster.h>
#include <sluice/config.h>
#include <sluice/discovery.h>
#include <sluice/inspection.h>
#include <sluice/key_value.h>
#include <sluice/lock.h>
#include <sluice/mesh.h>
#include <sluice/objects.h>
#include <sluice/owned_message.h>
#include <sluice/queues.h>
#include <sluice/timeouts.h>
#include <sluice/transactions.h>
#include <sluice/typed.h>
#include <sluice/worker.h>
