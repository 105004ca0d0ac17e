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

namespace {

/// Checks the bytes around a body's data, because http-parser skips the ends of chunks unseen. A proxy could frame
/// such a request in another way. Only a head may have lines that end with a bare LF (RFC 9112, 2.2 and 7.1).
class LineEnds {
 public:
  bool take(std::string_view framing, bool behind_head) {
    for (const char c : framing) {
      if (due_ != 0 ? c != due_ : c == '\n' && in_chunks_) return false;
      due_ = c == '\r' ? '\n' : '\0';
      in_chunks_ = behind_head;  // the parser pauses before the last byte of a head
    }
    return true;
  }
  void take_data() { due_ = '\r'; }

 private:
  char due_ = 0;
  bool in_chunks_ = false;
};

/// Turns `http://host/path` into `/path`. The URL's host replaces the field Host (RFC 9112, 3.2.2).
void take_absolute_url(HttpRequest& request) {
  const std::string_view url = request.path, scheme = url.substr(0, url.find("://"));
  if (scheme == url || (!same_word(scheme, "http") && !same_word(scheme, "https"))) return;
  const std::string_view rest = url.substr(scheme.size() + 3), host = rest.substr(0, rest.find_first_of("/?")),
                         path = rest.substr(host.size());
  if (host.empty() || host.find('@') != std::string_view::npos) return;
  std::erase_if(request.headers, [](const auto& field) { return same_word(field.first, "Host"); });
  request.headers.emplace_back("Host", host);
  request.path = fmt::format("{}{}", path.starts_with('/') ? "" : "/", path);
}

Result<void> check_transfer_coding(const HttpRequest& request, bool is_read_in_chunks) {
  std::size_t fields = 0, codings = 0;
  for (const auto& [name, value] : request.headers) {
    if (!same_word(name, "Transfer-Encoding")) continue;
    ++fields;
    for (std::string_view rest = value; !rest.empty();) {
      const std::string_view coding = rest.substr(0, rest.find_first_of(", \t"));
      rest.remove_prefix(std::min(coding.size() + 1, rest.size()));
      if (coding.empty()) continue;
      if (!same_word(coding, "chunked"))
        return fail(Errc::unsupported, "the only Transfer-Encoding here is chunked; send the body without another one");
      ++codings;
    }
  }
  if (fields == 0 || (fields == 1 && codings == 1 && is_read_in_chunks && request.minor_version == 1)) return {};
  return fail(Errc::malformed, "Transfer-Encoding must name chunked once, and needs HTTP/1.1");
}

}  // namespace

struct HttpRequestReader::Parser {
  http_parser state{};
  HttpRequest request;
  std::size_t head_bytes = 0, most_body_bytes = 0;
  bool in_value = true;  ///< the last callback of the head had a part of a field's value
  bool has_head = false;
  Got got = Got::part;
  std::optional<Error> error;
  LineEnds line_ends;
  const char* unchecked = nullptr;  ///< the first byte of this feed that `line_ends` has not seen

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

  int check_framing(const char* end) {
    if (line_ends.take({unchecked, end}, has_head && got != Got::head)) return 0;
    return refuse(Errc::malformed, "a line or a chunk does not end with CRLF");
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
    const char* const begin = part.data();
    if (check_framing(begin) != 0) return -1;
    line_ends.take_data();
    unchecked = begin + part.size();
    if (part.size() > kMostBodyBytes - request.body.size()) return refuse_body();
    request.body += part;
    return 0;
  }
  int end_head() {
    // Java's client asks for HTTP/2 with every request. The parser would read nothing behind such a request.
    state.upgrade = 0;
    if (state.http_major != 1 || state.http_minor > 1)
      return refuse(Errc::unsupported, "HTTP 1.0 and 1.1 are spoken here");
    if (!request.path.starts_with('/')) take_absolute_url(request);
    if (!request.path.starts_with('/')) return refuse(Errc::malformed, "the target is not the path of a resource");
    has_head = true;
    request.method = http_method_str(static_cast<http_method>(state.method));
    request.minor_version = state.http_minor;
    request.keep_alive = http_should_keep_alive(&state) != 0;
    if (const std::size_t question = request.path.find('?'); question != std::string::npos) {
      request.query = request.path.substr(question + 1);
      request.path.resize(question);
    }
    if (const auto coded = check_transfer_coding(request, (state.flags & F_CHUNKED) != 0); !coded)
      return refuse(coded.error().code, coded.error().message);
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
  parser.unchecked = offered.data();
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
  if (!parser.error) parser.check_framing(offered.data() + used);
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
