#include "broker/core/registry/lease_book.h"

#include <algorithm>
#include <utility>

#include "protocol/platform/route_choice.h"

namespace sluice::broker {
namespace {

/// advance() is called each kBookTick. A gap of kStopped between two calls means that the thread was stopped.
constexpr Nanos kBookTick = std::chrono::milliseconds(500), kStopped = std::chrono::seconds(1);
constexpr Nanos kClosedGrace = std::chrono::seconds(1), kClientsMoveFor = std::chrono::seconds(4);
constexpr Nanos kEagerInterval = std::chrono::seconds(1), kEagerFor = std::chrono::minutes(1);
constexpr Nanos kSilenceWindow = std::chrono::seconds(15);
constexpr std::size_t kFewSilent = 5;
/// A review looks at every lease. This pause for each of them keeps reviews below a tenth of the thread's time.
constexpr Nanos kPauseALease = std::chrono::microseconds(2);

/// Whether the time until the instance is forgotten runs. A program with a connection may take its time to start.
bool is_overdue(CheckKind by, CheckStatus status) {
  return is_failing(status) || (status == CheckStatus::starting && by != CheckKind::connection);
}

void set_output(std::unique_ptr<std::string>& into, std::string output) {
  into = output.empty() ? nullptr : std::make_unique<std::string>(std::move(output));
}

}  // namespace

SteadyTime LeaseBook::time_of(SteadyTime steady) {
  if (const Nanos gap = steady - stopped_ - now_; gap >= kStopped && begun_ && !entries_.empty()) stopped_ += gap;
  return now_ = std::max(now_, steady - stopped_);
}

// ---- Rows ----

/// A check keeps its lease when another one is added or removed before it.
void LeaseBook::rearrange(std::vector<Lease>& leases, const Instance& instance) {
  leases.resize(std::max(leases.size(), instance.checks.size()));
  for (std::size_t nth = 0; leases.size() > 1 && nth < instance.checks.size(); ++nth) {
    const auto found = std::ranges::find(leases, instance.checks[nth].definition(), &Lease::definition);
    if (found == leases.end() || &*found == &leases[nth]) continue;
    std::swap(*found, leases[nth]);
    found->probing = leases[nth].probing = false;  // the results of running probes name the old places
  }
  leases.resize(instance.checks.size());
}

void LeaseBook::take(const std::string& key, const Instance* instance, SteadyTime steady) {
  time_of(steady);
  if (instance == nullptr || instance->checks.empty()) {
    if (const auto place = entries_.find(key); place != entries_.end()) {
      due_.erase(place);
      entries_.erase(place);
    }
    return;
  }
  const auto place = entries_.try_emplace(entries_.end(), key);
  std::vector<Lease>& leases = place->second.leases;
  rearrange(leases, *instance);
  for (std::size_t nth = 0; nth < leases.size(); ++nth) {
    const InstanceCheck& check = instance->checks[nth];
    // Only a registration makes a probe `starting` again.
    const bool starts_again = is_probe(check.by) && check.status == CheckStatus::starting && leases[nth].has_result;
    if (const std::size_t definition = check.definition(); leases[nth].definition != definition || starts_again)
      leases[nth] = {.definition = definition,
                     .period = check.period,
                     .forget = check.forget,
                     .renewed = now_,
                     .failing_since = now_,
                     .most_failures = static_cast<std::uint16_t>(check.failures),
                     .by = check.by,
                     .status = check.status,
                     .eager = is_probe(check.by) && check.status == CheckStatus::starting};
    leases[nth].has_result = check.status != CheckStatus::starting;
    if (leases[nth].status != check.status) changed_.insert(key);
  }
  schedule(place);
}

void LeaseBook::adopt(const std::string& key, const Instance& instance, SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(key);
  if (place == entries_.end()) return;
  rearrange(place->second.leases, instance);
  for (std::size_t nth = 0; nth < instance.checks.size(); ++nth) {
    Lease& lease = place->second.leases[nth];
    const CheckStatus status = instance.checks[nth].status;
    if (status != CheckStatus::starting && !is_failing(status)) lease.eager = false;
    if (lease.status == status) continue;
    if (!is_failing(lease.status)) lease.before_silence = lease.status;
    set_status(place, lease, status);
    lease.silent = status == CheckStatus::suspect;
    if (is_failing(status) || is_probe(lease.by)) continue;
    lease.renewed = now_;
    lease.closed = false;
  }
}

void LeaseBook::begin(SteadyTime steady) {
  time_of(steady);
  begun_ = true;
  for (auto place = entries_.begin(); place != entries_.end(); ++place) {
    for (Lease& lease : place->second.leases) {
      lease.failing_since = lease.renewed = now_ + kStartGrace;
      // The probes are spread over their interval.
      const auto within = static_cast<std::uint64_t>(std::min(lease.period, kStartGrace).count());
      if (is_probe(lease.by)) lease.renewed = now_ + Nanos(point_of(place->first) % within);
    }
    schedule(place);
  }
}

void LeaseBook::registered(const std::string& key, SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(key);
  if (place == entries_.end()) return;
  place->second.forgotten = false;
  for (Lease& lease : place->second.leases) {
    lease.renewed = lease.failing_since = now_;
    lease.silent = false;
    lease.eager = is_probe(lease.by) && lease.status != CheckStatus::passing;
  }
  schedule(place);
}

// ---- Signs of life ----

void LeaseBook::set_status(Place place, Lease& lease, CheckStatus status) {
  if (lease.status == status) return;
  if (!is_overdue(lease.by, lease.status) && is_failing(status)) lease.failing_since = now_;
  if (!is_failing(status)) place->second.forgotten = false;
  lease.status = status;
  changed_.insert(place->first);
}

void LeaseBook::fall_silent(Place place, Lease& lease) {
  if (is_failing(lease.status) || std::exchange(lease.silent, true)) return;
  lease.before_silence = lease.status;
  fell_silent_ = true;
  if (!holds()) set_status(place, lease, CheckStatus::suspect);
}

bool LeaseBook::report(const std::string& key, std::size_t nth, CheckStatus status, std::string output,
                       SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(key);
  if (place == entries_.end() || nth >= place->second.leases.size()) return false;
  Lease& lease = place->second.leases[nth];
  const bool changes = lease.status != status;
  lease.renewed = now_;
  lease.silent = false;
  set_output(lease.output, std::move(output));
  set_status(place, lease, status);
  schedule(place);
  return changes;
}

void LeaseBook::renew(const std::string& key, std::size_t nth, std::string output, SteadyTime steady) {
  const auto place = entries_.find(key);
  if (place != entries_.end() && nth < place->second.leases.size())
    report(key, nth, place->second.leases[nth].status, std::move(output), steady);
}

void LeaseBook::probed(const DueProbe& probe, std::optional<CheckStatus> status, std::string output,
                       SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(probe.key);
  if (place == entries_.end() || probe.nth >= place->second.leases.size()) return;
  Lease& lease = place->second.leases[probe.nth];
  if (lease.definition != probe.definition) return;
  lease.probing = false;
  if (status) {
    set_output(lease.output, std::move(output));
    const bool fails = is_failing(*status);
    lease.failures = fails ? std::min<std::uint16_t>(lease.failures, UINT16_MAX - 1) + 1 : 0;
    lease.eager = lease.eager && fails && now_ < lease.failing_since + kEagerFor;
    if (*status != CheckStatus::suspect) lease.silent = false;
    if (!fails)
      set_status(place, lease, *status);
    else if (!lease.eager && lease.failures >= lease.most_failures)
      *status == CheckStatus::suspect ? fall_silent(place, lease) : set_status(place, lease, *status);
  }
  schedule(place);
}

LeaseBook::Lease* LeaseBook::connection_of(Place place) {
  if (place == entries_.end()) return nullptr;
  const auto found = std::ranges::find(place->second.leases, CheckKind::connection, &Lease::by);
  return found == place->second.leases.end() ? nullptr : &*found;
}

void LeaseBook::heard(const std::string& key, std::optional<CheckStatus> status, SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(key);
  Lease* const lease = connection_of(place);
  if (lease == nullptr) return;
  lease->renewed = now_;
  lease->silent = lease->closed = false;
  set_status(place, *lease, status.value_or(is_failing(lease->status) ? lease->before_silence : lease->status));
  schedule(place);
}

void LeaseBook::closed(const std::string& key, SteadyTime steady) {
  time_of(steady);
  const auto place = entries_.find(key);
  Lease* const lease = connection_of(place);
  if (lease == nullptr) return;
  // Around an election, healthy clients leave their node, and may need over a second for the next one. `failing_since` lies
  // ahead only after begin().
  lease->renewed = std::max<SteadyTime>(now_, lease->failing_since - kStartGrace + kClientsMoveFor);
  lease->closed = true;
  lease->silent = false;
  schedule(place);
}

// ---- Time ----

SteadyTime LeaseBook::due_of(const Lease& lease) const {
  if (is_probe(lease.by)) return lease.probing ? SteadyTime::max() : lease.renewed;
  if (!decides_ || lease.by == CheckKind::manual) return SteadyTime::max();
  if (lease.closed) return lease.status == CheckStatus::critical ? SteadyTime::max() : lease.renewed + kClosedGrace;
  return lease.silent || is_failing(lease.status) ? SteadyTime::max() : lease.renewed + lease.period;
}

SteadyTime LeaseBook::forgotten_at(const Entry& entry) const {
  SteadyTime when = SteadyTime::max();
  for (const Lease& lease : entry.leases)
    if (is_overdue(lease.by, lease.status) && !entry.forgotten && !holds() && decides_)
      when = std::min(when, lease.failing_since + lease.forget);
  return when;
}

/// A renewal only moves the real time back, so it leaves due_ alone.
void LeaseBook::schedule(Place place) {
  Entry& entry = place->second;
  SteadyTime due = forgotten_at(entry);
  for (const Lease& lease : entry.leases) due = std::min(due, due_of(lease));
  if (!begun_ || due >= entry.due) return;
  due_.erase(place);
  entry.due = due;
  due_.insert(place);
}

void LeaseBook::expire(Place place, std::vector<DueProbe>& probes) {
  Entry& entry = place->second;
  for (std::size_t nth = 0; nth < entry.leases.size(); ++nth) {
    Lease& lease = entry.leases[nth];
    if (due_of(lease) > now_) continue;
    if (is_probe(lease.by)) {
      lease.probing = true;
      lease.renewed = now_ + (lease.eager ? std::min(lease.period, kEagerInterval) : lease.period);
      probes.push_back({place->first, nth, lease.definition});
    } else if (lease.closed) {
      set_status(place, lease, CheckStatus::critical);
    } else {
      fall_silent(place, lease);
    }
  }
  if (forgotten_at(entry) > now_) return;
  entry.forgotten = true;
  changed_.insert(place->first);
}

LeaseBook::Due LeaseBook::advance(SteadyTime steady) {
  time_of(steady);
  Due due;
  while (!due_.empty() && (*due_.begin())->second.due <= now_) {
    const Place place = due_.extract(due_.begin()).value();
    place->second.due = SteadyTime::max();
    expire(place, due.probes);
    schedule(place);
  }
  if ((fell_silent_ || holds()) && now_ >= next_review_) review_silence();
  due.changed = std::exchange(changed_, {});
  return due;
}

std::optional<SteadyTime> LeaseBook::next_due() const {
  if (!begun_ || entries_.empty()) return std::nullopt;
  return stopped_ + std::min(now_ + kBookTick, due_.empty() ? SteadyTime::max() : (*due_.begin())->second.due);
}

// ---- Mass silence ----

/// Leases expire one after another. So those that are nearly due count, too: clients renew earlier than that.
bool LeaseBook::is_mass_silence() const {
  std::size_t all = 0, silent = 0;
  for (const auto& [key, entry] : entries_)
    for (const Lease& lease : entry.leases) {
      const bool failed_earlier =
          is_failing(lease.status) && (!lease.silent || now_ - lease.failing_since > kSilenceWindow);
      if (lease.closed || failed_earlier || lease.by == CheckKind::manual) continue;
      ++all;
      if (lease.silent || (!is_probe(lease.by) && now_ - lease.renewed > lease.period / 10 * 7)) ++silent;
    }
  return silent > kFewSilent && 2 * silent > all;
}

void LeaseBook::review_silence() {
  fell_silent_ = false;
  const bool massive = is_mass_silence(), too_long = held_since_ && now_ - *held_since_ >= kLongestHold;
  next_review_ = now_ + (too_long  ? 2 * kSilenceWindow
                         : massive ? kBookTick
                                   : kPauseALease * static_cast<std::int64_t>(entries_.size()));
  if (holds() == massive && !too_long) return;
  held_since_ = holds() ? std::nullopt : std::optional(now_);
  for (auto place = entries_.begin(); place != entries_.end(); ++place) {
    for (Lease& lease : place->second.leases) {
      const bool is_held = lease.silent && !is_failing(lease.status);
      if (holds() && lease.silent && now_ - lease.failing_since <= kSilenceWindow) {
        set_status(place, lease, lease.before_silence);
      } else if (is_held && too_long) {
        set_status(place, lease, CheckStatus::suspect);
      } else if (is_held && !holds()) {
        // The silence is over, and the remaining clients get their full time to show it.
        lease.silent = false;
        if (!is_probe(lease.by)) lease.renewed = now_;
      }
    }
    schedule(place);
  }
}

// ---- Questions ----

bool LeaseBook::apply_statuses(const std::string& key, Instance& instance) const {
  const auto place = entries_.find(key);
  if (place == entries_.end()) return false;
  bool changes = false;
  for (std::size_t nth = 0; nth < std::min(instance.checks.size(), place->second.leases.size()); ++nth) {
    const Lease& lease = place->second.leases[nth];
    InstanceCheck& check = instance.checks[nth];
    if (lease.definition == check.definition()) changes |= std::exchange(check.status, lease.status) != lease.status;
  }
  return changes;
}

bool LeaseBook::is_down(const std::string& key) const {
  const auto place = entries_.find(key);
  return place != entries_.end() && std::ranges::any_of(place->second.leases, is_failing, &Lease::status);
}

bool LeaseBook::is_forgotten(const std::string& key) const {
  const auto place = entries_.find(key);
  return place != entries_.end() && place->second.forgotten;
}

std::string_view LeaseBook::output(const std::string& key, std::size_t nth) const {
  const auto place = entries_.find(key);
  if (place == entries_.end() || nth >= place->second.leases.size()) return {};
  const auto& text = place->second.leases[nth].output;
  return text ? *text : std::string_view();
}

}  // namespace sluice::broker
