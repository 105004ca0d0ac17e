#include "protocol/transport/web/message_reader.h"

#include <fmt/format.h>
#include <llhttp.h>

#include <utility>

#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

namespace sluice::web {
namespace {

/// Turns `http://host/path` into `/path`. The URL's host replaces the field Host (RFC 9112, 3.2.2).
void take_absolute_url(Head& request) {
  const std::string_view url = request.target, scheme = url.substr(0, url.find("://"));
  if (scheme == url || (!same_word(scheme, "http") && !same_word(scheme, "https"))) return;
  const std::string_view rest = url.substr(scheme.size() + 3), host = rest.substr(0, rest.find_first_of("/?")),
                         path = rest.substr(host.size());
  if (host.empty() || host.find('@') != std::string_view::npos) return;
  Fields fields{{"Host", host}};
  for (const Field field : request.fields)
    if (!same_word(field.name, "host")) fields.add_checked(field);
  request.fields = std::move(fields);
  request.target = fmt::format("{}{}", path.starts_with('/') ? "" : "/", path);
}

Result<void> check_transfer_coding(const Head& head, bool is_read_in_chunks) {
  std::size_t fields = 0, codings = 0;
  for (Field field : head.fields) {
    if (!same_word(field.name, "transfer-encoding")) continue;
    ++fields;
    while (!field.value.empty()) {
      const std::string_view coding = take_item(field.value);
      if (coding.empty()) continue;
      if (!same_word(coding, "chunked"))
        return fail(Errc::unsupported, "the only Transfer-Encoding here is chunked; send the body without another one");
      ++codings;
    }
  }
  if (fields == 0 || (fields == 1 && codings == 1 && is_read_in_chunks && head.version == Version::http11)) return {};
  return fail(Errc::malformed, "Transfer-Encoding must name chunked once, and needs HTTP/1.1");
}

}  // namespace

struct MessageReader::Parser {
  /// The progress within one message.
  struct Progress {
    bool bodiless = false;
    bool has_begun = false, has_method = false, has_first_line = false, has_head = false, is_complete = false;
    char last = '\n';  ///< of the bytes outside the body's data
    std::size_t lines = 0;
    std::size_t framing_bytes = 0;  ///< of the head, or since the last data
    // Only an answer in chunks has these.
    bool has_chunks = false, is_after_size = false;
    std::uint64_t until_size_line = 0;  ///< bytes
  };

  explicit Parser(Options given) : options(given) {}

  int refuse(Errc code, std::string message) {
    if (!error) error = Error{code, std::move(message)};
    return -1;
  }

  /// Returns the end of the bytes that llhttp has used.
  const char* execute(std::string_view bytes) {
    if (error || bytes.empty()) return bytes.begin();
    const llhttp_errno code = llhttp_execute(&state, bytes.data(), bytes.size());
    if (code == HPE_OK) return bytes.end();
    if (code == HPE_PAUSED) return llhttp_get_error_pos(&state);
    if (code == HPE_INVALID_METHOD)
      refuse(Errc::malformed, "this is not HTTP, and nothing else is served here");
    else
      refuse(code == HPE_INVALID_VERSION ? Errc::unsupported : Errc::malformed, llhttp_get_error_reason(&state));
    return bytes.begin();
  }

  /// Some servers pad the size of a chunk with spaces, which llhttp refuses. So it gets only the size of such a line.
  const char* execute_chunks(std::string_view bytes) {
    while (!bytes.empty() && !error && !now.is_complete) {
      std::size_t size = std::min<std::uint64_t>(now.until_size_line, bytes.size());
      now.until_size_line -= size;
      if (size == 0) {
        size = bytes[0] == '\n' ? 1 : bytes.find_first_of(" \t;\n");
        now.is_after_size = (now.is_after_size || size == 0) && bytes[0] != '\r';
      }
      if (now.is_after_size)
        bytes.remove_prefix(std::min(bytes.find('\r'), bytes.size()));
      else
        bytes = {execute(bytes.substr(0, size)), bytes.end()};
    }
    return bytes.begin();
  }
  int begin_chunk() {
    const std::uint64_t size = state.content_length;
    now.until_size_line = size == 0 || size > UINT64_MAX - 2 ? UINT64_MAX : size + 2;
    return 0;
  }

