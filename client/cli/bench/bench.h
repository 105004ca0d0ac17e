// The common code of all kinds of `sluice bench`: settings, a temporary topic, the report.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "client/cli/base/session.h"
#include "client/cli/bench/load.h"

namespace sluice::cli {

struct BenchOptions {
  std::string target;  ///< topic or subject; empty: a temporary one
  double rate = 0, seconds = 10, warm_up = 1;
  std::int64_t size = 128, partitions = 1, in_flight = 64, records = 1'000'000;
  std::string acks = "all", compression = "none", storage = "log", output = "table";
};

/// The given topic, or a temporary one that is deleted with this object.
class BenchTopic {
 public:
  static std::unique_ptr<BenchTopic> open(Session& session, Client& client, const BenchOptions& given);
  ~BenchTopic();
  const std::string& name() const { return name_; }
  bool own() const { return own_; }

 private:
  BenchTopic(Client client, std::string name, bool own, std::chrono::milliseconds timeout)
      : client_(std::move(client)), name_(std::move(name)), own_(own), timeout_(timeout) {}
  Client client_;
  const std::string name_;
  const bool own_;
  const std::chrono::milliseconds timeout_;
};

/// Returns `size` bytes that cannot be compressed, the same in each run.
std::string bench_value(std::size_t size);
Compression compression_of(const std::string& name);
Acks acks_of(const std::string& name);

struct BenchReport {
  std::string kind, what;        ///< `produce`; `topic orders, 128 B, acks all`
  std::string latency_is;        ///< the interval that latencies measure
  std::string thing = "record";  ///< the unit of `counted`
  std::string failure;           ///< a description of the failed ones for people
  std::uint64_t failed = 0;
  std::uint64_t counted = 0;  ///< the number that was measured
  double seconds = 0;         ///< duration of the measurement
  const Latencies* latencies = nullptr;
  const Latencies* lateness = nullptr;  ///< of this program's own sending
  bool interrupted = false;
  std::vector<std::string> remarks;  ///< facts that matter for the meaning of the figures
};
/// Prints the report. Returns the exit status.
int print_report(const Session& session, const BenchOptions& given, BenchReport report);

int bench_produce(Session& session, const BenchOptions& given);
int bench_consume(Session& session, const BenchOptions& given);
int bench_latency(Session& session, const BenchOptions& given);
int bench_request(Session& session, const BenchOptions& given);

}  // namespace sluice::cli
