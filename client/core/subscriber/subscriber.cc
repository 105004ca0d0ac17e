// See subscriber.h: the subscription with a node, as it begins and comes back, and which partitions it holds.
// subscriber_delivery.cc is what comes over it.
#include "client/core/subscriber/subscriber.h"

#include <fmt/format.h>

#include "client/core/positions.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/native/values.h"

namespace sluice {

using native::FrameKind;
namespace pb = native::pb;

namespace {

/// Of a SUBSCRIBE: for what stands beside the partitions, and of each of these beside its topic's name.
constexpr std::size_t kSubscribeRoom = 1024, kPartitionStartBytes = 40;

std::optional<Error> optional_error(const pb::Error& told) {
  if (told.code() == 0) return std::nullopt;
  return to_public(told);
}

/// A new topic with the same name may have fewer partitions. The old topic lacks one only at a node that lags.
bool may_have_partition(const pb::TopicLayout& topic, const TopicId& known, std::int32_t partition) {
  return partition < topic.partitions_size() || topic.topic_id() == native::topic_id_bytes(known);
}

}  // namespace

void Subscriber::Impl::start(SteadyTime deadline, UniqueFunction<void(Result<void>)> done) {
  starting_ = std::move(done);
  start_timer_ = core->runtime->clock().call_at(deadline, [self = shared_from_this()] {
    self->start_timer_ = 0;
    self->end(make_error(ErrorCode::timed_out, "the subscription did not stand in time", true));
  });
  if (core->cluster.closed()) return abandon();
  core->cluster.observe(this);
  if (options.group.empty()) return open();
  group_ = std::make_unique<ConsumerGroupMember>(*this, *core, options, inbox_);
  poller_.report_to(*group_);
  group_->join();
}

void Subscriber::Impl::commit(UniqueFunction<void(Result<void>)> done) {
  if (!group_)
    return done(make_error(ErrorCode::unsupported, "the subscriber is in no consumer group (SubscribeOptions::group)"));
  group_->commit(std::move(done));
}

void Subscriber::Impl::started(Result<void> outcome) {
  if (start_timer_ != 0) core->runtime->clock().cancel(std::exchange(start_timer_, 0));
  if (starting_) std::exchange(starting_, nullptr)(std::move(outcome));
}

void Subscriber::Impl::cluster_changed() {
  if (!closing_.empty()) {
    if (sessions_.ready()) return sessions_.open_readers();
    if (!claims_.owes_claimed()) return closed();
  }
  if (sessions_.connected() && (!sessions_.ready() || sessions_.is_outdated())) {
    const bool lost = !sessions_.ready();
    drop_sessions();
    if (lost && ever_open_ && !std::exchange(suspended_, true))
      notice({.kind = SubscriptionNotice::Kind::suspended, .partition = {}, .why = {}});
  }
  sessions_.connected() ? sessions_.open_readers() : open();
}

/// A session has ended by itself. In a cluster the other nodes have to be told.
void Subscriber::Impl::drop_sessions() {
  pb::Unsubscribe unsubscribe;
  unsubscribe.set_comes_back(sessions_.is_spread());
  give_back(sessions_.is_spread() ? &unsubscribe : nullptr);
  sessions_.send(unsubscribe);
  sessions_.drop();
  opening_ = false;
  by_handle_.clear();
  for (const auto& [name, part] : inbox_.parts()) part->handle = 0;
}

void Subscriber::Impl::give_back(pb::Unsubscribe* also_claimed) {
  if (claims_.give_back(also_claimed)) poller_.answer_overdue();
}

void Subscriber::Impl::open() {
  {
    const MutexLock lock(inbox_.mutex);
    if (inbox_.ended && closing_.empty()) return;
  }
  if (opening_ || reopen_timer_ != 0) return;
  const auto is_read = [](const auto& entry) { return !entry.second->is_leaving(); };
  if (group_ && std::ranges::none_of(inbox_.parts(), is_read)) return;
  // The first SUBSCRIBED fixes where each partition begins. A consumer group knows that already.
  using enum SubscriberSessions::Leaderless;
  const Result<bool> connected =
      sessions_.connect(core->cluster, core->runtime->clock(), ever_open_ || group_ ? leave_out : await);
  if (!connected) return end(connected.error());
  if (!core->cluster.group_leaders().empty()) core->cluster.follow_nodes();
  if (!*connected) return;
  opening_ = true;
  if (takes_slices()) shed_backlog();
  pb::Subscribe subscribe;
  // A name that is to be there, or what joins once it is there.
  for (const std::string& text : options.topics) {
    if (group_) break;  // it reads the partitions that it was assigned
    TopicPattern::parse(text)->is_literal() && !deleted_.contains(text) ? subscribe.add_names(text)
                                                                        : subscribe.add_patterns(text);
  }
  subscribe.set_queue_group(options.queue_group);
  subscribe.set_member(in_group() ? claims_.member() : 0);
  subscribe.set_uncommitted(options.uncommitted);
  subscribe.set_max_deliver_bytes(options.max_deliver_bytes);
  // A queue group without partitions exists at no node of a cluster. So only its members know that all are new.
  const bool others_are_new = ever_open_ && (!in_group() || (sessions_.is_spread() && inbox_.parts().empty()));
  fill_position(*subscribe.mutable_from(), others_are_new ? Position::start() : options.from);
  const auto add = [&](const TopicPartition& name, Position from, LeaderEpoch read_in = LeaderEpoch(-1)) {
    auto* into = subscribe.add_partitions();
    into->set_topic(name.topic);
    into->set_partition(name.partition);
    fill_position(*into->mutable_from(), from);
    if (read_in.value >= 0) into->mutable_from()->set_read_in_epoch(read_in.value);
  };
  // A partition can join before its node knows the position. It then still needs its start.
  const auto lacks_position = [](const Part& part) { return !part.sought && part.fetched < 0; };
  for (const PartitionStart& start : options.partitions) {
    const auto joined = inbox_.parts().find({start.partition.topic, start.partition.partition});
    if (joined == inbox_.parts().end() || lacks_position(*joined->second)) add(start.partition, start.from);
  }
  std::vector<PartPtr> left_out;  // of the frame, which has a bound: they are sought once they have joined
  if (options.queue_group.empty()) {
    const std::size_t most = sessions_.max_header_bytes() - kSubscribeRoom;
    std::size_t bytes = subscribe.ByteSizeLong();
    for (const auto& [name, part] : inbox_.parts()) {
      if (lacks_position(*part) || part->is_leaving()) continue;
      bytes += part->name.topic.size() + kPartitionStartBytes;
      if (bytes > most)
        left_out.push_back(part);
      else
        add(part->name, part->sought ? *part->sought : Position::offset(part->fetched),
            part->continues_reading() ? part->fetched_epoch : LeaderEpoch(-1));
    }
  }
  if (in_group()) claims_.fill_known(subscribe, sessions_.max_header_bytes() - kSubscribeRoom);
  {
    const MutexLock lock(inbox_.mutex);
    const auto left = [](std::uint64_t window, std::uint64_t out) { return window > out ? window - out : 1; };
    subscribe.set_credit_records(left(options.credit_records, inbox_.out_records));
    subscribe.set_credit_bytes(left(options.credit_bytes, inbox_.out_bytes));
    inbox_.owed_records = inbox_.owed_bytes = 0;
    if (ever_open_) ++inbox_.counts.reconnects;
    for (const auto& [name, part] : inbox_.parts()) part->base_generation = part->generation;
  }
  for (const PartPtr& part : left_out) {
    const std::int64_t from = inbox_.begin_generation(*part);
    if (!part->sought) part->sought = Position::offset(from);
  }
  if (auto refused = sessions_.subscribe(std::move(subscribe), shared_from_this())) return end(*refused);
  back_to_leave_ = !closing_.empty();
}

/// Tells the nodes, and does not wait for their answers.
void Subscriber::Impl::leave_sessions() {
  opening_ = false;
  by_handle_.clear();
  for (const auto& [name, part] : inbox_.parts()) part->handle = 0;
  if (sessions_.connected()) {
    pb::Unsubscribe unsubscribe;
    unsubscribe.set_comes_back(sessions_.is_spread());
    give_back(&unsubscribe);
    sessions_.send(unsubscribe);
    sessions_.drop();
  }
}

void Subscriber::Impl::reopen(Nanos pause) {
  leave_sessions();
  if (reopen_timer_ != 0) return;
  reopen_timer_ = core->runtime->clock().call_after(pause, [self = shared_from_this()] {
    self->reopen_timer_ = 0;
    self->open();
  });
}

void Subscriber::Impl::subscribed(const pb::Subscribed& told) {
  if (back_to_leave_) return closed();
  opening_ = false;
  pause_ = Nanos(0);
  const bool again = std::exchange(ever_open_, true);
  claims_.subscribed(told.claims());
  for (const auto& partition : told.partitions()) join(partition, again);
  if (again && std::exchange(suspended_, false))
    notice({.kind = SubscriptionNotice::Kind::resumed, .partition = {}, .why = {}});
  started({});
}

void Subscriber::Impl::join(const pb::Subscribed::Partition& told, bool by_itself) {
  const auto id = native::to_topic_id(told.topic_id());
  if (!id) return;
  PartPtr part;
  bool known = true, paused = false;
  {
    const MutexLock lock(inbox_.mutex);
    PartPtr& place = inbox_.by_name[{told.topic(), told.partition()}];
    if (!place) {
      known = false;
      place = std::make_shared<Part>();
      place->name = {told.topic(), told.partition()};
      place->id = *id;
    }
    part = place;
    part->handle = told.handle();
    part->high_watermark = told.high_watermark();
    paused = part->paused;
    part->sated = false;
    // A partition that joined during a change of its leader has no position yet.
    if (!known || (part->fetched < 0 && part->taken < 0)) part->taken = told.offset();
  }
  part->streaming = false;
  part->memory = told.storage() == pb::STORAGE_MEMORY;
  part->epoch = LeaderEpoch(told.leader_epoch());
  if (!known) part->fetched_epoch = part->epoch;
  // Dropped since the SUBSCRIBE that this answers, which named a later place: it goes back there when it is resumed.
  part->behind = part->behind && part->id == *id && told.offset() > part->fetched;
  by_handle_[told.handle()] = part;
  if (part->id != *id) {
    // Made anew under the same name: positions in the old one mean nothing.
    notice(
        {.kind = SubscriptionNotice::Kind::reset,
         .partition = part->name,
         .from = part->fetched,
         .to = 0,
         .why = make_error(ErrorCode::unknown_topic_id, fmt::format("'{}' was deleted and made anew", told.topic()))});
    part->id = *id;
    part->fetched = in_group() ? told.offset() : -1;
    {
      const MutexLock lock(inbox_.mutex);
      part->forget_held();
      part->committed = -1;
      part->purges = {};
      if (in_group()) part->base_generation = part->generation;
    }
    if (!in_group()) send_seek(*part, Position::start());
  } else if (part->sought && inbox_.session_generation(*part) != 0) {
    send_seek(*part, *part->sought);  // wanted since the SUBSCRIBE that this answers
  } else if (told.awaits_seek()) {
    const std::int64_t from = inbox_.begin_generation(*part);
    send_seek(*part, part->sought ? *part->sought : from >= 0 ? Position::offset(from) : Position::start());
  } else if (!in_group() && part->continues_reading() && told.offset() >= 0 &&
             told.offset() < (part->sought ? part->sought->value : part->fetched)) {
    part->sought.reset();
    recovered_at(part, told.offset());
  } else {
    // A queue group tells its end. Records that it still has to give again lie below that: a member that comes back
    // goes by what it has seen itself, in case the node forgets the group before they come.
    const bool knows_better = in_group() && part->fetched >= 0 && part->fetched < told.offset();
    if (told.offset() >= 0 && !part->behind && !knows_better) part->fetched = told.offset();
    if (part->sought && told.offset() >= 0) {
      part->sought.reset();
      {
        const MutexLock lock(inbox_.mutex);
        part->taken = told.offset();
      }
      begun_again(*part, told.offset());
    }
    if (!part->sought) answer_seek(*part, part->fetched);
  }
  if (paused) {
    pb::Pause pause;
    pause.add_handles(told.handle());
    sessions_.send(pause);
  }
  if (!known && by_itself)
    notice({.kind = SubscriptionNotice::Kind::joined, .partition = part->name, .to = told.offset(), .why = {}});
}

void Subscriber::Impl::event(const pb::SubscriptionEvent& told) {
  for (const auto& partition : told.joined()) join(partition, true);
  for (const auto& reset : told.reset()) {
    const auto found = by_handle_.find(reset.handle());
    if (found == by_handle_.end()) continue;
    const PartPtr part = found->second;
    if (part->behind && reset.from() >= 0) continue;  // it is told again when it goes back
    const std::int64_t from = reset.from() >= 0 ? std::max(reset.from(), part->fetched) : part->fetched;
    if (reset.from() > reset.to() && !part->read && !in_group() && options.from.at != Position::At::end) {
      begin_again(*part, {.kind = SubscriptionNotice::Kind::reset,
                          .partition = part->name,
                          .from = from,
                          .why = optional_error(reset.why())});
      continue;
    }
    // A queue group may read again what members gave back, and find its beginning deleted: it does not go back for
    // that.
    const bool onwards = in_group() && reset.from() <= reset.to();
    part->fetched = onwards ? std::max(part->fetched, reset.to()) : reset.to();
    part->streaming = false;
    inbox_.moved(*part);
    if (reset.from() >= 0) report_reset(*part, {from, reset.to()}, optional_error(reset.why()));
    if (reset.from() > reset.to() && poller_.group() != nullptr) poller_.group()->forget_lost_records(part, reset.to());
  }
  bool moved = false;
  std::map<std::string, Error> denied;
  for (const auto& gone : told.gone()) {
    moved |= gone.handle() == 0 && to_public(gone.why()).code == ErrorCode::not_leader;
    auto node = by_handle_.extract(gone.handle());
    if (node.empty()) continue;
    const PartPtr part = node.mapped();
    part->handle = 0;
    const Error why = to_public(gone.why());
    if (why.code == ErrorCode::not_leader) {
      moved = true;
      continue;
    }
    {
      const MutexLock lock(inbox_.mutex);
      inbox_.by_name.erase({part->name.topic, part->name.partition});
    }
    answer_seek(*part, why);
    notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = why});
    if (why.code == ErrorCode::unauthorized) denied[part->name.topic] = why;
  }
  for (const auto& [topic, why] : denied)
    if (!continue_without(topic, why)) return end(why);
  if (moved) {
    core->cluster.refresh_layout();
    reopen(kLeastPause);
  } else if (told.gone_size() > 0 && options.topics.empty() && inbox_.parts().empty()) {
    end(to_public(told.gone(told.gone_size() - 1).why()));  // partitions alone do not come back
  }
}

