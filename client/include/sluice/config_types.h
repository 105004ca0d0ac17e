// The classes behind sluice/config.h. They have a namespace of their own, because many programs have their own `Config`
// and say `using namespace sluice`. Only programs that include sluice/config.h get the names in `sluice`.
#pragma once

#include <sluice/pending.h>

#include <charconv>
#include <chrono>
#include <cmath>
#include <type_traits>
#include <vector>

/// The classes of the configuration. sluice/config.h makes them `sluice::Config` and so on.
namespace sluice_config {

using sluice::Callback, sluice::Error, sluice::Pending, sluice::Result;

/// A key with its value, and the origin of that value.
struct ConfigEntry {
  std::string name = {};  ///< of the setting; empty in the results of Admin::read_config()
  std::string value = {};
  std::string key = {};
  std::uint64_t revision = 0;   ///< of the key's last change
  std::int64_t changed_ms = 0;  ///< the time of that change, ms since 1970
  std::string by = {};          ///< the writer's ClientOptions::name, or its User-Agent
  std::string from = {};        ///< the writer's address
  std::string comment = {};
  std::uint64_t flags = 0;  ///< the number that Consul's clients keep beside a value
  bool ephemeral = false;   ///< the end of a session will delete the key; Admin::read_config() tells it
};

/// A change of the value that a service gets.
struct ConfigChange {
  std::string name = {};
  std::optional<ConfigEntry> before = {}, after = {};  ///< none = the setting has no value
  std::uint64_t revision = 0;                          ///< of the configuration that has the change
};

/// The options of Client::config().
struct ConfigOptions {
  std::string profile = {};  ///< empty = the cluster's environment
  bool follow = true;        ///< false = read it once
  /// If a new value is not of the type that the program reads, get() goes on returning the last one that was.
  bool keep_last_good = false;
};

/// The keys at one revision, in their order.
struct ConfigKeys {
  std::uint64_t revision = 0;
  std::vector<ConfigEntry> entries = {};
};
/// A key to set or to remove.
struct ConfigWrite {
  std::string key = {};
  std::optional<std::string> value = {};  ///< none = remove the key
  /// The write fails unless the key has this revision. Config::kAbsent = it must not exist; none = any revision.
  std::optional<std::uint64_t> expected_revision = {};
  std::uint64_t flags = 0;
};
/// The options of a write. They apply to all its keys.
struct ConfigWriteOptions {
  std::string comment = {};    ///< the reason, for the history
  bool validate_only = false;  ///< check the keys, sizes and revisions, and write nothing
};

/// The changes of followed keys. They have all keys of a write, or none of them.
struct KeyChanges {
  bool whole = false;  ///< `changed` replaces all earlier keys
  std::vector<ConfigEntry> changed = {};
  std::vector<std::string> removed = {};
};

/// Follows keys over lost connections, and tries again each second after a refusal. Any thread may call any function,
/// and none of them waits. Copies are handles of one object; the last one ends the following.
class KeyFollower {
 public:
  /// An empty handle. Admin::follow_config() and Admin::follow_auth() make usable ones.
  KeyFollower() = default;

  /// 0 while the keys are current. Otherwise the time since they were last known to be so, also for cached keys. A node
  /// that hangs or is cut off from its cluster is noticed within some seconds. max() = there are no keys yet.
  std::chrono::milliseconds stale_for() const;
  /// The present refusal, such as `unauthorized` or `unauthenticated`. A broker that is only away causes none.
  std::optional<Error> failure() const;
  /// Ends the following. No callback comes after the call has completed.
  Pending<void> close() const;

  struct Impl;
  explicit KeyFollower(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  std::shared_ptr<Impl> impl_;
};

/// Returns the beginning of the keys of a layer, such as `config/orders,prod/`. An empty service means all services,
/// and an empty profile none. Errors: invalid_argument (a name has 1 to 63 letters, digits, `_` and `-`; that of a
/// service may be several such words, with dots between them).
Result<std::string> config_layer(std::string_view service, std::string_view profile = {});

/// The settings of one service. Any thread may call any function, and none of them waits for the broker. All values of
/// one write change together. Copies are handles of one object; the last one ends the following. No callback
/// starts after that, but one may still be running: wait for close() before destroying what a callback uses.
class Config {
 public:
  /// The revision of a key that does not exist, for ConfigWrite::expected_revision.
  static constexpr std::uint64_t kAbsent = 0;

  /// An empty handle: get() fails with invalid_argument. Client::config() makes usable ones.
  Config() = default;

