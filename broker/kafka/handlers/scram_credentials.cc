// DescribeUserScramCredentials and AlterUserScramCredentials: the rows `user/` and `secret/user/` of `_auth`.
//
// A user has a credential of a mechanism while its row has a salt for it and one of its secrets has a verifier. A
// secret that `sluice auth` made counts as a credential of both mechanisms. Setting a password creates the user if
// necessary.
// Deleting the last credential removes all secrets and revokes the tokens. The user keeps its rules, as in Kafka. It
// loses its roles, because Kafka's tools would not show them to somebody who uses the name again.
#include "protocol/kafka/scram_credentials.h"

#include <fmt/format.h>

#include <map>
#include <memory>

#include "broker/kafka/handlers/auth_writes.h"
#include "protocol/sasl/scram.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kScramMechanisms = 2;
constexpr std::size_t kLongestKafkaSalt = 256;

/// Kafka numbers the mechanisms from 1, and rows from 0.
std::optional<std::size_t> scram_place(std::int8_t mechanism) {
  if (mechanism != 1 && mechanism != 2) return std::nullopt;
  return mechanism == 1 ? kScram256 : kScram512;
}
sasl::Hash scram_hash_at(std::size_t place) { return place == kScram256 ? sasl::Hash::sha256 : sasl::Hash::sha512; }

bool has_scram_credential(const AuthView& view, std::string_view name, std::size_t place) {
  const User* const user = view.user(name);
  if (user == nullptr || user->scram[place].salt.empty()) return false;
  for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
    if (const Secret* const secret = view.secret(name, slot); secret && secret->scram[place]) return true;
  return false;
}

kafka::DescribedScramUser describe_scram_user(const AuthView& view, std::string_view name) {
  kafka::DescribedScramUser described;
  described.user = name;
  for (std::size_t place = 0; place < kScramMechanisms; ++place)
    if (has_scram_credential(view, name, place))
      described.credential_infos.push_back(
          {static_cast<std::int8_t>(place + 1), static_cast<std::int32_t>(view.user(name)->scram[place].iterations)});
  if (described.credential_infos.empty())
    set_refusal(described, {kafka::ErrorCode::resource_not_found, "the user has no SCRAM credential"});
  return described;
}

/// All that one request asks for one user. It takes effect as a whole or not at all.
struct ScramChange {
  std::string_view name;
  std::array<bool, kScramMechanisms> deleted = {};
  std::array<const kafka::ScramCredentialUpsertion*, kScramMechanisms> set = {};
  Refusal refusal = {};

  /// `upsertion` is nullptr for a deletion.
  void add(std::int8_t mechanism, const kafka::ScramCredentialUpsertion* upsertion) {
    if (refusal.code == kafka::ErrorCode::none) refusal = refusal_of(mechanism, upsertion);
    if (refusal.code != kafka::ErrorCode::none) return;
    deleted[*scram_place(mechanism)] = upsertion == nullptr;
    set[*scram_place(mechanism)] = upsertion;
  }

  Refusal refusal_of(std::int8_t mechanism, const kafka::ScramCredentialUpsertion* upsertion) const {
    using enum kafka::ErrorCode;
    if (auto legal = check_user_name(name); !legal) return {unacceptable_credential, legal.error().message};
    const std::optional<std::size_t> place = scram_place(mechanism);
    if (!place) return {unsupported_sasl_mechanism, "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512"};
    if (deleted[*place] || set[*place]) return {duplicate_resource, "the request changes the same credential twice"};
    if (upsertion == nullptr) return {};
    if (std::cmp_less(upsertion->iterations, kLeastIterations) ||
        std::cmp_greater(upsertion->iterations, kMostIterations))
      return {unacceptable_credential, fmt::format("the iterations must be from {} to {}, and are {}", kLeastIterations,
                                                   kMostIterations, upsertion->iterations)};
    if (upsertion->salt.empty() || upsertion->salt.size() > kLongestKafkaSalt)
      return {unacceptable_credential, fmt::format("the salt must have 1 to {} bytes", kLongestKafkaSalt)};
    if (const std::size_t size = sasl::digest_bytes(scram_hash_at(*place)); upsertion->salted_password.size() != size)
      return {unacceptable_credential, fmt::format("the salted password of this mechanism must have {} bytes", size)};
    return {};
  }
};

using SecretSlots = std::array<std::optional<Secret>, kSecretsAUser>;

/// Leaves the user one secret, with the new passwords and the lasting password of the other mechanism.
void set_passwords(const ScramChange& change, User& user, SecretSlots& secrets) {
  Secret passwords;
  for (std::size_t place = 0; place < kScramMechanisms; ++place) {
    if (const kafka::ScramCredentialUpsertion* const upsertion = change.set[place]) {
      sasl::ScramKeys keys = sasl::scram_keys_of_salted(scram_hash_at(place), as_text(upsertion->salted_password));
      passwords.scram[place] = {std::move(keys.stored_key), std::move(keys.server_key)};
      user.scram[place] = {std::string(as_text(upsertion->salt)), static_cast<std::uint32_t>(upsertion->iterations)};
      continue;
    }
    for (const std::optional<Secret>& old : secrets)
      if (old && old->sha256.empty() && old->expires_ms == 0 && old->scram[place] && !user.scram[place].salt.empty())
        passwords.scram[place] = old->scram[place];
    if (!passwords.scram[place]) user.scram[place] = {};
  }
  secrets = {std::move(passwords), std::nullopt};
}

