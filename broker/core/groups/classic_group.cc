#include "broker/core/groups/classic_group.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/groups/member_checks.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

/// An id that nobody joined with is forgotten after this time.
constexpr Nanos kIssuedKept = std::chrono::minutes(1);

Error unknown_member(std::string_view member, std::string_view group) {
  return {Errc::unknown_member, fmt::format("'{}' is no member of group '{}', or not any more", member, group)};
}
Error fenced(std::string_view instance) {
  return {Errc::fenced_instance, fmt::format("another process has the place of instance '{}'", instance)};
}
const Error kRebalance{Errc::rebalance_in_progress, "the members share the partitions anew: join again"};

JoinReply refused(Error why, std::string member) {
  JoinReply reply;
  reply.error = std::move(why);
  reply.member = std::move(member);
  return reply;
}
SyncReply refused_sync(Error why) {
  SyncReply reply;
  reply.error = std::move(why);
  return reply;
}

}  // namespace

ClassicGroup::ClassicGroup(std::string id, GroupHost& host, const GroupLimits& limits)
    : id_(std::move(id)), host_(host), limits_(limits), state_ms_(host.wall_ms()) {}

ClassicGroup::ClassicGroup(std::string id, const StoredGroup& row, GroupHost& host, const GroupLimits& limits)
    : ClassicGroup(std::move(id), host, limits) {
  protocol_type_ = row.protocol_type;
  generation_ = row.generation;
  skip_generation_ = true;
  state_ms_ = row.state_ms;
  if (row.members.empty()) return;
  state_ = State::stable;
  protocol_ = row.protocol.value_or("");
  leader_ = row.leader.value_or("");
  for (const StoredMember& from : row.members) {
    Member& member = members_[from.id];
    member.id = from.id;
    member.instance = from.instance;
    member.client_id = from.client_id;
    member.client_host = from.client_host;
    member.session_timeout = Millis(from.session_timeout_ms);
    member.rebalance_timeout = Millis(from.rebalance_timeout_ms);
    member.protocols = {{protocol_, from.subscription}};
    member.assignment = from.assignment;
    member.order = ++joined_ever_;
    count_protocols(member, 1);
    if (member.instance) instances_[*member.instance] = member.id;
    heard(member);
  }
  if (!row.leader) rebalance();
}

ClassicGroup::~ClassicGroup() = default;

// ---- Joining ----

std::optional<Error> ClassicGroup::check_join(const JoinRequest& request) const {
  if (auto valid = check_request(request, limits_); !valid) return valid.error();
  const auto instance = request.name.instance ? instances_.find(*request.name.instance) : instances_.end();
  const auto old = members_.find(instance != instances_.end() ? instance->second : request.name.member);
  const std::size_t others = members_.size() - (old != members_.end() ? 1 : 0);
  const std::size_t other_bytes =
      member_bytes_ - (old != members_.end() ? subscription_bytes(old->second.protocols) : 0);
  if (others >= limits_.most_members || (request.name.member.empty() && issued_.size() >= limits_.most_members))
    return Error{Errc::group_full, fmt::format("group '{}' has {} members, and may have no more", id_, others)};
  if (other_bytes + subscription_bytes(request.protocols) > limits_.most_row_bytes)
    return subscriptions_too_large(id_, limits_);
  const auto common = [&](const GroupProtocol& protocol) {
    const auto at = supporters_.find(protocol.name);
    const std::size_t all = at == supporters_.end() ? 0 : at->second;
    const bool own = old != members_.end() && std::ranges::any_of(old->second.protocols, [&](const auto& other) {
                       return other.name == protocol.name;
                     });
    return all - (own ? 1 : 0) == others;
  };
  if (request.protocol_type.empty() || request.protocols.empty() ||
      (others > 0 && (request.protocol_type != protocol_type_ || std::ranges::none_of(request.protocols, common))))
    return Error{Errc::inconsistent_protocol,
                 fmt::format("the members of group '{}' and this one have no way in common to assign partitions "
                             "(partition.assignment.strategy)",
                             id_)};
  return std::nullopt;
}

