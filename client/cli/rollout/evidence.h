// Follows the sources of evidence that the user may read, from their ends on. A source that appears later joins.
// Thread safety: one thread; the library's thread counts the records under a lock. Owner: `sluice rollout`.
#pragma once

#include <mutex>

#include "client/cli/rollout/call_counter.h"
#include "client/cli/telemetry/range_reader.h"

namespace sluice::cli::rollout {

inline SteadyTime steady_now() { return std::chrono::steady_clock::now().time_since_epoch(); }

class Evidence {
 public:
  Evidence(Lookup lookup, const std::string& service, const std::string& version);
  ~Evidence();
  Evidence(const Evidence&) = delete;
  Evidence& operator=(const Evidence&) = delete;

  /// Opens new sources, and asks for the requests. A missing right is no error.
  Result<void> refresh();
  std::vector<std::string> sources() const;
  /// The gateways' figures that can't be read, although their access log can.
  std::vector<std::string> missing_figures() const;

  /// Whether a server of the service's requests has no version, so that a weight of 0 does not reach it.
  bool has_nameless_servers() const { return has_nameless_servers_; }

  // As those of CallCounter.
  void begin();
  void leave_out(std::string version);
  Findings findings() const;
  std::string command_for(const std::string& source, bool of_refusals) const;

 private:
  struct Shared {
    Shared(const std::string& service, const std::string& version) : counter(service, version) {}
    std::mutex mutex;
    CallCounter counter;
  };
  Result<void> open_topics();
  Result<void> follow(const std::string& topic, std::function<void(CallCounter&, const Record&)> take);

  const Lookup lookup_;
  const std::string service_;
  const std::shared_ptr<Shared> shared_;
  std::map<std::string, Subscriber> subscribers_;  ///< by topic
  bool has_requests_ = false, has_nameless_servers_ = false;
  SteadyTime next_search_{0};
};

}  // namespace sluice::cli::rollout
