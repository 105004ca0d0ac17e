#include "storage/s3/s3_store.h"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>

#include "protocol/base/base64.h"
#include "protocol/base/plain_text.h"
#include "storage/s3/answers.h"
#include "storage/s3/credential_cache.h"
#include "storage/s3/http_client.h"
#include "storage/s3/refusals.h"

namespace sluice::storage {
namespace s3 {
namespace {

constexpr long kRangeNotSatisfiable = 416;
/// No object is this large, and servers read positions as signed numbers.
constexpr std::uint64_t kLastPosition = std::uint64_t{1} << 62;
/// A page may be empty, so the number of objects alone does not bound a listing.
constexpr std::size_t kMostPages = max_listed_objects / 100;
constexpr std::size_t kMostListedNameBytes = max_listed_objects * 128;

/// Servers compute MD5 anyway for the ETag, while some accept a wrong SHA-256. The signature covers this header.
Result<std::string> digest_header(ByteSpan content) {
  std::array<unsigned char, 16> digest{};
  if (EVP_Q_digest(nullptr, "MD5", "-fips", content.data(), content.size(), digest.data(), nullptr) != 1)
    return fail(Errc::config, "OpenSSL has no MD5 for the checksum of an upload. Activate its default provider");
  return "content-md5: " + to_base64(as_text(std::as_bytes(std::span(digest))));
}

class S3Store final : public ObjectStore {
 public:
  S3Store(S3Options options, Bucket bucket, std::unique_ptr<HttpClient> http, CredentialSource source)
      : bucket_(std::move(bucket)),
        host_setting_(options.endpoint.empty() ? "archive.region" : "archive.endpoint"),
        http_(std::move(http)),
        credentials_(std::move(source), std::move(options.wall)) {}

  Result<void> put(const std::string& name, ByteSpan content) override {
    const auto digest = digest_header(content);
    if (!digest) return failed("writing", name, digest.error());
    const auto answer = send("s3:PutObject", {.method = "PUT",
                                              .url = bucket_.object_url(name),
                                              .headers = {*digest, "content-type: application/octet-stream"},
                                              .body = content});
    if (!answer) return failed("writing", name, answer.error());
    // Another web server at that port may say 200 to everything.
    if (answer->etag.empty()) return failed("writing", name, unlike_s3("has confirmed the upload without an ETag"));
    return {};
  }

  Result<std::size_t> get(const std::string& name, std::uint64_t position, MutableByteSpan into) override {
    std::array<std::byte, 1> spare{};  // HTTP has no empty range
    const auto answer = send("s3:GetObject", {.url = bucket_.object_url(name),
                                              .into = into.empty() ? MutableByteSpan(spare) : into,
                                              .position = std::min(position, kLastPosition)});
    if (!answer) return failed("reading", name, answer.error());
    return std::min(answer->filled_bytes, into.size());
  }

  Result<std::vector<ListedObject>> list(const std::string& folder) override {
    auto all = list_pages(folder, false);
    if (!all) return failed("listing", folder, all.error());
    return all;
  }

  Result<std::vector<std::string>> folders() override {
    auto all = list_pages("", true);
    if (!all) return failed("listing", "", all.error());
    std::vector<std::string> names;
    for (ListedObject& folder : *all) names.push_back(std::move(folder.name));
    return names;
  }

  Result<void> remove(const std::string& name) override {
    const auto answer = send("s3:DeleteObject", {.method = "DELETE", .url = bucket_.object_url(name)});
    if (!answer && answer.error().code != Errc::not_found) return failed("deleting", name, answer.error());
    return {};
  }

  void close() override { http_->close(); }

 private:
  /// Signs and sends a request, and turns a refusal into an error.
  Result<HttpAnswer> send(std::string_view action, HttpRequest request) {
    constexpr int kMostRenewals = 2;
    request.setting = host_setting_;
    request.region = bucket_.region;
    Result<HttpAnswer> answer;
    for (int renewals = 0; renewals <= kMostRenewals; ++renewals) {
      const auto signer = credentials_.current();
      if (!signer) return fail(signer.error());
      if (*signer == request.signer) break;
      request.signer = *signer;
      answer = http_->send(request);
      if (!answer || !blames_credentials(*answer)) break;
      credentials_.reject(*signer);
    }
    if (!answer || answer->is_success() || (answer->status == kRangeNotSatisfiable && !request.into.empty()))
      return answer;
    return fail(explain_refusal(*answer, bucket_, action, credentials_.source_name()));
  }

  /// With `only_top`, it returns the subfolders in place of the objects.
  Result<std::vector<ListedObject>> list_pages(const std::string& folder, bool only_top) {
    std::vector<ListedObject> all;
    std::size_t name_bytes = 0;
    const auto add = [&, start = bucket_.prefix + folder](std::string_view key, std::uint64_t size_bytes) {
      // Consoles show a folder as an empty object whose key ends with `/`.
      if (!key.starts_with(start) || key.empty() || key.ends_with('/')) return;
      all.push_back({std::string(key.substr(bucket_.prefix.size())), size_bytes});
      name_bytes += all.back().name.size();
    };
    std::string token;
    for (std::size_t pages = 0; pages == 0 || !token.empty(); ++pages) {
      const auto answer = send("s3:ListBucket", {.url = bucket_.listing_url(folder, only_top, token)});
      if (!answer) return fail(answer.error());
      const auto page = parse_listing(answer->body);
      if (!page || (!token.empty() && page->next_token == token)) return fail(unlike_s3("has sent no valid listing"));
      if (only_top)
        for (const std::string_view key : page->folders) add(key.substr(0, key.rfind('/')), 0);
      else
        for (const ListedObject& object : page->objects) add(object.name, object.size_bytes);
      if (all.size() > max_listed_objects || name_bytes > kMostListedNameBytes || pages == kMostPages)
        return fail(Errc::limit_reached,
                    "the folder has too many objects. Give archive.url a prefix that nothing else uses");
      token = page->next_token;
    }
    // S3 sorts folders with their `/`, and some servers repeat one on the next page.
    std::ranges::sort(all, {}, &ListedObject::name);
    all.erase(std::ranges::unique(all, {}, &ListedObject::name).begin(), all.end());
    return all;
  }

  Error unlike_s3(std::string_view what) const {
    return {Errc::config, fmt::format("{} {}. Check that archive.endpoint names the port of an S3 API",
                                      bucket_.root.authority(), what)};
  }
  tl::unexpected<Error> failed(std::string_view doing, std::string_view name, const Error& error) const {
    return fail(fmt::format("{} s3://{}/{}{}", doing, bucket_.name, bucket_.prefix, visible(name)), error);
  }

  const Bucket bucket_;
  const std::string host_setting_;
  const std::unique_ptr<HttpClient> http_;
  CredentialCache credentials_;
};

}  // namespace
}  // namespace s3

Result<std::unique_ptr<ObjectStore>> open_s3_store(S3Options options) {
  auto bucket = s3::bucket_of(options);
  if (!bucket) return fail(bucket.error());
  auto http = s3::HttpClient::make(options);
  if (!http) return fail(http.error());
  auto source = s3::choose_credential_source(options, bucket->region, **http);
  if (!source) return fail(source.error());
  return std::make_unique<s3::S3Store>(std::move(options), std::move(*bucket), std::move(*http), std::move(*source));
}

}  // namespace sluice::storage
