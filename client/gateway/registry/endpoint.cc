#include "client/gateway/registry/endpoint.h"

#include <algorithm>
#include <charconv>

#include "client/images/names.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

using Kind = Endpoint::Kind;

std::string_view take_last_part(std::string_view& path) {
  const std::string_view part = path.substr(path.rfind('/') + 1);
  path.remove_suffix(std::min(part.size() + 1, path.size()));
  return part;
}

std::optional<Endpoint> split_path(std::string_view path) {
  constexpr std::string_view kRoot = "/v2/";
  if (path == kRoot || path == "/v2") return Endpoint{Kind::root};
  if (!path.starts_with(kRoot)) return std::nullopt;
  path.remove_prefix(kRoot.size());
  if (path == "_token") return Endpoint{Kind::token};
  if (path == "_catalog") return Endpoint{Kind::catalog};
  const std::string_view last = take_last_part(path), word = take_last_part(path);
  const auto found = [&](Kind kind) { return Endpoint{kind, std::string(path), web::percent_decoded(last)}; };
  if (word == "tags" && last == "list") return found(Kind::tags);
  if (word == "referrers") return found(Kind::referrers);
  if (word == "manifests") return found(Kind::manifest);
  if (word == "blobs") return found(last == "uploads" ? Kind::uploads : Kind::blob);
  if (word == "uploads" && take_last_part(path) == "blobs") return found(last.empty() ? Kind::uploads : Kind::upload);
  return std::nullopt;
}

std::string_view methods_of(Kind kind) {
  switch (kind) {
    case Kind::manifest: return "GET, HEAD, PUT, DELETE";
    case Kind::uploads: return "POST";
    case Kind::upload: return "GET, HEAD, PATCH, PUT, DELETE";
    default: return "GET, HEAD";
  }
}

bool takes_method(Kind kind, std::string_view method) {
  for (std::string_view methods = methods_of(kind); !methods.empty();)
    if (web::take_item(methods) == method) return true;
  return false;
}

Result<void> check_names(const Endpoint& endpoint) {
  const auto& [kind, repository, reference] = endpoint;
  if (kind == Kind::root || kind == Kind::token || kind == Kind::catalog) return {};
  if (auto checked = images::check_repository(repository); !checked) return checked;
  const bool has_digest =
      kind == Kind::blob || kind == Kind::referrers || (kind == Kind::manifest && images::names_digest(reference));
  return has_digest ? images::check_digest(reference) : Result<void>();
}

}  // namespace

tl::expected<Endpoint, Failure> endpoint_of(std::string_view method, std::string_view path) {
  std::optional<Endpoint> endpoint = split_path(path);
  if (!endpoint)
    return tl::unexpected(Failure{
        kNoEndpoint,
        "This port serves a registry of images, and its API has no such path. /v2/_catalog lists the repositories."});
  if (!takes_method(endpoint->kind, method))
    return tl::unexpected(
        Failure{kWrongMethod,
                endpoint->kind == Kind::blob && method == "DELETE"
                    ? "The registry collects a blob when no manifest refers to it. Delete the manifests."
                    : std::string(refusals::kWrongMethod.detail),
                {{"Allow", methods_of(endpoint->kind)}}});
  if (const auto checked = check_names(*endpoint); !checked) return tl::unexpected(failure_of(checked.error()));
  return std::move(*endpoint);
}

std::optional<std::uint64_t> count_in(std::string_view text) {
  if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos) return std::nullopt;
  std::int64_t count = INT64_MAX;
  std::from_chars(text.begin(), text.end(), count);
  return count;
}

std::optional<ByteRange> download_range(std::string_view field, std::uint64_t size) {
  if (!same_word(web::take_item(field, '='), "bytes") || field.find(',') != std::string_view::npos || size == 0)
    return std::nullopt;
  if (field.find('-') == std::string_view::npos) return ByteRange();
  const std::string_view first_text = web::take_item(field, '-');
  if (first_text.empty()) {
    const std::uint64_t length = std::min(count_in(field).value_or(0), size);
    return ByteRange{size - length, length};
  }
  const auto first = count_in(first_text), last = field.empty() ? size : count_in(field);
  if (!first || !last || *first > *last || *first >= size) return ByteRange();
  return ByteRange{*first, std::min(*last + 1, size) - *first};
}

std::optional<ByteRange> upload_range(std::string_view field) {
  constexpr std::string_view kUnit = "bytes ";  // of HTTP's own form, `bytes FIRST-LAST/SIZE`
  if (field.starts_with(kUnit)) field = field.substr(0, field.find('/')).substr(kUnit.size());
  if (field == "0--1") return ByteRange();  // clients compute this for an empty blob
  const auto first = count_in(web::take_item(field, '-')), last = count_in(field);
  if (!first || !last || *first > *last + 1) return std::nullopt;
  return ByteRange{*first, *last + 1 - *first};
}

}  // namespace sluice::gateway::registry
