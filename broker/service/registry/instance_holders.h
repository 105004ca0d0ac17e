// The connections that hold instances. An instance has at most one holder, which gets its news.
// Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "broker/api/registry_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// The thread of a connection's Registrar, and its number there.
using HolderId = std::pair<std::uint32_t, std::uint64_t>;

class InstanceHolders {
 public:
  struct Hold {
    HolderId holder;
    std::uint64_t token = 0;  ///< as in HeldInstance
  };
  explicit InstanceHolders(ServiceContext& context) : context_(context) {}

  void open(HolderId holder) { keys_.try_emplace(holder); }
  bool is_open(HolderId holder) const { return keys_.contains(holder); }
  /// Returns the keys that the connection held.
  std::set<std::string> close(HolderId holder);
  const std::set<std::string>& keys_of(HolderId holder) const;
  /// nullptr: no open connection holds the instance.
  const Hold* find(const std::string& key) const;

  /// Gives the instance to a connection, or to none. Returns whether that takes it from another registration.
  bool give(const std::string& key, const std::optional<Hold>& to);
  /// Tells the holder, if there is one. All news except `changed` ends the hold.
  void tell(InstanceNews news);

 private:
  ServiceContext& context_;
  std::map<HolderId, std::set<std::string>> keys_;
  std::unordered_map<std::string, Hold> holds_;
};

}  // namespace sluice::broker
