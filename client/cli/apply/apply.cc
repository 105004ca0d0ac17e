#include "client/cli/apply/apply.h"

#include <fmt/format.h>

#include <thread>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/report.h"
#include "client/cli/apply/writes.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli::applying {
namespace {

constexpr int kDiffers = 3;
constexpr std::size_t kMostHints = 20;  // each one reads all rules

class Run {
 public:
  Run(const Session& session, const Client& client, const ApplyFiles& files, const ApplyOptions& options)
      : session_(session),
        client_(client),
        files_(files),
        options_(options),
        lock_(session, client.admin(), files.owner) {}

  int diff() const {
    auto plan = make_plan(client_, files_, options_);
    if (!plan) return fail("cannot compare the files with the broker", plan.error());
    const int status = end_without_writes(*plan);
    return status == kDone && plan->changes_broker() ? kDiffers : status;
  }

  int apply() {
    constexpr std::string_view kUnchanged = "nothing was changed";
    const auto holder = lock_.read();
    if (!holder) return fail(kUnchanged, holder.error());
    // A run with mistakes, or without work, does not even write the lock.
    if (holder->revision == 0) {
      auto plan = checked_plan();
      if (!plan) return fail(kUnchanged, plan.error());
      if (!plan->findings.mistakes.empty() || !plan->has_work()) return end_without_writes(*plan);
    }
    if (const auto taken = lock_.take(!options_.quiet); !taken) return fail(kUnchanged, taken.error());
    auto plan = checked_plan();
    if (!plan) return fail(kUnchanged, plan.error());
    if (plan->findings.mistakes.empty())
      if (const auto claimed = claim_names(*plan, lock_); !claimed) return fail(kUnchanged, claimed.error());
    if (!plan->findings.mistakes.empty()) return end_without_writes(*plan);
    if (show(*plan) != kDone) return kFailed;
    const auto done = carry_out(*plan, lock_);
    const int status = show_json(*plan, done.ok());
    if (!done)
      return fail("the apply has stopped, and the same command completes it once the cause is gone", done.error());
    if (options_.quiet) return status;
    for (std::size_t nth = 0; nth < std::min(plan->hints.size(), kMostHints); ++nth)
      plan->hints[nth](session_, client_);
    session_.note("the plan is applied");
    return status;
  }

 private:
  /// The last writes of a killed run may still be under way, so an outdated plan is made again.
  Result<Plan> checked_plan() {
    for (std::chrono::milliseconds pause(50);; pause *= 2) {
      auto plan = make_plan(client_, files_, options_);
      if (!plan) return plan;
      const std::string text = plan_text(*plan);
      if (const auto valid =
              plan->findings.mistakes.empty() && text != validated_ ? validate(*plan, lock_) : Result<void>();
          !valid) {
        if (valid.error().code != ErrorCode::conflict || pause > std::chrono::seconds(10)) return valid.error();
        std::this_thread::sleep_for(pause);
        continue;
      }
      validated_ = text;
      for (const Change& change : plan->changes)
        if (!plan->allows(change))
          plan->refuse(change.id(), fmt::format("{}; say --allow {} if that is meant", change.risks.front(),
                                                shell_word(change.name)));
      return plan;
    }
  }

  int show(Plan& plan) const {
    if (options_.quiet) return kDone;
    credit_from_history(session_, client_, plan);
    report_warnings(session_, plan.findings);
    if (options_.output == "json" || (!plan.findings.mistakes.empty() && !plan.changes_broker())) return kDone;
    return session_.print(plan_text(plan));
  }

  int show_json(const Plan& plan, bool applied) const {
    return options_.output == "json" && !options_.quiet ? session_.print(plan_json(plan, applied)) : kDone;
  }

  int end_without_writes(Plan& plan) const {
    const bool is_sound = plan.findings.mistakes.empty();
    if (show(plan) != kDone || show_json(plan, is_sound && !options_.dry_run) != kDone) return kFailed;
    return is_sound ? kDone : report_mistakes(session_, plan.findings, plan.lacks_right);
  }

  int fail(std::string_view attempt, const Error& error) const {
    const std::string why = visible(error.message), problem = fmt::format("{}: {}", attempt, why);
    using enum ErrorCode;
    if (error.code == unsupported)
      return session_.complain(problem,
                               "upgrade the broker. Apply needs release 0.2, and queues and webhooks need a later one");
    if (error.code != cancelled && error.code != conflict && error.code != in_use && error.code != topic_exists &&
        error.code != queue_exists)
      return session_.complain(attempt, error.with_message(why));
    session_.complain(problem, "run the command again");
    return error.code == cancelled ? kInterrupted : kFailed;
  }

  const Session& session_;
  const Client& client_;
  const ApplyFiles& files_;
  const ApplyOptions& options_;
  OwnerLock lock_;
  std::string validated_;  ///< the text of the plan that the broker has checked
};

}  // namespace
}  // namespace sluice::cli::applying

namespace sluice::cli {

int apply_files(const Session& session, const Client& client, const ApplyFiles& files, const ApplyOptions& options) {
  applying::Run run(session, client, files, options);
  return options.dry_run ? run.diff() : run.apply();
}

}  // namespace sluice::cli
