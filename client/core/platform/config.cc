// The node says which setting and layer each key belongs to (broker/core/tables/config_layers.h). A Config keeps all layers
// of a setting, so a change of one key costs one row. Only a change of a list looks at all names.
#include "client/core/platform/config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <set>

#include "client/core/no_handle.h"
#include "client/core/platform/registration.h"
#include "client/core/platform/table_read.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/platform/label.h"
#include "protocol/platform/refusal_mark.h"
#include "protocol/platform/setting_lists.h"
#include "protocol/platform/setting_name.h"
#include "protocol/platform/setting_units.h"

namespace sluice_config {

using namespace sluice;

namespace {

constexpr NoHandle kNoConfig{"Config", "Client::config()"};
/// A program may ask for any number of names that have no value.
constexpr std::size_t kMostRememberedNames = 100'000;

}  // namespace

struct Config::Impl : std::enable_shared_from_this<Config::Impl> {
  /// The entries of one setting by layer and key. The last one wins.
  using Layers = std::map<std::pair<std::uint32_t, std::string>, ConfigEntry>;
  using Changed = Callback<void(const ConfigChange&)>;

  struct Refusal {
    Error why;
    bool has_fallback = false, logged = false;
  };

  Impl(std::shared_ptr<Core> on, std::string name, bool keeps)
      : core(std::move(on)), service(std::move(name)), keeps_last_good(keeps) {}
  void let_go() {
    muted = true;
    core->post([self = shared_from_this()] { self->end(); });
  }
  /// In the child of a fork(), the lock may be held for ever, and no other thread writes.
  std::unique_lock<std::mutex> locked() const {
    return core->runtime->inherited() ? std::unique_lock<std::mutex>() : std::unique_lock(mutex);
  }
  std::optional<ConfigEntry> winner(const std::string& name) const {
    const auto found = settings.find(name);
    if (found == settings.end() || replaced.contains(name)) return std::nullopt;
    return found->second.rbegin()->second;
  }
  /// Returns the entry that a reader of this type gets, and notes a refusal. It needs the lock.
  std::optional<ConfigEntry> judge(const std::string& name, TypeCheck check);

  // On the loop's thread.
  void report_refusals();
  void take(const ChangedRows& rows, bool follows, bool cached);
  std::vector<ConfigChange> merge(const ChangedRows& rows);
  /// Adds the former values of the names that this may concern.
  void replace_lists(std::map<std::string, std::optional<ConfigEntry>>& before);
  void follow(const std::string& name, const Changed& changed);
  void end();

  const std::shared_ptr<Core> core;
  const std::string service;
  const bool keeps_last_good;
  std::weak_ptr<TableRead> read;    ///< the loop's thread
  std::atomic<bool> muted = false;  ///< the application has ended the watches, and end() is on its way

