// DescribeClientQuotas, AlterClientQuotas: the rates that users may use (APIs 48 and 49).
// Source: Apache Kafka's public messages of these names. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct QuotaFilterComponent {
  std::string_view entity_type;
  std::int8_t match_type = 0;  ///< 0: the name in `match`; 1: the default; 2: any name, and the default
  std::optional<std::string_view> match;

  template <class A>
  void io(A& a) {
    a(entity_type);
    a(match_type);
    a(match, nullable);
  }
};
struct DescribeClientQuotasRequest {
  static constexpr ApiKey kApi = ApiKey::describe_client_quotas;
  std::vector<QuotaFilterComponent> components;
  bool strict = false;  ///< entities with a type that no component names are left out

  template <class A>
  void io(A& a) {
    a(components);
    a(strict);
  }
};

struct QuotaEntity {
  std::string entity_type;
  std::optional<std::string> entity_name;  ///< null: the default

  template <class A>
  void io(A& a) {
    a(entity_type);
    a(entity_name, nullable);
  }
};
struct QuotaValue {
  std::string key;
  double value = 0;

  template <class A>
  void io(A& a) {
    a(key);
    a(value);
  }
};
struct DescribedQuotas {
  std::vector<QuotaEntity> entity;
  std::vector<QuotaValue> values;

  template <class A>
  void io(A& a) {
    a(entity);
    a(values);
  }
};
struct DescribeClientQuotasResponse {
  static constexpr ApiKey kApi = ApiKey::describe_client_quotas;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::optional<std::vector<DescribedQuotas>> entries;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(entries, nullable);
  }
};

struct QuotaChange {
  std::string_view key;
  double value = 0;
  bool remove = false;

  template <class A>
  void io(A& a) {
    a(key);
    a(value);
    a(remove);
  }
};
struct QuotaAlteration {
  std::vector<QuotaEntity> entity;
  std::vector<QuotaChange> ops;

  template <class A>
  void io(A& a) {
    a(entity);
    a(ops);
  }
};
struct AlterClientQuotasRequest {
  static constexpr ApiKey kApi = ApiKey::alter_client_quotas;
  std::vector<QuotaAlteration> entries;
  bool validate_only = false;

  template <class A>
  void io(A& a) {
    a(entries);
    a(validate_only);
  }
};

struct QuotaAlterationResult {
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<QuotaEntity> entity;

  template <class A>
  void io(A& a) {
    a(error_code);
    a(error_message, nullable);
    a(entity);
  }
};
struct AlterClientQuotasResponse {
  static constexpr ApiKey kApi = ApiKey::alter_client_quotas;
  std::int32_t throttle_time_ms = 0;
  std::vector<QuotaAlterationResult> entries;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(entries);
  }
};

}  // namespace sluice::kafka
