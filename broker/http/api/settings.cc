// The configuration of services, and the changes of the whole cluster.
#include <fmt/format.h>

#include "broker/core/console/change_summary.h"
#include "broker/core/console/system_names.h"
#include "broker/core/registry/registry_view.h"
#include "broker/core/tables/config_layers.h"
#include "broker/core/tables/tables.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"
#include "protocol/base/size_text.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/refusal_mark.h"
#include "protocol/platform/setting_lists.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kShownSettingBytes = 4096, kMostUndone = 100;
constexpr std::string_view kLayersRoot = "config/";

std::string shown_setting(const std::optional<std::string>& value) {
  constexpr std::size_t kMostBytes = 512;
  if (!value || value->empty()) return value ? "(empty)" : "(unset)";
  return value->size() <= kMostBytes
             ? to_utf8(*value)
             : fmt::format("{}... ({})", value->substr(0, kMostBytes), size_text(value->size()));
}

/// Leaves out the lines that both values begin and end with.
std::string difference_text(std::string where, std::optional<std::string> before, std::optional<std::string> after) {
  if (before && after && before != after && before->find('\n') != std::string::npos) {
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(*before, *after).in1 - before->begin());
    const std::size_t begin = std::string_view(*before).substr(0, same).rfind('\n') + 1;
    where += fmt::format(", line {}", std::ranges::count(std::string_view(*before).substr(0, begin), '\n') + 1);
    before->erase(0, begin);
    after->erase(0, begin);
    const auto tail =
        before->rend() - std::mismatch(before->rbegin(), before->rend(), after->rbegin(), after->rend()).first;
    const std::size_t end = std::min(before->find('\n', static_cast<std::size_t>(tail)), before->size());
    after->resize(after->size() - (before->size() - end));
    before->resize(end);
  }
  return fmt::format("{}: {} -> {}", where, shown_setting(before), shown_setting(after));
}

JsonText row_json(const Row& row, std::size_t most_bytes) {
  const auto attribute = [&](std::string_view name) { return attribute_of(row.attributes, name); };
  return JsonText::object({{"key", row.key}})
      .add_bytes("value", row.value.substr(0, most_bytes))
      .add({{"value_bytes", row.value.size()},
            {"revision", row.revision},
            {"changed_ms", row.changed_ms},
            {"by", attribute(attribute::kBy)},
            {"from", attribute(attribute::kFrom)},
            {"comment", attribute(attribute::kComment)}});
}

struct RefusingInstances {
  std::size_t count = 0;
  JsonText first = JsonText::list();
};

/// The running instances that the caller may see, by the marks of the values that they refuse.
std::map<std::string, RefusingInstances> refusing_instances(const ApiCall& call) {
  constexpr std::size_t kMostNamed = 20;
  std::map<std::string, RefusingInstances> by_mark;
  const RegistryView& registry = call.views.registry(call.caller);
  registry.table().for_each(kInstanceKeys, [&](const RowPtr& row) {
    const InstancePtr one = row->value.find(kRefusedMeta) == std::string::npos ? nullptr : registry.instance(*row);
    if (!one || one->state() == InstanceState::down ||
        !call.rights().allows({Resource::service, Operation::describe}, instance_name(row->key).service))
      return;
    for (const std::string& mark : refusal_marks(one->meta))
      if (RefusingInstances& found = by_mark[mark]; ++found.count <= kMostNamed)
        found.first.add(JsonText::object({{"service", one->service}, {"id", one->id}, {"node", one->node}}));
  });
  return by_mark;
}

JsonText change_json(const Change& change) {
  return JsonText::object({{"time_ms", change.time_ms},
                           {"kind", change.kind},
                           {"subject", change.subject},
                           {"text", change.text()},
                           {"summary", summary_of(change)},
                           {"before", change.before},
                           {"after", change.after},
                           {"knows_before", change.knows_before},
                           {"by", change.by},
                           {"from", change.from},
                           {"comment", change.comment},
                           {"table", change.table},
                           {"revision", change.revision}});
}

ConfigLayers layers_of(const ApiCall& call, const std::string& service, const std::optional<std::string>& profile) {
  return {service, {profile.value_or(call.broker.rows().environment())}};
}

/// `--service S --profile P -- NAME` for a key in a layer. nullopt: `sluice config` has no name for it.
std::optional<std::string> config_words(std::string_view key, std::string_view behind_name = {}) {
  const std::size_t end = key.starts_with(kLayersRoot) ? key.find('/', kLayersRoot.size()) : std::string_view::npos;
  if (end == std::string_view::npos || key.find_first_of("/=", end + 1) != std::string_view::npos) return std::nullopt;
  const std::string_view layer = key.substr(kLayersRoot.size(), end - kLayersRoot.size()),
                         service = layer.substr(0, layer.find(','));
  return fmt::format("{}{}-- {}", service == kAllServices ? "" : "--service " + shell_word(service) + " ",
                     service == layer ? "" : "--profile " + shell_word(layer.substr(service.size() + 1)) + " ",
                     shell_word(std::string(key.substr(end + 1)).append(behind_name)));
}