  /// `part` is a line of the head, or a part of one. The first line does not wait for its end, so junk is refused at once.
  void take_part(std::string_view part) {
    const bool ends = part.ends_with('\n'),
               is_bare = ends && (part.size() > 1 ? part[part.size() - 2] : now.last) != '\r';
    if (now.last == '\n' && (part[0] == ' ' || part[0] == '\t' || part[0] == ':'))
      refuse(Errc::malformed, "a line of the head begins with a space or a colon");
    const std::size_t behind_return = now.last == '\r' ? 0 : std::min(part.find('\r'), part.size()) + 1;
    if ((is_bare && !options.bare_line_feeds) || (behind_return < part.size() && part[behind_return] != '\n'))
      refuse(Errc::malformed, "a line does not end with CRLF");
    now.last = part.back();
    if (is_bare || !line.empty() || (!ends && now.has_first_line))
      part = line.append(part.substr(0, part.size() - (is_bare ? 1 : 0))).append(is_bare ? "\r\n" : "");
    if (!now.has_first_line)
      take_first_line(part);
    else if (ends && !repeats_framing(part))
      execute(part);
    if (!ends || error) return;
    if (options.answers && ++now.lines > kMostFields) refuse(Errc::too_large, "an answer's head has too many lines");
    now.has_first_line = now.has_begun;
    if (!name.empty()) end_field();
    line.clear();
  }

  void take_first_line(std::string_view part) {
    if (options.any_method && !now.has_method) take_method(part);
    // llhttp refuses UTF-8 in a target, which curl sends as people type it.
    std::ranges::any_of(part, is_beyond_ascii) ? execute(percent_encoded(part, is_beyond_ascii)) : execute(part);
  }

  /// llhttp has a fixed list of methods. So it gets a stand-in, and a service can have methods such as QUERY.
  void take_method(std::string_view& part) {
    const std::string_view letters(part.begin(), std::ranges::find_if_not(part, [](char c) {
                                     return (c >= 'A' && c <= 'Z') || c == '-' || c == '_';
                                   }));
    head.method += letters;
    if (!now.has_begun && !letters.empty()) execute("GET");
    part.remove_prefix(letters.size());
    now.has_method = !head.method.empty() && !part.empty();
  }

  /// Both a server and its framework may write such a field. Equal values have one meaning.
  bool repeats_framing(std::string_view text) const {
    if (!options.answers) return false;
    const std::string_view given = take_item(text, ':');
    return (same_word(given, "content-length") || same_word(given, "transfer-encoding")) &&
           head.fields.get(given) == take_item(text, '\r');
  }

  int begin_message() {
    now.has_begun = true;
    return 0;
  }
  int take_target(std::string_view part) {
    head.target += part;
    return 0;
  }
  int take_name(std::string_view whole) {
    name = whole;
    return 0;
  }
  int take_value(std::string_view whole) {
    value = whole;
    return 0;
  }
  void end_field() {
    if (is_token(name))
      head.fields.add_checked({name, trimmed(value)});
    else
      refuse(Errc::malformed, "the name of a header field has a space");
    name = value = {};
  }

  int end_head() {
    state.upgrade = 0;  // Java's client asks for HTTP/2 with every request, and llhttp would read nothing behind that
    if (state.http_major != 1 || state.http_minor > 1)
      return refuse(Errc::unsupported, "HTTP 1.0 and 1.1 are spoken here");
    head.version = state.http_minor == 0 ? Version::http10 : Version::http11;
    if (options.answers) {
      head.status = state.status_code;
      if (head.status < 100) return refuse(Errc::malformed, "the status must have three digits");
      if (now.bodiless || !allows_body(head.status)) state.flags |= F_SKIPBODY;
    } else {
      if (head.method.empty()) head.method = llhttp_method_name(static_cast<llhttp_method>(state.method));
      if (!head.target.starts_with('/')) take_absolute_url(head);
      if (!head.target.starts_with('/')) return refuse(Errc::malformed, "the target is not the path of a resource");
    }
    now.has_head = true;
    now.framing_bytes = 0;
    const bool is_chunked = (state.flags & F_CHUNKED) != 0, has_length = (state.flags & F_CONTENT_LENGTH) != 0;
    if (const auto coded = check_transfer_coding(head, is_chunked); !coded)
      return refuse(coded.error().code, coded.error().message);
    now.has_chunks = is_chunked && options.answers;
    head.length = is_chunked || (options.answers && !has_length) ? Length() : state.content_length;
    head.keep_alive = llhttp_should_keep_alive(&state) != 0;
    return 0;
  }

