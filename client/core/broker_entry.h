// One entry of ClientOptions::brokers: an address, a connection line, a file that contains one, or a socket.
// Invariant: no error contains a secret. Thread safety: one thread at a time. Owner: Cluster.
#pragma once

#include <sluice/error.h>

#include <memory>
#include <string>
#include <vector>

#include "protocol/native/connection_line.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/net/tls.h"

namespace sluice {

class BrokerEntry {
 public:
  /// Reads the files that `text` names. Errors: invalid_argument.
  static Result<std::shared_ptr<BrokerEntry>> make(const std::string& text);

  /// Reads the files again. After an error the entry stays as it was.
  Result<void> refresh();

  native::BrokerForm form() const { return form_; }
  bool has_line() const { return form_ == native::BrokerForm::line || form_ == native::BrokerForm::file; }
  /// Of the file or the socket.
  const std::string& path() const { return path_; }
  const broker::HostPort& address() const { return address_; }
  /// The further nodes that a line names.
  const std::vector<broker::HostPort>& other_addresses() const { return other_addresses_; }
  /// With `token_file`, its `secret` is the token.
  const native::ConnectionLine& line() const { return line_; }
  /// Null: the entry does not use TLS.
  const std::shared_ptr<broker::TlsClient>& tls() const { return tls_; }

 private:
  Result<void> take_line(native::ConnectionLine line);

  native::BrokerForm form_{};
  std::string path_;
  broker::HostPort address_;
  std::vector<broker::HostPort> other_addresses_;
  native::ConnectionLine line_;
  std::shared_ptr<broker::TlsClient> tls_;
};

/// Errors: invalid_argument.
Result<std::string> read_token_file(const std::string& path);

using BrokerEntries = std::vector<std::shared_ptr<BrokerEntry>>;
/// Errors: invalid_argument.
Result<BrokerEntries> read_broker_entries(const std::vector<std::string>& brokers);

}  // namespace sluice