  mutable std::mutex mutex;  ///< guards the rest
  std::map<std::string, Layers> settings;
  SettingLists lists;
  std::set<std::string> replaced;  ///< these have no value, because a stronger layer has their list
  std::multimap<std::string, Changed> watchers;
  std::map<std::string, std::map<TypeCheck, std::optional<ConfigEntry>>> last_good;  ///< by name and type
  std::map<std::string, Refusal> refused;  ///< by name; each of these has a value
  std::uint64_t revision = 0;
  std::string profile;
  bool stale = true, ended = false;
  std::optional<Error> failure;
};

std::optional<ConfigEntry> Config::Impl::judge(const std::string& name, TypeCheck check) {
  std::optional<ConfigEntry> entry = winner(name);
  std::optional<Error> why = entry ? check(*entry) : std::nullopt;
  const auto known = last_good.find(name);
  if (!why) {
    if (keeps_last_good && (known != last_good.end() || last_good.size() < kMostRememberedNames))
      last_good[name][check] = entry;
    return entry;
  }
  const bool has_fallback = known != last_good.end() && known->second.contains(check);
  refused.try_emplace(name, Refusal{std::move(*why), has_fallback});
  return has_fallback ? known->second.at(check) : entry;
}

void Config::Impl::report_refusals() {
  std::vector<std::string> lines, marks;
  {
    const auto lock = locked();
    for (auto& [name, refusal] : refused) {
      if (!std::exchange(refusal.logged, true))
        lines.push_back(refusal.why.message + (refusal.has_fallback ? "; the last good value stays" : ""));
      const ConfigEntry& entry = settings.at(name).rbegin()->second;
      if (!muted) marks.push_back(refusal_mark(entry.key, entry.revision));
    }
  }
  for (const std::string& line : lines) core->cluster.log(LogLevel::warn, line);
  publish_refusals(*core, this, std::move(marks));
}

void Config::Impl::replace_lists(std::map<std::string, std::optional<ConfigEntry>>& before) {
  SettingLists::Names names;
  for (const auto& [name, layers] : settings) names.emplace_back(name, layers.rbegin()->first.first);
  lists = SettingLists(names);
  std::set<std::string> found;
  for (const auto& [name, layer] : names) {
    if (lists.is_replaced(name, layer)) found.insert(name);
    if (found.contains(name) != replaced.contains(name)) before.try_emplace(name, winner(name));
  }
  replaced = std::move(found);
}

std::vector<ConfigChange> Config::Impl::merge(const ChangedRows& rows) {
  std::map<std::string, std::optional<ConfigEntry>> before;
  if (rows.whole) {
    for (const auto& [name, layers] : settings) before[name] = winner(name);
    settings.clear();
  }
  for (const auto& [key, told] : rows.by_key) {
    ConfigEntry entry = entry_of(told);
    const std::string name = entry.name;
    if (!before.contains(name)) before[name] = winner(name);
    Layers& layers = settings[name];
    if (told.row().removed())
      layers.erase({told.layer(), key});
    else
      layers[{told.layer(), key}] = std::move(entry);
    if (layers.empty()) settings.erase(name);
  }
  if (std::ranges::any_of(before,
                          [this](const auto& one) { return is_in_first_element(one.first) || lists.has(one.first); }))
    replace_lists(before);
  revision = rows.revision;
  profile = rows.profile;
  std::vector<ConfigChange> changes;
  for (auto& [name, old] : before) {
    std::optional<ConfigEntry> after = winner(name);
    if (old && after ? old->value != after->value : old || after)
      changes.push_back({name, std::move(old), std::move(after), revision});
  }
  return changes;
}

void Config::Impl::take(const ChangedRows& rows, bool follows, bool cached) {
  std::vector<ConfigChange> changes;
  std::vector<std::pair<Changed, const ConfigChange*>> calls;
  {
    const auto lock = locked();
    changes = merge(rows);
    for (const ConfigChange& change : changes) {
      refused.erase(change.name);
      if (const auto known = last_good.find(change.name); known != last_good.end())
        for (const auto& [check, entry] : known->second) judge(change.name, check);
    }
    ended = !follows;
    stale = ended || cached;
    for (const ConfigChange& change : changes)
      for (const std::string& name : {change.name, std::string()})
        for (auto [at, last] = watchers.equal_range(name); at != last; ++at) calls.emplace_back(at->second, &change);
  }
  report_refusals();
  if (calls.empty()) return;
  call_program("watch()", [self = shared_from_this(), calls = std::move(calls), changes = std::move(changes)] {
    for (const auto& [changed, change] : calls)
      if (!self->muted) changed(*change);
  });
}

void Config::Impl::follow(const std::string& name, const Changed& changed) {
  std::vector<ConfigChange> present;
  {
    const auto lock = locked();
    if (!ended) watchers.emplace(name, changed);
    for (auto [at, last] = name.empty() ? std::pair(settings.begin(), settings.end()) : settings.equal_range(name);
         at != last; ++at)
      if (auto entry = winner(at->first)) present.push_back({at->first, {}, std::move(entry), revision});
  }
  call_program("follow()", [self = shared_from_this(), changed, present = std::move(present)] {
    for (const ConfigChange& change : present)
      if (!self->muted) changed(change);
  });
}

void Config::Impl::end() {
  if (const auto reading = read.lock()) reading->end();
  publish_refusals(*core, this, {});
  std::multimap<std::string, Changed> dropped;  // they may hold handles, and are destroyed without the lock
  const auto lock = locked();
  dropped.swap(watchers);
  stale = ended = true;
}

Result<std::string> config_layer(std::string_view service, std::string_view profile) {
  if (const auto legal = check_service_labels(service); !service.empty() && !legal) return to_public(legal.error());
  if (const auto legal = check_label("a profile", profile); !profile.empty() && !legal) return to_public(legal.error());
  return fmt::format("config/{}{}{}/", service.empty() ? "application" : service, profile.empty() ? "" : ",", profile);
}

// ---- The handle ----

std::optional<ConfigEntry> Config::find(std::string_view name) const {
  if (!impl_) return std::nullopt;
  const auto lock = impl_->locked();
  return impl_->winner(setting_name(name));
}

std::optional<ConfigEntry> Config::find_checked(std::string_view name, TypeCheck check) const {
  if (!impl_) return std::nullopt;
  auto lock = impl_->locked();
  const std::size_t before = impl_->refused.size();
  std::optional<ConfigEntry> entry = impl_->judge(setting_name(name), check);
  if (impl_->refused.size() == before || !lock.owns_lock()) return entry;
  lock.unlock();
  impl_->core->post([impl = impl_->shared_from_this()] { impl->report_refusals(); });
  return entry;
}

std::vector<Error> Config::refusals() const {
  std::vector<Error> all;
  if (!impl_) return all;
  const auto lock = impl_->locked();
  for (const auto& [name, refusal] : impl_->refused) all.push_back(refusal.why);
  return all;
}

std::vector<ConfigEntry> Config::entries() const {
  std::vector<ConfigEntry> all;
  if (!impl_) return all;
  const auto lock = impl_->locked();
  for (const auto& [name, layers] : impl_->settings)
    if (!impl_->replaced.contains(name)) all.push_back(layers.rbegin()->second);
  return all;
}

std::vector<ConfigEntry> Config::explain(std::string_view name) const {
  std::vector<ConfigEntry> all;
  if (!impl_) return all;
  const auto lock = impl_->locked();
  auto& settings = impl_->settings;
  for (auto [at, last] = name.empty() ? std::pair(settings.begin(), settings.end())
                                      : settings.equal_range(setting_name(name));
       at != last; ++at)
    for (auto layer = at->second.rbegin(); layer != at->second.rend(); ++layer) all.push_back(layer->second);
  return all;
}

void Config::watch(std::string name, Callback<void(const ConfigChange&)> changed) const {
  if (!impl_) return;
  name = setting_name(name);
  const auto lock = impl_->locked();
  if (!impl_->ended) impl_->watchers.emplace(std::move(name), std::move(changed));
}

void Config::follow(std::string name, Callback<void(const ConfigChange&)> changed) const {
  if (!impl_ || impl_->core->runtime->inherited()) return;
  impl_->core->post([impl = impl_->shared_from_this(), name = setting_name(name), changed = std::move(changed)] {
    impl->follow(name, changed);
  });
}

std::uint64_t Config::revision() const {
  if (!impl_) return 0;
  const auto lock = impl_->locked();
  return impl_->revision;
}

std::string Config::profile() const {
  if (!impl_) return {};
  const auto lock = impl_->locked();
  return impl_->profile;
}

bool Config::stale() const {
  if (!impl_ || impl_->core->runtime->inherited()) return true;
  const auto lock = impl_->locked();
  return impl_->stale;
}

std::optional<Error> Config::failure() const {
  if (!impl_) return std::nullopt;
  const auto lock = impl_->locked();
  return impl_->failure;
}

Pending<void> Config::close() const {
  if (!impl_) return kNoConfig;
  auto pending = impl_->core->pending<void>();
  if (impl_->core->runtime->inherited()) return pending;
  impl_->muted = true;
  impl_->core->post([impl = impl_->shared_from_this(), done = pending.finisher()] {
    impl->end();
    done(Result<void>());
  });
  return pending;
}

// ---- Values ----

Error Config::missing(std::string_view name) const {
  if (!impl_) return kNoConfig.error();
  return make_error(ErrorCode::not_found,
                    fmt::format("the setting '{}' has no value for {} in the profile '{}'", name,
                                impl_->service.empty() ? "all services" : "'" + impl_->service + "'", profile()));
}

Error Config::undecodable(const ConfigEntry& entry, std::string_view wanted) {
  constexpr std::size_t kShown = 60;
  return make_error(ErrorCode::decode_failed, fmt::format("the key {} has the value {:?}, which is not {}", entry.key,
                                                          to_utf8(entry.value.substr(0, kShown)), wanted));
}

std::string_view Config::trimmed(std::string_view text) {
  constexpr std::string_view kSpaces = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kSpaces), text.size()));
  return text.substr(0, text.find_last_not_of(kSpaces) + 1);
}