// ---- Refusals: a topic is gone, or the user may not read it ----

void Subscriber::Impl::refused(const Error& error, const std::string& denied_topic) {
  if (back_to_leave_ && !error.retriable) return closed();
  back_to_leave_ = false;  // it tries again until the time of close() is over
  drop_sessions();
  if (error.code == ErrorCode::not_leader) {
    core->cluster.follow_nodes();
    core->cluster.refresh_layout();
    return reopen(kLeastPause);
  }
  if (error.code == ErrorCode::unauthorized && ever_open_ && continue_without(denied_topic, error))
    return reopen(kLeastPause);
  const bool missing = error.code == ErrorCode::unknown_topic && (ever_open_ || group_);
  if (!error.retriable && !missing) return end(error);
  if (missing) {
    // Topics were deleted while the connection was lost. The subscription continues with the other topics.
    auto layout = std::make_shared<pb::Layout>();
    layout->set_all(true);
    core->cluster.ask(
        FrameKind::layout, layout, true, core->deadline({}), [self = shared_from_this(), error](Result<Frame> answer) {
          pb::LayoutReply reply;
          if (!answer || !parse_header(*answer, reply)) return self->reopen(kMostPause);
          std::map<std::string, const pb::TopicLayout*> there;
          for (const auto& topic : reply.topics()) there[topic.name()] = &topic;
          std::vector<TopicPartition> gone;
          {
            const MutexLock lock(self->inbox_.mutex);
            std::erase_if(self->inbox_.by_name, [&](const auto& entry) {
              const auto topic = there.find(entry.first.first);
              if (topic != there.end() && may_have_partition(*topic->second, entry.second->id, entry.first.second))
                return false;
              gone.push_back(entry.second->name);
              return true;
            });
          }
          for (const std::string& text : self->options.topics)
            if (TopicPattern::parse(text)->is_literal() && !there.contains(text)) self->deleted_.insert(text);
          std::erase_if(self->options.partitions, [&](const PartitionStart& one) {
            return !there.contains(one.partition.topic) || std::ranges::count(gone, one.partition) > 0;
          });
          for (const TopicPartition& name : gone)
            self->notice({.kind = SubscriptionNotice::Kind::gone, .partition = name, .why = error});
          if (self->options.topics.empty() && self->options.partitions.empty()) return self->end(error);
          self->reopen(kLeastPause);
        });
    return;
  }
  pause_ = std::clamp(2 * pause_, kLeastPause, kMostPause);
  reopen(pause_);
}

