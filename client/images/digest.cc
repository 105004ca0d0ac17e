#include "client/images/digest.h"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <array>

#include "protocol/base/check.h"

namespace sluice::images {

Digester::Digester(std::string_view like)
    : is_sha512_(like.starts_with("sha512:")), context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  CHECK(context_ && EVP_DigestInit_ex(context_.get(), is_sha512_ ? EVP_sha512() : EVP_sha256(), nullptr) == 1,
        "OpenSSL lacks SHA-2");
}

void Digester::add(std::string_view bytes) {
  CHECK(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1, "OpenSSL did not hash");
}

std::string Digester::finish() {
  std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
  unsigned size = 0;
  CHECK(EVP_DigestFinal_ex(context_.get(), hash.data(), &size) == 1, "OpenSSL did not finish a hash");
  std::string digest = is_sha512_ ? "sha512:" : "sha256:";
  for (unsigned at = 0; at < size; ++at) digest += fmt::format("{:02x}", hash[at]);
  return digest;
}

std::string digest_of(std::string_view bytes, std::string_view like) {
  Digester digester(like);
  digester.add(bytes);
  return digester.finish();
}

}  // namespace sluice::images
