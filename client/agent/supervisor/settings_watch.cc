#include "client/agent/supervisor/settings_watch.h"

#include <algorithm>
#include <csignal>
#include <random>

#include "protocol/base/words.h"

namespace sluice::agent {
namespace {

constexpr std::pair<std::string_view, int> kReloadSignals[] = {
    {"HUP", SIGHUP}, {"USR1", SIGUSR1}, {"USR2", SIGUSR2}, {"WINCH", SIGWINCH},
    {"INT", SIGINT}, {"QUIT", SIGQUIT}, {"TERM", SIGTERM}};

}  // namespace

std::optional<int> reload_signal(std::string_view name) {
  if (same_word(name.substr(0, 3), "SIG")) name.remove_prefix(3);
  for (const auto& [known, number] : kReloadSignals)
    if (same_word(name, known)) return number;
  return std::nullopt;
}

std::vector<ConfigEntry> SettingsWatch::take() {
  revision_ = config_.revision();
  return taken_ = config_.entries();
}

bool SettingsWatch::is_due() {
  const auto now = std::chrono::steady_clock::now();
  if (!due_at_ && config_.revision() != revision_) {
    std::random_device random;
    due_at_ = now + kSettling +
              std::chrono::milliseconds(std::uniform_int_distribution<std::int64_t>(0, splay_.count())(random));
  }
  if (!due_at_ || now < *due_at_) return false;
  due_at_.reset();
  const std::vector<ConfigEntry> before = std::exchange(taken_, {});
  return !have_same_values(before, take());
}

bool have_same_values(const std::vector<ConfigEntry>& one, const std::vector<ConfigEntry>& other) {
  return std::ranges::equal(
      one, other, [](const ConfigEntry& a, const ConfigEntry& b) { return a.name == b.name && a.value == b.value; });
}

}  // namespace sluice::agent