/// Drops the topic. It joins again like a new one if the right comes back. Returns false if the subscription has to
/// end: nothing else is left to read, or a member of a consumer group would keep the topic from other members.
bool Subscriber::Impl::continue_without(const std::string& topic, const Error& denial) {
  if (group_ || topic.empty()) return false;
  std::vector<PartPtr> gone;
  {
    const MutexLock lock(inbox_.mutex);
    std::erase_if(inbox_.by_name, [&](const auto& entry) {
      if (entry.first.first == topic) gone.push_back(entry.second);
      return entry.first.first == topic;
    });
  }
  for (const PartPtr& part : gone) {
    by_handle_.erase(std::exchange(part->handle, 0));
    answer_seek(*part, denial);
    notice({.kind = SubscriptionNotice::Kind::gone, .partition = part->name, .why = denial});
  }
  deleted_.insert(topic);  // the next SUBSCRIBE names it as a pattern
  std::erase_if(options.partitions, [&](const PartitionStart& one) { return one.partition.topic == topic; });
  return !inbox_.parts().empty() || std::ranges::any_of(options.topics, [](const std::string& text) {
    return !TopicPattern::parse(text)->is_literal();
  });
}

namespace {
std::string subscribed_topics_text(const SubscribeOptions& options) {
  std::set<std::string_view> names(options.topics.begin(), options.topics.end());
  for (const PartitionStart& one : options.partitions) names.insert(one.partition.topic);
  if (names.empty()) return "";
  return fmt::format(" '{}'{}", *names.begin(), names.size() == 1 ? "" : fmt::format(" and {} more", names.size() - 1));
}

std::string place_of(const SubscriptionNotice& told, const SubscribeOptions& options) {
  using Kind = SubscriptionNotice::Kind;
  if (told.kind == Kind::suspended || told.kind == Kind::resumed) return subscribed_topics_text(options);
  std::string place = fmt::format(" '{}' partition {}", told.partition.topic, told.partition.partition);
  if (told.kind == Kind::joined && told.to >= 0) place += fmt::format(", from {}", told.to);
  if ((told.kind == Kind::reset && !told.leader_changed()) || told.kind == Kind::corrupt)
    place += fmt::format(", from {} to {}", told.from, told.to);
  return place;
}
}  // namespace

