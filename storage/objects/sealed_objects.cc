#include "storage/objects/sealed_objects.h"

#include <fmt/format.h>

#include "protocol/sasl/crypto.h"

namespace sluice::storage {
namespace {

constexpr std::string_view kObjectMagic("SLARCH\0\1", 8);
constexpr std::size_t kSealedBlockBytes = 256U << 10;

std::string place_of_block(std::size_t number, std::size_t size) {
  return fmt::format("{} {}", number, size < kSealedBlockBytes ? "last" : "more");
}

}  // namespace

std::uint64_t SealedObjects::stored_bytes(std::uint64_t content_bytes) {
  return kObjectMagic.size() + content_bytes + (content_bytes / kSealedBlockBytes + 1) * sasl::kSealExtraBytes;
}

Result<void> SealedObjects::put(const std::string& name, ByteSpan content) {
  const std::string key = sasl::hmac(sasl::Hash::sha256, secret_, name);
  MutableByteSpan rest = sealed_.renew(stored_bytes(content.size()));
  std::ranges::copy(as_bytes(kObjectMagic), rest.begin());
  rest = rest.subspan(kObjectMagic.size());
  for (std::size_t number = 0; !rest.empty(); ++number) {
    const std::size_t size = std::min(content.size(), kSealedBlockBytes);
    sasl::seal_into(key, content.first(size), place_of_block(number, size), random_, rest.data());
    content = content.subspan(size);
    rest = rest.subspan(size + sasl::kSealExtraBytes);
  }
  return store_.put(name, sealed_.span());
}

/// The damage may have happened on the way.
Result<void> SealedObjects::get(const std::string& name, std::size_t most_bytes, ObjectBuffer& into) {
  const Result<void> first = get_once(name, most_bytes, into);
  const bool is_doubtful = !first && (first.error().code == Errc::corrupt || first.error().code == Errc::unsupported);
  return is_doubtful ? get_once(name, most_bytes, into) : first;
}

Result<void> SealedObjects::get_once(const std::string& name, std::size_t most_bytes, ObjectBuffer& into) {
  const auto count = store_.get(name, 0, sealed_.renew(stored_bytes(most_bytes)));
  if (!count) return fail(count.error());
  const auto damaged = [&] { return fail(Errc::corrupt, fmt::format("the archive's object {} is damaged", name)); };
  ByteSpan rest = sealed_.span().first(*count);
  if (rest.size() < kObjectMagic.size() || !as_text(rest).starts_with(kObjectMagic.substr(0, 7))) return damaged();
  const bool is_known = as_text(rest).starts_with(kObjectMagic);
  rest = rest.subspan(kObjectMagic.size());

  const std::string key = sasl::hmac(sasl::Hash::sha256, secret_, name);
  std::byte* const content = into.renew(*count).data();
  for (std::size_t number = 0; rest.size() >= sasl::kSealExtraBytes; ++number) {
    const std::size_t size = std::min(rest.size() - sasl::kSealExtraBytes, kSealedBlockBytes);
    const ByteSpan block = rest.first(size + sasl::kSealExtraBytes);
    if (!sasl::unseal_into(key, block, place_of_block(number, size), content + number * kSealedBlockBytes)) break;
    rest = rest.subspan(block.size());
    if (size == kSealedBlockBytes) continue;
    into.resize(number * kSealedBlockBytes + size);
    return {};
  }
  if (is_known) return damaged();
  return fail(Errc::unsupported, fmt::format("the archive's object {} is of a later release; use that one", name));
}

}  // namespace sluice::storage
