#include "protocol/sasl/scram.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "protocol/base/base64.h"
#include "protocol/base/check.h"
#include "protocol/sasl/base64url.h"
#include "protocol/sasl/gs2_header.h"

namespace sluice::sasl {
namespace {

constexpr std::size_t kServerNonceBytes = 24;
/// A user has at most this many secrets, and each login does the work for all of them.
constexpr std::size_t kProofRounds = 2;

/// Removes the first attribute from `rest` and returns its value, if it begins with `name`.
std::optional<std::string_view> take_attribute(std::string_view& rest, std::string_view name) {
  if (!rest.starts_with(name)) return std::nullopt;
  const std::string_view attribute = rest.substr(0, rest.find(','));
  rest.remove_prefix(std::min(rest.size(), attribute.size() + 1));
  return attribute.substr(name.size());
}

/// Extensions are ignored, except for `m`, which marks one that the server must understand.
Result<void> check_extensions(std::string_view rest) {
  while (!rest.empty()) {
    if (take_attribute(rest, "")->starts_with("m="))
      return fail(Errc::unsupported, "the client requires a SCRAM extension, and none is supported");
  }
  return {};
}

Result<void> check_message_size(std::string_view message) {
  if (message.size() <= kMaxScramMessageBytes) return {};
  return fail(Errc::too_large,
              fmt::format("a SCRAM message has {} bytes, and the limit is {}", message.size(), kMaxScramMessageBytes));
}

bool proves(Hash hash, std::string_view proof, std::string_view stored_key, std::string_view auth_message) {
  std::string client_key = hmac(hash, stored_key, auth_message);
  for (std::size_t index = 0; index < client_key.size(); ++index)
    client_key[index] = static_cast<char>(client_key[index] ^ proof[index]);
  return same_secret(digest(hash, client_key), stored_key);
}

}  // namespace

ScramKeys scram_keys(Hash hash, std::string_view password, std::string_view salt, std::uint32_t iterations) {
  return scram_keys_of_salted(hash, stretch(hash, password, salt, iterations));
}

ScramKeys scram_keys_of_salted(Hash hash, std::string_view salted_password) {
  return {.stored_key = digest(hash, hmac(hash, salted_password, "Client Key")),
          .server_key = hmac(hash, salted_password, "Server Key")};
}

Result<std::string> ScramServer::begin(std::string_view client_first) {
  if (std::exchange(next_, Step::ended) != Step::begin)
    return fail(Errc::malformed, "the SCRAM exchange has begun already");
  if (auto size = check_message_size(client_first); !size) return fail(size.error());
  const auto header = parse_gs2_header(client_first);
  if (!header) return fail(header.error());
  const std::string_view bare = client_first.substr(header->text.size());
  if (auto extensions = check_extensions(bare); !extensions) return fail(extensions.error());
  std::string_view rest = bare;
  const auto name = take_attribute(rest, "n=");
  const auto nonce = take_attribute(rest, "r=");
  if (!name || !nonce) return fail(Errc::malformed, "the first SCRAM message lacks \"n=USER,r=NONCE\"");
  if (nonce->empty() || !std::ranges::all_of(*nonce, [](char c) { return c > ' ' && c <= '~'; }))
    return fail(Errc::malformed, "the client's nonce is empty, or contains a character that is not printable");
  auto user = decode_sasl_name(*name);
  if (!user) return user;
  if (!header->authzid.empty() && header->authzid != *user)
    return fail(Errc::unsupported, "a client can't act as another user; leave the authzid empty");
  header_ = header->text;
  client_nonce_ = *nonce;
  auth_message_ = bare;
  next_ = Step::challenge;
  return user;
}

std::string ScramServer::challenge(std::string_view salt, std::uint32_t iterations, Random& random) {
  CHECK(next_ == Step::challenge, "the caller has seen begin() succeed");
  next_ = Step::finish;
  whole_nonce_ = client_nonce_ + to_base64url(random_bytes(random, kServerNonceBytes));
  std::string server_first = fmt::format("r={},s={},i={}", whole_nonce_, to_base64(salt), iterations);
  auth_message_ += "," + server_first;
  return server_first;
}

Result<void> ScramServer::check_final_fields(std::string_view without_proof) const {
  const auto binding = take_attribute(without_proof, "c=");
  const auto nonce = take_attribute(without_proof, "r=");
  if (!binding || !nonce) return fail(Errc::malformed, "the last SCRAM message lacks \"c=HEADER,r=NONCE\"");
  if (!same_secret(*binding, to_base64(header_)))
    return fail(Errc::malformed, "the last SCRAM message does not repeat the header of the first");
  // librdkafka before 2.6.1 puts its own nonce in front of the whole one. Both forms contain all of the server's nonce
  // at a fixed place, and nothing that the client can still choose.
  if (!same_secret(*nonce, whole_nonce_) && !same_secret(*nonce, client_nonce_ + whole_nonce_))
    return fail(Errc::malformed, "the last SCRAM message does not repeat the server's nonce");
  return check_extensions(without_proof);
}

Result<ScramServer::Proven> ScramServer::finish(std::string_view client_final, std::span<const ScramKeys> candidates) {
  if (std::exchange(next_, Step::ended) != Step::finish)
    return fail(Errc::malformed, "the last SCRAM message does not follow a challenge");
  if (auto size = check_message_size(client_final); !size) return fail(size.error());
  const std::size_t proof_at = client_final.rfind(",p=");
  if (proof_at == std::string_view::npos) return fail(Errc::malformed, "the last SCRAM message has no proof");
  const std::string_view without_proof = client_final.substr(0, proof_at);
  if (auto fields = check_final_fields(without_proof); !fields) return fail(fields.error());
  const auto proof = from_base64(client_final.substr(proof_at + 3));
  if (!proof || proof->size() != digest_bytes(hash_))
    return fail(Errc::malformed, fmt::format("the SCRAM proof is not {} bytes in base64", digest_bytes(hash_)));

  auth_message_.append(",").append(without_proof);
  const std::string no_key(digest_bytes(hash_), '\0');
  std::optional<std::size_t> proven;
  for (std::size_t index = 0; index < std::max(kProofRounds, candidates.size()); ++index) {
    const bool real = index < candidates.size();
    const bool right = proves(hash_, *proof, real ? candidates[index].stored_key : no_key, auth_message_);
    if (right && real && !proven) proven = index;
  }
  if (!proven) return fail(Errc::invalid_argument, "the user is unknown, or the secret is wrong");
  return Proven{.index = *proven,
                .server_final = "v=" + to_base64(hmac(hash_, candidates[*proven].server_key, auth_message_))};
}

}  // namespace sluice::sasl