Result<bool> Config::to_bool(const ConfigEntry& entry) {
  constexpr std::array<std::string_view, 8> kWords = {"false", "true", "no", "yes", "off", "on", "0", "1"};
  const auto* const word = find_word(kWords, trimmed(entry.value));
  if (word == kWords.end()) return undecodable(entry, "true or false");
  return (word - kWords.begin()) % 2 == 1;
}

std::int64_t Config::to_ms(const ConfigEntry& entry) {
  const std::string_view text = trimmed(entry.value);
  return text == "0" ? 0 : parse_duration_ms(text).value_or(-1);
}

}  // namespace sluice_config

namespace sluice {

Pending<Config> start_config(const std::shared_ptr<Core>& core, std::string service, ConfigOptions options,
                             std::chrono::milliseconds timeout) {
  if (core->runtime->inherited()) return core->pending<Config>();
  if (const auto layer = config_layer(service, options.profile); !layer) return core->refuse<Config>(layer.error());
  auto pending = core->pending<Config>();
  auto made = std::make_shared<Config::Impl>(core, std::move(service), options.keep_last_good);
  core->post([config = std::move(made), options = std::move(options), timeout, done = pending.finisher()] {
    auto question = std::make_unique<native::pb::ReadConfig>();
    question->set_service(config->service);
    question->set_profile(options.profile);
    question->set_follow(options.follow);
    const auto starting = std::make_shared<UniqueFunction<void(Result<Config>)>>(done);
    TableRead::Events events;
    events.synced = [config, starting, follows = options.follow](const ChangedRows& rows, bool cached) {
      config->take(rows, follows, cached);
      if (*starting) std::exchange(*starting, nullptr)(Config(handle_of(*config->core, config)));
    };
    events.interrupted = [config] {
      const auto lock = config->locked();
      config->stale = true;
    };
    events.ended = [config, starting](const Error& why) {
      config->end();
      if (*starting) return std::exchange(*starting, nullptr)(why);
      if (why.code == ErrorCode::closed) return;
      config->core->cluster.log(LogLevel::error, "the configuration is not followed any more: " + why.message);
      const auto lock = config->locked();
      config->failure = why;
    };
    const auto read = std::make_shared<TableRead>(
        config->core,
        TableRead::Question{native::FrameKind::read_config, std::move(question), native::kFeatureConfig, options.follow,
                            fmt::format("config-{},{}", config->service, options.profile)},
        std::move(events));
    config->read = read;
    read->start(config->core->deadline(timeout));
  });
  return pending;
}

}  // namespace sluice
