// One job of a webhook, from its arrival to its outcome.
//
// Invariants: a job is done only after a 2xx, or by skip(). A post that is destroyed before its outcome gives its job back,
// which uses no attempt. Thread safety: the loop's thread. Any thread may destroy it before send(). Owner: a Sender.
#pragma once

#include "client/gateway/webhooks/clearance.h"

namespace sluice::gateway {

struct Attempt {
  enum class Kind : std::uint8_t { delivered, failed, refused_address, gone };
  Kind kind{};
  std::string error = {};  ///< short, and without the URL's path or query
  int status = 0;          ///< of a failure that has an answer
};

class Post {
 public:
  struct Events {
    UniqueFunction<void(const Attempt&)> tried;  ///< before the job has its outcome, which frees its place
    UniqueFunction<void()> ended;                ///< it may destroy the post
  };

  /// The context may have ended, if no send() follows.
  Post(const Context* context, std::string queue, sluice_work::Job job)
      : context_(context), queue_(std::move(queue)), job_(std::move(job)) {}
  ~Post() { job_.postpone({}); }

  const Record& record() const { return job_.record(); }
  bool is_lost() const { return job_.lost(); }
  void keep(Budget::Share memory) { memory_.emplace(std::move(memory)); }
  /// The record is not for this receiver.
  void skip() const { job_.done(); }
  void send(Outlet& outlet, const web::Url& url, const Cleared& cleared, Events events);

 private:
  void on_answer(const web::FetchOutcome& answer);
  void pause_queue();
  void retry(const std::string& reason, Millis asked);
  void end() { std::exchange(events_.ended, nullptr)(); }

  const Context* const context_;
  const std::string queue_;
  const sluice_work::Job job_;
  std::optional<Budget::Share> memory_;
  Events events_;
  web::FetchHandle fetch_;
  Lifetime life_;
};

}  // namespace sluice::gateway