  /// Returns a setting as a std::string, a bool, a number or a std::chrono::duration. A bool is true, false, yes, no, on,
  /// off, 1 or 0. A duration needs a unit, as in `250ms` or `1h30m`, and must fit its type without rounding.
  /// Only a string keeps the spaces around its value. Errors: not_found, decode_failed.
  template <class T = std::string>
  Result<T> get(std::string_view name) const {
    const std::optional<ConfigEntry> entry = find_as<T>(name);
    return entry ? convert<T>(*entry) : Result<T>(missing(name));
  }
  /// The same, with a value for a setting that has none. Errors: decode_failed.
  template <class T>
  Result<T> get(std::string_view name, T otherwise) const {
    const std::optional<ConfigEntry> entry = find_as<T>(name);
    return entry ? convert<T>(*entry) : impl_ ? Result<T>(std::move(otherwise)) : Result<T>(missing(name));
  }
  /// The same for text.
  Result<std::string> get(std::string_view name, const char* otherwise) const {
    return get(name, std::string(otherwise));
  }
  /// Returns the value of a setting with its origin.
  std::optional<ConfigEntry> find(std::string_view name) const;
  /// Returns all settings of one revision, ordered by name.
  std::vector<ConfigEntry> entries() const;
  /// Returns the values of a setting in all layers, the one that wins first. An empty name means all settings.
  std::vector<ConfigEntry> explain(std::string_view name) const;

  /// Returns an error for each present value that is not of the type that get() has asked for. The library logs each
  /// one once. The console and `sluice config explain` show the client's registered instances beside such a value.
  std::vector<Error> refusals() const;

  /// Calls `changed` on the library's thread whenever the value of a setting has changed. An empty name means all
  /// settings. Changes in quick succession may be reported as one. Call this before get(), so that none is missed.
  void watch(std::string name, Callback<void(const ConfigChange&)> changed) const;
  /// Like watch(), but first calls `changed` for each present value, as the watch() of KeyValue and Service does.
  void follow(std::string name, Callback<void(const ConfigChange&)> changed) const;

  /// The broker's revision when the settings last changed, or were read.
  std::uint64_t revision() const;
  /// The profile that is used.
  std::string profile() const;
  /// Whether changes may be missing, because the connection is lost or the following has ended. The last values stay.
  /// A broker that hangs is noticed within about a minute.
  bool stale() const;
  /// The error that has ended the following, such as `unauthorized`. Nothing while it goes on, or after close().
  std::optional<Error> failure() const;
  /// Ends the following. No callback comes after the call has completed.
  Pending<void> close() const;

  struct Impl;
  explicit Config(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}

 private:
  using TypeCheck = std::optional<Error> (*)(const ConfigEntry&);
  std::optional<ConfigEntry> find_checked(std::string_view name, TypeCheck check) const;
  template <class T>
  std::optional<ConfigEntry> find_as(std::string_view name) const {
    if constexpr (std::is_same_v<T, std::string>) return find(name);
    return find_checked(name, [](const ConfigEntry& entry) {
      const Result<T> value = convert<T>(entry);
      return value ? std::nullopt : std::optional<Error>(value.error());
    });
  }

  Error missing(std::string_view name) const;
  static Error undecodable(const ConfigEntry& entry, std::string_view wanted);
  static std::string_view trimmed(std::string_view text);
  static Result<bool> to_bool(const ConfigEntry& entry);
  static std::int64_t to_ms(const ConfigEntry& entry);  ///< -1: it is no duration

  template <class T>
  static Result<T> convert(const ConfigEntry& entry) {
    if constexpr (std::is_same_v<T, std::string>) {
      return entry.value;
    } else if constexpr (std::is_same_v<T, bool>) {
      return to_bool(entry);
    } else if constexpr (requires { typename T::period; }) {
      const std::int64_t ms = to_ms(entry);
      if (ms < 0) return undecodable(entry, "a duration with a unit, such as 30s");
      const std::chrono::duration<long double, typename T::period> exact = std::chrono::milliseconds(ms);
      if (exact <= T::max())
        if (const T time = std::chrono::duration_cast<T>(exact);
            time == exact || std::is_floating_point_v<typename T::rep>)
          return time;
      return undecodable(entry, "a duration that fits its type without rounding");
    } else {
      static_assert(std::is_arithmetic_v<T>, "a setting is read as a std::string, a bool, a number or a duration");
      std::string_view text = trimmed(entry.value);
      if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
      T number{};
      const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
      if (read.ec == std::errc() && read.ptr == text.data() + text.size() && std::isfinite(number)) return number;
      return undecodable(entry, std::is_integral_v<T> ? "a whole number that fits its type" : "a number");
    }
  }

  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice_config
