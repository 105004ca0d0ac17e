#include "broker/http/platform/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <optional>
#include <utility>

#include "broker/api/broker_api.h"

namespace sluice::broker {
namespace {
constexpr Millis kMajorityReview{100};
}

void QueryResponse::add(std::string_view text) {
  constexpr std::size_t kPieceBytes = 256U << 10;
  bytes += text.size();
  while (!text.empty()) {
    if (pieces.empty() || pieces.back().size() == kPieceBytes) {
      const bool is_large = !pieces.empty();
      pieces.emplace_back().reserve(is_large ? kPieceBytes : 0);
    }
    const std::string_view part = text.substr(0, kPieceBytes - pieces.back().size());
    pieces.back() += part;
    text.remove_prefix(part.size());
  }
}

std::string index_headers(std::uint64_t index, const TableViews& views) {
  // Clients compare the last contact with the age that they accept. Without a leader the age is unknown.
  constexpr Millis kUnknownAge = std::chrono::hours(1);
  return fmt::format("X-Consul-Index: {}\r\nX-Consul-KnownLeader: {}\r\nX-Consul-LastContact: {}\r\n", index,
                     views.has_leader(), views.has_leader() ? 0 : kUnknownAge.count());
}

/// The requests that have the same query. It lives while one of them waits, or while its response is being sent.
class Queries::Group : public std::enable_shared_from_this<Group> {
 public:
  Group(Queries& owner, const CallerPtr& caller, Query query)
      : memory_(owner.memory_),
        groups_(owner.groups_),
        views_(owner.views_),
        view_(owner.views_.table(caller, query.table)),
        query_(std::move(query)),
        watch_(owner.views_.watch(caller, query_.table, query_.prefix, [this] { changed(); })) {
    if (!query_.second_prefix.empty())
      second_watch_ =
          owner.views_.watch(caller, query_.table, std::string(query_.second_prefix), [this] { changed(); });
  }
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;
  ~Group() { groups_->erase(query_.id); }

  const Query::Measure& measure() {
    if (!measure_) measure_ = query_.measure(view_);
    return *measure_;
  }
  /// Returns the present response; nullopt: the memory has no room for it.
  std::optional<HttpReply> reply();
  /// Answers the polls in `due` when there is room.
  void await_memory();
  /// Answers the waiting polls that need a majority with status 503.
  void refuse(const std::string& why);
  bool has_leader() const { return views_.has_leader(); }
  bool shows_brokers() const { return query_.shows_brokers; }
  /// Answers the waiting polls if the index has changed.
  void changed();

  std::list<Poll*> waiting;  ///< for a change of the index
  std::list<Poll*> due;      ///< for memory

 private:
  struct Made {
    QueryResponse response;
    std::uint64_t index = 0;
    HttpMemory::Held charge;
    std::shared_ptr<Group> group;
  };
  void answer_due();

  HttpMemory& memory_;
  const std::shared_ptr<Groups> groups_;
  const TableViews& views_;
  const TableView& view_;
  const Query query_;
  const TableViews::Watch watch_;
  TableViews::Watch second_watch_;
  std::optional<Query::Measure> measure_;
  std::weak_ptr<const Made> made_;
  HttpMemory::Held memory_wait_;
};

/// One request that waits. Its session owns it.
class Queries::Poll {
 public:
  Poll(Clock& clock, std::shared_ptr<Group> group, HttpDone done, Nanos wait, bool needs_majority)
      : clock_(clock), group_(std::move(group)), done_(std::move(done)), needs_majority_(needs_majority) {
    move_to(&group_->waiting);
    timer_ = clock_.call_after(wait, [this] { time_out(); });
  }
  Poll(const Poll&) = delete;
  Poll& operator=(const Poll&) = delete;
  ~Poll() {
    clock_.cancel(timer_);
    move_to(nullptr);
  }

  bool needs_majority() const { return needs_majority_; }
  void end_wait() {
    if (list_ != &group_->waiting) return;
    if (auto reply = group_->reply()) return answer(std::move(*reply));
    move_to(&group_->due);
    group_->await_memory();
  }
  void answer(HttpReply reply) {
    move_to(nullptr);
    std::exchange(done_, nullptr)(std::move(reply));
  }
  void move_to(std::list<Poll*>* list) {
    if (list_ != nullptr) list_->erase(place_);
    list_ = list;
    if (list_ != nullptr) place_ = list_->insert(list_->end(), this);
  }

 private:
  /// A node without a leader can't say that nothing has changed. It soon has one, or refuses the poll.
  void time_out() {
    if (list_ != &group_->waiting || !needs_majority_ || group_->has_leader()) return end_wait();
    timer_ = clock_.call_after(kMajorityReview, [this] { time_out(); });
  }