void delete_password(std::size_t place, User& user, SecretSlots& secrets) {
  user.scram[place] = {};
  for (std::optional<Secret>& secret : secrets) {
    if (!secret) continue;
    secret->scram[place].reset();
    if (!secret->scram[1 - place] && secret->sha256.empty()) secret.reset();
  }
}

PlannedRows plan_scram_change(const AuthView& view, const ScramChange& change) {
  if (change.refusal.code != kafka::ErrorCode::none) return tl::unexpected(change.refusal);
  User user = view.user(change.name) ? *view.user(change.name) : User{};
  SecretSlots before;
  for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
    if (const Secret* const secret = view.secret(change.name, slot)) before[slot] = *secret;
  SecretSlots secrets = before;
  bool keeps_one = false;
  for (std::size_t place = 0; place < kScramMechanisms; ++place) {
    const bool exists = has_scram_credential(view, change.name, place);
    if (change.deleted[place] && !exists)
      return refused_with(kafka::ErrorCode::resource_not_found, "the user has no credential of this mechanism");
    if (change.deleted[place]) delete_password(place, user, secrets);
    keeps_one = keeps_one || (exists && !change.deleted[place]);
  }
  if (change.set[kScram256] || change.set[kScram512]) {
    set_passwords(change, user, secrets);
  } else if (!keeps_one) {
    secrets = {};
    user.revoke_tokens = true;
  }
  // Each row expects its revision, so this write can't undo a `disable` or a `rotate` that came in between.
  std::vector<RowChange> rows{{user_key(change.name), encode_row(user)}};
  for (std::size_t slot = 0; slot < kSecretsAUser; ++slot)
    if (!secrets[slot] || secrets[slot] != before[slot])
      rows.push_back(
          {secret_key(change.name, slot), secrets[slot] ? std::optional(encode_row(*secrets[slot])) : std::nullopt});
  for (RowChange& row : rows) row.expected_revision = view.revision_of(row.key);
  if (user.revoke_tokens)
    for (const std::string& role : view.roles_of(change.name))
      rows.push_back({role_key(role, change.name), std::nullopt});
  return rows;
}

/// The changes of a request by user, in the order in which the users first appear.
struct ScramChanges {
  const kafka::AlterUserScramCredentialsRequest request;
  std::vector<ScramChange> users;

  explicit ScramChanges(kafka::AlterUserScramCredentialsRequest asked) : request(std::move(asked)) {
    std::map<std::string_view, std::size_t> places;
    const auto change_of = [&](std::string_view name) -> ScramChange& {
      const auto [place, added] = places.emplace(name, users.size());
      if (added) users.push_back({name});
      return users[place->second];
    };
    for (const auto& deletion : request.deletions) change_of(deletion.name).add(deletion.mechanism, nullptr);
    for (const auto& upsertion : request.upsertions) change_of(upsertion.name).add(upsertion.mechanism, &upsertion);
  }

  void reply(KafkaCall& call, const std::vector<Refusal>& outcomes) const {
    kafka::AlterUserScramCredentialsResponse response;
    for (std::size_t nth = 0; nth < users.size(); ++nth) {
      response.results.emplace_back().user = users[nth].name;
      set_refusal(response.results.back(), outcomes[nth]);
    }
    call.reply(response);
  }
};

}  // namespace

void handle_describe_user_scram_credentials(CallPtr call) {
  const auto request = call->decode<kafka::DescribeUserScramCredentialsRequest>();
  if (!request) return;
  kafka::DescribeUserScramCredentialsResponse response;
  set_refusal(response, cluster_refusal(*call));
  if (response.error_code != kafka::ErrorCode::none) return call->reply(response);
  const AuthView& view = auth_view_of(*call);
  if (!request->users || request->users->empty()) {
    if (call->offloaded(view.users().size())) return;
    for (const auto& [name, user] : view.users())
      if (auto described = describe_scram_user(view, name); !described.credential_infos.empty())
        response.results.push_back(std::move(described));
    return call->reply(response);
  }
  std::map<std::string_view, std::size_t> places;
  for (const kafka::ScramUserName& user : *request->users) {
    const auto [place, added] = places.emplace(user.name, response.results.size());
    if (added) {
      response.results.push_back(describe_scram_user(view, user.name));
      continue;
    }
    response.results[place->second].credential_infos.clear();
    set_refusal(response.results[place->second],
                {kafka::ErrorCode::duplicate_resource, "the request names the user twice"});
  }
  call->reply(response);
}

void handle_alter_user_scram_credentials(CallPtr call) {
  auto request = call->decode<kafka::AlterUserScramCredentialsRequest>();
  if (!request) return;
  const auto changes = std::make_shared<const ScramChanges>(std::move(*request));
  write_auth_rows(
      std::move(call),
      {changes->users.size(),
       [changes](const AuthView& view, std::size_t nth) { return plan_scram_change(view, changes->users[nth]); },
       [changes](KafkaCall& answered, const std::vector<Refusal>& outcomes) { changes->reply(answered, outcomes); }});
}

}  // namespace sluice::broker
