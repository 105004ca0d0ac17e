#include "broker/service/registry/instance_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/core/registry/events.h"
#include "broker/core/registry/instance_json.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// The controller's shard applies a write in one turn, so the writes are smaller than they might be.
constexpr std::size_t kMostDraftRows = 256, kMostDraftBytes = 256U << 10;
constexpr std::size_t kMostWaitingEdits = 3 * kMostInstances;

std::string removal_key(const std::string& key) { return std::string(kRemovedKeys) + key; }

std::size_t probes_of(const Instance* instance) {
  if (instance == nullptr) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(instance->checks, is_probe, &InstanceCheck::by));
}

}  // namespace

RowAttributes with_reason(RowAttributes attributes, std::string_view reason) {
  add_attribute(attributes, attribute::kReason, reason);
  return attributes;
}

// ---- InstanceDraft ----

InstancePtr InstanceDraft::find(const std::string& key) const {
  if (const auto found = edited_.find(key); found != edited_.end()) return found->second.instance;
  const Row* const row = view_.table().find(key);
  return row == nullptr ? nullptr : view_.instance(*row);
}

Result<void> InstanceDraft::make_room(const Instance* before, const Instance& after) {
  const auto full = [](std::size_t most, std::string_view what) {
    return fail(Errc::limit_reached,
                fmt::format("there are {} {}, a fixed limit: remove instances that are gone", most, what));
  };
  const std::size_t probes = probes_of(&after) - std::min(probes_of(&after), probes_of(before));
  const std::size_t all_probes = view_.check_count(CheckKind::http) + view_.check_count(CheckKind::tcp) +
                                 view_.check_count(CheckKind::grpc) + added_probes_;
  if (probes != 0 && all_probes + probes > kMostProbes)
    return full(kMostProbes, "HTTP and TCP checks, with those by gRPC");
  if (before == nullptr) {
    const ServiceSummary* const service = view_.service(after.service);
    std::size_t& of_service = added_by_service_[lower_cased(after.service)];
    if (view_.instance_count() + view_.nodes().size() + added_ >= kMostInstances)
      return full(kMostInstances, "instances");
    if ((service == nullptr ? 0 : service->instances) + of_service >= kMostInstancesAService)
      return full(kMostInstancesAService, "instances of this service");
    ++of_service;
    ++added_;
  }
  added_probes_ += probes;
  return {};
}

Result<void> InstanceDraft::put(const Instance& instance, RowAttributes attributes) {
  std::string value = encode_instance(instance);
  if (value.size() > kMostInstanceBytes)
    return fail(Errc::too_large, fmt::format("the instance has {} bytes, and may have {}: give it fewer tags or less "
                                             "metadata",
                                             value.size(), kMostInstanceBytes));
  const std::string key = instance.key();
  const bool needs_catalog = instance.needs_catalog() || value.size() > kMostInstanceBytesOfLevel1;
  if (needs_catalog && level_ < kLevelOfCatalog)
    return fail(
        Errc::unsupported,
        "the cluster still keeps the formats of an older release. That has no dots in names, gRPC checks, checks of "
        "other programs, changes of nodes, or instances above 8 KiB: upgrade all nodes, and run `sluice cluster "
        "upgrade --finish`");
  if (auto room = make_room(find(key).get(), instance); !room) return room;
  needs_catalog_ |= needs_catalog;
  set(key, std::make_shared<const Instance>(instance), std::move(value), std::move(attributes));
  return {};
}

void InstanceDraft::put_state(const Instance& instance, RowAttributes attributes) {
  const std::string key = instance.key();
  const auto edited = edited_.find(key);
  const std::string value =
      edited == edited_.end() ? view_.table().find(key)->value : edited->second.write.value.value_or("");
  set(key, std::make_shared<const Instance>(instance), with_state_of(value, instance), std::move(attributes));
}

void InstanceDraft::remove(const std::string& key, RowAttributes attributes) {
  set(key, nullptr, std::nullopt, std::move(attributes));
}

void InstanceDraft::bar(const std::string& key, RowAttributes attributes) {
  const InstancePtr before = find(key);
  if (!before) return;
  remove(key, std::move(attributes));
  if (level_ < kLevelOfRemovedInstances || before->external || before->is_of_consul()) return;
  set(removal_key(key), nullptr, "{}", {});
  ++barred_;
}

bool InstanceDraft::is_barred(const std::string& key) const { return has_row(removal_key(key)) && !has_row(key); }

bool InstanceDraft::has_row(const std::string& key) const {
  const auto edited = edited_.find(key);
  return edited != edited_.end() ? edited->second.write.value.has_value() : view_.table().find(key) != nullptr;
}

void InstanceDraft::forget_oldest_barred() {
  std::vector<std::pair<std::uint64_t, std::string_view>> kept;
  view_.table().for_each(kRemovedKeys, [&](const RowPtr& row) {
    if (!edited_.contains(row->key)) kept.emplace_back(row->revision, row->key);
  });
  if (kept.size() + barred_ <= kMostBarred) return;
  std::ranges::sort(kept);
  kept.resize(kept.size() + barred_ - kMostBarred);
  for (const auto& [revision, key] : kept) remove(std::string(key), {});
}

void InstanceDraft::set(const std::string& key, InstancePtr instance, std::optional<std::string> value,
                        RowAttributes attributes) {
  const Row* const row = view_.table().find(key);
  bytes_ += key.size() + (value ? value->size() : 0) + attribute_bytes(attributes);
  edited_[key] = {std::move(instance),
                  {key, std::move(value), row == nullptr ? 0 : row->revision, std::move(attributes)}};
  if (const std::string note = removal_key(key); has_row(note)) remove(note, {});
  if (!key.starts_with(kNodeKeys)) return;
  for (const Row* const of_node : view_.rows_of(instance_name(key).node))
    if (!is_full()) follow_node(of_node->key);
}

