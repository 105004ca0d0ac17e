#include "broker/core/registry/registry_view.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/registry/instance_json.h"
#include "broker/core/registry/networks.h"
#include "protocol/base/log.h"
#include "protocol/base/words.h"
#include "protocol/platform/agent_marks.h"
#include "protocol/platform/refusal_mark.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostDecoded = 2 * kMostInstancesAService;

Result<Instance> instance_in(const Row& row) {
  auto instance = decode_instance(row.value);
  if (instance && instance->key() != row.key) return fail(Errc::malformed, "it does not match its key");
  return instance;
}

std::string named_check(std::string_view node, std::string_view check) { return fmt::format("{:?}{}", check, node); }

bool has_instance_form(const Row& row) { return row.key.starts_with(kInstanceKeys) || row.key.starts_with(kNodeKeys); }

std::string first_address(const Instance& instance) {
  return instance.endpoints.empty() ? std::string() : address_bytes(instance.endpoints.front().host);
}

/// A supervisor that was killed can't take its mark back.
bool reports_a_problem(const Instance& instance) {
  const auto has = [&](const char* mark) { return instance.meta.contains(mark); };
  return std::ranges::any_of(kProblemMarks, has) &&
         std::ranges::none_of(instance.checks, [](const InstanceCheck& check) {
           return check.by == CheckKind::connection && check.status == CheckStatus::critical;
         });
}

bool refuses_a_setting(const Instance& instance) {
  return !refusal_marks(instance.meta).empty() && instance.state() != InstanceState::down;
}

}  // namespace

RegistryView::Place RegistryView::ByNode::place(const Row* row) {
  const InstanceName name = instance_name(row->key);
  return {name.node, name.id, name.service};
}

void RegistryView::take(const TableChanges& changes, const Changed& changed) {
  for (const RowPtr& row : changes.rows) {
    const Row* const old = table_.find(row->key);
    if (row->key.starts_with(kRouteKeys)) take_split(*row, changes.revision);
    if (row->key.starts_with(kPolicyKeys)) take_policy(*row);
    if (!has_instance_form(*row)) continue;
    const InstancePtr before = old == nullptr ? nullptr : instance(*old);
    std::optional<Instance> after;
    if (!row->removed) {
      auto found = instance_in(*row);
      if (found)
        after = std::move(*found);
      else
        log_error("row {:?} of {} is ignored: {}", row->key, kDiscoveryTable, found.error().message);
    }
    if (by_address_ && before) by_address_->erase({first_address(*before), old->key});
    if (by_address_ && after) by_address_->emplace(first_address(*after), row->key);
    if (before && before->is_node()) nodes_.erase(before->node);
    if (before) by_node_.erase(old);
    if (by_id_ && before) by_id_->erase({instance_name(old->key).id, old->key});
    if (by_id_ && after && !after->is_node()) by_id_->emplace(instance_name(row->key).id, row->key);
    // The new row is counted first, so a tag that stays never disappears.
    bool renamed = after && add(*row, *after);
    renamed |= before && remove(*old, *before);
    if (renamed) names_revision_ = changes.revision;
    if (const auto service = services_.find(instance_name(row->key).service); service != services_.end())
      service->second.revision = changes.revision;
    changed(*row, after ? &*after : nullptr);
  }
}

bool RegistryView::add(const Row& row, const Instance& instance) {
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    const InstanceCheck& check = instance.checks[nth];
    ++checks_[static_cast<std::size_t>(check.by)];
    if (instance.is_node() || check.id != usual_check_id(instance, nth))
      named_checks_.emplace(named_check(instance.node, check.id), &row);
  }
  if (instance.is_node()) {
    nodes_[instance.node] = std::make_shared<const Instance>(instance);
    return false;
  }
  by_node_.insert(&row);
  ServiceSummary& service = services_[lower_cased(instance.service)];
  bool is_new = service.instances++ == 0;
  if (is_new) {
    service.name = instance.service;
    count_endings(service.name, 1);
  }
  ++service.by_state[static_cast<std::size_t>(instance.state())];
  if (instance.state() == InstanceState::up) ++service.up_by_version[instance.version];
  if (refuses_a_setting(instance)) ++service.refusing;
  if (reports_a_problem(instance)) ++service.marked;
  service.census.count(instance.endpoints, instance.state() == InstanceState::up);
  for (const std::string& tag : instance.tags) is_new |= service.tags[tag]++ == 0;
  return is_new;
}

