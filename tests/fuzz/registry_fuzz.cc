// Fuzzes the JSON of discovery. The input is read as a registration, as a heartbeat, as an instance's row, as a route,
// as a filter and as a redirect. An accepted registration becomes a row that decodes to the same instance.
#include <cstdint>
#include <string_view>

#include "broker/core/registry/instance_json.h"
#include "broker/core/registry/placement.h"
#include "broker/core/tables/tables.h"
#include "broker/http/platform/check_urls.h"
#include "broker/http/platform/consul_filter.h"
#include "broker/http/platform/consul_registration.h"

using namespace sluice;
using namespace sluice::broker;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(parse_check_update(text));
  static_cast<void>(parse_check_registration(text));
  static_cast<void>(parse_catalog_entry(text));
  MatchBudget budget;
  if (const auto filter = ConsulFilter::parse(text, ConsulShape::service_entry))
    filter->passes(R"({"Service":{"Tags":["a"],"Port":1,"Meta":{"a":"b"}},"Checks":[{"Status":"passing"}]})", budget);
  if (Probe probe{.address = "a", .port = 80}; follow_redirect(probe, 301, "\nLocation:" + std::string(text)))
    CHECK(probe.path.starts_with('/') && probe.path.find_first_of(" \r\n") == std::string::npos,
          "a redirect gives a path");
  (void)decode_rollout(text);
  const PolicyRow stored = decode_stored_policy(text);
  CHECK(decode_new_policy(text).value_or(stored).mesh == stored.mesh, "a policy is read as it was checked");
  if (const auto split = decode_split(text))
    CHECK(choose_part(*split, size), "a sound split has a part for every call");
  if (auto instance = decode_instance(text)) {
    for (InstanceCheck& check : instance->checks) check.status = CheckStatus::critical;
    const std::string changed = with_state_of(text, *instance);
    CHECK(changed.size() > kMostInstanceBytes || decode_instance(changed).value().state() == instance->state(),
          "the state is written");
  }
  auto instance = parse_registration(text);
  if (!instance || !complete_instance(*instance, "fd00::7", "broker")) return 0;
  if (!place_instance(*instance, {"fd00::7"}, *Networks::parse("10.0.0.0/8"))) return 0;
  const std::string row = encode_instance(*instance);
  if (row.size() > kMostInstanceBytes) return 0;
  const auto decoded = decode_instance(row);
  CHECK(decoded && decoded->key() == instance->key() && encode_instance(*decoded) == row, "a row has its instance");
  for (std::size_t nth = 0; nth < instance->checks.size(); ++nth)
    CHECK(decoded->checks[nth].definition() == instance->checks[nth].definition(),
          "a repeated registration is the same");
  return 0;
}