void ClassicGroup::join(JoinRequest request, Joined done) {
  if (auto wrong = check_join(request)) return done(refused(std::move(*wrong), request.name.member));
  if (request.name.member.empty() && request.name.instance)
    return join_with_instance(std::move(request), std::move(done));
  if (request.name.member.empty()) {
    std::string id = host_.new_member_id(request.client_id);
    if (!request.takes_id_first) return add(std::move(id), std::move(request), std::move(done));
    issued_.emplace(id, host_.now());
    return done(refused({Errc::member_id_required, "join again with the id that this answer has"}, std::move(id)));
  }
  if (issued_.erase(request.name.member) > 0) {
    std::string id = request.name.member;
    return add(std::move(id), std::move(request), std::move(done));
  }
  auto member = find(request.name);
  if (!member) return done(refused(member.error(), request.name.member));
  rejoin(**member, std::move(request), std::move(done));
}

void ClassicGroup::add(std::string id, JoinRequest request, Joined done) {
  if (members_.empty()) protocol_type_ = request.protocol_type;
  Member& member = members_[id];
  member.id = std::move(id);
  member.instance = request.name.instance;
  if (request.name.member.empty() && !member.instance) member.first_join = request.connection;
  member.order = ++joined_ever_;
  if (member.instance) instances_[*member.instance] = member.id;
  update(member, request);
  note_member(host_, id_, member, MemberChange::joined);
  wait_for_others(member, std::move(done));
}

void ClassicGroup::rejoin(Member& member, JoinRequest request, Joined done) {
  member.connection = request.connection;
  const bool same = member.protocols == request.protocols;
  // It did not get the answer to its first join. The leader of a stable group joins again to assign anew.
  if (same && (state_ == State::completing || (state_ == State::stable && member.id != leader_))) {
    heard(member);
    return done(reply_to(member));
  }
  update(member, request);
  wait_for_others(member, std::move(done));
}

void ClassicGroup::join_with_instance(JoinRequest request, Joined done) {
  const auto at = instances_.find(*request.name.instance);
  if (at != instances_.end()) return restart(members_.at(at->second), std::move(request), std::move(done));
  std::string id = host_.new_member_id(*request.name.instance);
  add(std::move(id), std::move(request), std::move(done));
}

/// The next process of a static member takes the place of the one before it.
void ClassicGroup::restart(Member& old, JoinRequest request, Joined done) {
  const std::string old_id = old.id;
  note_member(host_, id_, old, old.connection.ended() ? MemberChange::disconnected : MemberChange::replaced);
  const Error replaced = fenced(*old.instance);
  if (old.joining) {
    --joining_;
    std::exchange(old.joining, nullptr)(refused(replaced, old_id));
  }
  if (old.syncing) std::exchange(old.syncing, nullptr)(refused_sync(replaced));
  auto node = members_.extract(old_id);
  const std::string id = host_.new_member_id(*request.name.instance);
  node.key() = id;
  Member& member = members_.insert(std::move(node)).position->second;
  member.id = id;
  instances_[*member.instance] = id;
  const bool led = leader_ == old_id;
  if (led) leader_ = id;
  update(member, request);
  note_member(host_, id_, member, MemberChange::joined);
  if (state_ != State::stable || choose_protocol() != protocol_) return wait_for_others(member, std::move(done));
  heard(member);
  // Nothing changes for the others. An old client that led would assign again, unless it takes somebody else for the
  // leader.
  write_row([this, alive = std::weak_ptr(alive_), id, old_leader = led && !request.takes_skip ? old_id : std::string(),
             generation = generation_, done = std::move(done)](const Result<void>& written) mutable {
    if (alive.expired()) return done(refused({Errc::not_leader, "the group has another coordinator"}, id));
    answer_restarted(id, old_leader, generation, written, std::move(done));
  });
}

void ClassicGroup::answer_restarted(const std::string& id, const std::string& old_leader, std::int32_t generation,
                                    const Result<void>& written, Joined done) {
  if (!written) return done(refused(written.error(), id));
  const auto member = members_.find(id);
  if (member == members_.end() || state_ != State::stable || generation_ != generation)
    return done(refused(unknown_member(id, id_), id));
  JoinReply reply = reply_to(member->second);
  reply.skip_assignment = id == leader_ && old_leader.empty();
  if (!old_leader.empty()) {
    reply.leader = old_leader;
    reply.members.clear();
  }
  done(std::move(reply));
}

void ClassicGroup::update(Member& member, JoinRequest& request) {
  count_protocols(member, -1);
  member.connection = request.connection;
  member.client_id = std::move(request.client_id);
  member.client_host = std::move(request.client_host);
  member.session_timeout = request.session_timeout;
  member.rebalance_timeout = request.rebalance_timeout;
  member.protocols = std::move(request.protocols);
  count_protocols(member, 1);
}

