// Asks the broker whether a webhook is still as this gateway knows it, and for all that its posts need. Jobs and changes of
// keys come by different connections. Without this question, a new record could go to an old URL or get an old signature.
// Thread safety: the loop's thread. Owner: a Sender.
#pragma once

#include "client/gateway/webhooks/outlet.h"
#include "protocol/gateway/webhook.h"

namespace sluice::gateway {

/// It holds for the jobs that the gateway had before it asked.
struct Cleared {
  std::string topic_id;
  std::vector<std::string> secrets;  ///< that sign at present
};

class Clearance {
 public:
  /// Errors: conflict (the webhook has changed or is gone), and those of Admin and Outlet::prepare().
  using Done = UniqueFunction<void(Result<Cleared>)>;
  /// `done` is not called inside this call, and may destroy the clearance. `webhook` and `url` outlive it.
  Clearance(const Context& context, Outlet& outlet, const std::string& name, const Webhook& webhook,
            const web::Url& url, Done done);

 private:
  void on_secrets(Result<std::vector<std::string>> secrets);
  void on_keys(const Result<sluice_config::ConfigKeys>& keys);
  void on_topics(const Result<std::vector<TopicInfo>>& topics);
  void finish(Result<Cleared> outcome) { std::exchange(done_, nullptr)(std::move(outcome)); }

  const Context& context_;
  Outlet& outlet_;
  const Admin admin_;
  const std::string key_;
  const Webhook& webhook_;
  const web::Url& url_;
  Done done_;
  Cleared cleared_;
  Pending<std::vector<TopicInfo>> topics_;
  Lifetime life_;
};

}  // namespace sluice::gateway
