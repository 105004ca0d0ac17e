// Fuzzes what coordinators read: the subscriptions and assignments of Kafka's clients, and the stored rows of groups and
// transactions. Each decoder gets the whole input. An accepted value must decode again from its own encoding.
#include <cstdint>
#include <string>
#include <string_view>

#include "broker/core/groups/consumer_group_rows.h"
#include "broker/core/groups/consumer_protocol.h"
#include "broker/core/groups/group_rows.h"
#include "broker/core/transactions/transaction_row.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

void round_trip(std::string_view bytes, auto decode, auto encode) {
  const auto first = decode(bytes);
  if (!first) return;
  const std::string encoded = encode(*first);
  const auto second = decode(encoded);
  CHECK(second && encode(*second) == encoded);
}

void fuzz(std::string_view bytes) {
  round_trip(bytes, parse_subscription,
             [](const auto& subscription) { return encode_subscription(subscription.topics); });
  round_trip(bytes, parse_assignment, encode_assignment);

  round_trip(bytes, parse_offset_key,
             [](const OffsetKey& key) { return offset_key(key.group, key.topic, key.partition); });
  round_trip(bytes, parse_group_key, group_key);
  round_trip(bytes, parse_consumer_group_key, consumer_group_key);
  round_trip(bytes, parse_mute_key, mute_key);
  round_trip(bytes, parse_losses_key, losses_key);
  round_trip(bytes, parse_share_group_key, share_group_key);

  round_trip(bytes, [](std::string_view value) { return decode_offset(value, {}); }, encode_offset);
  round_trip(encode_offset({}), [bytes](std::string_view value) { return decode_offset(value, bytes); }, encode_offset);
  round_trip(bytes, decode_group, encode_group);
  round_trip(bytes, decode_losses, encode_losses);
  round_trip(bytes, decode_consumer_group, encode_consumer_group);
  round_trip(
      bytes, [](std::string_view value) { return decode_consumer(consumer_key("g", "m"), value); }, encode_consumer);
  round_trip({}, [bytes](std::string_view value) { return decode_consumer(bytes, value); }, encode_consumer);
  round_trip(bytes, decode_transaction, encode_transaction);
}

}  // namespace
}  // namespace sluice::broker

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::broker::fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
