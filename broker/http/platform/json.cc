// The only file of broker/http that uses nlohmann's library.
#include "broker/http/platform/json.h"

#include <nlohmann/json.hpp>

namespace sluice::broker {

std::string json_string(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace sluice::broker
