#include "client/cli/rollout/split_row.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/services/shares.h"
#include "protocol/base/words.h"
#include "protocol/platform/route_choice.h"

namespace sluice::cli::rollout {
namespace {

Error under_way(const RolloutState& rollout) {
  return {ErrorCode::in_use, fmt::format("a rollout of {} is under way, at {} %", rollout.version, rollout.percent),
          false, 0};
}
Error changed_by_others() { return {ErrorCode::conflict, "somebody else has changed the split", false, 0}; }

bool is_same_part(const RoutePart& one, const RoutePart& other) {
  return one.versions == other.versions && one.weight == other.weight;
}

}  // namespace

bool may_pass(const Error& error) {
  using enum ErrorCode;
  constexpr ErrorCode kPassing[] = {not_connected, connection_lost, timed_out,       outcome_unknown,
                                    not_ready,     not_leader,      leadership_lost, no_space};
  return error.retriable || std::ranges::count(kPassing, error.code) != 0;
}

SplitRow::SplitRow(Seams seams, const std::string& service, std::uint64_t run, std::string comment)
    : seams_(std::move(seams)), name_(lower_cased(service)), comment_(std::move(comment)), run_(run) {}

Result<void> SplitRow::read() {
  auto catalog = seams_.read();
  if (!catalog) return catalog.error();
  if (catalog->revision < catalog_revision_)
    return Error{ErrorCode::not_ready, "the node lacks the latest changes", true, 0};
  catalog_revision_ = catalog->revision;
  instances_ = std::move(catalog->instances);
  policy_ = catalog->policies[name_];
  // A node of an earlier release tells the same row without its rollout.
  if (catalog->route_revisions[name_] == revision_) return {};
  revision_ = catalog->route_revisions[name_];
  split_ = catalog->routes[name_];
  rollout_ = catalog->rollouts.contains(name_) ? std::optional(catalog->rollouts[name_]) : std::nullopt;
  return {};
}

Result<void> SplitRow::write(std::vector<RoutePart> split, std::optional<RolloutState> rollout,
                             const std::string& why) {
  if (rollout) ++rollout->beat;
  const auto written = seams_.write(
      {split, rollout, revision_, why.empty() || comment_.empty() ? comment_ + why : comment_ + ": " + why});
  if (!written) {
    Error error = written.error();
    error.retriable |= error.code == ErrorCode::conflict;  // the next read shows whose row it is
    return error;
  }
  revision_ = catalog_revision_ = *written;
  written_at_ = seams_.now();
  written_beat_ = rollout ? rollout->beat : 0;
  split_ = std::move(split);
  rollout_ = std::move(rollout);
  return {};
}

Result<void> SplitRow::persist(Millis limit, const std::function<Result<void>()>& attempt) {
  for (const SteadyTime until = seams_.now() + limit;;) {
    Result<void> done = read();
    if (done) done = attempt();
    if (done || !may_pass(done.error()) || seams_.now() >= until || !seams_.pause()) return done;
  }
}

Result<void> SplitRow::await_silence(Millis limit) {
  const std::uint64_t run = rollout_->run;
  const auto ask = [&]() -> Result<void> {
    if (!rollout_) return changed_by_others();
    return rollout_->run == run ? write(split_, rollout_, "") : under_way(*rollout_);
  };
  if (auto asked = persist(limit, ask); !asked) return asked;
  return persist(limit + kAnswerWithin, [&]() -> Result<void> {
    if (!rollout_) return changed_by_others();
    if (rollout_->run != run || rollout_->beat != written_beat_) return under_way(*rollout_);
    if (seams_.now() - written_at_ >= kAnswerWithin) return {};
    return Error{ErrorCode::timed_out, "the other rollout may still answer", true, 0};
  });
}

Result<void> SplitRow::claim(const std::string& version, Millis limit) {
  if (rollout_ && rollout_->version != version) return under_way(*rollout_);
  if (rollout_)
    if (auto silent = await_silence(limit); !silent) return silent;
  return persist(limit, [&, expected = revision_]() -> Result<void> {
    if (is_ours()) return {};
    if (revision_ != expected) return rollout_ ? under_way(*rollout_) : changed_by_others();
    RolloutState state = rollout_.value_or(first_state(version, split_, instances_));
    state.run = run_;
    return write(split_at(state.percent, state, instances_), state, "");
  });
}

Result<void> SplitRow::raise(std::uint32_t percent) {
  RolloutState state = *rollout_;
  state.percent = percent;
  return write(split_at(percent, state, instances_), state, "");
}

Result<void> SplitRow::keep_alive() {
  // If an old part loses its instances, the new version must not inherit its calls.
  const bool fits = std::ranges::equal(split_, split_at(rollout_->percent, *rollout_, instances_), is_same_part);
  if (fits && rollout_->beat == written_beat_ && seams_.now() - written_at_ < kBeatEvery) return {};
  return raise(rollout_->percent);
}

Result<void> SplitRow::end(std::uint32_t percent, const std::string& why, Millis limit, const std::string& stray) {
  std::vector<RoutePart> sent;
  return persist(limit, [&, run = rollout_->run]() -> Result<void> {
    if (!rollout_ && !sent.empty() && std::ranges::equal(split_, sent, is_same_part)) return {};
    if (!rollout_ || rollout_->run != run) return changed_by_others();
    sent = split_at(percent, *rollout_, instances_);
    if (check_one_version(stray) && sent.size() < kMostSplitParts) sent.insert(sent.begin() + 1, {stray, 0});
    return write(sent, std::nullopt, why);
  });
}

}  // namespace sluice::cli::rollout
