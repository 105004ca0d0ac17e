// Fuzzes the paths and ranges of the registry of images. Each input is tried as all of them.
#include <fmt/format.h>

#include <cstdint>

#include "client/gateway/registry/endpoint.h"
#include "protocol/base/check.h"
#include "protocol/base/utf8.h"
#include "protocol/platform/image_rows.h"

namespace {

using namespace sluice::gateway::registry;
using Kind = Endpoint::Kind;

/// The rights are checked for the repository. So it must be the one in the path, and no reference may lead to another's rows.
void check_repository_of(const Endpoint& endpoint, std::string_view path) {
  const std::string& name = endpoint.repository;
  CHECK(name.empty() ==
        (endpoint.kind == Kind::root || endpoint.kind == Kind::token || endpoint.kind == Kind::catalog));
  if (name.empty()) return;
  CHECK(path.starts_with(fmt::format("/v2/{}/", name)));
  CHECK(name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-/") == std::string::npos);
  for (const char* detour : {"//", "/.", "./"}) CHECK(fmt::format("/{}/", name).find(detour) == std::string::npos);
  if (endpoint.kind == Kind::blob) {
    const std::string key = sluice::images::link_key(name, endpoint.reference);
    CHECK(sluice::images::split_key(key).repository == name &&
          sluice::images::split_key(key).name == endpoint.reference);
  }
  const auto location = endpoint_of("PATCH", fmt::format("/v2/{}/blobs/uploads/17", name));
  CHECK(location && location->repository == name && location->reference == "17");
}

void check_path(std::string_view path) {
  std::optional<Endpoint> first;
  for (const std::string_view method : {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"}) {
    const auto endpoint = endpoint_of(method, path);
    if (!endpoint) {
      CHECK(endpoint.error().kind.status / 100 == 4 && sluice::is_printable(endpoint.error().message));
      continue;
    }
    if (!first) first = *endpoint;
    CHECK(endpoint->kind == first->kind && endpoint->repository == first->repository);
    CHECK(method == "GET" || method == "HEAD" || endpoint->kind == Kind::manifest || endpoint->kind == Kind::uploads ||
          endpoint->kind == Kind::upload);
  }
  if (first) check_repository_of(*first, path);
}

void check_ranges(std::string_view field) {
  for (const std::uint64_t size : {0ULL, 1ULL, 1'000ULL, 1ULL << 36}) {
    const auto part = download_range(field, size);
    if (!part || part->length == 0) continue;
    CHECK(part->from < size && part->length <= size - part->from);
    CHECK(download_range(fmt::format("bytes={}-{}", part->from, part->from + part->length - 1), size) == part);
  }
  if (const auto part = upload_range(field); part && part->length > 0) {
    CHECK(part->from + part->length > part->from);
    CHECK(upload_range(fmt::format("{}-{}", part->from, part->from + part->length - 1)) == part);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check_path(text);
  check_ranges(text);
  return 0;
}
