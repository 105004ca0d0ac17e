#include "client/cli/session.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "client/cli/contexts.h"
#include "client/cli/errors.h"
#include "client/cli/output.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kDefaultBroker = "127.0.0.1";
constexpr std::string_view kDefaultPort = "4150";

/// Adds the usual port to addresses without one, like `[::1]` and `host`.
std::string with_port(std::string address) {
  const bool bracketed = address.starts_with('[');
  const std::size_t colon = address.rfind(':');
  const bool has_port = bracketed ? address.find("]:") != std::string::npos : colon != std::string::npos;
  if (!bracketed && std::ranges::count(address, ':') > 1) address = "[" + address + "]";
  if (bracketed ? has_port : (has_port && !address.starts_with('['))) return address;
  return address + ":" + std::string(kDefaultPort);
}

BrokerChoice choice(std::string_view addresses, std::string source) {
  BrokerChoice chosen{{}, {}, std::move(source)};
  while (!addresses.empty()) {
    const std::size_t comma = std::min(addresses.find(','), addresses.size());
    if (comma != 0) chosen.addresses.push_back(with_port(std::string(addresses.substr(0, comma))));
    addresses.remove_prefix(std::min(comma + 1, addresses.size()));
  }
  for (const std::string& address : chosen.addresses) chosen.text += (chosen.text.empty() ? "" : ",") + address;
  return chosen;
}

Result<BrokerChoice> from_context(const std::string& name, std::string source) {
  auto contexts = read_contexts();
  if (!contexts) return contexts.error();
  const auto found = contexts->brokers.find(name);
  if (found == contexts->brokers.end())
    return Error{ErrorCode::invalid_argument,
                 fmt::format("there is no context '{}'; `sluice context list` shows those that there are", name), false,
                 0};
  return choice(found->second, std::move(source));
}

/// Replaces the library's advice, which is for programs, by advice for people.
std::string advice_for(const Error& error) {
  switch (error.code) {
    case ErrorCode::unknown_topic: return "`sluice topic list` shows the topics; `sluice topic create NAME` makes one";
    case ErrorCode::topic_exists: return "`sluice topic describe NAME` shows it, `sluice topic alter NAME` changes it";
    case ErrorCode::not_connected:
      return "check that the broker runs there, and that this is its native address (port 4150, unless --native-listen "
             "says otherwise; Kafka's is another one)";
    case ErrorCode::timed_out: return "try again, with a longer --timeout if the broker is busy";
    case ErrorCode::too_large:
      return "send less at once, or raise the limit: `sluice topic alter NAME --set max.message.bytes=BYTES` for one "
             "message, the broker's kafka.max_request_bytes for a request";
    case ErrorCode::outcome_unknown:
      return "they may or may not be there: look with `sluice consume`, or send them again if twice is harmless";
    case ErrorCode::no_responders:
      return "start one: `sluice reply SUBJECT --echo`, or look for a typing error in the subject";
    case ErrorCode::invalid_setting: return "`sluice topic describe NAME --settings` lists the settings of a topic";
    default: return std::string(error.advice());
  }
}

bool is_sound(const std::string& address) {
  const std::size_t colon = address.rfind(':');
  const std::string_view port = std::string_view(address).substr(colon + 1);
  const bool digits =
      !port.empty() && port.size() <= 5 && std::ranges::all_of(port, [](char c) { return c >= '0' && c <= '9'; });
  const auto may_be_there = [](char c) { return c > ' ' && c <= '~' && c != '/' && c != '@'; };
  return colon != 0 && digits && std::stoi(std::string(port)) <= 65535 && std::ranges::all_of(address, may_be_there);
}

}  // namespace

bool addresses_are_sound(std::string_view addresses) {
  const BrokerChoice chosen = choice(addresses, "");
  return !chosen.addresses.empty() && std::ranges::all_of(chosen.addresses, is_sound);
}

bool Session::timeout_is_sound() const { return options.timeout_s > 0 && options.timeout_s <= 86'400; }

std::chrono::milliseconds Session::timeout() const {
  return std::chrono::milliseconds(std::max<std::int64_t>(static_cast<std::int64_t>(options.timeout_s * 1000), 1));
}

Result<BrokerChoice> Session::choose_broker() const {
  // An unset variable in a script must not lead to another broker.
  for (const auto& [flag, value] : {std::pair("--broker", options.broker), std::pair("--context", options.context)})
    if (value && value->empty()) return invalid_argument(fmt::format("{} is empty", flag));
  if (options.broker) return choice(*options.broker, "");
  if (options.context) return from_context(*options.context, fmt::format("context '{}'", *options.context));
  if (const char* broker = std::getenv("SLUICE_BROKER"); broker && *broker) return choice(broker, "from SLUICE_BROKER");
  auto contexts = read_contexts();
  if (!contexts) return contexts.error();
  if (!contexts->current.empty())
    return from_context(contexts->current, fmt::format("context '{}'", contexts->current));
  return choice(kDefaultBroker, "the default");
}

std::optional<Client> Session::connect(std::string name, std::string cache_dir) {
  auto chosen = choose_broker();
  if (!chosen) {
    complain("cannot tell which broker to use", chosen.error());
    return std::nullopt;
  }
  broker_text_ = chosen->source.empty() ? chosen->text : fmt::format("{} ({})", chosen->text, chosen->source);
  ClientOptions wanted;
  wanted.brokers = chosen->addresses;
  wanted.name = std::move(name);
  wanted.timeout = timeout();
  wanted.connect_timeout = std::min(wanted.connect_timeout, wanted.timeout);
  wanted.wait_for_broker = false;
  // A verb with a cache goes on without the broker, and its user has to know that.
  wanted.log = [this, verbose = options.verbose, warns = !cache_dir.empty()](LogLevel level, std::string_view line) {
    if (verbose || (warns && level >= LogLevel::warn)) note(line);
  };
  wanted.cache_dir = std::move(cache_dir);
  auto client = Client::connect(std::move(wanted)).get();
  if (client) return std::move(*client);
  if (client.error().code == ErrorCode::invalid_argument)
    complain(client.error().message, "--broker takes HOST or HOST:PORT");
  else
    complain("cannot reach the broker", client.error());
  return std::nullopt;
}

int Session::complain(std::string_view attempt, const Error& error) const {
  const std::string at = broker_text_.empty() ? "" : fmt::format("\n  broker: {}", broker_text_);
  say(fmt::format("sluice: {}: {}{}\n  next:   {}\n", attempt, error.message, at, advice_for(error)));
  return kFailed;
}

int Session::complain(std::string_view problem, std::string_view advice) const {
  const std::string at = broker_text_.empty() ? "" : fmt::format("\n  broker: {}", broker_text_);
  say(fmt::format("sluice: {}{}\n  next:   {}\n", problem, at, advice));
  return kFailed;
}

int Session::misused(std::string_view problem, std::string_view advice) const {
  say(fmt::format("sluice: {}\n  next:   {}\n", problem, advice));
  return kUsage;
}

int Session::print(std::string_view text) const {
  Output output;
  output.write(text);
  output.flush();
  if (output.failure() == 0) return kDone;
  return complain(fmt::format("cannot write to standard output: {}", std::strerror(output.failure())),
                  "look at where it goes");
}

void Session::note(std::string_view text) const { say(fmt::format("sluice: {}\n", text)); }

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
  if (lost_ && counts.connections != 0) {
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
