#include "client/gateway/webhooks/post.h"

#include "client/gateway/base/retry_after.h"
#include "client/gateway/webhooks/pace.h"
#include "client/gateway/webhooks/post_fields.h"
#include "protocol/base/log.h"

namespace sluice::gateway {
namespace {

Attempt attempt_of(const web::FetchOutcome& answer) {
  using Kind = Attempt::Kind;
  constexpr std::size_t kMostErrorBytes = 160;
  if (answer && answer->status / 100 == 2) return {Kind::delivered};
  if (answer)
    return {answer->status == 410 ? Kind::gone : Kind::failed,
            fmt::format("the receiver answered {}{}", answer->status,
                        answer->status / 100 == 3 ? ", and webhooks follow no redirect" : ""),
            answer->status};
  std::string error = answer.error().message.substr(0, kMostErrorBytes);  // it may quote a certificate
  std::ranges::replace_if(error, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  if (answer.error().cause == web::FetchFailure::Cause::unchecked_name)
    error +=
        ". If the proxy needs the name, and refuses inner addresses, start each gateway with --webhook-allow proxy";
  return {answer.error().cause == web::FetchFailure::Cause::guarded ? Kind::refused_address : Kind::failed,
          std::move(error)};
}

}  // namespace

void Post::send(Outlet& outlet, const web::Url& url, const Cleared& cleared, Events events) {
  events_ = std::move(events);
  const std::string_view body = record().value.value_or("");
  web::Fields fields = content_fields(record().headers(), body);
  add_signature(fields, webhook_id(cleared.topic_id, job_.unique_id()), context_->clock.wall(), body, cleared.secrets);
  fetch_ = outlet.post(url, std::move(fields), body, [this](const web::FetchOutcome& answer) { on_answer(answer); });
}

void Post::on_answer(const web::FetchOutcome& answer) {
  const Attempt attempt = attempt_of(answer);
  events_.tried(attempt);
  if (attempt.kind == Attempt::Kind::gone) return pause_queue();
  if (attempt.kind != Attempt::Kind::delivered)
    return retry(attempt.error,
                 asked_wait(answer ? answer->fields.get("retry-after").value_or("") : "", context_->clock.wall()));
  job_.done();
  end();
}

void Post::pause_queue() {
  context_->clients.reading.admin().pause_queue(queue_).then(
      context_->on_loop(life_, [this](const Result<void>& paused) {
        if (!paused)
          return retry("the receiver answered 410, and the queue can't be paused: " + paused.error().message, {});
        log_warn("a receiver answered 410, so its webhook is paused. This resumes it: sluice queue resume {}", queue_);
        end();
      }));
}

/// A worker's own wait replaces the back-off, and an operator may have changed that. So only the queue knows the later one.
void Post::retry(const std::string& reason, Millis asked) {
  if (asked == Millis(0)) {
    job_.retry(reason);
    return end();
  }
  context_->clients.reading.admin()
      .describe_queue(queue_, std::chrono::seconds(5))
      .then(context_->on_loop(life_, [this, reason, asked](const Result<sluice_queues::QueueDescription>& queue) {
        Millis wait = asked;
        if (queue)
          for (const SettingInfo& setting : queue->settings)
            if (setting.name == "backoff") wait = std::max(wait, backoff_behind(setting.value, job_.attempt()));
        job_.retry(reason, wait);
        end();
      }));
}

}  // namespace sluice::gateway
