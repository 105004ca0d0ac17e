#include "storage/s3/refusals.h"

#include <fmt/format.h>

#include "storage/s3/answers.h"

namespace sluice::storage::s3 {
namespace {

bool says_expired(std::string_view code) { return code == "ExpiredToken" || code == "TokenRefreshRequired"; }

/// MinIO also says this of credentials that have expired.
bool says_unknown_key(std::string_view code) {
  return code == "InvalidAccessKeyId" || code == "InvalidToken" || code == "InvalidTokenId";
}

/// Garage uses the second code for a digest that does not match.
bool says_damaged(std::string_view code) {
  return code == "BadDigest" || code == "InvalidDigest" || code == "IncompleteBody";
}

}  // namespace

bool is_worth_repeating(const HttpAnswer& answer) {
  if (answer.is_success()) return false;
  const std::string code = parse_refusal(answer.body).code;
  return answer.is_transient() || says_damaged(code) || code == "SlowDown" || code == "RequestTimeout" ||
         code == "OperationAborted" || code == "Throttling" || code == "IDPCommunicationError";
}

bool blames_credentials(const HttpAnswer& answer) {
  if (answer.is_success()) return false;
  const std::string code = parse_refusal(answer.body).code;
  return says_expired(code) || says_unknown_key(code);
}

std::string status_text(const HttpAnswer& answer) {
  const std::string code = parse_refusal(answer.body).code;
  return fmt::format("{} {}", answer.status, code.empty() ? "without a code" : code);
}

Error explain_refusal(const HttpAnswer& answer, const Bucket& bucket, std::string_view action,
                      std::string_view source) {
  const Refusal refusal = parse_refusal(answer.body);
  const std::string& code = refusal.code;
  const auto error = [&](Errc errc, std::string_view what, std::string_view cure) {
    return Error{errc, fmt::format("{} {} ({}){}{}", bucket.root.authority(), what, status_text(answer),
                                   cure.empty() ? "" : ". ", cure)};
  };
  if (code == "NoSuchKey" && answer.status == 404) return error(Errc::not_found, "has no such object", "");
  if (code == "NoSuchBucket" || code == "InvalidBucketName")
    return error(Errc::config, "has no bucket " + bucket.name, "Create it, or correct archive.url");
  if (says_damaged(code))
    return error(Errc::io_error, "has received a damaged upload", "Check the network and any proxy");
  if (is_worth_repeating(answer))
    return error(answer.status == 503 || answer.status == 429 ? Errc::busy : Errc::io_error, "is overloaded or failing",
                 "Check the server if this lasts");
  if (answer.status == 507 || code.ends_with("QuotaExceeded"))
    return error(Errc::no_space, "has no room", "Add space, or raise the bucket's quota");
  if (code == "RequestTimeTooSkewed")
    return error(Errc::config, "has another time than this machine", "Correct the clocks, for example with NTP");
  if (says_expired(code))
    return error(Errc::config, fmt::format("says that the credentials of {} have expired", source), "Renew them");
  if (says_unknown_key(code) || code == "SignatureDoesNotMatch")
    return error(Errc::config, fmt::format("does not accept the credentials of {}", source),
                 "Check the key's id, its secret and any session token");
  // Garage gives a wrong key the same code as a missing right.
  if (code == "AccessDenied")
    return error(Errc::config, fmt::format("denies {} to the credentials of {}", action, source),
                 fmt::format("Check them, and allow {}{} in their policy", action,
                             action == "s3:GetObject" ? " and s3:ListBucket" : ""));
  const std::string& region = is_plain_name(answer.bucket_region) ? answer.bucket_region : refusal.region;
  if (!region.empty() && region != bucket.region)
    return error(Errc::config, fmt::format("has the bucket in another region than {}", bucket.region),
                 "Set archive.region to " + region);
  if (answer.status / 100 == 3 || code == "AuthorizationHeaderMalformed" ||
      code == "IllegalLocationConstraintException")
    return error(Errc::config, fmt::format("does not serve the bucket in the region {}", bucket.region),
                 "Check archive.region and archive.endpoint");
  if (code.empty())
    return error(Errc::config, "does not answer like S3",
                 "Check the scheme and the port of archive.endpoint, and any proxy");
  return error(Errc::config, fmt::format("refuses {}", action),
               "Look that code up, and check archive.endpoint, the bucket's settings and this machine's clock");
}

}  // namespace sluice::storage::s3
