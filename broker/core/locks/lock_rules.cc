#include "broker/core/locks/lock_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "protocol/gateway/item_key.h"

namespace sluice::broker {
namespace {

class LockPlanner {
 public:
  using Step = lock_pb::LockStep;

  LockPlanner(KeyDraft draft, const lock_pb::LockRequest& request, std::int64_t time_ms)
      : draft_(std::move(draft)), request_(request), time_ms_(time_ms) {}

  LockPlan plan() {
    std::size_t nth = 0;
    for (const Step& step : request_.steps()) {
      if (auto done = take(step); !done) {
        outcome_.refusals.push_back({nth, done.error()});
        if (done.error().code == Errc::too_large) break;
      }
      ++nth;
    }
    if (outcome_.refusals.empty()) return {std::move(outcome_), draft_.take_writes()};
    return {{{}, std::move(outcome_.refusals)}, {}};
  }

 private:
  /// The lock's part of a key's attributes.
  struct Hold {
    std::uint64_t index = 0, fence = 0;
    std::string session = {};
    bool ephemeral = false;
  };
  static Hold hold_of(const TableRow* row) {
    return row == nullptr ? Hold()
                          : Hold{lock_index_of(*row), fence_of(*row), std::string(holder_of(row)),
                                 !attribute_of(row->attributes, attribute::kEphemeral).empty()};
  }
  static Result<void> refuse(const Step& step, std::string_view why, Errc code = Errc::conflict) {
    return fail(code, fmt::format("key \"{}\" {}", step.key(), why));
  }

  Result<void> take(const Step& step);
  Result<void> take_tree(const Step& step);
  Result<void> show(std::string_view key, bool is_read = false);
  RowAttributes attributes(std::string_view reason) const;
  RowAttributes attributes_of_release(std::string_view key, const TableRow& row, std::string_view reason) const;
  void put(std::string_view key, const std::string& value, std::uint64_t flags, const Hold& hold, RowAttributes all);
  Result<void> set(const Step& step, const Hold& hold, std::string_view reason = {});
  Result<void> remove(std::string_view key);
  Result<void> lock(const Step& step);
  Result<void> count_lock(const std::string& session);
  std::uint64_t next_fence();
  Result<void> check_free(const Step& step) const;
  Result<void> hold(const Step& step);
  Result<void> let_go(const Step& step);
  Result<lock_pb::SessionRow> usable_session(const Step& step) const;
  Result<void> create(const Step& step);
  Result<void> renew(const Step& step);
  Result<void> destroy(const Step& step);
  Result<void> expire(const Step& step);
  void end(const std::string& id, const lock_pb::SessionRow& session, std::uint32_t delay_ms, std::string_view reason);
  void bar(std::string_view key, const std::string& session, std::uint32_t delay_ms);

