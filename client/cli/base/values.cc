#include "client/cli/base/values.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::cli {

std::string value_text(std::string_view value) {
  constexpr std::size_t kShown = 200;
  if (value.empty()) return "\"\"";
  if (value.size() <= kShown) return visible(value);
  std::size_t end = kShown;
  while (end > 0 && (static_cast<unsigned char>(value[end]) & 0xc0) == 0x80) --end;
  return fmt::format("{}... ({})", visible(value.substr(0, end)), size_text(value.size()));
}

std::string for_output(const Session& session, std::string_view bytes) {
  if (!session.terminal.out) return std::string(bytes);
  std::string text;
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, bytes.find_first_of("\n\t"));
    text.append(visible(part)).append(bytes.substr(part.size(), 1));
    bytes.remove_prefix(std::min(part.size() + 1, bytes.size()));
  }
  return text;
}

void put_bytes(nlohmann::ordered_json& into, const std::string& name, const std::optional<std::string>& bytes) {
  if (!bytes)
    into[name] = nullptr;
  else if (is_utf8(*bytes))
    into[name] = *bytes;
  else
    into[name + "_base64"] = to_base64(*bytes);
}

std::string config_json(const nlohmann::ordered_json& json, int indent) {
  return json.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

int complain_of_config(const Session& session, std::string_view attempt, const Error& error) {
  const std::string problem = fmt::format("{}: {}", attempt, visible(error.message));
  switch (error.code) {
    case ErrorCode::too_large:
      return session.complain(error.code, problem, "write less at once; keep large files elsewhere");
    case ErrorCode::limit_reached: return session.complain(error.code, problem, "remove keys that nobody needs");
    case ErrorCode::conflict:
      return session.complain(error.code, problem, "somebody else has just changed it; run the command again");
    case ErrorCode::timed_out:
    case ErrorCode::connection_lost:
      return session.complain(error.code, problem,
                              "try again; `sluice config history` shows whether a change was made");
    default: return session.complain(attempt, error.with_message(visible(error.message)));
  }
}

}  // namespace sluice::cli
