// `sluice request`: sends a request to the services of a subject, and writes the reply.
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>

#include "client/cli/base/typed_input.h"
#include "client/cli/records/record_json.h"
#include "client/cli/verbs.h"
#include "client/telemetry/trace_context.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostBody = std::size_t{64} << 20;
/// Exit statuses besides those of all verbs, so that scripts can distinguish these errors.
constexpr int kNobody = 3, kBusy = 4, kTooLate = 5, kServiceError = 6;

struct RequestOptions {
  std::string subject, output = "raw", versions, key;
  std::optional<std::string> body, file;
  std::vector<std::string> headers;
};

/// Reads all of standard input. Errors: io_error, too_large, timed_out.
Result<std::string> read_input(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::string body;
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()).count();
    pollfd input{STDIN_FILENO, POLLIN, 0};
    const int ready = poll(&input, 1, static_cast<int>(std::max<std::int64_t>(left, 0)));
    if (ready < 0 && errno == EINTR) continue;
    if (ready == 0)
      return Error{ErrorCode::timed_out, "the body is read from standard input, which did not end in time", false, 0};
    char piece[65536];
    const ssize_t got = read(STDIN_FILENO, piece, sizeof piece);
    if (got == 0) return body;
    if (got < 0 && errno == EINTR) continue;
    if (got < 0)
      return Error{ErrorCode::io_error, fmt::format("standard input cannot be read: {}", std::strerror(errno)), false,
                   0};
    if (refuses_cut_line(STDIN_FILENO, {piece, static_cast<std::size_t>(got)}))
      return Error{ErrorCode::too_large, fmt::format("{}; --file reads a file", kCutLine)};
    body.append(piece, static_cast<std::size_t>(got));
    if (body.size() > kMostBody)
      return Error{ErrorCode::too_large, fmt::format("standard input is larger than {}", size_text(kMostBody)), false,
                   0};
  }
}

std::string reply_json(const Reply& reply) {
  std::string text = "{";
  write_json_bytes("body", reply.body, text);
  text += ",\"headers\":[";
  for (std::size_t at = 0; at < reply.headers.size(); ++at) {
    text += at == 0 ? "{" : ",{";
    write_json_bytes("name", reply.headers[at].key, text);
    text += ',';
    write_json_bytes("value", reply.headers[at].value, text);
    text += '}';
  }
  return text + "]}\n";
}

int status_of(const Error& error) {
  switch (error.code) {
    case ErrorCode::no_responders: return kNobody;
    case ErrorCode::responders_busy: return kBusy;
    case ErrorCode::timed_out: return kTooLate;
    case ErrorCode::service_error: return kServiceError;
    default: return kFailed;
  }
}

int request(Session& session, const RequestOptions& given) {
  Request asked{.subject = given.subject, .headers = {}, .versions = given.versions, .key = given.key};
  for (const std::string& text : given.headers) {
    auto header = header_of(session, text);
    if (!header) return kUsage;
    asked.headers.push_back({std::string(header->key), std::string(*header->value)});
  }
  if (std::ranges::count(asked.headers, kTraceparent, &OwnedHeader::key) == 0)
    for (const Header& header : telemetry::inherited_trace_headers())
      asked.headers.push_back({std::string(header.key), std::string(header.value.value_or(""))});
  if (given.file || (given.body && *given.body != "-")) {
    auto body = given.body;
    if (const int wrong = read_value(session, given.file, body); wrong != kDone) return wrong;
    asked.body = std::move(*body);
  } else if (given.body || !session.terminal.in) {
    auto body = read_input(session.timeout());
    if (!body)
      return session.complain(fmt::format("cannot ask: {}", body.error().message),
                              body.error().code == ErrorCode::timed_out
                                  ? fmt::format("`sluice request {} ''` asks without a body", given.subject)
                                  : "look at the input");
    asked.body = std::move(*body);
  }
  auto client = session.connect();
  if (!client) return kFailed;
  auto reply = client->request(std::move(asked), session.timeout()).get();
  if (!reply) {
    std::string attempt = fmt::format("'{}' gave no reply", given.subject);
    if (reply.error().code == ErrorCode::service_error)
      attempt = fmt::format("'{}' answered with error {}", given.subject, reply.error().service_code);
    if (reply.error().code == ErrorCode::too_large)  // no topic setting raises this limit
      return session.complain(ErrorCode::too_large, fmt::format("{}: {}", attempt, reply.error().message),
                              "send less at once");
    session.complain(attempt, reply.error());
    return status_of(reply.error());
  }
  if (given.output == "json") return session.print(reply_json(*reply));
  const bool add_feed = session.terminal.out && !reply->body.empty() && !reply->body.ends_with('\n');
  return session.print(add_feed ? reply->body + "\n" : reply->body);
}

}  // namespace

Command request_verb(Session& session) {
  auto given = std::make_shared<RequestOptions>();
  Command verb;
  verb.name = "request";
  verb.summary = "ask whoever serves a subject, and write the reply";
  verb.details = {
      "The reply's bytes go to standard output as they are. The exit status says what happened: 3 nobody serves the "
      "subject, 4 all "
      "who do are busy, 5 no reply within --timeout, 6 the service answered with an error of its own."};
  verb.arguments = {
      {"SUBJECT", "what is asked", &given->subject},
      {"BODY", "the request; - or nothing: standard input to its end, unless that is a terminal", &given->body, false}};
  verb.flags = {
      {"--file", "PATH", "the body is the bytes of this file; - is standard input", &given->file, {}, Completes::files},
      known_as("-H", {"--header", "NAME=VALUE", "a header, as often as needed", &given->headers}),
      {"--version", "RANGE", "only servers that have registered such a version: 1.4.2, 1.5.*", &given->versions},
      {"--key", "TEXT", "the same key gets the same part of the service's split", &given->key},
      {"--output",
       "FORMAT",
       "raw, or json: body and headers, with body_base64 if it is not UTF-8 [raw]",
       &given->output,
       {"raw", "json"}}};
  verb.examples = {{"sluice request time.now ''", "an empty request"},
                   {"sluice request pictures.shrink --timeout 2 <large.png >small.png",
                    "a file as the body; two seconds are the most"}};
  verb.run = [given, &session] { return request(session, *given); };
  return verb;
}

}  // namespace sluice::cli
