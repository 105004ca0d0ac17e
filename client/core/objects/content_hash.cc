#include "client/core/objects/content_hash.h"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <array>

#include "protocol/base/check.h"

namespace sluice::objects {

ContentHash::ContentHash() : state_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  CHECK(state_ && EVP_DigestInit_ex(state_.get(), EVP_sha256(), nullptr) == 1, "OpenSSL has SHA-256");
}

ContentHash ContentHash::copy() const {
  ContentHash other;
  CHECK(EVP_MD_CTX_copy_ex(other.state_.get(), state_.get()) == 1, "OpenSSL copies a hash");
  return other;
}

void ContentHash::add(std::string_view bytes) {
  CHECK(EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size()) == 1, "OpenSSL hashes any bytes");
}

std::string ContentHash::digest() const {
  std::array<unsigned char, 32> hash{};
  CHECK(EVP_DigestFinal_ex(copy().state_.get(), hash.data(), nullptr) == 1, "OpenSSL ends a hash");
  std::string text = "sha256:";
  for (const unsigned char byte : hash) text += fmt::format("{:02x}", byte);
  return text;
}

}  // namespace sluice::objects
