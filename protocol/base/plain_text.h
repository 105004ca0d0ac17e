// Counts, times, addresses and foreign bytes, as people read them in a terminal. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sluice {

/// `7 days`, `90 seconds`
std::string duration_text(std::int64_t ms);
/// `now`, `9s`, `5m`, `3h` or `12d`, rounded down: for tables.
std::string age_text(std::int64_t ms);

/// `12,345`
std::string count_text(std::uint64_t count);
/// `1 record`, `2 records`
std::string count_of(std::uint64_t count, std::string_view thing);
/// Writes control characters and bytes that are not UTF-8 as \xHH, so that they cannot control a terminal.
std::string visible(std::string_view bytes);
/// `host:port`, with brackets around an address of IPv6.
std::string address_text(const std::string& host, int port);

}  // namespace sluice
