// The client's side of SCRAM (RFC 5802), for tests of the server and of logins. It trusts the server's messages.
// Owner: tests/protocol/sasl. An object serves one login, on one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/base64.h"
#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

class ScramClient {
 public:
  /// `user` is sent as it is, so a test escapes it itself.
  ScramClient(Hash hash, std::string user, std::string password, std::string nonce = "client-nonce",
              std::string header = "n,,")
      : hash_(hash),
        password_(std::move(password)),
        header_(std::move(header)),
        bare_("n=" + std::move(user) + ",r=" + std::move(nonce)) {}

  std::string first() const { return header_ + bare_; }

  /// The answer to the server's challenge.
  std::string final(std::string_view server_first) {
    return signed_final(server_first, "c=" + to_base64(header_) + ",r=" + attribute(server_first, 'r'));
  }

  /// Appends a right proof to any text.
  std::string signed_final(std::string_view server_first, const std::string& without_proof) {
    const auto iterations = static_cast<std::uint32_t>(std::stoul(attribute(server_first, 'i')));
    const std::string salted = stretch(hash_, password_, from_base64(attribute(server_first, 's')).value(), iterations);
    const std::string auth_message = bare_ + "," + std::string(server_first) + "," + without_proof;
    std::string proof = hmac(hash_, salted, "Client Key");
    const std::string signature = hmac(hash_, digest(hash_, proof), auth_message);
    for (std::size_t index = 0; index < proof.size(); ++index)
      proof[index] = static_cast<char>(proof[index] ^ signature[index]);
    server_final_ = "v=" + to_base64(hmac(hash_, hmac(hash_, salted, "Server Key"), auth_message));
    return without_proof + ",p=" + to_base64(proof);
  }

  /// Whether the server has shown that it knows the password's keys.
  bool accepts(std::string_view server_final) const { return !server_final_.empty() && server_final == server_final_; }

  /// The value of an attribute of the server's message.
  static std::string attribute(std::string_view message, char name) {
    const std::string text = "," + std::string(message);
    const std::size_t begin = text.find(std::string{',', name, '='}) + 3;
    return text.substr(begin, text.find(',', begin) - begin);
  }

 private:
  Hash hash_;
  std::string password_;
  std::string header_;
  std::string bare_;
  std::string server_final_;
};

}  // namespace sluice::sasl
