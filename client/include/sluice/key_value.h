// A key-value view: the last value of each key of a compacted topic, in this program's memory.
//
//   auto prices = client.key_value("prices").get();  // completes when the view has caught up
//   if (auto apple = prices->get("apple"))
//     auto set = prices->put_if("apple", "4", apple->revision).get();  // error: conflict
//
// `sluice kv` and Kafka's clients read and write the same topic.
#pragma once

#include <sluice/client.h>
#include <sluice/key_value_types.h>

namespace sluice {
using sluice_key_value::KeyValue, sluice_key_value::KeyValueChange, sluice_key_value::KeyValueEntry,
    sluice_key_value::KeyValueOptions, sluice_key_value::KeyValueWrite;
}