void ClassicGroup::wait_for_others(Member& member, Joined done) {
  if (member.joining)
    std::exchange(member.joining, nullptr)(refused({Errc::unknown_member, "the member has joined again"}, member.id));
  else
    ++joining_;
  member.joining = std::move(done);
  if (state_ != State::preparing) return rebalance();
  const SteadyTime now = host_.now();
  if (now < delay_until_) delay_until_ = std::min(now + limits_.initial_delay, begun_ + limits_.most_initial_delay);
  try_to_complete();
}

JoinReply ClassicGroup::reply_to(const Member& member) const {
  JoinReply reply;
  reply.generation = generation_;
  reply.protocol_type = protocol_type_;
  reply.protocol = protocol_;
  reply.leader = leader_;
  reply.member = member.id;
  if (member.id != leader_) return reply;
  reply.members.reserve(members_.size());
  for (const auto& [id, other] : members_) reply.members.push_back({{id, other.instance}, metadata_of(other)});
  return reply;
}

// ---- Members ----

Result<ClassicGroup::Member*> ClassicGroup::find(const MemberName& name) {
  if (name.instance) {
    const auto at = instances_.find(*name.instance);
    if (at == instances_.end()) return fail(unknown_member(*name.instance, id_));
    if (at->second != name.member) return fail(fenced(*name.instance));
  }
  const auto member = members_.find(name.member);
  if (member == members_.end()) return fail(unknown_member(name.member, id_));
  return &member->second;
}

void ClassicGroup::heard(Member& member) {
  member.last_heard = host_.now();
  next_session_ = std::min<SteadyTime>(next_session_, member.last_heard + member.session_timeout);
}

void ClassicGroup::remove(const std::string& id, MemberChange change) {
  const Error why = unknown_member(id, id_);
  const auto node = members_.extract(id);
  Member& member = node.mapped();
  const bool is_late = change == MemberChange::timed_out || change == MemberChange::too_slow;
  note_member(host_, id_, member, is_late && member.connection.ended() ? MemberChange::disconnected : change);
  count_protocols(member, -1);
  if (member.instance) instances_.erase(*member.instance);
  if (member.joining) {
    --joining_;
    member.joining(refused(why, id));
  }
  if (member.syncing) member.syncing(refused_sync(why));
}

void ClassicGroup::after_removals() {
  if (state_ == State::preparing)
    try_to_complete();
  else
    rebalance();
}

std::vector<Result<void>> ClassicGroup::leave(const std::vector<MemberName>& names) {
  std::vector<Result<void>> results;
  bool removed = false;
  for (const MemberName& name : names) {
    MemberName found = name;
    // A tool names the instance alone.
    if (const auto at = name.instance ? instances_.find(*name.instance) : instances_.end();
        name.member.empty() && at != instances_.end())
      found.member = at->second;
    if (!name.instance && issued_.erase(name.member) > 0) {
      results.emplace_back();
      continue;
    }
    const auto member = find(found);
    if (!member) {
      results.emplace_back(fail(member.error()));
      continue;
    }
    remove(std::string((*member)->id), name.member.empty() ? MemberChange::removed : MemberChange::left);
    removed = true;
    results.emplace_back();
  }
  if (removed)
    after_removals();
  else
    try_to_complete();
  return results;
}

Result<void> ClassicGroup::heartbeat(const MemberName& name, std::int32_t generation,
                                     const ConnectionWatch& connection) {
  const auto member = find(name);
  if (!member) return fail(member.error());
  if (generation != generation_)
    return fail(Errc::illegal_generation,
                fmt::format("group '{}' is at generation {}, not {}", id_, generation_, generation));
  if (connection.watches()) (*member)->connection = connection;
  heard(**member);
  if (state_ == State::preparing) return fail(kRebalance);
  return {};
}

Result<void> ClassicGroup::may_commit(const MemberName& name, std::int32_t generation) {
  if (members_.empty() && generation < 0) return {};
  if (auto heard = heartbeat(name, generation); !heard && heard.error().code != Errc::rebalance_in_progress)
    return heard;
  if (state_ == State::completing) return fail(kRebalance);
  return {};
}

// ---- Protocols ----

