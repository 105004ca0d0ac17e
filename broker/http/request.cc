#include "broker/http/request.h"

#include <fmt/format.h>

#include "protocol/base/words.h"

namespace sluice::broker {

std::optional<std::string_view> HttpRequest::header(std::string_view name) const {
  for (const auto& [field, value] : headers)
    if (same_word(field, name)) return std::string_view(value).substr(0, value.find_last_not_of(" \t") + 1);
  return std::nullopt;
}

std::vector<std::string> HttpRequest::parameters(std::string_view name) const { return web::query_values(query, name); }

std::optional<std::string> HttpRequest::parameter(std::string_view name) const {
  std::vector<std::string> values = parameters(name);
  return values.empty() ? std::nullopt : std::optional(std::move(values.front()));
}

namespace {

auto refuse_large_body() {
  return fail(Errc::too_large, fmt::format("a body is at most {} bytes here", HttpRequestReader::kMostBodyBytes));
}

}  // namespace

Result<HttpRequestReader::Got> HttpRequestReader::feed(std::string_view& bytes) {
  if (!has_head()) return feed_head(bytes);
  const auto data = reader_.read_body(bytes);
  if (!data) return fail(data.error());
  if (data->size() > kMostBodyBytes - request_.body.size()) return refuse_large_body();
  request_.body += *data;
  return reader_.is_complete() ? Got::request : Got::part;
}

Result<HttpRequestReader::Got> HttpRequestReader::feed_head(std::string_view& bytes) {
  if (const auto read = reader_.read_head(bytes); !read) return fail(read.error());
  if (!has_head()) return Got::part;
  const web::Head& head = reader_.head();
  request_ = {.method = head.method,
              .path = std::string(head.path()),
              .query = std::string(head.query()),
              .minor_version = head.version == web::Version::http10 ? 0 : 1,
              .keep_alive = head.keep_alive};
  for (const auto [name, value] : head.fields) request_.headers.emplace_back(name, value);
  if (most_body_bytes() > kMostBodyBytes) return refuse_large_body();
  return reader_.is_complete() ? Got::request : Got::head;
}

HttpRequest HttpRequestReader::take() {
  reader_.restart();
  return std::exchange(request_, {});
}

}  // namespace sluice::broker
