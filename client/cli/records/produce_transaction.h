// `sluice produce --transaction`: the whole input is one transaction.
#pragma once

#include <sluice/transactions.h>

#include "client/cli/base/session.h"

namespace sluice::cli {

class ProduceTransaction {
 public:
  explicit ProduceTransaction(Session& session) : session_(session) {}

  /// Returns false after it has complained.
  bool begin(const Client& client, const std::string& id, Compression compression);
  void send(std::string_view topic, const Message& message) {
    transaction_.send(topic, message);
    ++records_;
  }
  std::uint64_t records() const { return records_; }
  bool has_failed() const { return transaction_.failure().has_value(); }
  /// Commits if reading has ended with kDone, and aborts otherwise. Returns the verb's exit status.
  int end(int status_of_reading);

 private:
  Session& session_;
  Transaction transaction_;
  std::uint64_t records_ = 0;
};

}  // namespace sluice::cli
