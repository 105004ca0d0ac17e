// Fetches the keys of outside issuers while this node leads the controller, and stores changes in `issuer-keys/NAME`.
// That row also has a failure, so all nodes show it.
//
// Invariants: an issuer has one fetch at a time. Clients cause one in kAskedEvery; a later wish waits for its turn.
// The last keys stay while the issuer can't be reached. There is no timer without an issuer to fetch from.
// Owner: AccessService. Thread safety: the platform's thread.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "broker/service/service_context.h"

namespace sluice::broker {

/// Gets the body of a GET with the status 200. `ca_pem` has the trusted CAs; empty: those of the system. The destruction
/// of the result cancels the fetch. `done` may be called inside the call.
using FetchDocument = UniqueFunction<std::shared_ptr<void>(const std::string& url, const std::string& ca_pem,
                                                           UniqueFunction<void(Result<std::string>)> done)>;

class KeyFetcher {
 public:
  static constexpr Nanos kFetchEvery = std::chrono::minutes(10), kRetryAfter = std::chrono::minutes(1),
                         kAskedEvery = std::chrono::seconds(10);

  explicit KeyFetcher(ServiceContext& context) : context_(context) {}
  ~KeyFetcher() { context_.clock.cancel(timer_); }
  KeyFetcher(const KeyFetcher&) = delete;
  KeyFetcher& operator=(const KeyFetcher&) = delete;

  /// Nothing is fetched before this call.
  void begin(FetchDocument fetch);
  /// Starts the fetches that are due, and drops those of changed issuers.
  void look();
  /// A token has named an unknown key.
  void hurry(const std::string& issuer);

 private:
  /// The fetches for one revision of an issuer's row.
  struct Job {
    std::string name, url, keys_url, ca_pem;
    std::uint64_t revision = 0;
    SteadyTime due{0}, next_asked{0};
    SteadyTime next_reason{0};  ///< another reason for a lasting failure is not stored earlier
    bool is_asked = false, is_busy = false;
    std::shared_ptr<void> fetch = {};
  };
  using JobPtr = std::shared_ptr<Job>;
  using Step = Result<void> (KeyFetcher::*)(const JobPtr&, const std::string& body);

  void start_if_due(const JobPtr& job);
  void get(const JobPtr& job, const std::string& url, Step next);
  Result<void> take_discovery(const JobPtr& job, const std::string& body);
  Result<void> take_keys(const JobPtr& job, const std::string& body);
  void finish(const JobPtr& job, std::vector<sasl::OutsideKey> keys, const std::string& failure);

  ServiceContext& context_;
  FetchDocument fetch_;  ///< it outlives the jobs
  std::map<std::string, JobPtr> jobs_;
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice::broker
