// The running SHA-256 of an object. Pure. Owner: an upload or a reader.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace sluice::objects {

class ContentHash {
 public:
  ContentHash();

  ContentHash copy() const;
  void add(std::string_view bytes);
  /// Returns `sha256:HEX` of the bytes so far.
  std::string digest() const;

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> state_;
};

}  // namespace sluice::objects
