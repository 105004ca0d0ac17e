#include "broker/service/groups/share_groups.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/queues/queue_rows.h"
#include "protocol/base/log.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {

ShareGroups::ShareGroups(GroupsOfShard& shard, GroupHost& host, const LatestRecords& records,
                         UniqueFunction<bool(std::string_view)> is_taken)
    : shard_(shard), host_(host), records_(records), is_taken_(std::move(is_taken)) {
  records.for_each(share_groups_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const std::string name = parse_share_group_key(key).value_or("");
    ShareGroup& group = groups_.try_emplace(name, name, host_, shard_.options.limits).first->second;
    const auto load_member = [&](std::string_view, const LatestRecord& member) {
      return group.load_member(member.value);
    };
    if (!group.load(record.value) || !records.for_each(share_member_key(name, std::nullopt), "", load_member))
      log_error("the members of queue {:?} can't be read, and have to join again", name);
    recount(0, group);
    return true;
  });
}

ShareGroups::~ShareGroups() {
  shard_.consumers -= members_;
  if (timer_ != 0) shard_.context.clock.cancel(timer_);
}

// ---- Names ----

std::optional<Error> ShareGroups::refusal(std::string_view name, Errc code) const {
  if (!groups_.contains(name)) return std::nullopt;
  return Error{code, fmt::format("'{}' is a queue, and no consumer group: `sluice queue describe {}` shows it", name,
                                 shell_word(name))};
}

Result<ShareGroup*> ShareGroups::find_or_add(const std::string& name) {
  if (!groups_.contains(name) && is_taken_(name))
    return fail(Errc::name_taken,
                fmt::format("'{}' is a consumer group, and no queue: `sluice group describe {}` shows it", name,
                            shell_word(name)));
  return &groups_.try_emplace(name, name, host_, shard_.options.limits).first->second;
}

void ShareGroups::claim(const std::string& name, Term controller, UniqueFunction<void(Result<void>)> done) {
  const auto group = find_or_add(name);
  if (!group) return done(fail(group.error()));
  ShareGroup::Rows rows;
  (*group)->claim(controller, rows);
  host_.write(name, std::move(rows), std::move(done));
}

void ShareGroups::release(const std::string& name, Term controller, UniqueFunction<void(Result<void>)> done) {
  ShareGroup::Rows rows;
  if (const auto at = groups_.find(name); at != groups_.end()) {
    if (controller < at->second.claimed_in()) return done(fail(Errc::not_leader, "another controller has taken over"));
    const std::size_t before = at->second.member_count();
    at->second.remove_all(rows);
    recount(before, at->second);
    groups_.erase(at);
  } else if (!records_.find(share_group_key(name))) {
    return done(fail(no_queue_named(name)));
  }
  // A write that failed may have left records.
  records_.for_each(share_member_key(name, std::nullopt), "", [&](std::string_view key, const LatestRecord&) {
    rows.push_back({std::string(key), std::nullopt});
    return true;
  });
  rows.push_back({share_group_key(name), std::nullopt});
  host_.write(name, std::move(rows), std::move(done));
}

// ---- Members ----

void ShareGroups::beat(const std::string& name, const ConsumerBeat& request,
                       UniqueFunction<void(ShareBeatReply)> done) {
  ShareGroup::Rows rows;
  if (request.epoch != kJoins && !groups_.contains(name))
    return done(ShareGroup(name, host_, shard_.options.limits).beat(request, rows));
  const auto group =
      (request.topics && request.epoch != kLeaves ? shard_.check_memory_for_members() : Result<void>()).and_then([&] {
        return find_or_add(name);
      });
  ShareBeatReply reply;
  if (!group) {
    reply.error = group.error();
    return done(std::move(reply));
  }
  const std::size_t before = (*group)->member_count();
  reply = (*group)->beat(request, rows);
  recount(before, **group);
  if (rows.empty()) return done(std::move(reply));
  host_.write(name, std::move(rows),
              [reply = std::move(reply), done = std::move(done)](const Result<void>& written) mutable {
                if (!written) reply.error = written.error();
                done(std::move(reply));
              });
}

void ShareGroups::recount(std::size_t before, const ShareGroup& group) {
  members_ = members_ + group.member_count() - before;
  shard_.consumers = shard_.consumers + group.member_count() - before;
  if (members_ > 0 && timer_ == 0)
    timer_ = shard_.context.clock.call_after(std::chrono::seconds(1), [this] { remove_silent(); });
}

void ShareGroups::remove_silent() {
  timer_ = 0;
  for (auto& [name, group] : groups_) {
    const std::size_t before = group.member_count();
    ShareGroup::Rows rows;
    group.remove_silent(rows);
    recount(before, group);
    if (rows.empty()) continue;
    log_info("queue {:?}: {} of {} members did not answer in time and are removed", name, before - group.member_count(),
             before);
    host_.write(name, std::move(rows), [](const Result<void>&) {});  // otherwise the next coordinator removes them
  }
}

std::size_t ShareGroups::member_count(std::string_view name) const {
  const auto at = groups_.find(name);
  return at == groups_.end() ? 0 : at->second.member_count();
}

ConsumerGroupDescription ShareGroups::describe(const std::string& name) const {
  if (const auto at = groups_.find(name); at != groups_.end()) return at->second.describe();
  return {no_queue_named(name), name, "Dead", 0, 0, {}, {}};
}

std::vector<ListedGroup> ShareGroups::list() const {
  std::vector<ListedGroup> listed;
  for (const auto& [name, group] : groups_)
    listed.push_back({name, "share", group.state_name(), true, group.member_count()});
  return listed;
}

}  // namespace sluice::broker
