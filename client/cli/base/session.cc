#include "client/cli/base/session.h"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <thread>
#include <utility>

#include "client/cli/base/context_members.h"
#include "client/cli/base/contexts.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/output.h"
#include "client/cli/base/sandbox_path.h"
#include "protocol/base/utf8.h"
#include "protocol/native/connection_line.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kDefaultBroker = "127.0.0.1";
constexpr char kPackagedData[] = "/var/lib/sluice", kPackagedSettings[] = "/etc/sluice/sluiced.toml";
/// `systemctl start` returns before the broker is ready.
constexpr std::chrono::milliseconds kBrokerStart{5'000}, kDialAgain{100};

Result<BrokerChoice> from_context(const std::string& name, std::string source) {
  auto contexts = read_contexts();
  if (!contexts) return contexts.error();
  const auto found = contexts->brokers.find(name);
  if (found == contexts->brokers.end())
    return Error{ErrorCode::invalid_argument,
                 fmt::format("there is no context '{}'; `sluice context list` shows those that there are", name), false,
                 0};
  BrokerChoice chosen = broker_choice(found->second, std::move(source));
  chosen.context = name;
  chosen.members = contexts->members[name];
  return chosen;
}

/// Empty: the error's code decides.
std::string_view advice_for_cause(ErrorCause cause) {
  switch (cause) {
    case ErrorCause::damaged_partition:
      return "`sluice status` says whether the partition can be repaired; `sluice topic trim TOPIC --damaged "
             "--dry-run` "
             "lists the lost records";
    case ErrorCause::unknown_partition: return "`sluice topic describe NAME` shows the partitions";
    case ErrorCause::user_limit: return "free some of your user's share, or ask an administrator for a larger one";
    case ErrorCause::name_lookup:
      return "check the broker's name, and the name servers in /etc/resolv.conf; `getent hosts NAME` tries them";
    case ErrorCause::slow_handshake:
      return "try again; on the broker's machine, look at the load and at `sudo sluice status`";
    case ErrorCause::other_ca:
      return "if the broker has a new CA, keep your secret and put the new hash after ?ca= in your line (`sluice "
             "login` "
             "has stored it in contexts.json). On the broker's machine, `sudo sluice auth ca --output json` prints the "
             "hash as \"pin\". If the broker has the operator's certificate, write ?ca=file:PATH with the file of its "
             "CA";
    case ErrorCause::unknown_ca:
      return "get the certificate of the broker's CA from the operator, and end your line with ?ca=file:PATH";
    case ErrorCause::bad_certificate:
      return "your secret was not tried; check the address, or tell the broker's operator";
    case ErrorCause::tls_handshake:
      return "your secret was not tried; on the broker's machine, `sudo sluice status --broker /var/lib/sluice` shows "
             "problems with TLS";
    default: return "";
  }
}

/// Replaces the library's advice, which is for programs, by advice for people.
std::string advice_for(const Error& error) {
  if (const std::string_view advice = advice_for_cause(error.cause()); !advice.empty()) return std::string(advice);
  switch (error.code) {
    case ErrorCode::unknown_topic: return "`sluice topic list` shows the topics; `sluice topic create NAME` makes one";
    case ErrorCode::topic_exists: return "`sluice topic describe NAME` shows it, `sluice topic set NAME` changes it";
    case ErrorCode::not_connected:
      return "check that the broker runs there, and that this is its native address (port 4150, unless --native-listen "
             "says otherwise; Kafka's is another one)";
    case ErrorCode::timed_out:
      return "in a cluster, the call may have waited for a missing leader, which `sluice cluster status` shows; "
             "otherwise try again with a longer --timeout";
    case ErrorCode::not_leader:
    case ErrorCode::leadership_lost:
    case ErrorCode::not_ready:
      return "`sluice cluster status` shows whether nodes are down; if none is, try again a little later";
    case ErrorCode::too_large:
      return "send less at once, or raise the limit: `sluice topic set NAME max.message.bytes=BYTES` for one "
             "message, the broker's kafka.max_request_bytes for a request; `sluice object put` stores a file of any "
             "size, and a message can carry its name";
    case ErrorCode::outcome_unknown:
      return "they may or may not be there: look with `sluice consume`, or send them again if twice is harmless";
    case ErrorCode::no_responders:
      return "start one: `sluice reply SUBJECT --echo`, or look for a typing error in the subject";
    case ErrorCode::unauthenticated:
      return "give `sluice login` a valid connection line; on the broker's machine, `sudo sluice auth user create NAME "
             "--admin | sluice login` makes one";
    case ErrorCode::unauthorized:
      return "ask an administrator for the right; `sluice auth status` shows who you are, and what was denied";
    case ErrorCode::invalid_setting: return "`sluice topic describe NAME --settings` lists the settings of a topic";
    default: return std::string(error.advice());
  }
}

/// Whether the packaged broker's socket can be opened, or may be there in a moment.
bool admin_socket_may_come() {
  if (::access(kPackagedData, X_OK) == 0) return true;
  return errno == ENOENT && ::geteuid() == 0 && ::access(kPackagedSettings, F_OK) == 0;  // before its first start
}

std::string user_at_host() {
  constexpr std::size_t kMostUserBytes = 64;
  const char* user = std::getenv("USER");
  if (user == nullptr || *user == 0) {
    const passwd* const entry = ::getpwuid(::geteuid());
    user = entry != nullptr ? entry->pw_name : nullptr;
  }
  std::array<char, 65> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host = {};
  const std::string name = user != nullptr ? std::string(user).substr(0, kMostUserBytes) : std::to_string(::geteuid());
  return to_utf8(name + "@" + host.data());
}

}  // namespace

