// Computes the digest of content. Thread safety: one thread at a time.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace sluice::images {

class Digester {
 public:
  /// Uses SHA-512 if `like` begins with `sha512:`, and otherwise SHA-256.
  explicit Digester(std::string_view like = {});

  void add(std::string_view bytes);
  /// Returns the digest, as `sha256:HEX`. Call it once.
  std::string finish();

 private:
  bool is_sha512_;
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

std::string digest_of(std::string_view bytes, std::string_view like = {});

}  // namespace sluice::images
