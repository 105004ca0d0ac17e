// DescribeUserScramCredentials, AlterUserScramCredentials: the passwords of users (APIs 50 and 51).
// A mechanism is 1 for SCRAM-SHA-256 and 2 for SCRAM-SHA-512.
// Source: Apache Kafka's public messages of these names. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct ScramUserName {
  std::string_view name;

  template <class A>
  void io(A& a) {
    a(name);
  }
};
struct DescribeUserScramCredentialsRequest {
  static constexpr ApiKey kApi = ApiKey::describe_user_scram_credentials;
  std::optional<std::vector<ScramUserName>> users;  ///< null or empty: all users

  template <class A>
  void io(A& a) {
    a(users, nullable);
  }
};

struct ScramCredentialInfo {
  std::int8_t mechanism = 0;
  std::int32_t iterations = 0;

  template <class A>
  void io(A& a) {
    a(mechanism);
    a(iterations);
  }
};
struct DescribedScramUser {
  std::string user;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<ScramCredentialInfo> credential_infos;

  template <class A>
  void io(A& a) {
    a(user);
    a(error_code);
    a(error_message, nullable);
    a(credential_infos);
  }
};
struct DescribeUserScramCredentialsResponse {
  static constexpr ApiKey kApi = ApiKey::describe_user_scram_credentials;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<DescribedScramUser> results;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(results);
  }
};

struct ScramCredentialDeletion {
  std::string_view name;
  std::int8_t mechanism = 0;

  template <class A>
  void io(A& a) {
    a(name);
    a(mechanism);
  }
};
struct ScramCredentialUpsertion {
  std::string_view name;
  std::int8_t mechanism = 0;
  std::int32_t iterations = 0;
  ByteSpan salt;
  ByteSpan salted_password;

  template <class A>
  void io(A& a) {
    a(name);
    a(mechanism);
    a(iterations);
    a(salt);
    a(salted_password);
  }
};
struct AlterUserScramCredentialsRequest {
  static constexpr ApiKey kApi = ApiKey::alter_user_scram_credentials;
  std::vector<ScramCredentialDeletion> deletions;
  std::vector<ScramCredentialUpsertion> upsertions;

  template <class A>
  void io(A& a) {
    a(deletions);
    a(upsertions);
  }
};

struct AlteredScramUser {
  std::string user;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  template <class A>
  void io(A& a) {
    a(user);
    a(error_code);
    a(error_message, nullable);
  }
};
struct AlterUserScramCredentialsResponse {
  static constexpr ApiKey kApi = ApiKey::alter_user_scram_credentials;
  std::int32_t throttle_time_ms = 0;
  std::vector<AlteredScramUser> results;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(results);
  }
};

}  // namespace sluice::kafka