bool Session::timeout_is_sound() const { return options.timeout_s > 0 && options.timeout_s <= 86'400; }

std::chrono::milliseconds Session::timeout() const {
  return std::chrono::milliseconds(std::max<std::int64_t>(static_cast<std::int64_t>(options.timeout_s * 1000), 1));
}

Result<BrokerChoice> Session::choose_broker() const {
  // An unset variable in a script must not lead to another broker.
  for (const auto& [flag, value] : {std::pair("--broker", options.broker), std::pair("--context", options.context)})
    if (value && value->empty()) return invalid_argument(fmt::format("{} is empty", flag));
  if (options.broker) return broker_choice(*options.broker, "");
  if (options.context) return from_context(*options.context, fmt::format("context '{}'", *options.context));
  if (const char* broker = std::getenv("SLUICE_BROKER"); broker && *broker)
    return broker_choice(broker, "from SLUICE_BROKER");
  auto contexts = read_contexts();
  if (!contexts) return contexts.error();
  if (!contexts->current.empty())
    return from_context(contexts->current, fmt::format("context '{}'", contexts->current));
  if (path_in_sandbox())
    return invalid_argument("a sandbox has no default broker; pass SLUICE_BROKER on, or unset SLUICE_SANDBOX");
  BrokerChoice usual = broker_choice(kDefaultBroker, "the default");
  usual.is_default = true;
  return usual;
}

Result<Client> Session::connect_to(const BrokerChoice& broker, std::string name, std::string cache_dir, bool waits) {
  broker_text_ = broker.source.empty() ? broker.text : fmt::format("{} ({})", broker.text, broker.source);
  ClientOptions wanted;
  wanted.brokers = broker.addresses;
  wanted.name = name.empty() ? user_at_host() : std::move(name);
  wanted.timeout = timeout();
  wanted.connect_timeout = std::min(wanted.connect_timeout, wanted.timeout);
  wanted.wait_for_broker = false;
  // A verb with a cache goes on without the broker, and its user has to know that.
  const LogLevel least = options.verbose               ? LogLevel::debug
                         : cache_dir.empty() && !warns ? LogLevel::error
                                                       : LogLevel::warn;
  wanted.log = [this, least](LogLevel level, std::string_view line) {
    // A producer waits for a full disk until its time-out. Its user has to know why.
    if (level >= least || line.find(" wait to be published: ") != std::string_view::npos) note(visible(line));
  };
  wanted.cache_dir = std::move(cache_dir);
  const auto until = std::chrono::steady_clock::now() + std::min(kBrokerStart, timeout());
  while (true) {
    auto client = sluice_detail::connect(wanted, sluice_detail::BrokersAre::chosen).get();
    if (client || !waits || client.error().code != ErrorCode::not_connected ||
        std::chrono::steady_clock::now() >= until)
      return client;
    std::this_thread::sleep_for(kDialAgain);
  }
}

std::optional<Client> Session::connect_to_members(const BrokerChoice& lost, std::string_view fault, std::string name,
                                                  std::string cache_dir) {
  const auto members = at_remembered_members(lost);
  if (!members) return std::nullopt;
  std::string text = broker_text_;
  auto client = connect_to(*members, std::move(name), std::move(cache_dir), false);
  if (!client || !is_remembered_cluster(lost, *client)) {
    broker_text_ = std::move(text);
    return std::nullopt;
  }
  note(fmt::format("{} {}, so another node of its cluster is used", lost.text, fault));
  return std::move(*client);
}

std::optional<Client> Session::connect(std::string name, std::string cache_dir) {
  auto chosen = choose_broker();
  if (!chosen) {
    complain("cannot tell which broker to use", chosen.error());
    return std::nullopt;
  }
  const bool by_default = administers && chosen->is_default && admin_socket_may_come();
  if (by_default) {
    auto client = connect_to(broker_choice(kPackagedData, "the default"), name, cache_dir, true);
    if (client) return std::move(*client);
    if (client.error().code != ErrorCode::unauthenticated)  // that is the error of those who may not open it
      note(fmt::format("the admin socket does not answer, so {} is tried: {}", chosen->text, client.error().message));
  }
  const native::BrokerForm form = native::form_of_broker(chosen->addresses.empty() ? "" : chosen->addresses.front());
  const bool by_socket = form == native::BrokerForm::socket;
  auto client = connect_to(*chosen, name, cache_dir, administers && by_socket);
  if (client ? is_new_single_node(*chosen, *client) : client.error().code == ErrorCode::not_connected)
    if (auto other = connect_to_members(*chosen, client ? "has a new cluster id" : "does not answer", std::move(name),
                                        std::move(cache_dir)))
      client = std::move(*other);
  if (client) {
    remember_members(*chosen, *client);
    return std::move(*client);
  }
  const Error& why = client.error();
  if (why.code == ErrorCode::invalid_argument) {
    complain(why.code, why.message,
             form == native::BrokerForm::address ? "--broker takes HOST or HOST:PORT"
                                                 : "`sluice auth user create NAME` prints a connection line");
  } else if (by_socket) {
    refused_ = why.code == ErrorCode::unauthenticated ? kUnauthenticated : kDone;
    complain(why.code, "cannot open the admin socket: " + why.message,
             refused_ == kDone ? "check that the broker runs, and that this is its data directory"
                               : "run the command as root, or as the owner of the data directory");
  } else if (why.code == ErrorCode::not_connected && advice_for_cause(why.cause()).empty() &&
             at_remembered_members(*chosen)) {
    complain(why.code, "cannot reach the broker: " + why.message,
             advice_for(why) +
                 ". After a start, a node serves no clients until it has a majority; on its machine, `sudo sluice "
                 "cluster status --broker DATA_DIR` still answers");
  } else {
    complain(why.code == ErrorCode::unauthenticated ? "cannot log in" : "cannot reach the broker", why);
  }
  return std::nullopt;
}

int Session::complain(std::string_view attempt, const Error& error) const {
  if (error.code == ErrorCode::unauthenticated) refused_ = kUnauthenticated;
  if (error.code == ErrorCode::unauthorized) refused_ = kUnauthorized;
  return complain(error.code, fmt::format("{}: {}", attempt, error.message), advice_for(error));
}

int Session::complain(ErrorCode code, std::string_view problem, std::string_view advice) const {
  report({error_name(code), problem, advice, broker_text_});
  return kFailed;
}

int Session::complain(std::string_view problem, std::string_view advice) const {
  report({"failed", problem, advice, broker_text_});
  return kFailed;
}

int Session::misused(std::string_view problem, std::string_view advice) const {
  report({"usage", problem, advice});
  return kUsage;
}

void Session::report(const Complaint& complaint) const {
  const std::string help = fmt::format("`{} --help` explains the command", verb_path);
  say(complaint_lines(
      {complaint.code, complaint.problem, complaint.advice.empty() ? help : complaint.advice, complaint.broker},
      options.json));
}

int Session::done(std::string_view text) const {
  if (!options.json) return write(text);
  outcome().text += text;
  return kDone;
}

int Session::skipped(std::string_view name) const {
  outcome().skipped.emplace_back(name);
  if (terminal.err)
    note(fmt::format("'{}' {}", visible(name), options.if_missing ? "was there already" : "was not there"));
  return kDone;
}

int Session::print_outcome() const { return options.json && outcome_ ? write(outcome_line(*outcome_)) : kDone; }

int Session::print(std::string_view text) const { return lacks_json ? done(text) : write(text); }

int Session::write(std::string_view text) const {
  Output output;
  output.write(text);
  output.flush();
  if (output.failure() == 0) return kDone;
  return complain(fmt::format("cannot write to standard output: {}", std::strerror(output.failure())),
                  "look at where it goes");
}

void Session::note(std::string_view text) const {
  std::string line = note_line(text, options.json);
  if (take_note) return take_note(std::move(line));
  say(line);
}

void ConnectionNotes::look(Progress& progress) {
  constexpr auto kEvery = std::chrono::milliseconds(200);
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_ < kEvery) return;
  looked_ = now;
  const ClientStatistics counts = client_.statistics();
  const bool went = counts.disconnects != disconnects_;
  disconnects_ = counts.disconnects;
  const auto tell = [&](std::string_view text) {
    progress.clear();
    session_.note(text);
  };
  if (went && !std::exchange(lost_, true)) tell("the connection is lost; it goes on as soon as there is one again");
  if (lost_ && counts.connections != 0 && counts.connects > counts.disconnects) {  // a node has answered
    lost_ = false;
    tell("connected again");
  }
}

bool Session::may_destroy(bool yes, std::string_view question) const {
  if (yes) return true;
  if (!terminal.in) {
    complain(fmt::format("{} There is no terminal to answer at", question), "say --yes if it is meant");
    return false;
  }
  if (confirm(question)) return true;
  note("nothing was done");
  return false;
}

}  // namespace sluice::cli
