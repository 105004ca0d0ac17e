#include "client/cli/base/broker_choice.h"

#include <algorithm>

#include "protocol/native/connection_line.h"

namespace sluice::cli {
namespace {

constexpr std::string_view kDefaultPort = "4150";

/// Adds the usual port to addresses without one, like `[::1]` and `host`.
std::string with_port(std::string address) {
  const bool bracketed = address.starts_with('[');
  const std::size_t colon = address.rfind(':');
  const bool has_port = bracketed ? address.find("]:") != std::string::npos : colon != std::string::npos;
  if (!bracketed && std::ranges::count(address, ':') > 1) address = "[" + address + "]";
  if (bracketed ? has_port : (has_port && !address.starts_with('['))) return address;
  return address + ":" + std::string(kDefaultPort);
}

bool is_sound(const std::string& address) {
  const std::size_t colon = address.rfind(':');
  const std::string_view port = std::string_view(address).substr(colon + 1);
  const bool digits =
      !port.empty() && port.size() <= 5 && std::ranges::all_of(port, [](char c) { return c >= '0' && c <= '9'; });
  const auto may_be_there = [](char c) { return c > ' ' && c <= '~' && c != '/' && c != '@'; };
  return colon != 0 && digits && std::stoi(std::string(port)) <= 65535 && std::ranges::all_of(address, may_be_there);
}

}  // namespace

BrokerChoice broker_choice(std::string_view named, std::string source) {
  BrokerChoice chosen{{}, {}, std::move(source)};
  if (const native::BrokerForm form = native::form_of_broker(named); form != native::BrokerForm::address) {
    chosen.addresses.emplace_back(named);
    const auto line = native::parse_connection_line(named);
    chosen.text = line ? (line->user.empty() ? "" : line->user + "@") + broker_choice(line->address, {}).text
                  : form == native::BrokerForm::line ? "a wrong connection line"
                                                     : native::without_secrets(named);
    return chosen;
  }
  while (!named.empty()) {
    const std::size_t comma = std::min(named.find(','), named.size());
    if (comma != 0) chosen.addresses.push_back(with_port(std::string(named.substr(0, comma))));
    named.remove_prefix(std::min(comma + 1, named.size()));
  }
  for (const std::string& address : chosen.addresses) chosen.text += (chosen.text.empty() ? "" : ",") + address;
  return chosen;
}

bool addresses_are_sound(std::string_view addresses) {
  if (native::form_of_broker(addresses) != native::BrokerForm::address) return false;
  const BrokerChoice chosen = broker_choice(addresses, "");
  return !chosen.addresses.empty() && std::ranges::all_of(chosen.addresses, is_sound);
}

bool holds_secret(std::string_view named) {
  if (native::form_of_broker(named) != native::BrokerForm::line) return native::without_secrets(named) != named;
  if (const auto line = native::parse_connection_line(named)) return !line->secret.empty();
  const std::size_t sign = named.rfind('@');
  return (sign != std::string_view::npos && named.find(':') < sign) || native::without_secrets(named) != named;
}

std::string without_login(std::string_view named) {
  if (!holds_secret(named)) return std::string(named);
  auto line = native::parse_connection_line(named);
  if (!line) return {};
  line->secret.clear();
  return native::line_text(*line);
}

}  // namespace sluice::cli