void ClassicGroup::count_protocols(const Member& member, int change) {
  if (change > 0)
    member_bytes_ += subscription_bytes(member.protocols);
  else
    member_bytes_ -= subscription_bytes(member.protocols);
  for (std::size_t nth = 0; nth < member.protocols.size(); ++nth) {
    const std::string& name = member.protocols[nth].name;
    const auto same = [&](const GroupProtocol& other) { return other.name == name; };
    if (std::any_of(member.protocols.begin(), member.protocols.begin() + static_cast<std::ptrdiff_t>(nth), same))
      continue;  // a client named it twice
    if (change > 0) {
      ++supporters_[name];
    } else if (const auto at = supporters_.find(name); --at->second == 0) {
      supporters_.erase(at);
    }
  }
}

/// Of the protocols that all members support, the one that most of them prefer.
std::string ClassicGroup::choose_protocol() const {
  std::map<std::string_view, std::size_t> votes;
  for (const auto& [id, member] : members_)
    for (const GroupProtocol& protocol : member.protocols)
      if (supporters_.find(protocol.name)->second == members_.size()) {
        ++votes[protocol.name];
        break;
      }
  const auto most = std::ranges::max_element(votes, {}, [](const auto& vote) { return vote.second; });
  return most == votes.end() ? std::string() : std::string(most->first);
}

std::string ClassicGroup::metadata_of(const Member& member) const {
  const auto at = std::ranges::find(member.protocols, protocol_, &GroupProtocol::name);
  return at == member.protocols.end() ? std::string() : at->metadata;
}

std::vector<std::string_view> ClassicGroup::subscriptions() const {
  std::vector<std::string_view> all;
  for (const auto& [id, member] : members_)
    for (const GroupProtocol& protocol : member.protocols)
      if (protocol.name == protocol_ || protocol_.empty()) all.emplace_back(protocol.metadata);
  return all;
}

// ---- Rebalances ----

void ClassicGroup::enter(State state) {
  state_ = state;
  state_ms_ = host_.wall_ms();
}

Millis ClassicGroup::longest_rebalance() const {
  Millis longest{0};
  for (const auto& [id, member] : members_) longest = std::max(longest, member.rebalance_timeout);
  return longest;
}

void ClassicGroup::rebalance() {
  if (state_ == State::completing) answer_syncs(kRebalance);
  begun_ = host_.now();
  delay_until_ = state_ == State::empty ? begun_ + limits_.initial_delay : begun_;
  deadline_ = begun_ + longest_rebalance();
  enter(State::preparing);
  try_to_complete();
}

void ClassicGroup::try_to_complete() {
  if (state_ != State::preparing) return;
  if (members_.empty()) return become_empty();
  const SteadyTime now = host_.now();
  const auto comes = [&](const auto& issued) { return now < issued.second + limits_.new_id_wait; };
  if (now < delay_until_ || joining_ < members_.size() || std::ranges::any_of(issued_, comes)) return;
  complete_join();
}

void ClassicGroup::complete_join() {
  std::vector<std::string> gone;
  for (const auto& [id, member] : members_)
    if ((!member.joining && !member.instance) || member.first_join.ended()) gone.push_back(id);
  for (const std::string& id : gone) remove(id, MemberChange::too_slow);
  if (members_.empty()) return become_empty();
  const SteadyTime now = host_.now();
  deadline_ = now + longest_rebalance();
  if (joining_ == 0) return;  // static members that are away keep their places until their sessions end
  generation_ += std::exchange(skip_generation_, false) ? 2 : 1;
  protocol_ = choose_protocol();
  if (const auto leader = members_.find(leader_); leader == members_.end() || !leader->second.joining) {
    const Member* first = nullptr;
    for (const auto& [id, member] : members_)
      if (member.joining && (first == nullptr || member.order < first->order)) first = &member;
    leader_ = first->id;
  }
  enter(State::completing);
  joining_ = 0;
  for (auto& [id, member] : members_) {
    member.synced = false;
    member.first_join = {};
    heard(member);
  }
  for (auto& [id, member] : members_)
    if (member.joining) std::exchange(member.joining, nullptr)(reply_to(member));
}

void ClassicGroup::become_empty() {
  generation_ += std::exchange(skip_generation_, false) ? 2 : 1;
  protocol_.clear();
  leader_.clear();
  next_session_ = SteadyTime::max();
  enter(State::empty);
  write_row([](const Result<void>&) {});  // without it, the next coordinator waits for the members in vain
}

// ---- Syncing ----

