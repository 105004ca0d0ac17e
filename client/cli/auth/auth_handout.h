// The owner of a new secret gets a connection line, or the settings of a Kafka client. Pure.
#pragma once

#include <sluice/auth_types.h>
#include <sluice/error.h>

#include <string>
#include <string_view>

namespace sluice::cli {

struct Handout {
  std::string user = {}, secret = {};
  std::string native_address = {}, kafka_address = {};  ///< HOST:PORT of each node, by commas
  sluice_auth::BrokerCertificate certificate = {};
  std::string group = {};    ///< the user's consumer group; empty: it has none
  std::string ca_file = {};  ///< has the broker's own CA, or else the CA of the operator's certificate
};

std::string handout_line(const Handout& handout);
/// A file for java.util.Properties.
std::string java_settings(const Handout& handout);
/// A file for `kcat -F`.
std::string librdkafka_settings(const Handout& handout);

/// Returns the secret in the content of a file that was made elsewhere. No error quotes it. Errors: invalid_argument.
Result<std::string> foreign_secret(std::string_view content);
/// The same for a password. It may be short, and spaces belong to it.
Result<std::string> foreign_password(std::string_view content);

}  // namespace sluice::cli