  /// Checks the bytes between the data of chunks, up to `end`.
  void check_framing(const char* end) {
    for (; unchecked < end; ++unchecked, ++now.framing_bytes)
      if ((std::exchange(now.last, *unchecked) == '\r') != (*unchecked == '\n'))
        refuse(Errc::malformed, "a line or a chunk does not end with CRLF");
    if (now.framing_bytes > options.most_head_bytes) refuse(Errc::malformed, "the lines around a chunk are too long");
  }
  int take_body(std::string_view part) {
    check_framing(part.begin());
    unchecked = part.end();
    if (part.empty()) return 0;
    now.framing_bytes = 0;
    if (!data.empty() && joined.empty()) joined = data;
    data = joined.empty() ? part : joined.append(part);
    return 0;
  }
  int end_message() {
    now.is_complete = true;
    return HPE_PAUSED;
  }

  template <int (Parser::*Take)(std::string_view)>
  static int on_data(llhttp_t* state, const char* data, std::size_t size) {
    return (static_cast<Parser*>(state->data)->*Take)({data, size});
  }
  template <int (Parser::*Step)()>
  static int on_step(llhttp_t* state) {
    return (static_cast<Parser*>(state->data)->*Step)();
  }
  static constexpr llhttp_settings_t callbacks() {
    llhttp_settings_t settings{};
    settings.on_message_begin = on_step<&Parser::begin_message>;
    settings.on_url = on_data<&Parser::take_target>;
    settings.on_header_field = on_data<&Parser::take_name>;
    settings.on_header_value = on_data<&Parser::take_value>;
    settings.on_headers_complete = on_step<&Parser::end_head>;
    settings.on_chunk_header = on_step<&Parser::begin_chunk>;
    settings.on_body = on_data<&Parser::take_body>;
    settings.on_message_complete = on_step<&Parser::end_message>;
    return settings;
  }

  const Options options;
  llhttp_t state{};
  Progress now;
  Head head;
  std::optional<Error> error;
  std::string line;              ///< the present line of the head, if it comes in parts
  std::string_view name, value;  ///< within that line
  // These belong to one read_body().
  const char* unchecked = nullptr;
  std::string_view data;
  std::string joined;  ///< holds `data` if that comes from several chunks
};

MessageReader::MessageReader(Options options) : parser_(std::make_unique<Parser>(options)) { restart(); }
MessageReader::~MessageReader() = default;

Result<void> MessageReader::read_head(std::string_view& bytes) {
  Parser& parser = *parser_;
  const std::size_t most = parser.options.most_head_bytes;
  while (!bytes.empty() && !parser.now.has_head && !parser.error) {
    const std::string_view room = bytes.substr(0, most - parser.now.framing_bytes),
                           line = room.substr(0, std::min(room.find('\n'), room.size()) + 1);
    bytes.remove_prefix(line.size());
    parser.now.framing_bytes += line.size();
    parser.take_part(line);
    if (parser.now.framing_bytes == most)
      parser.refuse(Errc::too_large, fmt::format("{} head is at most {} KiB here",
                                                 parser.options.answers ? "an answer's" : "a request's", most >> 10));
  }
  if (parser.error) return fail(*parser.error);
  return {};
}

Result<std::string_view> MessageReader::read_body(std::string_view& bytes) {
  Parser& parser = *parser_;
  parser.data = {};
  parser.joined.clear();
  if (!parser.now.is_complete) {
    parser.unchecked = bytes.begin();
    bytes = {parser.now.has_chunks ? parser.execute_chunks(bytes) : parser.execute(bytes), bytes.end()};
    parser.check_framing(bytes.begin());
  }
  if (parser.error) return fail(*parser.error);
  return parser.data;
}

bool MessageReader::read_end() {
  if (has_head() && !is_complete() && !parser_->error) llhttp_finish(&parser_->state);
  return is_complete();
}

void MessageReader::restart(bool bodiless) {
  static constexpr llhttp_settings_t kCallbacks = Parser::callbacks();
  constexpr std::size_t kMostKeptBytes = 4U << 10;
  Parser& parser = *parser_;
  if (parser.head.fields.lines().size() + parser.head.target.size() + parser.joined.capacity() > kMostKeptBytes) {
    const auto freed = std::tuple(std::move(parser.head), std::move(parser.line), std::move(parser.joined));
  }
  parser.head.method.clear();
  parser.head.target.clear();
  parser.head.fields.clear();
  parser.line.clear();
  parser.name = parser.value = {};
  parser.now = {.bodiless = bodiless};
  llhttp_init(&parser.state, parser.options.answers ? HTTP_RESPONSE : HTTP_REQUEST, &kCallbacks);
  parser.state.data = &parser;
}

bool MessageReader::has_begun() const { return parser_->now.has_begun; }
bool MessageReader::has_head() const { return parser_->now.has_head; }
bool MessageReader::is_complete() const { return parser_->now.is_complete && !parser_->error; }
const Head& MessageReader::head() const { return parser_->head; }

}  // namespace sluice::web
