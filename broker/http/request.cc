#include "broker/http/request.h"

#include <fmt/core.h>
#include <http_parser.h>

#include <algorithm>
#include <charconv>

#include "protocol/base/words.h"

namespace sluice::broker {

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    unsigned char byte = 0;
    const bool escape = text[at] == '%' && at + 2 < text.size() &&
                        std::from_chars(&text[at + 1], &text[at + 1] + 2, byte, 16).ptr == &text[at + 1] + 2;
    decoded += escape ? static_cast<char>(byte) : text[at];
    if (escape) at += 2;
  }
  return decoded;
}

std::optional<std::string_view> HttpRequest::header(std::string_view name) const {
  for (const auto& [field, value] : headers)
    if (same_word(field, name)) return std::string_view(value).substr(0, value.find_last_not_of(" \t") + 1);
  return std::nullopt;
}

std::vector<std::string> HttpRequest::parameters(std::string_view name) const {
  std::vector<std::string> values;
  for (std::string_view rest = query; !rest.empty();) {
    const std::string_view pair = rest.substr(0, rest.find('&'));
    rest.remove_prefix(std::min(pair.size() + 1, rest.size()));
    if (pair.substr(0, pair.find('=')) != name) continue;
    std::string value(pair.substr(std::min(name.size() + 1, pair.size())));
    std::ranges::replace(value, '+', ' ');
    values.push_back(percent_decoded(value));
  }
  return values;
}

std::optional<std::string> HttpRequest::parameter(std::string_view name) const {
  std::vector<std::string> values = parameters(name);
  return values.empty() ? std::nullopt : std::optional(std::move(values.front()));
}

struct HttpRequestReader::Parser {
  http_parser state{};
  HttpRequest request;
  std::size_t head_bytes = 0, most_body_bytes = 0;
  bool in_value = true;  ///< the last callback of the head had a part of a field's value
  bool has_head = false;
  Got got = Got::part;
  std::optional<Error> error;

  static Parser& of(http_parser* state) { return *static_cast<Parser*>(state->data); }
  int refuse(Errc code, std::string message) {
    error = Error{code, std::move(message)};
    return -1;
  }
  int refuse_body() { return refuse(Errc::too_large, fmt::format("a body is at most {} bytes here", kMostBodyBytes)); }
  int pause_at(Got reached) {
    got = reached;
    http_parser_pause(&state, 1);
    return 0;
  }

  int take_target(std::string_view part) {
    request.path += part;
    return 0;
  }
  int take_name(std::string_view part) {
    if (has_head) return 0;  // trailers are dropped
    if (std::exchange(in_value, false)) request.headers.emplace_back();
    request.headers.back().first += part;
    if (part.find(' ') == std::string_view::npos) return 0;
    return refuse(Errc::malformed, "the name of a header field has a space");
  }
  int take_value(std::string_view part) {
    if (has_head || request.headers.empty()) return 0;
    in_value = true;
    request.headers.back().second += part;
    return 0;
  }
  int take_body(std::string_view part) {
    if (part.size() > kMostBodyBytes - request.body.size()) return refuse_body();
    request.body += part;
    return 0;
  }
  int end_head() {
    // Java's client asks for HTTP/2 with every request. The parser would read nothing behind such a request.
    state.upgrade = 0;
    if (state.http_major != 1 || state.http_minor > 1)
      return refuse(Errc::unsupported, "HTTP 1.0 and 1.1 are spoken here");
    if (!request.path.starts_with('/')) return refuse(Errc::malformed, "the target is not the path of a resource");
    has_head = true;
    request.method = http_method_str(static_cast<http_method>(state.method));
    request.minor_version = state.http_minor;
    request.keep_alive = http_should_keep_alive(&state) != 0;
    if (const std::size_t question = request.path.find('?'); question != std::string::npos) {
      request.query = request.path.substr(question + 1);
      request.path.resize(question);
    }
    const bool has_length = (state.flags & F_CONTENTLENGTH) != 0;
    if (has_length && state.content_length > kMostBodyBytes) return refuse_body();
    most_body_bytes = (state.flags & F_CHUNKED) != 0 ? kMostBodyBytes : has_length ? state.content_length : 0;
    return pause_at(Got::head);
  }

  template <int (Parser::*Take)(std::string_view)>
  static int on_data(http_parser* state, const char* data, std::size_t size) {
    return (of(state).*Take)({data, size});
  }
  static const http_parser_settings& callbacks() {
    static const http_parser_settings kCallbacks = [] {
      http_parser_settings settings{};
      settings.on_url = on_data<&Parser::take_target>;
      settings.on_header_field = on_data<&Parser::take_name>;
      settings.on_header_value = on_data<&Parser::take_value>;
      settings.on_body = on_data<&Parser::take_body>;
      settings.on_headers_complete = [](http_parser* state) { return of(state).end_head(); };
      settings.on_message_complete = [](http_parser* state) { return of(state).pause_at(Got::request); };
      return settings;
    }();
    return kCallbacks;
  }
};

HttpRequestReader::HttpRequestReader() : parser_(std::make_unique<Parser>()) { take(); }
HttpRequestReader::~HttpRequestReader() = default;

Result<HttpRequestReader::Got> HttpRequestReader::feed(std::string_view& bytes) {
  Parser& parser = *parser_;
  if (parser.error) return fail(*parser.error);
  if (bytes.empty()) return Got::part;  // the parser would take this for the end of the connection
  const std::string_view offered = bytes.substr(0, parser.has_head ? bytes.size() : kMostHeadBytes - parser.head_bytes);
  parser.got = Got::part;
  http_parser_pause(&parser.state, 0);
  const std::size_t used = http_parser_execute(&parser.state, &Parser::callbacks(), offered.data(), offered.size());
  bytes.remove_prefix(used);
  if (!parser.has_head) parser.head_bytes += used;
  const auto code = static_cast<http_errno>(parser.state.http_errno);
  if (code == HPE_INVALID_METHOD) {
    parser.refuse(Errc::malformed, "this is not HTTP, and nothing else is served here");
  } else if (code != HPE_OK && code != HPE_PAUSED && !parser.error) {
    parser.refuse(code == HPE_INVALID_VERSION ? Errc::unsupported : Errc::malformed, http_errno_description(code));
  } else if (!parser.has_head && !parser.error && parser.head_bytes == kMostHeadBytes) {
    parser.refuse(Errc::too_large, fmt::format("a request's head is at most {} KiB here", kMostHeadBytes >> 10));
  }
  if (parser.error) return fail(*parser.error);
  return parser.got;
}

bool HttpRequestReader::has_head() const { return parser_->has_head; }
const HttpRequest& HttpRequestReader::request() const { return parser_->request; }
std::size_t HttpRequestReader::most_body_bytes() const { return parser_->most_body_bytes; }

HttpRequest HttpRequestReader::take() {
  HttpRequest request = std::move(parser_->request);
  *parser_ = Parser();
  http_parser_init(&parser_->state, HTTP_REQUEST);
  parser_->state.data = parser_.get();
  return request;
}

}  // namespace sluice::broker