void ClassicGroup::sync(SyncRequest request, Synced done) {
  const auto found = find(request.name);
  if (!found) return done(refused_sync(found.error()));
  if (request.generation != generation_)
    return done(refused_sync({Errc::illegal_generation, fmt::format("group '{}' is at generation {}, not {}", id_,
                                                                    generation_, request.generation)}));
  if ((request.protocol_type && *request.protocol_type != protocol_type_) ||
      (request.protocol && *request.protocol != protocol_))
    return done(
        refused_sync({Errc::inconsistent_protocol, fmt::format("group '{}' uses the protocol '{}'", id_, protocol_)}));
  Member& member = **found;
  heard(member);
  if (state_ == State::stable) return done({std::nullopt, protocol_type_, protocol_, member.assignment});
  if (state_ != State::completing) return done(refused_sync(kRebalance));
  std::size_t bytes = 0;
  for (const auto& [id, assignment] : request.assignments) bytes += assignment.size();
  if (bytes > limits_.most_row_bytes)
    return done(
        refused_sync({Errc::group_full, fmt::format("the assignments of group '{}' have {} bytes, and {} are allowed",
                                                    id_, bytes, limits_.most_row_bytes)}));
  if (member.syncing) std::exchange(member.syncing, nullptr)(refused_sync(kRebalance));
  member.syncing = std::move(done);
  member.synced = true;
  if (member.id == leader_ && assigning_ != generation_) assign(request);
}

void ClassicGroup::assign(const SyncRequest& request) {
  for (auto& [id, member] : members_) member.assignment.clear();
  for (const auto& [id, assignment] : request.assignments)
    if (const auto member = members_.find(id); member != members_.end()) member->second.assignment = assignment;
  assigning_ = generation_;
  write_row([this, alive = std::weak_ptr(alive_), generation = generation_](const Result<void>& written) {
    if (!alive.expired()) assigned(generation, written);
  });
}

void ClassicGroup::assigned(std::int32_t generation, const Result<void>& written) {
  if (assigning_ == generation) assigning_ = -1;
  if (state_ != State::completing || generation != generation_) return;  // the syncs have their answers
  if (!written) return rebalance();
  enter(State::stable);
  answer_syncs(std::nullopt);
}

void ClassicGroup::answer_syncs(const std::optional<Error>& error) {
  for (auto& [id, member] : members_) {
    if (!member.syncing) continue;
    if (!error) heard(member);
    std::exchange(member.syncing, nullptr)(
        error ? refused_sync(*error) : SyncReply{std::nullopt, protocol_type_, protocol_, member.assignment});
  }
}

// ---- Time ----

SteadyTime ClassicGroup::next_deadline() const {
  SteadyTime next = next_session_;
  for (const auto& [id, made] : issued_)
    next = std::min<SteadyTime>(next, made + (state_ == State::preparing && host_.now() < made + limits_.new_id_wait
                                                  ? Nanos(limits_.new_id_wait)
                                                  : kIssuedKept));
  if (state_ == State::preparing || state_ == State::completing) next = std::min(next, deadline_);
  if (state_ == State::preparing && host_.now() < delay_until_) next = std::min(next, delay_until_);
  return next;
}

void ClassicGroup::on_time() {
  const SteadyTime now = host_.now();
  std::erase_if(issued_, [&](const auto& issued) { return now >= issued.second + kIssuedKept; });
  std::vector<std::string> silent;
  if (now >= next_session_) {
    next_session_ = SteadyTime::max();
    for (const auto& [id, member] : members_) {
      const bool waits = member.joining || member.syncing;
      const SteadyTime end = waits ? now + member.session_timeout : member.last_heard + member.session_timeout;
      if (end <= now)
        silent.push_back(id);
      else
        next_session_ = std::min(next_session_, end);
    }
  }
  const std::size_t timed_out = silent.size();
  if (state_ == State::completing && now >= deadline_)
    for (const auto& [id, member] : members_)
      if (!member.synced && std::ranges::find(silent, id) == silent.end()) silent.push_back(id);
  for (std::size_t nth = 0; nth < silent.size(); ++nth)
    remove(silent[nth], nth < timed_out ? MemberChange::timed_out : MemberChange::too_slow);
  if (!silent.empty()) after_removals();
  if (state_ == State::completing && now >= deadline_) return rebalance();  // the leader did not assign
  if (state_ != State::preparing) return;
  if (now >= deadline_)
    complete_join();
  else
    try_to_complete();
}

// ---- The coordinator ----

void ClassicGroup::stop(const Error& why) {
  for (auto& [id, member] : members_) {
    if (member.joining) std::exchange(member.joining, nullptr)(refused(why, id));
    if (member.syncing) std::exchange(member.syncing, nullptr)(refused_sync(why));
  }
  joining_ = 0;
}

}  // namespace sluice::broker