std::string command_to_write(const RowChange& row) {
  const bool is_short = !row.value || (row.value->size() <= kShownSettingBytes && is_printable(*row.value));
  if (const auto words = config_words(row.key, row.value ? "=" + *row.value : ""); words && is_short)
    return fmt::format("sluice config {} {}", row.value ? "set" : "unset", *words);
  return fmt::format("consul kv {} -- {}{}", row.value ? "put" : "delete", shell_word(row.key),
                     !row.value ? ""
                     : is_short ? " " + shell_word(*row.value)
                                : " @FILE");
}

/// Each row is written only if it is still the one that the plan shows.
void write_settings(const ApiCallPtr& call, const PlanPtr& plan, WriteRowsRequest request,
                    std::optional<std::uint64_t> undone = {}) {
  for (RowChange& change : request.rows) {
    if (call->lacks(Resource::config, Operation::alter, change.key)) return;
    const Row* const row = call->views.table(call->caller, kConfigTable).find(change.key);
    const bool may_read = call->rights().allows({Resource::config, Operation::read}, change.key);
    change.expected_revision = row ? row->revision : 0;
    change.flags = row ? flags_of(*row) : 0;
    plan->depends_on(
        fmt::format("{}\n{} {}", change.key, *change.expected_revision, change.value ? "=" + *change.value : ""));
    plan->effects.push_back(
        may_read ? difference_text(change.key, row ? std::optional(row->value) : std::nullopt, change.value)
                 : fmt::format("{}: (hidden) -> {}", change.key, shown_setting(change.value)));
    if (config_words(change.key).value_or("--service").find("--service") != 0)
      plan->effects.emplace_back("All services get this key, unless they override it.");
    if (row != nullptr && undone && row->revision != undone)
      plan->effects.emplace_back("The key was changed again later. That change is lost, too.");
  }
  plan->effects.emplace_back("Services that follow their settings get this at once.");
  request.validate_only = plan->only_plans;
  if (!plan->only_plans && !plan->goes_ahead(*call)) return;
  call->broker.rows().write_rows(call->caller, std::move(request), [call, plan](const Result<std::uint64_t>& revision) {
    if (!call->refuses(revision) && plan->goes_ahead(*call)) plan->report(*call, {}, {{"revision", *revision}});
  });
}

/// The history has only the beginnings of values, so each one is read from the feed.
void undo_changes(const ApiCallPtr& call, const PlanPtr& plan, std::uint64_t revision, std::vector<Change> changes,
                  WriteRowsRequest request) {
  for (; !changes.empty() && !changes.back().before; changes.pop_back())
    request.rows.push_back({changes.back().subject, std::nullopt});
  if (changes.empty()) return write_settings(call, plan, std::move(request), revision);
  SearchRequest earlier{.kind = SearchRequest::Kind::one,
                        .topic = std::string(kConfigTable),
                        .offset = changes.back().before_offset,
                        .shown_bytes = kMostValueBytes};
  call->console.search(
      call->caller, std::move(earlier),
      [call, plan, revision, changes = std::move(changes),
       request = std::move(request)](Result<SearchStep> step) mutable {
        if (call->refuses(step)) return;
        if (!step->records.front().value)
          return call->fail({Errc::not_found, "the history has lost the earlier value; write it anew"});
        request.rows.push_back({changes.back().subject, std::move(step->records.front().value)});
        changes.pop_back();
        undo_changes(call, plan, revision, std::move(changes), std::move(request));
      });
}

}  // namespace

