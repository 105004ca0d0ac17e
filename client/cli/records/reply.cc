// `sluice reply`: serves a subject with a fixed answer, an echo, or a command for each
// request. The library's thread hands requests to as many threads as there may be
// requests in flight. When the verb ends, it first answers the requests that it has.
#include <fmt/format.h>

#include <atomic>
#include <condition_variable>
#include <deque>
#include <future>
#include <memory>
#include <mutex>
#include <thread>

#include "client/cli/base/typed_input.h"
#include "client/cli/records/shell_command.h"
#include "client/cli/verbs.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kMostInFlight = 1024;
constexpr std::size_t kMostReply = std::size_t{64} << 20;
/// Longer than the node's own timeout, so that the caller gets the node's error.
constexpr auto kGrace = std::chrono::seconds(1);
constexpr std::int32_t kBroken = 500, kLate = 504;  ///< the numbers of HTTP

struct ReplyOptions {
  std::string subject;
  std::optional<std::string> body, file, command;
  std::vector<std::string> headers;
  std::int64_t max_in_flight = 16;
  std::optional<std::int64_t> count;
  std::optional<std::string> version, service;
  bool echo = false, registers = false;
};

/// Passes requests from the library's thread to the threads that answer them.
/// The node sends at most max_in_flight requests, so there are never more here.
class Desk {
 public:
  Desk(const ReplyOptions& given, std::vector<OwnedHeader> headers) : given_(given), headers_(std::move(headers)) {
    for (std::int64_t nth = 0; nth < (given.command ? given.max_in_flight : 1); ++nth)
      threads_.emplace_back([this] { work(); });
  }
  ~Desk() { finish(); }
  /// Answers the remaining requests, and then ends the threads.
  void finish() {
    {
      const std::lock_guard lock(mutex_);
      over_ = true;
    }
    changed_.notify_all();
    for (std::thread& thread : threads_) thread.join();
    threads_.clear();
  }
  void take(Invocation invocation) {
    {
      const std::lock_guard lock(mutex_);
      waiting_.push_back({std::move(invocation), std::chrono::steady_clock::now()});
    }
    changed_.notify_one();
  }
  std::uint64_t answered() const { return answered_; }
  std::uint64_t failed() const { return failed_; }
  std::uint64_t bytes() const { return bytes_; }

 private:
  struct Waiting {
    Invocation invocation;
    std::chrono::steady_clock::time_point since;
  };
  void work() {
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [this] { return over_ || !waiting_.empty(); });
      if (waiting_.empty()) return;
      Waiting next = std::move(waiting_.front());
      waiting_.pop_front();
      lock.unlock();
      answer(next);
      lock.lock();
    }
  }
  void answer(Waiting& next) {
    bytes_ += next.invocation.body().size();
    if (!given_.command) {
      next.invocation.reply(given_.echo ? std::string(next.invocation.body()) : given_.body.value_or(""), headers_);
      ++answered_;
      return;
    }
    const auto waited =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - next.since);
    auto output = run_command(*given_.command, given_.subject, next.invocation,
                              next.invocation.time_left() - waited + kGrace, kMostReply);
    if (output) {
      next.invocation.reply(*output, headers_);
    } else {
      const Error& error = output.error();
      next.invocation.fail(error.code == ErrorCode::service_error ? error.service_code
                           : error.code == ErrorCode::timed_out   ? kLate
                                                                  : kBroken,
                           error.message);
      ++failed_;
    }
    ++answered_;
  }

  const ReplyOptions& given_;
  const std::vector<OwnedHeader> headers_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Waiting> waiting_;
  bool over_ = false;
  std::atomic<std::uint64_t> answered_{0}, failed_{0}, bytes_{0};
  std::vector<std::thread> threads_;
};

int check(const Session& session, const ReplyOptions& given, std::vector<OwnedHeader>& headers) {
  if ((given.body ? 1 : 0) + (given.command ? 1 : 0) + (given.echo ? 1 : 0) != 1)
    return session.misused("what to answer is not said, or twice",
                           "give a BODY, --echo, or --command 'a shell command'");
  if (given.max_in_flight < 1 || given.max_in_flight > kMostInFlight)
    return session.misused(fmt::format("--max-in-flight is 1 to {}", kMostInFlight),
                           "requests beyond it are told that all are busy");
  if (given.count && *given.count <= 0) return session.misused("--count is a number from 1 on", "leave it out for all");
  for (const std::string& text : given.headers) {
    auto header = header_of(session, text);
    if (!header) return kUsage;
    headers.push_back({std::string(header->key), std::string(*header->value)});
  }
  return kDone;
}

