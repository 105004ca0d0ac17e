#include "client/gateway/webhooks/sender.h"

#include <fmt/format.h>

namespace sluice::gateway {
namespace {

constexpr Nanos kShortRest = std::chrono::seconds(1);
/// A job that waits longer for its post needs a new clearance, because secrets and rights end.
constexpr Nanos kClearanceLasts = Millis(100);
/// A worker does not tell that its topic is gone, so an idle webhook asks too.
constexpr Nanos kIdleClearanceEvery = std::chrono::seconds(30);

}  // namespace

Sender::Sender(const Context& context, Outlet& outlet, std::string name)
    : context_(context),
      outlet_(outlet),
      name_(std::move(name)),
      queue_(context.options.names.queue_of(name_)),
      problem_(context.problems, queue_),
      refused_address_(context.problems, queue_),
      next_start_(context.clock, [this] { start(); }),
      next_clearance_(context.clock, [this] { begin_clearance(); }),
      next_places_(context.clock, [this] { set_places(); }),
      redrives_(context, queue_, [this] { on_redrive(); }) {}

void Sender::define(std::string_view value) {
  const auto given = check_item_name("webhook", name_).and_then([&] { return decode_webhook(value); });
  give_back();
  const Webhook before = std::exchange(webhook_, given.value_or(Webhook()));
  if (given && before.url == webhook_.url && before.topic == webhook_.topic) return;
  stop();
  sent_.clear();
  pace_ = {};
  ahead_ = {};
  figures_.last_error.clear();
  refused_address_.clear();
  if (!given)
    return problem_.raise({"bad_webhook",
                           fmt::format("the webhook {} sends nothing: {}", quote(name_), given.error().message),
                           "Correct the webhook, or upgrade the gateway if a newer release wrote it. This lists the "
                           "webhooks: sluice gateway webhook list" +
                               context_.options.names.flag()});
  url_ = web::parse_url(webhook_.url).value();
  start();
}

void Sender::drain() {
  drains_ = true;
  set_places();
  give_back();
}

// ---- The worker ----

void Sender::start() {
  if (drains_) return;
  context_.clients.reading.work({.topics = {webhook_.topic}, .queue = queue_, .parallel = 0, .create = false})
      .then(context_.on_loop(worker_life_, [this](Result<sluice_work::Worker> made) {
        if (!made) return start_later(made.error());
        worker_ = std::move(*made);
        await_job(worker_.next());
        begin_clearance();
      }));
}

void Sender::stop() {
  worker_life_.renew();
  cleared_ = {};
  set_places();
  give_back();
  worker_ = {};
  next_start_.clear();
  next_clearance_.clear();
}

void Sender::start_later(const Error& why) {
  stop();
  next_start_.set(is_outage(why) || why.code == ErrorCode::conflict ? kShortRest : kAskAgainAfter);
  const std::string what = fmt::format("the webhook {} sends nothing", quote(name_));
  if (why.code == ErrorCode::not_found || why.code == ErrorCode::unknown_queue || why.code == ErrorCode::unknown_topic)
    problem_.raise({"missing_queue",
                    fmt::format("{}: there is no queue {} with the topic {}", what, queue_, webhook_.topic),
                    fmt::format("This lets it begin at the topic's end: sluice gateway webhook set {}{}", name_,
                                context_.options.names.flag())});
  else if (why.code != ErrorCode::conflict)
    problem_.raise(what, why);
}

void Sender::rest() {
  rest_ends_ = context_.clock.steady() + kShortRest;
  set_places();
}

void Sender::on_redrive() {
  pace_.end_pause(context_.clock.steady());
  set_places();
}

void Sender::set_places() {
  const SteadyTime now = context_.clock.steady();
  redrives_.watch_until(pace_.pause_ends());
  if (outlet_.reserve(wanted_bytes_))
    wanted_bytes_ = 0;
  else
    rest_ends_ = std::max(rest_ends_, now + kShortRest / 10);
  if (const SteadyTime until = std::max(rest_ends_, pace_.pause_ends()); now < until) next_places_.set(until - now);
  std::uint32_t places = drains_ || cleared_.topic_id.empty() || now < rest_ends_ ? 0 : pace_.places(now);
  if (places > 1) {
    places += ahead_.jobs(now);
    if (now < ahead_.busy_until()) next_places_.set(ahead_.busy_until() - now);
  }
  if (std::exchange(places_, places) != places) worker_.set_parallel(places);
}

// ---- The jobs ----

/// The job becomes a Post at once, so that it goes back if this worker has stopped meanwhile.
void Sender::await_job(const Pending<sluice_work::Job>& next) {
  next.then([context = &context_, queue = queue_,
             take = context_.on_loop(worker_life_, std::bind_front(&Sender::on_job, this)),
             give_up = context_.on_loop(worker_life_, std::bind_front(&Sender::start_later, this))](
                Result<sluice_work::Job> job) {
    job ? take(std::make_shared<Post>(context, queue, std::move(*job))) : give_up(job.error());
  });
}

void Sender::on_job(std::shared_ptr<Post> post) {
  admit(std::move(post));
  // A callback for each job would pass the library's thread.
  auto next = worker_.next();
  for (; next.ready(); next = worker_.next()) {
    auto job = next.get();
    if (!job) return start_later(job.error());
    admit(std::make_shared<Post>(&context_, queue_, std::move(*job)));
  }
  await_job(next);
  clear_arrived();
}

void Sender::admit(std::shared_ptr<Post> post) {
  if (places_ == 0) return;
  const Record& record = post->record();
  const std::size_t bytes =
      record.key.value_or("").size() + record.value.value_or("").size() + record.encoded_headers.size();
  const SteadyTime now = context_.clock.steady();
  const std::uint32_t was_ahead = ahead_.jobs(now);
  ahead_.note_record(is_selected(record), bytes);
  if (ahead_.jobs(now) < was_ahead) set_places();
  auto memory = outlet_.reserve(is_selected(record) ? bytes : 0);  // another record stays only for a moment
  if (!memory) {
    wanted_bytes_ = bytes;
    return set_places();
  }
  post->keep(std::move(*memory));
  arrived_.push_back(std::move(post));
}

void Sender::give_back() {
  if (clearance_) next_clearance_.set({});
  clearance_.reset();
  clearing_.clear();
  waiting_.clear();
  arrived_.clear();
}

/// A clearance costs more than a post, so new jobs gather while enough cleared ones are left.
void Sender::clear_arrived() {
  if (arrived_.size() > waiting_.size()) begin_clearance();
}

void Sender::begin_clearance() {
  if (clearance_ || drains_) return;
  clearing_.swap(arrived_);
  clearance_.emplace(context_, outlet_, name_, webhook_, url_,
                     [this](const Result<Cleared>& cleared) { on_cleared(cleared); });
}

void Sender::on_cleared(const Result<Cleared>& cleared) {
  clearance_.reset();
  if (!cleared) return start_later(cleared.error());
  if (!cleared_.topic_id.empty() && cleared_.topic_id != cleared->topic_id) return start_later({ErrorCode::conflict});
  cleared_ = *cleared;
  cleared_until_ = context_.clock.steady() + kClearanceLasts;
  problem_.clear();
  set_places();
  for (auto& post : std::exchange(clearing_, {}))
    is_selected(post->record()) ? waiting_.push_back(std::move(post)) : post->skip();
  next_clearance_.set(kIdleClearanceEvery);
  send_waiting();
}

void Sender::send_waiting() {
  const std::uint32_t places = std::max(pace_.places(context_.clock.steady()), 1U);
  for (; !waiting_.empty() && sent_.size() < places; waiting_.pop_front()) {
    if (waiting_.front()->is_lost()) continue;
    const auto place = sent_.insert(sent_.end(), std::move(waiting_.front()));
    (*place)->send(outlet_, url_, cleared_,
                   {[this](const Attempt& attempt) { on_tried(attempt); }, [this, place] { on_ended(place); }});
  }
  clear_arrived();
}

void Sender::on_ended(Posts::iterator post) {
  sent_.erase(post);
  if (!waiting_.empty() && context_.clock.steady() >= cleared_until_) {
    arrived_.splice(arrived_.begin(), waiting_);
    if (arrived_.size() > places_) arrived_.resize(places_);  // the receiver has become slow, so the rest goes back
  }
  send_waiting();
}

void Sender::on_tried(const Attempt& attempt) {
  using Kind = Attempt::Kind;
  figures_.last_error = attempt.error;
  if (attempt.kind == Kind::refused_address)
    refused_address_.raise(
        {"refused_address", fmt::format("the webhook {} may not reach its receiver: {}", quote(name_), attempt.error),
         "Give it a public URL with https. For a receiver of your own, start each gateway with --webhook-allow CIDR"});
  else
    refused_address_.clear();
  if (attempt.kind == Kind::delivered) {
    ++figures_.delivered;
    pace_.note_success();
    ahead_.note_delivery(context_.clock.steady());
    return set_places();
  }
  ++figures_.failed;
  pace_.note_failure(context_.clock.steady(), attempt.status);
  attempt.kind == Kind::gone ? rest() : set_places();
  if (places_ == 0) give_back();
}

}  // namespace sluice::gateway
