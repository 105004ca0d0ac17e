#include "protocol/sasl/crypto.h"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <climits>
#include <memory>

#include "protocol/base/check.h"

namespace sluice::sasl {
namespace {

constexpr std::size_t kSealNonceBytes = 12;
constexpr std::size_t kSealTagBytes = 16;

using Cipher = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

/// Never null: for OpenSSL, a null key means that the previous key stays.
const unsigned char* readable(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.empty() ? "" : bytes.data());
}
unsigned char* writable(std::string& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }

int length_of(std::string_view bytes) {
  CHECK(bytes.size() <= INT_MAX, "callers limit their input");
  return static_cast<int>(bytes.size());
}

const EVP_MD* method_of(Hash hash) { return hash == Hash::sha256 ? EVP_sha256() : EVP_sha512(); }

/// Runs AES-256-GCM over `associated` and `input`. The caller finishes the cipher.
Cipher run_cipher(bool encrypt, std::string_view key, std::string_view nonce, std::string_view associated,
                  std::string_view input, std::byte* output) {
  Cipher cipher(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int written = 0;
  const bool done =
      cipher &&
      EVP_CipherInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, readable(key), readable(nonce), encrypt) == 1 &&
      EVP_CipherUpdate(cipher.get(), nullptr, &written, readable(associated), length_of(associated)) == 1 &&
      EVP_CipherUpdate(cipher.get(), reinterpret_cast<unsigned char*>(output), &written, readable(input),
                       length_of(input)) == 1;
  CHECK(done, "OpenSSL has AES-256-GCM");
  return cipher;
}

bool finish_cipher(const Cipher& cipher) {
  unsigned char rest[EVP_MAX_BLOCK_LENGTH];  // GCM writes nothing here
  int written = 0;
  return EVP_CipherFinal_ex(cipher.get(), rest, &written) == 1;
}

}  // namespace

std::string digest(Hash hash, std::string_view data) {
  std::string result(digest_bytes(hash), '\0');
  CHECK(EVP_Digest(readable(data), data.size(), writable(result), nullptr, method_of(hash), nullptr) == 1);
  return result;
}

std::string hmac(Hash hash, std::string_view key, std::string_view data) {
  std::string result(digest_bytes(hash), '\0');
  CHECK(HMAC(method_of(hash), readable(key), length_of(key), readable(data), data.size(), writable(result), nullptr));
  return result;
}

std::string stretch(Hash hash, std::string_view password, std::string_view salt, std::uint32_t iterations) {
  CHECK(iterations >= 1 && iterations <= INT_MAX);
  std::string result(digest_bytes(hash), '\0');
  CHECK(PKCS5_PBKDF2_HMAC(reinterpret_cast<const char*>(readable(password)), length_of(password), readable(salt),
                          length_of(salt), static_cast<int>(iterations), method_of(hash), length_of(result),
                          writable(result)) == 1);
  return result;
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(readable(a), readable(b), a.size()) == 0;
}

std::uint64_t SecureRandom::next() {
  std::uint64_t bits = 0;
  CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(&bits), sizeof bits) == 1, "the system provides entropy");
  return bits;
}

std::string random_bytes(Random& random, std::size_t count) {
  std::string bytes(count, '\0');
  std::uint64_t bits = 0;
  for (std::size_t index = 0; index < count; ++index, bits >>= 8) {
    if (index % 8 == 0) bits = random.next();
    bytes[index] = static_cast<char>(bits & 0xff);
  }
  return bytes;
}

void seal_into(std::string_view key, ByteSpan plain, std::string_view associated, Random& random, std::byte* sealed) {
  static_assert(kSealExtraBytes == kSealNonceBytes + kSealTagBytes);
  CHECK(key.size() == kSealKeyBytes);
  const std::string nonce = random_bytes(random, kSealNonceBytes);
  std::byte* const encrypted = std::ranges::copy(as_bytes(nonce), sealed).out;
  const Cipher cipher = run_cipher(true, key, nonce, associated, as_text(plain), encrypted);
  CHECK(finish_cipher(cipher));
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, kSealTagBytes, encrypted + plain.size()) == 1);
}

bool unseal_into(std::string_view key, ByteSpan sealed, std::string_view associated, std::byte* plain) {
  CHECK(key.size() == kSealKeyBytes && sealed.size() >= kSealExtraBytes);
  std::string tag(as_text(sealed.last(kSealTagBytes)));
  const ByteSpan encrypted = sealed.subspan(kSealNonceBytes, sealed.size() - kSealExtraBytes);
  const Cipher cipher =
      run_cipher(false, key, as_text(sealed.first(kSealNonceBytes)), associated, as_text(encrypted), plain);
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, length_of(tag), tag.data()) == 1);
  if (finish_cipher(cipher)) return true;
  ERR_clear_error();  // TLS on this thread would take the error for its own
  return false;
}

std::string seal(std::string_view key, std::string_view plain, std::string_view associated, Random& random) {
  std::string sealed(plain.size() + kSealExtraBytes, '\0');
  seal_into(key, as_bytes(plain), associated, random, reinterpret_cast<std::byte*>(sealed.data()));
  return sealed;
}

Result<std::string> unseal(std::string_view key, std::string_view sealed, std::string_view associated) {
  if (key.size() != kSealKeyBytes) return fail(Errc::corrupt, "the key for decrypting does not have 32 bytes");
  if (sealed.size() < kSealExtraBytes) return fail(Errc::corrupt, "the encrypted value is too short");
  std::string plain(sealed.size() - kSealExtraBytes, '\0');
  if (unseal_into(key, as_bytes(sealed), associated, reinterpret_cast<std::byte*>(plain.data()))) return plain;
  return fail(Errc::corrupt, "the encrypted value is damaged, or was encrypted with another key");
}

}  // namespace sluice::sasl
