// Converts between NATS' blocks of headers and those of records and requests. Pure. Owner: client/gateway/nats.
//
//   NATS/1.0 [STATUS] \r\n (NAME: VALUE \r\n)* \r\n
#pragma once

#include <sluice/record.h>

namespace sluice::gateway::nats {

inline constexpr std::string_view kPrincipalHeader = "sluice-principal", kKeyHeader = "sluice-key",
                                  kDueHeader = "sluice-due";
inline constexpr std::string_view kNoResponders = "NATS/1.0 503\r\n\r\n";

/// Leaves out lines without a colon. The views refer to `block`.
std::vector<Header> headers_in(std::string_view block);
/// Adds a header to a block, which may be empty. It leaves out one that NATS can't carry.
void add_header(std::string& block, std::string_view name, std::string_view value);
/// Adds the key and the headers of a record. Of `sluice-` names, those that the block has already stay alone.
void add_headers_of(std::string& block, const Record& record);
/// Returns the block without any line that a client could read as kPrincipalHeader; nullopt: it has none.
std::optional<std::string> without_principal(std::string_view block);

}  // namespace sluice::gateway::nats
