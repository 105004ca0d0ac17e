// The header with which the first messages of SCRAM and OAUTHBEARER begin (RFC 5801, section 4):
//
//   n|y , [a=AUTHZID] ,
//
// Owner: protocol/sasl. Pure.
#pragma once

#include <string>
#include <string_view>

#include "protocol/sasl/crypto.h"

namespace sluice::sasl {

struct Gs2Header {
  std::string_view text;  ///< the header as it was sent, with both commas
  std::string authzid;    ///< the name as which the client wants to act; usually empty
};

/// Reads the header at the start of `message`. Refuses a client that demands channel binding.
Result<Gs2Header> parse_gs2_header(std::string_view message);

/// Decodes "=2C" and "=3D". Names are bytes: Kafka's clients do not apply SASLprep.
Result<std::string> decode_sasl_name(std::string_view text);

}  // namespace sluice::sasl
