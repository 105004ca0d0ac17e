// Stored values as text and as JSON, and the errors of the calls that store them. Most families of verbs print these.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// A value on one line, for people. A long one is cut.
std::string value_text(std::string_view value);
/// A terminal gets no control characters except line feeds and tabs.
std::string for_output(const Session& session, std::string_view bytes);
/// Sets the member `name`, or `name_base64` if the bytes are not UTF-8. No value is null.
void put_bytes(nlohmann::ordered_json& into, const std::string& name, const std::optional<std::string>& bytes);
std::string config_json(const nlohmann::ordered_json& json, int indent = 2);

/// Reports an error of a call for configuration. Returns kFailed.
int complain_of_config(const Session& session, std::string_view attempt, const Error& error);

}  // namespace sluice::cli
