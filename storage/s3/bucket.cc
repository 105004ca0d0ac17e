#include "storage/s3/bucket.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/saved_text.h"
#include "protocol/base/words.h"

namespace sluice::storage::s3 {
namespace {

bool is_plain(unsigned char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
}

/// The errors don't quote the URL, because people put logins into URLs.
Result<Bucket> parse_bucket_url(std::string_view url) {
  constexpr std::string_view kScheme = "s3://";
  if (!same_word(url.substr(0, kScheme.size()), kScheme) || url.size() == kScheme.size())
    return fail(Errc::config, "archive.url names no bucket. Write s3://BUCKET or s3://BUCKET/PREFIX");
  url.remove_prefix(kScheme.size());
  Bucket bucket;
  while (!url.empty()) {
    const std::string_view part = url.substr(0, url.find('/'));
    if (!is_plain_name(part) || part == "." || part == "..")
      return fail(Errc::config,
                  "archive.url must be s3://BUCKET[/PREFIX], with names of letters, digits, '-', '_' and '.'. "
                  "A server belongs in archive.endpoint, and a login in the file of archive.credentials");
    if (bucket.name.empty())
      bucket.name = part;
    else
      bucket.prefix.append(part).push_back('/');
    url.remove_prefix(std::min(part.size() + 1, url.size()));
  }
  return bucket;
}

Result<std::string> region_of(const S3Options& options) {
  std::string region = options.region, origin = "archive.region";
  for (const char* const name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    if (!region.empty()) break;
    region = variable_of(options, name);
    origin = name;
  }
  if (region.empty()) return "us-east-1";
  if (!is_plain_name(region))
    return fail(Errc::config, origin + " is not the name of a region. Write one such as eu-west-1");
  return region;
}

Result<web::Url> root_of(const Bucket& bucket, const std::string& endpoint) {
  if (endpoint.empty()) {
    const std::string host = aws_host("s3", bucket.region);
    // AWS's certificate covers only one label before its own name.
    if (bucket.name.find_first_of("._") == std::string::npos && bucket.name == lower_cased(bucket.name))
      return web::Url{true, bucket.name + "." + host, 443, ""};
    return web::Url{true, host, 443, "/" + bucket.name};
  }
  auto url = web::parse_url(endpoint);
  if (!url || url->target != "/")
    return fail(Errc::config,
                "archive.endpoint must be https://HOST[:PORT] or http://HOST[:PORT], without a login or a path. "
                "The bucket belongs in archive.url");
  url->target += bucket.name;
  return url;
}

}  // namespace

web::Url Bucket::object_url(std::string_view object) const {
  web::Url url = root;
  url.target +=
      "/" + prefix + web::percent_encoded(object, [](unsigned char c) { return !is_plain(c) && c != '~' && c != '/'; });
  return url;
}

/// A signature needs the parameters in order, and `/` encoded.
web::Url Bucket::listing_url(std::string_view folder, bool only_top, std::string_view token) const {
  web::Url url = root;
  url.target += url.target.empty() ? "/?" : "?";
  if (!token.empty()) url.target += "continuation-token=" + query_encoded(token) + "&";
  if (only_top) url.target += "delimiter=%2F&";
  url.target += "list-type=2";
  if (!prefix.empty() || !folder.empty()) url.target += "&prefix=" + query_encoded(prefix) + query_encoded(folder);
  return url;
}

Result<Bucket> bucket_of(const S3Options& options) {
  auto bucket = parse_bucket_url(options.url);
  if (!bucket) return bucket;
  const auto region = region_of(options);
  if (!region) return fail(region.error());
  bucket->region = *region;
  const auto root = root_of(*bucket, options.endpoint);
  if (!root) return fail(root.error());
  bucket->root = *root;
  return bucket;
}

std::string variable_of(const S3Options& options, const char* name) {
  const char* const value = options.variable(name);
  return std::string(trim_saved_text(value != nullptr ? value : ""));
}

std::string aws_host(std::string_view service, std::string_view region) {
  return fmt::format("{}.{}.amazonaws.com{}", service, region, region.starts_with("cn-") ? ".cn" : "");
}

std::string query_encoded(std::string_view text) {
  return web::percent_encoded(text, [](unsigned char c) { return !is_plain(c) && c != '~'; });
}

bool is_plain_name(std::string_view text) {
  return !text.empty() && text.size() <= 255 && std::ranges::all_of(text, is_plain);
}

}  // namespace sluice::storage::s3