  Clock& clock_;
  const std::shared_ptr<Group> group_;
  HttpDone done_;
  const bool needs_majority_;
  std::list<Poll*>* list_ = nullptr;
  std::list<Poll*>::iterator place_;
  Clock::TimerId timer_ = 0;
};

std::optional<HttpReply> Queries::Group::reply() {
  std::shared_ptr<const Made> made = made_.lock();
  if (!made || made->index != measure().index) {
    if (!memory_.has_room(measure().bytes)) return std::nullopt;
    QueryResponse response = query_.render(view_);
    HttpMemory::Held charge = memory_.charge(response.bytes);
    made =
        std::make_shared<const Made>(Made{std::move(response), measure().index, std::move(charge), shared_from_this()});
    made_ = made;
  }
  HttpReply reply;
  reply.status = made->response.status;
  reply.content_type = made->response.content_type;
  reply.headers = index_headers(made->index, views_).append(made->response.headers);
  for (const std::string& piece : made->response.pieces) reply.pieces.emplace_back(made, as_bytes(piece), piece.size());
  return reply;
}

void Queries::Group::changed() {
  const auto before = std::exchange(measure_, std::nullopt);
  if (waiting.empty() || (before && before->index == measure().index)) return;
  while (!waiting.empty()) waiting.front()->move_to(&due);
  answer_due();
}

void Queries::Group::answer_due() {
  const auto self = shared_from_this();
  std::shared_ptr<const Made> kept;  // also if a session lets go of its reply at once
  while (!due.empty()) {
    auto next = reply();
    if (!next) return await_memory();
    kept = made_.lock();
    due.front()->answer(std::move(*next));
  }
  memory_wait_.reset();
}

void Queries::Group::await_memory() {
  memory_wait_ = memory_.wait_for(measure().bytes, [this] { answer_due(); });
}

void Queries::Group::refuse(const std::string& why) {
  std::list<Poll*> refused;
  for (auto at = waiting.begin(); at != waiting.end();)
    if (Poll* const poll = *at++; poll->needs_majority()) poll->move_to(&refused);
  while (!refused.empty()) refused.front()->answer(http_error(503, why));
}

Queries::~Queries() {
  if (review_ != 0) clock_.cancel(review_);
}

/// A single node looks rarely. It may grow into a cluster while a request waits.
void Queries::watch_majority() {
  if (review_ != 0 || groups_->empty()) return;
  review_ =
      clock_.call_after(views_.may_lag() ? kMajorityReview : std::chrono::seconds(5), [this] { review_majority(); });
}

void Queries::review_majority() {
  review_ = 0;
  watch_majority();
  if (views_.has_leader()) return;
  // This call outlasts an election.
  views_.catch_up([this, alive = std::weak_ptr(alive_)](const Result<void>& newest) {
    if (alive.expired() || newest || views_.has_leader()) return;
    std::vector<std::shared_ptr<Group>> groups;
    for (const auto& [id, group] : *groups_) groups.push_back(group.lock());
    for (const auto& group : groups) group->refuse(newest.error().message);
  });
}

/// One watch serves all queries, because it can't be cancelled.
void Queries::watch_brokers() {
  if (std::exchange(watches_brokers_, true)) return;
  broker_.next_layout_change([this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    watches_brokers_ = false;
    std::vector<std::shared_ptr<Group>> groups;
    for (const auto& [id, weak] : *groups_)
      if (auto group = weak.lock(); group->shows_brokers()) groups.push_back(std::move(group));
    if (!groups.empty()) watch_brokers();
    for (const auto& group : groups) group->changed();
  });
}

void Queries::answer(const HttpRequest& request, const CallerPtr& caller, Query query, const Blocking& blocking,
                     HttpDone done) {
  std::weak_ptr<Group>& known = (*groups_)[query.id];
  std::shared_ptr<Group> group = known.lock();
  if (!group) known = group = std::make_shared<Group>(*this, caller, std::move(query));
  if (group->shows_brokers()) watch_brokers();
  const bool waits = blocking.index == group->measure().index;
  if (!waits)
    if (auto reply = group->reply()) return done(std::move(*reply));
  // Polls that began together do not all end together.
  const auto spread = Millis(random_.below(static_cast<std::uint64_t>(blocking.wait.count()) / 16 + 1));
  const bool needs_majority = request.path.starts_with("/v1/") && !request.parameter("stale");
  watch_majority();
  const auto poll =
      std::make_shared<Poll>(clock_, std::move(group), std::move(done), blocking.wait + spread, needs_majority);
  request.wait->held = poll;
  request.wait->hurry = [raw = poll.get()] { raw->end_wait(); };
  if (!waits) poll->end_wait();
}

}  // namespace sluice::broker
