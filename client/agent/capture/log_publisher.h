// Brings the entries of a program into its topic, on a thread of its own. It creates the topic, also after a deletion.
//
// Invariant: only finish() waits for the broker. Thread safety: any thread. Owner: OutputCapture.
#pragma once

#include <sluice/client.h>

#include <condition_variable>
#include <mutex>
#include <thread>

#include "client/agent/capture/log_buffer.h"

namespace sluice::agent {

class LogPublisher {
 public:
  LogPublisher(Client client, const otlp::Origin& origin);
  /// The client must be closed before, because that ends the thread's calls.
  ~LogPublisher();
  LogPublisher(const LogPublisher&) = delete;
  LogPublisher& operator=(const LogPublisher&) = delete;

  void add(const LogEntry& entry);
  /// Waits until all entries are stored, and reports those that are not.
  void finish(std::chrono::milliseconds limit);
  /// Why the broker refuses the lines; empty: it does not.
  std::string refusal();

 private:
  void run();
  /// Removes the parcels that need no further attempt.
  void publish(std::vector<LogParcel>& parcels);
  void report(const Error& why);

  const Client client_;
  const std::string topic_, former_topic_, instance_, resource_;
  // Only the thread uses these.
  Producer producer_;
  bool has_topic_ = false, uses_former_topic_ = false;
  std::optional<ErrorCode> reported_;

  std::mutex mutex_;  ///< for the rest
  std::condition_variable changed_;
  LogBuffer buffer_;
  std::string refusal_;
  std::chrono::steady_clock::time_point loss_shown_until_;  ///< a success brings no dropped line back
  bool is_refused_ = false, hurries_ = false, stops_ = false;
  std::thread thread_;
};

}  // namespace sluice::agent