bool RegistryView::remove(const Row& row, const Instance& instance) {
  for (const InstanceCheck& check : instance.checks) {
    --checks_[static_cast<std::size_t>(check.by)];
    const auto [first, last] = named_checks_.equal_range(named_check(instance.node, check.id));
    const auto found = std::find_if(first, last, [&](const auto& entry) { return entry.second == &row; });
    if (found != last) named_checks_.erase(found);
  }
  decoded_.erase(&row);
  if (instance.is_node()) return false;
  const auto found = services_.find(lower_cased(instance.service));
  ServiceSummary& service = found->second;
  --service.by_state[static_cast<std::size_t>(instance.state())];
  if (instance.state() == InstanceState::up && --service.up_by_version[instance.version] == 0)
    service.up_by_version.erase(instance.version);
  if (refuses_a_setting(instance)) --service.refusing;
  if (reports_a_problem(instance)) --service.marked;
  service.census.count(instance.endpoints, instance.state() == InstanceState::up, -1);
  bool is_gone = false;
  for (const std::string& tag : instance.tags)
    if (--service.tags[tag] == 0) is_gone = service.tags.erase(tag) != 0;
  if (--service.instances != 0) return is_gone;
  count_endings(service.name, -1);
  services_.erase(found);
  return true;
}

void RegistryView::take_split(const Row& row, std::uint64_t revision) {
  const std::string service = row.key.substr(kRouteKeys.size());
  if (row.removed)
    splits_.erase(service);
  else
    splits_[service] = decode_split(row.value).value_or(Split());
  if (const auto found = services_.find(service); found != services_.end()) found->second.revision = revision;
}

const Split& RegistryView::split(std::string_view service) const {
  static const Split none;
  const auto found = splits_.find(service);
  return found == splits_.end() ? none : found->second;
}

std::optional<std::string> RegistryView::stand_in(std::string_view service) const {
  const Split& parts = split(service);
  const auto found = parts.empty() ? services_.end() : services_.find(service);
  if (found == services_.end() || found->second.up_by_version.empty()) return std::nullopt;
  const auto rank = [&](const auto& one) { return rank_of(parts, one.first); };
  const auto first = std::ranges::min_element(found->second.up_by_version, {}, rank);
  if (rank(*first) == 0) return std::nullopt;
  return first->first;
}

void RegistryView::list_marks(const ServiceSummary& service, std::vector<MarkedService>& into) const {
  constexpr std::size_t kMostTextBytes = 400;
  std::set<const char*> listed;
  for_each(instance_keys(service.name), [&](const Row&, const Instance& one) {
    if (!reports_a_problem(one)) return;
    for (const char* const mark : kProblemMarks)
      if (const auto found = one.meta.find(mark); found != one.meta.end() && listed.insert(mark).second)
        into.push_back({service.name, mark, one.id, found->second.substr(0, kMostTextBytes)});
  });
}

void RegistryView::take_policy(const Row& row) {
  const std::string service = row.key.substr(kPolicyKeys.size());
  if (row.removed)
    policies_.erase(service);
  else
    policies_[service] = decode_stored_policy(row.value);
}

PolicyRow RegistryView::policy(std::string_view service) const {
  const auto found = policies_.find(service);
  return found == policies_.end() ? PolicyRow() : found->second;
}

