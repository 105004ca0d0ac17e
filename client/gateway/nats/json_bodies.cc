// The two places at which NATS' clients send JSON. They share a file, because that library compiles slowly.
#include <nlohmann/json.hpp>

#include "client/gateway/base/duration.h"
#include "client/gateway/nats/job_reply.h"
#include "client/gateway/nats/parser.h"
#include "protocol/base/saved_text.h"
#include "protocol/gateway/names.h"

namespace sluice::gateway::nats {

std::optional<Connect> parse_connect(std::string_view json) try {
  constexpr std::size_t kMostNameBytes = 100;
  const auto given = nlohmann::json::parse(json);
  if (!given.is_object()) return std::nullopt;
  const auto take = [&](const char* name, auto& into) {
    if (const auto member = given.find(name); member != given.end() && !member->is_null()) member->get_to(into);
  };
  Connect connect;
  ConnectOptions& options = connect.options;
  take("verbose", options.verbose);
  take("pedantic", options.pedantic);
  take("echo", options.echo);
  take("headers", options.headers);
  take("no_responders", options.no_responders);
  if (given.contains("protocol") && given["protocol"].is_number_float()) return std::nullopt;
  take("protocol", options.protocol);
  take("name", options.name);
  take("lang", options.lang);
  for (std::string* const text : {&options.name, &options.lang}) *text = text->substr(0, kMostNameBytes);
  take("user", connect.user);
  take("pass", connect.secret);
  if (connect.secret.empty()) take("auth_token", connect.secret);
  return connect;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

JobReply parse_job_reply(std::string_view body) {
  using enum JobReply::Kind;
  constexpr std::size_t kMostBytes = 4U << 10;
  constexpr double kLongestDelayMs = 9e12;
  const std::string_view text = trim_saved_text(body.substr(0, kMostBytes)), word = text.substr(0, text.find(' '));
  const std::string rest(trim_saved_text(text.substr(word.size())));
  if (body.empty() || text == "+ACK") return {done};
  if (text == "+WPI") return {in_progress};
  if (word == "+TERM") return {reject, rest.empty() ? "the worker has answered +TERM" : rest};
  if (word != "-NAK") return {retry, "the worker has answered " + quote(text)};

  JobReply reply{retry, "the worker has answered -NAK"};
  const auto given = nlohmann::json::parse(rest, nullptr, false);
  if (given.contains("delay") && given["delay"].is_string())
    return {retry, rest, parse_duration(given["delay"].get<std::string>())};
  if (!given.contains("delay") || !given["delay"].is_number()) return {retry, rest.empty() ? reply.reason : rest};
  reply.delay = Millis(std::llround(std::clamp(std::ceil(given["delay"].get<double>() / 1e6), 0.0, kLongestDelayMs)));
  if (given.contains("reason") && given["reason"].is_string()) given["reason"].get_to(reply.reason);
  return reply;
}

}  // namespace sluice::gateway::nats
