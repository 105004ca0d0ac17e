// `sluice group wait`: ends when a consumer group or a queue has done its work.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <thread>

#include "client/cli/groups/backlog_view.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct GroupWaitOptions {
  std::string name;
  bool strict = false;
};

bool may_get_backlog_later(const Error& error) {
  return error.retriable || error.code == ErrorCode::unknown_group || error.code == ErrorCode::timed_out;
}

int give_up_waiting(const Session& session, const std::string& name, const Result<Backlog>& last) {
  const std::string attempt = fmt::format("gave up on '{}' after {:g} s", visible(name), session.options.timeout_s);
  if (!last && last.error().code == ErrorCode::unknown_group)
    return session.complain(ErrorCode::unknown_group, attempt + ": no group or queue has this name",
                            "start its consumer, or look for the name in `sluice group list` and `sluice queue list`");
  if (!last) return session.complain(attempt, last.error());
  const std::string rest = remaining_work_text(*last);
  return session.complain(ErrorCode::timed_out,
                          fmt::format("{}: it has {}", attempt, rest.empty() ? "new jobs all the time" : rest),
                          remaining_work_advice(*last, name));
}

int end_waiting(const Session& session, const GroupWaitOptions& given, const Backlog& last) {
  const std::string rest = remaining_work_text(last);
  if (rest.empty()) return kDone;
  const std::string text = fmt::format("'{}' has no backlog, but it has {}", visible(given.name), rest);
  if (given.strict) return session.complain(text, remaining_work_advice(last, given.name));
  session.note(text);
  return kDone;
}

int wait_for_group(Session& session, const GroupWaitOptions& given) {
  using std::chrono::milliseconds, std::chrono::steady_clock;
  constexpr milliseconds kFirstPause{10}, kLongestPause{250};
  if (given.name.empty()) return session.misused("the name is empty", "name a consumer group or a queue");
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto until = steady_clock::now() + session.timeout();
  const auto time_left = [until] { return std::chrono::ceil<milliseconds>(until - steady_clock::now()); };
  // The last look needs time for its answer, too.
  const auto look = [&] { return client->admin().backlog(given.name, std::max(time_left(), kBacklogPatience)).get(); };
  const auto is_over = [&](const Result<Backlog>& told) {
    return told && is_worked_off(*told, given.strict ? milliseconds::max() : session.timeout());
  };
  for (milliseconds pause = kFirstPause;; pause = std::min(pause * 3 / 2, kLongestPause)) {
    const Result<Backlog> first = look();
    const Result<Backlog> told = is_over(first) ? look() : first;
    if (is_over(told) && is_at_rest(*first, *told)) return end_waiting(session, given, *told);
    if (!told && !may_get_backlog_later(told.error()))
      return session.complain(fmt::format("cannot wait for '{}'", visible(given.name)), told.error());
    const milliseconds left = time_left();
    if (left <= milliseconds(0)) return give_up_waiting(session, given.name, told);
    std::this_thread::sleep_for(std::min(pause, left));
  }
}

}  // namespace

Command group_wait_verb(Session& session) {
  auto given = std::make_shared<GroupWaitOptions>();
  Command verb;
  verb.name = "wait";
  verb.summary = "wait until a group or a queue has no backlog";
  verb.details = {
      "It ends when the group has committed all records, or the queue has done all jobs. That includes each record "
      "that was acknowledged before the command began. It also waits for a group or queue that does not exist yet.",
      "--timeout limits the whole wait, and is 30 seconds by default. After it, the command says what remains, and "
      "exits with 1.",
      "It waits for retries and delayed jobs that are due within that time. It only mentions later ones and dead "
      "jobs."};
  verb.arguments = {group_argument("the name of the group or queue", &given->name)};
  verb.flags = {
      {"--strict", "", "wait for all retries and delayed jobs, and exit with 1 if a job is dead", &given->strict}};
  verb.examples = {{"sluice group wait billing", "in a test, after the records are sent"},
                   {"sluice group wait mailer --strict --timeout 300", "each job has to succeed within five minutes"}};
  verb.run = [given, &session] { return wait_for_group(session, *given); };
  return verb;
}

}  // namespace sluice::cli
