#include "client/cli/records/reading.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

namespace sluice::cli {
namespace {
constexpr auto kPollTurn = std::chrono::milliseconds(100);
}

Result<Ranges> readable_ranges(const Session& session, const Admin& admin, const std::string& topic,
                               const std::vector<std::int32_t>& partitions, bool uncommitted) {
  auto all = ranges_of(admin, topic, partitions, session.timeout(), true);
  if (!all || uncommitted) return all;
  auto stable = ranges_of(admin, topic, partitions, session.timeout());
  const auto is_held = [&](const auto& entry) { return entry.second.end < all->at(entry.first).end; };
  if (stable && std::ranges::any_of(*stable, is_held))
    session.note(
        fmt::format("reading of '{}' ends before an open transaction; --uncommitted reads on, and `sluice transaction "
                    "list` names it",
                    topic));
  return stable;
}

void Reading::Events::tell(const SubscriptionNotice& notice) {
  const std::lock_guard lock(mutex);
  const std::string where = fmt::format("'{}' partition {}", notice.partition.topic, notice.partition.partition);
  const std::string why = notice.why ? ": " + notice.why->message : "";
  switch (notice.kind) {
    case SubscriptionNotice::Kind::joined:
    case SubscriptionNotice::Kind::leaving: break;
    case SubscriptionNotice::Kind::gone:
      if (notice.why) gone = *notice.why;
      lines.push_back(where + (notice.why ? " is not read any more" + why : " goes to another member"));
      break;
    case SubscriptionNotice::Kind::reset:
    case SubscriptionNotice::Kind::corrupt:
      if (notice.leader_changed()) {
        ++new_leaders;
        lines.push_back(where + why);
        break;
      }
      ++missing;
      if (notice.from >= 0 && notice.from < notice.to) {
        lines.push_back(fmt::format("{}: offsets {} to {} are missing{}", where, notice.from, notice.to - 1, why));
        break;
      }
      lines.push_back(fmt::format("{}: reading goes back to offset {}{}", where, notice.to, why));
      set_back = notice.why.value_or(Error{ErrorCode::offset_out_of_range, lines.back(), false, 0});
      break;
    case SubscriptionNotice::Kind::suspended:
      suspended = true;
      lines.push_back("the connection is lost; reading goes on as soon as there is one again");
      break;
    case SubscriptionNotice::Kind::resumed:
      suspended = false;
      lines.push_back("connected again");
      break;
  }
}

Reading::Reading(Session& session, std::string attempt, Ends ends)
    : session_(session),
      attempt_(std::move(attempt)),
      ends_(ends),
      tells_(session.terminal.err && !session.terminal.out && !session.terminal.piped_out),
      progress_(tells_, "read") {}

bool Reading::start(Client& client, SubscribeOptions options) {
  options.on_notice = [events = events_](const SubscriptionNotice& notice) { events->tell(notice); };
  auto subscribed = client.subscribe(std::move(options), session_.timeout()).get();
  if (!subscribed) {
    session_.complain(attempt_, subscribed.error());
    return false;
  }
  subscriber_ = std::move(*subscribed);
  last_connected_ = std::chrono::steady_clock::now();
  return true;
}

bool Reading::goes_on() const { return !failure_ && output_.usable() && !interrupt_.raised(); }

/// Lets go of the batch. In a group, that is the sign that its records are processed.
void Reading::let_go() {
  if (ends_.in_group && !batch_.empty()) output_.flush();
  if (output_.usable())
    batch_.release();
  else
    batch_.redeliver();
}

void Reading::processed_before(std::int64_t offset) {
  output_.flush();
  if (output_.usable())
    batch_.redeliver(offset);
  else
    batch_.redeliver();
}

bool Reading::commit() {
  let_go();
  const auto committed = subscriber_.commit().get();
  if (committed || committed.error().code == ErrorCode::unknown_member) return bool(committed);
  failure_ = committed.error();
  return false;
}

const Batch* Reading::next() {
  let_go();
  // Write the available records before waiting for more.
  auto polled = subscriber_.poll(std::chrono::milliseconds(0));
  if (polled && polled->empty()) {
    output_.flush();
    output_.look();
    polled = subscriber_.poll(kPollTurn);
  }
  tell_events();
  if (!polled) {
    failure_ = polled.error();
    return nullptr;
  }
  batch_ = std::move(*polled);
  progress_.update(records_, bytes_);
  return batch_.empty() ? nullptr : &batch_;
}

void Reading::tell_events() {
  std::vector<std::string> lines;
  bool suspended = false;
  {
    const std::lock_guard lock(events_->mutex);
    lines.swap(events_->lines);
    // A reading up to a fixed end was still waiting for records of the old leader.
    missing_ = events_->missing + (ends_.by_itself && !ends_.in_group ? events_->new_leaders : 0);
    suspended = events_->suspended;
    if (events_->set_back && ends_.by_itself && !ends_.in_group) failure_ = events_->set_back;
    if (events_->gone && ends_.with_a_topic) failure_ = events_->gone;
  }
  if (!lines.empty()) progress_.clear();
  for (const std::string& line : lines) session_.note(line);
  const auto now = std::chrono::steady_clock::now();
  if (!suspended) last_connected_ = now;
  if (ends_.by_itself && now - last_connected_ > session_.timeout())
    failure_ = Error{ErrorCode::not_connected,
                     fmt::format("the connection is lost since {:.0f} s", session_.options.timeout_s), true, 0};
}

void Reading::write(const RecordFormat& format, const Record& record) {
  format.write(record, output_.buffer());
  output_.written();
  count(record);
}

void Reading::count(const Record& record) {
  ++records_;
  bytes_ += record.value ? record.value->size() : 0;
}

int Reading::finish() {
  let_go();
  output_.flush();
  (void)subscriber_.resume({}).get();  // after this call, all gaps in the received records have been reported
  if (ends_.in_group && !failure_) (void)commit();
  progress_.clear();
  tell_events();
  const bool interrupted = interrupt_.raised();
  if (output_.failure() != 0)
    return session_.complain(fmt::format("cannot write to standard output: {}", std::strerror(output_.failure())),
                             "look at where it goes");
  if (failure_) {
    return session_.complain(fmt::format("{}, after {}", attempt_, count_of(records_, "record")), *failure_);
  }
  if (tells_ || interrupted) {
    const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
    session_.note(fmt::format("{} ({}) read in {:.2f} s{}", count_of(records_, "record"), size_text(bytes_), seconds,
                              interrupted ? ", then interrupted" : ""));
  }
  if (missing_ != 0)
    return session_.complain(fmt::format("records were missing at {}, as told above", count_of(missing_, "place")),
                             "retention may have deleted them. If a batch can't be read, repair its producer, or see "
                             "`sluice status` for damage");
  return interrupted && (ends_.by_itself || ends_.counted) ? kInterrupted : kDone;
}

}  // namespace sluice::cli
