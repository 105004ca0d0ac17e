#include "client/gateway/alerts/ledger.h"

#include <algorithm>

namespace sluice::gateway::alerts {

std::vector<Alert> Ledger::plan(const OpenAlerts& open, const std::vector<Note>& peers, SteadyTime now, WallTime wall) {
  planned_at_ = now;
  NotesByRank able;
  for (const Note& peer : peers)
    if (peer.receivers.contains(receiver_) && !peer.receivers.at(receiver_).fail) able[peer.rank] = &peer;
  follow(open, able);
  // All reminders share one post.
  const bool repeats = std::ranges::any_of(told_, [&](const auto& one) {
    return one.second.by == rank_ && open.contains(one.first) && (renew_every_ || !open.at(one.first).is_fading) &&
           now - one.second.at >= renew_every_.value_or(kRepeatAfter);
  });
  std::vector<Alert> post;
  for (const auto& [mark, told] : told_) {
    if (told.by != rank_) continue;
    const Alert* const alert = open.contains(mark) ? &open.at(mark) : nullptr;
    const bool has_changed = alert != nullptr && alert->severity != told.alert.severity;
    if (alert == nullptr || (has_changed && renew_every_)) post.emplace_back(told.alert).ended = wall;
    if (alert != nullptr && (has_changed || (repeats && (renew_every_ || !alert->is_fading))))
      post.emplace_back(*alert).started = told.alert.started;
  }
  std::erase_if(waited_rounds_,
                [&](const auto& one) { return !open.contains(one.first) || told_.contains(one.first); });
  for (const auto& [mark, alert] : open)
    if (!told_.contains(mark) && !leaves_to_older(alert, able)) post.push_back(alert);
  return post;
}

/// Learns what the others have posted.
void Ledger::follow(const OpenAlerts& open, const NotesByRank& peers) {
  for (const auto& [mark, alert] : open)
    if (const auto poster = poster_of(mark, peers)) told_.try_emplace(mark, Told{alert, *poster, planned_at_});
  for (auto at = told_.begin(); at != told_.end();) {
    Told& told = at->second;
    const std::optional<Rank> poster = poster_of(at->first, peers);
    const auto alert = open.find(at->first);
    if (poster && (told.by != rank_ || *poster < rank_ || fails_)) {
      told.by = *poster;
      if (alert != open.end()) told.alert = alert->second;
      const auto& started_ms = peers.at(*poster)->receivers.at(receiver_).started_ms;
      if (started_ms.contains(at->first))
        told.alert.started = WallTime(static_cast<std::int64_t>(started_ms.at(at->first)));
      if (!renew_every_ && planned_at_ - told.at >= kRepeatAfter) told.at = planned_at_;
    } else if (!peers.contains(told.by)) {
      told.by = rank_;
    } else if (alert == open.end() || !alert->second.is_fading) {
      at = told_.erase(at);  // the other gateway has posted the end
      continue;
    }
    ++at;
  }
}

std::optional<Rank> Ledger::poster_of(Mark alert, const NotesByRank& peers) const {
  for (const auto& [rank, note] : peers)
    if (note->receivers.at(receiver_).alerts.contains(alert)) return rank;
  return std::nullopt;
}

/// An older gateway may never have the alert: it mutes the code, or the problem is in this gateway.
bool Ledger::leaves_to_older(const Alert& alert, const NotesByRank& peers) {
  const auto younger = peers.lower_bound(rank_);
  if (younger == peers.begin()) return false;
  const Mark mark = alert.mark();
  if (alert.is_fading ||
      std::any_of(peers.begin(), younger, [&](const auto& one) { return one.second->open.contains(mark); }))
    return true;
  int& waited = waited_rounds_[mark];
  waited = std::min(waited, kRoundsOfPatience) + 1;
  return waited <= kRoundsOfPatience;
}

void Ledger::settle(const std::vector<Alert>& planned, bool has_arrived) {
  fails_ = !has_arrived;
  if (fails_) return;
  for (const Alert& alert : planned)
    if (alert.ended)
      told_.erase(alert.mark());
    else
      told_[alert.mark()] = {alert, rank_, planned_at_};
}

void Ledger::restore(const Alert& alert, SteadyTime now) {
  told_.try_emplace(alert.mark(), Told{alert, rank_, now - renew_every_.value_or(Millis(0))});
}

Note::Posts Ledger::posts() const {
  Note::Posts own{fails_};
  for (const auto& [mark, told] : told_) {
    if (told.by != rank_) continue;
    own.alerts.insert(mark);
    own.started_ms[mark] = static_cast<std::uint64_t>(told.alert.started.count());
  }
  return own;
}

}  // namespace sluice::gateway::alerts