/// The partition's records wait for a call that is queued. The application may load its state there, or seek.
void Subscriber::Impl::call_on_notice(SubscriptionNotice told) {
  const auto found = inbox_.parts().find({told.partition.topic, told.partition.partition});
  const PartPtr part = found != inbox_.parts().end() && sluice_detail::queues_callbacks() ? found->second : nullptr;
  if (part) {
    const MutexLock lock(inbox_.mutex);
    ++part->notices;
  }
  call_program("on_notice", [self = shared_from_this(), part, told = std::move(told)] {
    self->options.on_notice(told);
    if (!part) return;
    self->core->post([self, part] {
      {
        const MutexLock lock(self->inbox_.mutex);
        --part->notices;
      }
      self->offer();
    });
  });
}

void Subscriber::Impl::notice(SubscriptionNotice told) {
  if (!closing_.empty()) return;
  if (options.on_notice) return call_on_notice(std::move(told));
  constexpr std::string_view kWhat[] = {"joined", "gone", "reset", "corrupt", "suspended", "resumed", "leaving"};
  // A rebalance is routine. `resumed` has the level of `suspended`, so that a log shows the end of each outage.
  using Kind = SubscriptionNotice::Kind;
  const bool routine =
      !told.why && (told.kind == Kind::joined || told.kind == Kind::leaving || told.kind == Kind::gone);
  core->cluster.log(routine ? LogLevel::info : LogLevel::warn,
                    fmt::format("subscription: {}{}{}{}", kWhat[static_cast<std::size_t>(told.kind)],
                                place_of(told, options), told.why ? ": " : "", told.why ? told.why->message : ""));
}

}  // namespace sluice
