// Fuzzes the parsers of storage/s3. Their results go into headers, URLs and messages, so these must be printable.
// Input: one text, which each parser gets.
#include <cstdint>

#include "protocol/base/check.h"
#include "storage/s3/answers.h"
#include "storage/s3/refusals.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace s3 = sluice::storage::s3;
  const std::string text(sluice::as_text(std::as_bytes(std::span(data, size))));
  const s3::Bucket any;
  if (const auto page = s3::parse_listing(text))
    CHECK(s3::fits_header(any.listing_url("", false, page->next_token).target));
  CHECK(
      s3::fits_header(s3::explain_refusal({.status = 400, .body = text, .bucket_region = text}, any, "", "").message));
  for (const auto& found : {s3::parse_sts_credentials(text), s3::parse_json_credentials(text)})
    CHECK(!found || (found->are_usable() && found->expiration));
  const auto saved = s3::parse_credentials_file(text, "");
  CHECK(saved ? saved->are_usable() : s3::fits_header(saved.error().message));
  if (const auto range = s3::parse_content_range(text)) CHECK(range->first < range->object_bytes);
  if (const auto bucket = s3::bucket_of({.url = text, .region = "r"}))
    CHECK(s3::fits_header(bucket->object_url(text).target));
  return 0;
}