void InstanceDraft::follow_node(const std::string& key) {
  const InstancePtr before = find(key);
  if (!before) return;
  Instance after = *before;
  if (after.follow(find(node_key(after.node)).get())) put_state(after, with_reason({}, name_of(after.state())));
}

Result<std::string> InstanceDraft::add_event(std::string_view name, std::string json, RowAttributes attributes) {
  if (level_ < kLevelOfCatalog)
    return fail(Errc::unsupported,
                "the cluster still keeps the formats of an older release. That has no events: upgrade all nodes, and "
                "run `sluice cluster upgrade --finish`");
  needs_catalog_ = true;
  if (last_event_ == 0)
    view_.table().for_each(kEventKeys, [this](const RowPtr& row) { last_event_ = event_number(row->key); });
  std::string key = event_prefix(++last_event_) + lower_cased(name);
  set(key, nullptr, std::move(json), std::move(attributes));
  if (last_event_ > kKeptEvents)
    view_.table().for_each(event_prefix(last_event_ - kKeptEvents),
                           [this](const RowPtr& row) { remove(row->key, with_reason({}, "expired")); });
  ++added_;
  return key;
}

bool InstanceDraft::is_full() const { return edited_.size() >= kMostDraftRows || bytes_ >= kMostDraftBytes; }

WriteTableCommand InstanceDraft::take_command() {
  if (barred_ > 0) forget_oldest_barred();
  WriteTableCommand command{std::string(kDiscoveryTable), {}, true};
  for (auto& [key, edited] : edited_) {
    const Row* const row = view_.table().find(key);
    const bool same = row == nullptr ? !edited.write.value : edited.write.value == row->value;
    if (!same) command.writes.push_back(std::move(edited.write));
  }
  return command;
}

// ---- InstanceWrites ----

void InstanceWrites::add(Edit edit) {
  if (waiting_.size() >= kMostWaitingEdits)
    return edit.done(fail(Errc::busy, "too many changes of instances wait for the disk: try again"));
  waiting_.push_back(std::move(edit));
  write_soon();
}

void InstanceWrites::write_soon() {
  if (waiting_.empty() || context_.ended || std::exchange(writing_, true)) return;
  context_.defer([this] { write(); });
}

void InstanceWrites::write() {
  const bool is_single = context_.view.level() == 0 && context_.view.node_rows().size() <= 1;
  InstanceDraft draft(platform_.registry(nullptr), is_single ? kLevel : context_.view.level());
  std::vector<Edit> made;
  while (!waiting_.empty() && !draft.is_full() && made.size() < 4 * kMostDraftRows) {
    Edit edit = std::move(waiting_.front());
    waiting_.pop_front();
    const std::size_t added = draft.added();
    const Result<void> result = edit.make(draft);
    edit.adds = draft.added() != added;
    if (result)
      made.push_back(std::move(edit));
    else
      edit.done(result);
  }
  WriteTableCommand command = draft.take_command();
  if (command.writes.empty()) return written(std::move(made), {});
  if (marked_ || !draft.needs_catalog()) return submit(std::move(command), std::move(made));
  mark_directory([this, command = std::move(command), made = std::move(made)](const Result<void>& marked) mutable {
    marked_ = marked.has_value();
    marked_ ? submit(std::move(command), std::move(made)) : written(std::move(made), marked);
  });
}

/// Shuts older releases out. The controller's shard owns the file.
void InstanceWrites::mark_directory(UniqueFunction<void(Result<void>)> done) {
  marking_ = std::move(done);
  context_.post(context_.shard_of(kControllerGroup), [this, origin = context_.id](ServiceContext& there) {
    auto answer = [this, &there, origin](const Result<void>& marked) {
      there.post(origin, [this, marked](ServiceContext&) { std::exchange(marking_, nullptr)(marked); });
    };
    there.options.before_storing ? there.options.before_storing(StoredKind::catalog, answer) : answer({});
  });
}

void InstanceWrites::submit(WriteTableCommand command, std::vector<Edit> edits) {
  if (context_.view.node_rows().size() > 1)
    for (const TableWrite& write : command.writes) under_way_.emplace(write.key, write.value.value_or(""));
  platform_.submit(std::move(command), [this, made = std::move(edits)](const Result<std::uint64_t>& revision) mutable {
    written(std::move(made), revision.map([](std::uint64_t) {}));
  });
}

bool InstanceWrites::is_own(const Row& row) const {
  const auto found = under_way_.find(row.key);
  return found != under_way_.end() && found->second == row.value;
}

void InstanceWrites::written(std::vector<Edit> edits, const Result<void>& result) {
  under_way_.clear();
  const Errc why = result ? Errc::internal : result.error().code;
  // A full disk or table refuses only new instances.
  const bool lacks_room =
      (why == Errc::no_space || why == Errc::limit_reached) && std::ranges::any_of(edits, &Edit::adds);
  std::vector<Edit> again;
  for (Edit& edit : edits) {
    if (why == Errc::conflict || (lacks_room && !edit.adds))
      again.push_back(std::move(edit));
    else
      edit.done(result);
  }
  waiting_.insert(waiting_.begin(), std::move_iterator(again.begin()), std::move_iterator(again.end()));
  writing_ = false;
  write_soon();
}

}  // namespace sluice::broker