/// With a service, each item is the key that wins for a setting. Otherwise the items are all keys.
void get_settings(const ApiCallPtr& call) {
  const auto service = call->given.optional_text("service"), profile = call->given.optional_text("profile"),
             key = call->given.optional_text("key");
  const ListPage page(call->given);
  const bool hides_system = call->given.flag("hide_system");
  if (call->refuses_arguments() || (key && call->lacks(Resource::config, Operation::read, *key))) return;
  const ConfigLayers layers = layers_of(*call, service.value_or(""), profile);
  std::map<std::string, std::vector<const Row*>> by_name;
  std::set<std::string_view> services;
  SettingLists::Names names;
  const Access& rights = call->rights();
  call->views.table(call->caller, kConfigTable).for_each(key.value_or(""), [&](const RowPtr& row) {
    constexpr std::size_t kMostServices = 1'000;
    if (row->key.starts_with(kOwnKeys) || row->key != key.value_or(row->key) ||
        !rights.allows({Resource::config, Operation::read}, row->key))
      return;
    if (const std::size_t end = row->key.find_first_of(",/", kLayersRoot.size());
        row->key.starts_with(kLayersRoot) && end != std::string::npos && services.size() < kMostServices)
      services.insert(std::string_view(row->key).substr(kLayersRoot.size(), end - kLayersRoot.size()));
    const auto name = service ? layers.name_of(row->key) : LayeredName{row->key};
    if (name && service) names.emplace_back(name->name, name->layer);
    if (name && page.finds(name->name)) by_name[name->name].push_back(row.get());
  });
  std::erase_if(by_name, [&, lists = SettingLists(names)](const auto& one) {
    return std::ranges::all_of(one.second, [&](const Row* row) {
      return lists.is_replaced(one.first, layers.name_of(row->key).value_or(LayeredName()).layer);
    });
  });
  auto refusing = refusing_instances(*call);
  JsonText items = JsonText::list();
  std::size_t total = 0, system_total = 0;
  for (auto& [name, rows] : by_name) {
    const bool is_system = is_system_key(rows.front()->key);
    system_total += is_system ? 1 : 0;
    if ((is_system && hides_system) || !page.has(total++)) continue;
    std::ranges::sort(rows, {}, [&](const Row* row) {
      return std::pair(layers.name_of(row->key).value_or(LayeredName()).layer, std::string_view(row->key));
    });
    const RefusingInstances& refused = refusing[refusal_mark(rows.back()->key, rows.back()->revision)];
    items.add(row_json(*rows.back(), key ? kMostValueBytes : kShownSettingBytes)
                  .add({{"name", name},
                        {"refusals", refused.count},
                        {"refused_by", refused.first},
                        {"overrides", JsonText::list(std::span(rows).first(rows.size() - 1), [](const Row* row) {
                           return row_json(*row, kShownSettingBytes);
                         })}}));
  }
  call->reply(JsonText::object({{"items", items},
                                {"total", total},
                                {"system_total", system_total},
                                {"services", JsonText::list(services)},
                                {"layers", service ? JsonText::list(layers.prefixes()) : JsonText::list()}}));
}

void get_changes(const ApiCallPtr& call) {
  const ListPage page(call->given);
  const auto service = call->given.optional_text("service"), profile = call->given.optional_text("profile");
  ChangeQuery query{.from_ms = call->given.time("from").value_or(0),
                    .to_ms = call->given.time("to").value_or(INT64_MAX),
                    .find = page.find,
                    .offset = page.offset,
                    .limit = page.limit,
                    .hides_system = call->given.flag("hide_system")};
  if (call->refuses_arguments()) return;
  if (service) {
    query.tables = {kConfigTable};
    query.prefixes = layers_of(*call, *service, profile).prefixes();
  }
  call->console.changes(call->caller, std::move(query), [call](const Result<ChangePage>& found) {
    if (!call->refuses(found))
      call->reply(JsonText::object({{"items", JsonText::list(found->changes, change_json)},
                                    {"total", found->total},
                                    {"system_total", found->system_total},
                                    {"denied", JsonText::list(found->denied)},
                                    {"complete", found->complete}}));
  });
}

void post_settings_write(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const RowChange row{call->given.text("key"), call->given.bytes("value", true)};
  WriteRowsRequest request{std::string(kConfigTable), {row}, call->given.optional_text("comment").value_or("")};
  if (call->refuses_arguments()) return;
  plan->command = command_to_write(row);
  write_settings(call, plan, std::move(request));
}

/// Undoes one write: its keys get the values that they had before it.
void post_settings_rollback(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const auto revision = static_cast<std::uint64_t>(call->given.number("revision", 1));
  const std::optional<std::string> key = call->given.optional_text("key");
  WriteRowsRequest request{std::string(kConfigTable), {}, call->given.optional_text("comment").value_or("")};
  if (call->refuses_arguments() || call->lacks(Resource::topic, Operation::read, kConfigTable)) return;
  if (request.comment.empty()) request.comment = fmt::format("undo of revision {}", revision);
  ChangeQuery query{.tables = {kConfigTable}, .revision = revision, .limit = kMostRowsAWrite};
  call->console.changes(
      call->caller, std::move(query),
      [call, plan, revision, key, request = std::move(request)](Result<ChangePage> found) mutable {
        if (call->refuses(found)) return;
        std::erase_if(found->changes, [&](const Change& one) { return one.subject != key.value_or(one.subject); });
        for (const Change& one : found->changes)
          plan->command +=
              fmt::format("{}sluice config rollback --to {} {}", plan->command.empty() ? "" : "\n", revision - 1,
                          config_words(one.subject).value_or("--all -- " + shell_word(one.subject)));
        if (found->changes.empty() && !found->complete)
          return call->fail({Errc::not_ready, "the history is still being read; retry"});
        if (found->changes.empty() || found->changes.size() > kMostUndone ||
            !std::ranges::all_of(found->changes, &Change::knows_before))
          return call->fail(
              {Errc::not_found,
               fmt::format(
                   "revision {} is not among the latest changes, has more than {} keys, or its earlier values are lost",
                   revision, kMostUndone)},
              "sluice config history --all");
        undo_changes(call, plan, revision, std::move(found->changes), std::move(request));
      });
}

}  // namespace sluice::broker
