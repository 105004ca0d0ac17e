#include "client/cli/apply/owner_lock.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <fstream>
#include <sstream>
#include <thread>

#include "client/cli/owners/owners.h"

namespace sluice::cli::applying {
namespace {

constexpr std::chrono::milliseconds kAbandonedAfter{60'000}, kRenewAfter{5'000}, kLookAgainAfter{200};
constexpr char kUnknownMachine[] = "-";

/// Processes with the same result mean the same process by an id.
std::string this_machine() {
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  struct stat ids{};
  if (boot.empty() || ::stat("/proc/self/ns/pid", &ids) != 0) return kUnknownMachine;
  return fmt::format("{}/{}", boot, ids.st_ino);
}

bool holder_has_ended(const std::string& value) {
  std::string machine;
  pid_t process = 0;
  std::istringstream(value) >> machine >> process;
  return machine != kUnknownMachine && machine == this_machine() && process > 0 && ::kill(process, 0) != 0 &&
         errno == ESRCH;
}

Error interruption() { return {ErrorCode::cancelled, "it was interrupted"}; }

}  // namespace

bool LockWatch::is_abandoned(std::uint64_t revision, std::chrono::milliseconds age,
                             std::chrono::steady_clock::time_point now) {
  if (std::exchange(revision_, revision) != revision) since_ = now;
  return age >= kAbandonedAfter || now - since_ >= kAbandonedAfter;
}

OwnerLock::OwnerLock(const Session& session, Admin admin, const std::string& owner)
    : session_(session), admin_(std::move(admin)), key_(kApplyKeys + owner + "/lock") {}

OwnerLock::~OwnerLock() {
  if (revision_ != 0)
    std::ignore =
        admin_.write_config({{key_, std::nullopt, revision_}}, {}, std::min(kRenewAfter, session_.timeout())).get();
}

Result<ConfigEntry> OwnerLock::read() const {
  const auto keys = admin_.read_config({key_}).get();
  if (!keys) return keys.error();
  return keys->entries.empty() || keys->entries.front().key != key_ ? ConfigEntry() : keys->entries.front();
}

Result<void> OwnerLock::write(std::uint64_t expected) {
  written_ = std::chrono::steady_clock::now();
  const auto revision =
      admin_.write_config({{key_, fmt::format("{} {} {}", this_machine(), ::getpid(), renewals_++), expected}}).get();
  if (!revision) return revision.error();
  revision_ = *revision;
  return {};
}

Result<void> OwnerLock::take(bool catches_signals) {
  if (catches_signals) interrupt_.emplace();
  LockWatch watch;
  for (bool has_told = false; !is_interrupted(); std::this_thread::sleep_for(kLookAgainAfter)) {
    const auto status = admin_.auth_status().get();
    if (!status) return status.error();
    const auto held = read();
    if (!held) return held.error();
    const std::chrono::milliseconds age(status->broker_time_ms - held->changed_ms);
    if (held->revision == 0 || holder_has_ended(held->value) ||
        watch.is_abandoned(held->revision, age, std::chrono::steady_clock::now())) {
      if (auto taken = write(held->revision); taken || taken.error().code != ErrorCode::conflict) return taken;
    } else if (!std::exchange(has_told, true)) {
      session_.note(fmt::format("{} holds {}; this run waits until that key is gone, or unchanged for a minute",
                                visible(held->by), key_));
    }
  }
  return interruption();
}

Result<void> OwnerLock::renew() {
  if (is_interrupted()) return interruption();
  if (revision_ == 0 || std::chrono::steady_clock::now() - written_ < kRenewAfter) return {};
  if (auto renewed = write(revision_); renewed || renewed.error().code != ErrorCode::conflict) return renewed;
  return Error{ErrorCode::in_use, "another run has taken " + key_};
}

}  // namespace sluice::cli::applying
