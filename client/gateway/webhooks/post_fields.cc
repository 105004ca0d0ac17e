#include "client/gateway/webhooks/post_fields.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "protocol/base/base64.h"
#include "protocol/base/words.h"
#include "protocol/sasl/crypto.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {

std::string webhook_id(std::string_view topic_id, std::string_view unique_job_id) {
  const std::string_view place = unique_job_id.substr(unique_job_id.find('/') + 1);
  std::string id = "msg_";
  for (const char byte : sasl::digest(sasl::Hash::sha256, fmt::format("{}/{}", topic_id, place)).substr(0, 16))
    id += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return id;
}

web::Fields content_fields(std::span<const Header> headers, std::string_view body) {
  const auto needs_escape = [](unsigned char c) { return c <= ' ' || c > '~' || c == '"' || c == '%'; };
  web::Fields fields;
  std::set<std::string> names;
  for (const Header& header : headers) {
    const std::string name = lower_cased(header.key);
    if (!header.value || !names.insert(name).second) continue;
    if (name == "content-type" || name == "content-encoding")
      fields.add(name, *header.value);
    else if (name.starts_with("ce_") && name.size() > 3)
      fields.add("ce-" + name.substr(3), web::percent_encoded(*header.value, needs_escape));
  }
  // Web frameworks read a body only if it has a type. But a type would add an attribute to a CloudEvent.
  if (!fields.get("content-type") && !fields.get("ce-specversion"))
    fields.add("content-type", body.find('\0') == std::string_view::npos && nlohmann::json::accept(body)
                                   ? "application/json"
                                   : "application/octet-stream");
  return fields;
}

void add_signature(web::Fields& fields, std::string_view id, WallTime now, std::string_view body,
                   std::span<const std::string> secrets) {
  const std::string seconds = std::to_string(std::chrono::floor<std::chrono::seconds>(now).count());
  std::string content = fmt::format("{}.{}.", id, seconds), signatures;
  content += body;
  for (const std::string& secret : secrets)
    signatures.append(signatures.empty() ? "v1," : " v1,") +=
        to_base64(sasl::hmac(sasl::Hash::sha256, secret, content));
  fields.add("webhook-id", id);
  fields.add("webhook-timestamp", seconds);
  fields.add("webhook-signature", signatures);
}

}  // namespace sluice::gateway