int reply(Session& session, const ReplyOptions& given) {
  std::vector<OwnedHeader> headers;
  if (const int wrong = check(session, given, headers); wrong != kDone) return wrong;
  if (given.service && !lower_cased(given.subject + ".").starts_with(lower_cased(*given.service + ".")))
    return session.misused("the subject does not begin with --service",
                           "for example shop.orders.price --service shop.orders");
  auto client = session.connect();
  if (!client) return kFailed;
  const Interrupt interrupt;
  Progress progress(session.terminal.err, "answered", "request");
  auto desk = std::make_shared<Desk>(given, std::move(headers));
  const Result<sluice_discovery::Registration> instance =
      given.registers || given.version || given.service
          ? client
                ->register_service({.name = given.service.value_or(given.subject.substr(0, given.subject.find('.'))),
                                    .version = given.version.value_or(""),
                                    .starting = true},
                                   session.timeout())
                .get()
          : sluice_discovery::Registration();
  if (!instance) return session.complain(fmt::format("cannot register for '{}'", given.subject), instance.error());
  ServeOptions options{.subject = given.subject, .max_in_flight = static_cast<std::uint32_t>(given.max_in_flight)};
  const auto ended = std::make_shared<std::promise<Error>>();
  std::future<Error> why_ended = ended->get_future();
  options.on_end = [ended](const Error& why) { ended->set_value(why); };
  const auto has_ended = [&] { return why_ended.wait_for(std::chrono::seconds(0)) == std::future_status::ready; };
  auto serving =
      client->serve(
                options, [desk](Invocation invocation) { desk->take(std::move(invocation)); }, session.timeout())
          .get();
  if (!serving) return session.complain(fmt::format("cannot serve '{}'", given.subject), serving.error());
  (void)instance->up(session.timeout()).get();
  session.note(fmt::format("serving '{}' until Ctrl-C", given.subject));
  ConnectionNotes connection(session, *client);
  const auto wanted = static_cast<std::uint64_t>(given.count.value_or(0));
  while (interrupt.sleep(std::chrono::milliseconds(50)) && (wanted == 0 || desk->answered() < wanted) && !has_ended()) {
    connection.look(progress);
    progress.update(desk->answered(), desk->bytes());
  }
  (void)serving->close().get();
  desk->finish();
  // The node answers this after the replies, so they have been sent by then.
  (void)client->admin().ping(session.timeout()).get();
  progress.clear();
  client->close();
  const std::uint64_t answered = desk->answered(), failed = desk->failed();
  session.note(fmt::format("{} answered{}", count_of(answered, "request"),
                           failed != 0 ? fmt::format(", {} of them with an error", count_text(failed)) : ""));
  if (has_ended()) return session.complain(fmt::format("cannot serve '{}' any more", given.subject), why_ended.get());
  return kDone;
}

}  // namespace

Command reply_verb(Session& session) {
  auto given = std::make_shared<ReplyOptions>();
  Command verb;
  verb.name = "reply";
  verb.summary = "serve a subject: answer the requests that come";
  verb.details = {
      "It serves until it is interrupted, also across lost connections, beside all others who serve the subject. A "
      "command is run "
      "by /bin/sh for each request, with the body as its standard input and SLUICE_SUBJECT in its environment; what it "
      "writes is "
      "the reply. If it ends with another status than 0 the caller gets that as an error; when the caller's time is "
      "over it is killed.",
      "SLUICE_CALLER tells the command who asks, for example User:shop. A connection line in SLUICE_BROKER reaches the "
      "command without its login; file:PATH reaches it as it is."};
  verb.arguments = {{"SUBJECT", "what is served: letters, digits, '.', '_', '-'", &given->subject},
                    {"BODY", "the answer to every request", &given->body, false}};
  verb.flags = {
      {"--file", "PATH", "the body is the bytes of this file; - is standard input", &given->file, {}, Completes::files},
      {"--echo", "", "answer with the request's own body", &given->echo},
      {"--command", "COMMAND", "answer with what this shell command writes", &given->command},
      known_as("-H", {"--header", "NAME=VALUE", "a header of each reply, as often as needed", &given->headers}),
      {"--max-in-flight", "N", "so many at a time; who asks beyond it is told that all are busy [16]",
       &given->max_in_flight},
      {"--register", "", "be an instance of the service that the subject's first word names", &given->registers},
      {"--service", "NAME", "register for this service, if its name has dots", &given->service},
      {"--version", "VERSION", "register with this version", &given->version},
      {"--count", "N", "end after so many requests", &given->count}};
  verb.examples = {{"sluice reply time.now --command 'date -u'", "a command for each request"},
                   {"sluice reply test --echo", "every request comes back"}};
  verb.run = [given, &session] {
    const int status = read_value(session, given->file, given->body);
    return status == kDone ? reply(session, *given) : status;
  };
  return verb;
}

}  // namespace sluice::cli
