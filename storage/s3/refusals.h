// Decides what an error of S3 means, and tells the operator what to do about it. Pure.
// The codes are those of https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html.
#pragma once

#include "storage/s3/bucket.h"
#include "storage/s3/http_message.h"

namespace sluice::storage::s3 {

bool is_worth_repeating(const HttpAnswer& answer);
/// Whether new credentials may cure the refusal.
bool blames_credentials(const HttpAnswer& answer);
/// `403 AccessDenied`
std::string status_text(const HttpAnswer& answer);
/// `action` is the right in a policy, such as s3:PutObject. `source` names the origin of the credentials.
Error explain_refusal(const HttpAnswer& answer, const Bucket& bucket, std::string_view action, std::string_view source);

}  // namespace sluice::storage::s3