void RegistryView::count_endings(std::string_view service, int change) {
  for (std::size_t dot = service.find('.'); dot != std::string_view::npos; dot = service.find('.', dot + 1)) {
    const auto ending = name_endings_.try_emplace(lower_cased(service.substr(dot + 1))).first;
    ending->second += change;
    if (ending->second == 0) name_endings_.erase(ending);
  }
}

const Instance* RegistryView::node(std::string_view name) const {
  const auto found = nodes_.find(name);
  return found == nodes_.end() ? nullptr : found->second.get();
}

InstancePtr RegistryView::at_address(const std::string& bytes) const {
  if (!by_address_) {
    by_address_.emplace();
    for_each("", [this](const Row& row, const Instance& one) { by_address_->emplace(first_address(one), row.key); });
  }
  for (const std::string_view keys : {kNodeKeys, kInstanceKeys})
    if (const auto at = by_address_->lower_bound({bytes, keys}); at != by_address_->end() && at->first == bytes)
      return instance(*table_.find(at->second));
  return nullptr;
}

const ServiceSummary* RegistryView::service(std::string_view name) const {
  const auto found = services_.find(lower_cased(name));
  return found == services_.end() ? nullptr : &found->second;
}

InstancePtr RegistryView::instance(const Row& row) const {
  if (const auto found = decoded_.find(&row); found != decoded_.end()) return found->second;
  if (row.removed || !has_instance_form(row)) return nullptr;
  auto found = instance_in(row);
  if (!found) return nullptr;
  if (decoded_.size() >= kMostDecoded) decoded_.clear();
  return decoded_[&row] = std::make_shared<const Instance>(std::move(*found));
}

std::vector<const Row*> RegistryView::rows_of(std::string_view node, std::optional<std::string_view> id) const {
  std::vector<const Row*> rows;
  for (auto at = by_node_.lower_bound(Place(node, id.value_or(""), "")); at != by_node_.end(); ++at) {
    const InstanceName name = instance_name((*at)->key);
    if (name.node != node || (id && name.id != *id)) break;
    rows.push_back(*at);
  }
  return rows;
}

std::vector<const Row*> RegistryView::rows_with_id(std::string_view id) const {
  if (!by_id_) {
    by_id_.emplace();
    for (const Row* const row : by_node_) by_id_->emplace(instance_name(row->key).id, row->key);
  }
  std::vector<const Row*> rows;
  for (auto at = by_id_->lower_bound({id, ""}); at != by_id_->end() && at->first == id; ++at)
    if (const Row* const row = table_.find(at->second); instance(*row)->is_of_consul()) rows.push_back(row);
  return rows;
}

std::vector<const Row*> RegistryView::first_rows() const {
  std::vector<const Row*> rows;
  for (auto at = by_node_.begin(); at != by_node_.end();) {
    rows.push_back(*at);
    const std::string behind = std::string(instance_name((*at)->key).node) + '\0';
    at = by_node_.lower_bound(Place(behind, "", ""));
  }
  return rows;
}

const Row* RegistryView::row_of_check(std::optional<std::string_view> node, std::string_view check,
                                      const std::function<bool(const Row&)>& wanted) const {
  const auto first = named_checks_.lower_bound(named_check(node.value_or(""), check));
  // The latest registration of a node comes last.
  for (auto at = named_checks_.upper_bound(named_check(node.value_or("\x7f"), check)); at != first;)
    if (const Row* const row = (--at)->second; !wanted || wanted(*row)) return row;
  constexpr std::string_view kUsual = "service:";
  if (!check.starts_with(kUsual)) return nullptr;
  const std::string_view rest = check.substr(kUsual.size());
  for (const std::string_view id : {rest, rest.substr(0, rest.rfind(':'))})
    for (const Row* const row : node ? rows_of(*node, id) : rows_with_id(id))
      if (const InstancePtr found = instance(*row);
          (!wanted || wanted(*row)) &&
          std::ranges::find(found->checks, check, &InstanceCheck::id) != found->checks.end())
        return row;
  return nullptr;
}

}  // namespace sluice::broker
