// The committed records of a topic, as a plain subscriber reads them. The checks compare the gateways' work with it.
// Thread safety: one thread. Owner: a world or a test.
#pragma once

#include "client/gateway/streams/event_text.h"
#include "tests/sim/client/gateway/site.h"

namespace sluice::gateway::sim {

/// A partition that is missing at the end has the offset 0.
inline std::int64_t offset_in(const Offsets& offsets, std::size_t partition) {
  return partition < offsets.size() ? offsets[partition] : 0;
}
/// A value is its unique name, a space and some filling.
inline std::string name_of(std::string_view value) { return std::string(value.substr(0, value.find(' '))); }

class Ledger {
 public:
  using Place = std::pair<std::size_t, std::int64_t>;
  struct Entry {
    std::string key, value;
    bool operator==(const Entry&) const = default;
  };

  Ledger(Site& site, std::string topic);
  /// Waits until it has all that the topic has now.
  void catch_up();
  /// The values with this key from one position up to another. An empty key means any.
  std::vector<std::string_view> between(const Offsets& from, const Offsets& to, std::string_view key) const;

  std::map<Place, Entry> records;
  Offsets end;

 private:
  void take(const Batch& batch);

  Site& site_;
  const std::string topic_;
  Lifetime life_;
};

}  // namespace sluice::gateway::sim
