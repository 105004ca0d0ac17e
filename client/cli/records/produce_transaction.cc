#include "client/cli/records/produce_transaction.h"

#include <fmt/format.h>

#include "client/cli/verbs.h"

namespace sluice::cli {

bool ProduceTransaction::begin(const Client& client, const std::string& id, Compression compression) {
  // Input may be slow. So this asks for an hour, and for less if the broker refuses that.
  for (std::chrono::milliseconds timeout = std::chrono::hours(1);; timeout /= 4) {
    const auto writer =
        client
            .transactions({.id = id, .timeout = timeout, .compression = compression, .create_topics = false},
                          session_.timeout())
            .get();
    if (writer) {
      transaction_ = writer->begin();
      return true;
    }
    if (writer.error().code == ErrorCode::invalid_transaction_timeout) continue;
    session_.complain("cannot begin the transaction", writer.error());
    return false;
  }
}

int ProduceTransaction::end(int status_of_reading) {
  if (status_of_reading != kDone) {
    (void)transaction_.abort(session_.timeout()).get();
    session_.note("the transaction was aborted, so no record was published");
    return status_of_reading;
  }
  const auto done = transaction_.commit(session_.timeout()).get();
  if (!done)
    return session_.complain(done.error().code == ErrorCode::outcome_unknown ? "all records were published, or none"
                                                                             : "no record was published",
                             done.error());
  if (session_.terminal.err) session_.note(fmt::format("{} committed", count_of(records_, "record")));
  return kDone;
}

}  // namespace sluice::cli
