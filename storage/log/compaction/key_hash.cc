#include "storage/log/compaction/key_hash.h"

#include <openssl/evp.h>

#include "protocol/base/check.h"
#include "protocol/base/random.h"

namespace sluice::storage {

KeyHash::KeyHash(EVP_MAC_CTX* mac) : mac_(mac, EVP_MAC_CTX_free), secret_{os_seed(), os_seed()} {}

Result<KeyHash> KeyHash::make() {
  EVP_MAC* const algorithm = EVP_MAC_fetch(nullptr, "SIPHASH", "-fips");
  EVP_MAC_CTX* const mac = algorithm != nullptr ? EVP_MAC_CTX_new(algorithm) : nullptr;
  EVP_MAC_free(algorithm);
  if (mac == nullptr) return fail(Errc::unsupported, "OpenSSL offers no SipHash; activate its default provider");
  return KeyHash(mac);
}

KeyHash::Digest KeyHash::operator()(ByteSpan key) {
  Digest digest{};
  std::size_t size = 0;
  const bool hashed =
      EVP_MAC_init(mac_.get(), reinterpret_cast<const unsigned char*>(secret_.data()), sizeof secret_, nullptr) == 1 &&
      EVP_MAC_update(mac_.get(), reinterpret_cast<const unsigned char*>(key.data()), key.size()) == 1 &&
      EVP_MAC_final(mac_.get(), reinterpret_cast<unsigned char*>(digest.data()), &size, sizeof digest) == 1;
  CHECK(hashed && size == sizeof digest);
  return digest;
}

}  // namespace sluice::storage