  KeyDraft draft_;
  const lock_pb::LockRequest& request_;
  const std::int64_t time_ms_;
  LockOutcome outcome_;
  std::size_t shown_bytes_ = 0, tree_keys_ = 0;
  std::map<std::string, std::size_t> lock_counts_;  ///< by session; a release makes room only for later requests
};

Result<void> LockPlanner::take(const Step& step) {
  const TableRow* const row = draft_.find(step.key());
  const std::uint64_t revision = row == nullptr ? 0 : row->revision;
  const auto missing = [&] { return refuse(step, "doesn't exist"); };
  const auto stale = [&] {
    return refuse(step, fmt::format("has the index {}, not {}: the index is stale", revision, step.index()));
  };
  const auto not_held = [&] { return refuse(step, "isn't held by this session"); };
  switch (step.verb()) {
    case Step::GET: return row == nullptr ? missing() : show(step.key(), true);
    case Step::GET_OR_EMPTY: return show(step.key(), true);
    case Step::GET_TREE:
    case Step::DELETE_TREE: return take_tree(step);
    case Step::CHECK_INDEX: return row == nullptr ? missing() : revision != step.index() ? stale() : show(step.key());
    case Step::CHECK_SESSION:
      return row == nullptr ? missing() : holder_of(row) != step.session() ? not_held() : show(step.key());
    case Step::CHECK_NOT_EXISTS: return row == nullptr ? Result<void>() : refuse(step, "exists");
    case Step::SET: return set(step, hold_of(row));
    case Step::CAS: return revision != step.index() ? stale() : set(step, hold_of(row));
    case Step::LOCK: return lock(step);
    case Step::UNLOCK:
      if (row == nullptr || holder_of(row) != step.session()) return not_held();
      if (const auto session = usable_session(step); !session) return fail(session.error());
      return set(step, {lock_index_of(*row)}, "released");
    case Step::DELETE: return remove(step.key());
    case Step::DELETE_CAS: return row != nullptr && revision != step.index() ? stale() : remove(step.key());
    case Step::HOLD: return hold(step);
    case Step::LET_GO: return let_go(step);
    case Step::CREATE: return create(step).and_then([&] { return show(session_key(step.session())); });
    case Step::RENEW: return renew(step).and_then([&] { return show(session_key(step.session())); });
    case Step::DESTROY: return destroy(step);
    case Step::EXPIRE: return expire(step);
    case Step::END_DELAY:
      if (const TableRow* const delay = draft_.find(bar_key(step.key())); delay && delay->revision == step.index())
        draft_.remove(bar_key(step.key()));
      return {};
    default: return fail(Errc::unsupported, "this release does not know the verb");
  }
}

// ---- Keys ----

Result<void> LockPlanner::take_tree(const Step& step) {
  const auto keys = draft_.keys_below(step.key(), kMostTreeKeys - tree_keys_);
  tree_keys_ += keys.size();
  if (tree_keys_ > kMostTreeKeys)
    return fail(Errc::too_large,
                fmt::format("the trees of a transaction may have {} keys: use `?recurse` for more", kMostTreeKeys));
  for (const std::string_view key : keys) {
    if (draft_.find(key) == nullptr) continue;
    if (auto done = step.verb() == Step::GET_TREE ? show(key, true) : remove(key); !done) return done;
  }
  return {};
}

Result<void> LockPlanner::show(std::string_view key, bool is_read) {
  constexpr std::size_t kBytesARow = 100;
  const TableRow* const found = draft_.find(key);
  Row row{found == nullptr ? TableRow() : *found, std::string(key)};
  if (!is_read && !key.starts_with(kOwnKeys)) std::string().swap(row.value);
  if (is_read) shown_bytes_ += kBytesARow + key.size() + row.value.size() + attribute_bytes(row.attributes);
  if (shown_bytes_ > kMostLockResultBytes)
    return fail(Errc::too_large,
                fmt::format("a transaction may read {} bytes: read large trees with `?recurse`", kMostLockResultBytes));
  outcome_.rows.push_back({std::move(row), is_read});
  return {};
}

RowAttributes LockPlanner::attributes(std::string_view reason) const {
  RowAttributes all = load_attributes(request_);
  add_attribute(all, attribute::kReason, reason);
  return all;
}

/// The author of a route answers for its target. Who ends a session has not written the value, and was not checked.
RowAttributes LockPlanner::attributes_of_release(std::string_view key, const TableRow& row,
                                                 std::string_view reason) const {
  if (!request_.keeps_authors() || !gateway::ItemKey::parse(key)) return attributes(reason);
  RowAttributes all;
  for (const std::string_view name : {attribute::kBy, attribute::kFrom})
    add_attribute(all, name, attribute_of(row.attributes, name));
  add_attribute(all, attribute::kReason, reason);
  return all;
}

void LockPlanner::put(std::string_view key, const std::string& value, std::uint64_t flags, const Hold& hold,
                      RowAttributes all) {
  const TableRow* const row = draft_.find(key);
  if (row != nullptr && row->value == value && flags_of(*row) == flags && holder_of(row) == hold.session) return;
  add_attribute(all, attribute::kSession, hold.session);
  if (hold.ephemeral) add_attribute(all, attribute::kEphemeral, "1");
  for (const auto& [name, number] : {std::pair(attribute::kFlags, flags), std::pair(attribute::kLockIndex, hold.index),
                                     std::pair(attribute::kFence, hold.fence)})
    if (number != 0) add_attribute(all, name, std::to_string(number));
  draft_.put(key, value, std::move(all));
}

Result<void> LockPlanner::set(const Step& step, const Hold& hold, std::string_view reason) {
  put(step.key(), step.value(), step.flags(), hold, attributes(reason));
  return show(step.key());
}

Result<void> LockPlanner::remove(std::string_view key) {
  draft_.remove(key, attributes("removed"));
  return {};
}

// ---- Locks ----

Result<void> LockPlanner::check_free(const Step& step) const {
  const TableRow* const row = draft_.find(step.key());
  if (!is_kept_from(step.session(), row, draft_.find(bar_key(step.key())))) return {};
  return refuse(step, holder_of(row).empty() ? "is in the lock delay of its last holder" : "is already held",
                Errc::in_use);
}

Result<void> LockPlanner::lock(const Step& step) {
  const auto session = usable_session(step);
  if (!session) return fail(session.error());
  if (!session->key().empty() && session->key() != step.key())
    return refuse(step, "can't be held by the session of another lock");
  if (auto is_free = check_free(step); !is_free) return is_free;
  const Hold before = hold_of(draft_.find(step.key()));
  if (before.session == step.session()) return set(step, before, "acquired");
  if (auto counted = count_lock(step.session()); !counted) return counted;
  return set(step, {before.index + 1, next_fence(), step.session(), session->deletes()}, "acquired");
}

Result<void> LockPlanner::count_lock(const std::string& session) {
  const auto [count, is_new] = lock_counts_.try_emplace(session);
  if (is_new) count->second = draft_.locks().keys_of(session).size();
  if (++count->second <= kMostLocksASession) return {};
  return fail(Errc::limit_reached,
              fmt::format("a session may hold {} keys: release some, or use another session", kMostLocksASession));
}

std::uint64_t LockPlanner::next_fence() {
  std::uint64_t fence = static_cast<std::uint64_t>(std::max<std::int64_t>(time_ms_, 1)) * 1'000;
  if (const TableRow* const row = draft_.find(kLastFenceKey)) {
    std::uint64_t last = 0;
    std::from_chars(row->value.data(), row->value.data() + row->value.size(), last);
    // The group's time stands still after a clock was ahead. Revisions count then, and a recovery skips them.
    if (fence <= last) fence = last + std::max<std::uint64_t>(draft_.revision() - row->revision, 1);
  }
  draft_.put(kLastFenceKey, std::to_string(fence));
  return fence;
}

Result<void> LockPlanner::hold(const Step& step) {
  const TableRow* const row = draft_.find(step.key());
  if (step.index() != 0) {
    if (auto renewed = renew(step); !renewed) return renewed;
    if (row != nullptr && holder_of(row) == step.session() && fence_of(*row) == step.index()) return show(step.key());
    return refuse(step, "was deleted or released by somebody else");
  }
  if (auto is_free = check_free(step); !is_free) return is_free;
  if (row != nullptr && flags_of(*row) != kLockFlags && lock_index_of(*row) == 0)
    return refuse(step, "is a semaphore or a plain value: choose another name, or delete the key");
  const TableRow* const session = draft_.find(session_key(step.session()));
  if (session != nullptr && session_of(*session).key() != step.key())
    return refuse(step, "can't be held by the session of another lock");
  if (auto made = session == nullptr ? create(step) : renew(step); !made) return made;
  bar(step.key(), step.session(), 0);
  return lock(step);
}

/// The holder has stopped its work, so the next one need not wait.
Result<void> LockPlanner::let_go(const Step& step) {
  const auto session = usable_session(step);
  if (!session && session.error().code != Errc::not_found) return fail(session.error());
  if (session && session->key() == step.key()) end(step.session(), *session, 0, "released");
  if (const TableRow* const row = draft_.find(bar_key(step.key())); row && bar_of(*row).session() == step.session())
    draft_.remove(bar_key(step.key()));
  return {};
}

void LockPlanner::bar(std::string_view key, const std::string& session, std::uint32_t delay_ms) {
  lock_pb::BarRow row;
  row.set_session(session);
  row.set_delay_ms(delay_ms);
  draft_.put(bar_key(key), row.SerializeAsString());
}

// ---- Sessions ----

Result<lock_pb::SessionRow> LockPlanner::usable_session(const Step& step) const {
  const TableRow* const row = draft_.find(session_key(step.session()));
  // Patroni looks for the first two words.
  if (row == nullptr)
    return fail(Errc::not_found, fmt::format("invalid session \"{}\": it has ended, or never existed", step.session()));
  lock_pb::SessionRow session = session_of(*row);
  if (request_.only_own() && session.user() != request_.user())
    return fail(Errc::unauthorized, "this user has not made the session, so this call needs Alter on the cluster");
  return session;
}

Result<void> LockPlanner::create(const Step& step) {
  if (draft_.find(session_key(step.session())) != nullptr) return fail(Errc::conflict, "the session exists already");
  if (draft_.locks().sessions() >= kMostSessions)
    return fail(Errc::limit_reached,
                fmt::format("a cluster may have {} sessions; `sluice session list` shows them", kMostSessions));
  lock_pb::SessionRow session = step.wanted();
  session.set_user(request_.user());
  session.set_key(step.key());
  session.set_created_ms(time_ms_);
  draft_.put(session_key(step.session()), session.SerializeAsString());
  return {};
}

Result<void> LockPlanner::renew(const Step& step) {
  const auto session = usable_session(step);
  if (!session) return fail(session.error());
  if (session->ttl_ms() != 0) draft_.put(session_key(step.session()), session->SerializeAsString());
  return {};
}

Result<void> LockPlanner::destroy(const Step& step) {
  const auto session = usable_session(step);
  if (!session) return fail(session.error());
  // A holder in the library may be cut off. It then relies on its last renewal for a whole TTL.
  end(step.session(), *session, session->delay_ms() + (session->key().empty() ? 0 : session->ttl_ms()), "ended");
  return {};
}

/// Without an index, a check has failed, and no renewal saves the session.
Result<void> LockPlanner::expire(const Step& step) {
  const TableRow* const row = draft_.find(session_key(step.session()));
  if (row == nullptr || (step.index() != 0 && row->revision != step.index())) return {};
  const lock_pb::SessionRow session = session_of(*row);
  auto shown = show(session_key(step.session()));
  end(step.session(), session, session.delay_ms(), "expired");
  return shown;
}

void LockPlanner::end(const std::string& id, const lock_pb::SessionRow& session, std::uint32_t delay_ms,
                      std::string_view reason) {
  for (const std::string_view key : draft_.locks().keys_of(id)) {
    const TableRow* const row = draft_.find(key);
    if (row == nullptr || holder_of(row) != id) continue;
    if (session.deletes())
      draft_.remove(key, attributes(reason));
    else
      put(key, row->value, flags_of(*row), {lock_index_of(*row)}, attributes_of_release(key, *row, reason));
    if (delay_ms != 0) bar(key, id, delay_ms);
  }
  if (!session.key().empty()) delay_ms != 0 ? bar(session.key(), id, delay_ms) : draft_.remove(bar_key(session.key()));
  draft_.remove(session_key(id));
}

}  // namespace

LockPlan plan_locks(KeyDraft draft, const lock_pb::LockRequest& request, std::int64_t time_ms) {
  return LockPlanner(std::move(draft), request, time_ms).plan();
}

bool sets_value(const lock_pb::LockStep& step) {
  using Step = lock_pb::LockStep;
  return (step.verb() >= Step::SET && step.verb() <= Step::UNLOCK) || (step.verb() == Step::HOLD && step.index() == 0);
}

bool only_reads(const lock_pb::LockRequest& request) {
  return std::ranges::all_of(request.steps(), [](const lock_pb::LockStep& step) {
    return step.verb() <= lock_pb::LockStep::CHECK_NOT_EXISTS;
  });
}

bool only_ends_sessions(const lock_pb::LockRequest& request) {
  return std::ranges::all_of(request.steps(),
                             [](const lock_pb::LockStep& step) { return step.verb() >= lock_pb::LockStep::DESTROY; });
}

bool stores_values(const lock_pb::LockRequest& request) {
  constexpr std::size_t kSmallValueBytes = 4U << 10;
  return std::ranges::any_of(request.steps(), [](const lock_pb::LockStep& step) {
    return step.verb() == lock_pb::LockStep::SET || step.verb() == lock_pb::LockStep::CAS ||
           step.value().size() > kSmallValueBytes;
  });
}

}  // namespace sluice::broker
