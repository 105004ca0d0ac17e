// This gateway's worker of one webhook's queue. Each job passes four lists:
//
//   arrived --a Clearance begins--> clearing --it holds--> waiting --a place among the posts--> sent --> its outcome
//
// A waiting job arrives again if the last clearance has grown old.
//
// Invariants: it creates no queue. No job is sent or skipped by a definition that was outdated when the job arrived. The
// gateway's own troubles use no attempt. Thread safety: the loop's thread. Owner: Webhooks.
#pragma once

#include <list>

#include "client/gateway/webhooks/pace.h"
#include "client/gateway/webhooks/post.h"
#include "client/gateway/webhooks/redrive_watch.h"

namespace sluice::gateway {

class Sender {
 public:
  Sender(const Context& context, Outlet& outlet, std::string name);

  /// Takes the first or a new value of its key. Another URL or topic cuts off the posts under way.
  void define(std::string_view value);
  /// Takes no more jobs. The posts under way go on.
  void drain();
  bool is_posting() const { return !sent_.empty(); }
  /// Whether the broker has answered for all jobs.
  bool is_settled() const { return worker_.statistics().held == 0; }
  const WebhookFigures& figures() const { return figures_; }

 private:
  using Posts = std::list<std::shared_ptr<Post>>;

  void start();
  void stop();
  void start_later(const Error& why);
  void await_job(const Pending<sluice_work::Job>& next);
  bool is_selected(const Record& record) const { return webhook_.key.empty() || record.key == webhook_.key; }
  void on_job(std::shared_ptr<Post> post);
  void admit(std::shared_ptr<Post> post);
  void clear_arrived();
  void begin_clearance();
  void on_cleared(const Result<Cleared>& cleared);
  void send_waiting();
  void on_tried(const Attempt& attempt);
  void on_ended(Posts::iterator post);
  /// Gives back the jobs that are not sent.
  void give_back();
  /// Takes no job for a second.
  void rest();
  void on_redrive();
  void set_places();

  const Context& context_;
  Outlet& outlet_;
  const std::string name_, queue_;
  Webhook webhook_;
  web::Url url_;
  sluice_work::Worker worker_;
  Cleared cleared_;  ///< by this worker's last clearance
  Posts arrived_, clearing_, waiting_, sent_;
  std::optional<Clearance> clearance_;
  Pace pace_;
  ReadAhead ahead_;
  std::uint32_t places_ = 0;
  std::size_t wanted_bytes_ = 0;  ///< of a record that found no memory
  SteadyTime rest_ends_{0}, cleared_until_{0};
  bool drains_ = false;
  WebhookFigures figures_;
  ProblemSlot problem_, refused_address_;
  Deadline next_start_, next_clearance_, next_places_;
  RedriveWatch redrives_;
  Lifetime worker_life_;
};

}  // namespace sluice::gateway
