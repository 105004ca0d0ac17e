// Turns edits of instances into writes of the table `_discovery`. Only one write is under way. The edits that come
// meanwhile form the next one. So each edit sees the outcome of all earlier ones, and many edits share one sync.
//
// Each row is written on the condition that it has the revision that the edit saw. After a conflict the edits are made
// again. Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/service/tables/platform_service.h"

namespace sluice::broker {

RowAttributes with_reason(RowAttributes attributes, std::string_view reason);

/// The instances of the node's view, with the edits of the next write.
class InstanceDraft {
 public:
  static constexpr std::size_t kMostProbes = 5'000;
  static constexpr std::size_t kMostBarred = 5'000;
  /// `level`: that of the cluster, or of the program on a single node.
  InstanceDraft(const RegistryView& view, std::uint32_t level) : view_(view), level_(level) {}

  /// nullptr: there is no such instance.
  InstancePtr find(const std::string& key) const;
  bool has_edited(const std::string& key) const { return edited_.contains(key); }
  /// Errors: too_large, limit_reached, unsupported (the level is too low).
  Result<void> put(const Instance& instance, RowAttributes attributes);
  /// The instance was found here, and has only other statuses or another drain.
  void put_state(const Instance& instance, RowAttributes attributes);
  void remove(const std::string& key, RowAttributes attributes);
  /// Removes an instance for an operator. A note keeps an absent program from resuming it, until the next write of the key.
  /// Only the latest kMostBarred notes stay.
  void bar(const std::string& key, RowAttributes attributes);
  bool is_barred(const std::string& key) const;
  /// Gives an instance the facts of its node's row. The calls above do that for a node's instances, while there is room.
  void follow_node(const std::string& key);
  /// Also removes the oldest event. Returns the key. Errors: unsupported.
  Result<std::string> add_event(std::string_view name, std::string json, RowAttributes attributes);

  bool needs_catalog() const { return needs_catalog_; }
  std::size_t added() const { return added_; }
  bool is_full() const;
  WriteTableCommand take_command();

 private:
  struct Edited {
    InstancePtr instance;
    TableWrite write;
  };
  bool has_row(const std::string& key) const;
  void forget_oldest_barred();
  Result<void> make_room(const Instance* before, const Instance& after);
  void set(const std::string& key, InstancePtr instance, std::optional<std::string> value, RowAttributes attributes);

  const RegistryView& view_;
  const std::uint32_t level_;
  bool needs_catalog_ = false;
  std::uint64_t last_event_ = 0;
  std::map<std::string, Edited> edited_;
  std::map<std::string, std::size_t> added_by_service_;
  std::size_t added_ = 0, added_probes_ = 0, barred_ = 0, bytes_ = 0;
};

class InstanceWrites {
 public:
  struct Edit {
    UniqueFunction<Result<void>(InstanceDraft&)> make;  ///< may be called more than once
    UniqueFunction<void(const Result<void>&)> done;     ///< the node's view has the edit, unless it has failed
    bool adds = false;
  };

  InstanceWrites(ServiceContext& context, PlatformService& platform) : context_(context), platform_(platform) {}
  /// Errors for `done`: those of `make` and of a write, and busy.
  void add(Edit edit);
  /// Whether this is a row of the write that is under way. Otherwise another node has written it.
  bool is_own(const Row& row) const;

 private:
  void write_soon();
  void write();
  void mark_directory(UniqueFunction<void(Result<void>)> done);
  void submit(WriteTableCommand command, std::vector<Edit> edits);
  void written(std::vector<Edit> edits, const Result<void>& result);

  ServiceContext& context_;
  PlatformService& platform_;
  std::deque<Edit> waiting_;
  std::map<std::string, std::string> under_way_;  ///< the values by key; only in a cluster
  UniqueFunction<void(Result<void>)> marking_;
  bool marked_ = false;   ///< the data directory has the need `catalog`
  bool writing_ = false;  ///< or about to
};

}  // namespace sluice::broker
