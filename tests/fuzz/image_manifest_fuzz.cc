// Fuzzes manifests, the names of images, and the rows of a bucket's index.
#include <cstdint>

#include "client/images/manifest.h"
#include "client/images/names.h"
#include "protocol/base/check.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/image_rows.h"
#include "protocol/platform/object_row.h"

namespace {

using namespace sluice::images;

/// No text of a manifest may change the references in its row.
void check_manifest(std::string_view text) {
  const auto manifest = parse_manifest(text, "");
  if (!manifest) {
    CHECK(sluice::is_printable(manifest.error().message));
    return;
  }
  const auto row = decode_manifest_row(encode(ManifestRow{
      manifest->media_type, manifest->artifact_type, manifest->subject, 1, 1, manifest->blobs, manifest->children}));
  CHECK(row && row->blobs == manifest->blobs && row->children == manifest->children);
  CHECK(row->subject == manifest->subject && row->artifact_type == manifest->artifact_type);
}

void check_name(std::string_view text) {
  const auto name = parse_image_name(text);
  if (!name) return;
  const std::string key = (names_digest(name->reference) ? manifest_key : tag_key)(name->repository, name->reference);
  CHECK(split_key(key).repository == name->repository && split_key(key).name == name->reference);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check_manifest(text);
  check_name(text);
  if (const auto row = decode_manifest_row(text)) CHECK(decode_manifest_row(encode(*row)));
  if (const auto row = decode_tag_row(text)) CHECK(decode_tag_row(encode(*row))->digest == row->digest);
  if (const auto row = sluice::decode_object_row(text))
    CHECK(sluice::decode_object_row(encode_object_row(*row)) == row);
  return 0;
}
