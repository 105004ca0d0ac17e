// The flow of records. Producers publish numbered messages. One subscriber must get every acknowledged message once and
// in order. Another subscriber seeks, and must find the published message at each offset.
//
// Topics: `flow.kept` is idempotent with acks=all. The number of a message in its partition
// is its offset, so any lost, duplicated or swapped message is detected at once. `flow.loose`
// has no acknowledgements: its numbers only increase. `flow.memory` is acknowledged and kept
// in memory: its offsets only increase, and its numbers increase within one life of the node.
// Owner: Users. Thread safety: one thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "tests/sim/client/process.h"
#include "tests/sim/client/promises.h"

namespace sluice::client::sim {

class Flow {
 public:
  struct Counts {
    std::uint64_t published = 0, acknowledged = 0, received = 0, loose = 0, in_memory = 0, sought = 0, pauses = 0,
                  resets = 0;
    std::uint64_t retries = 0, reconnects = 0, refused = 0;
  };

  Flow(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher, Process& reader,
       Process& leaper);
  ~Flow();

  /// A new leader knows no producer of a memory topic, so batches that are sent again may overtake each other.
  void allow_disorder_in_memory() { memory_in_order_ = false; }
  /// Does the next step of the simulation: publishes, reads, pauses, seeks.
  void step(bool publish);
  /// Whether every published message is acknowledged and read.
  bool settled() const;
  std::string unsettled() const;
  /// Closes producers and subscribers. A message that is undelivered at this point breaks a promise.
  void close();
  bool closed() const { return closing_ == 0; }
  Counts counts() const;

 private:
  static constexpr std::int32_t kPartitions = 3;
  struct Stream {  ///< a topic and its producer
    std::string topic;
    Producer producer;
    std::int64_t published[kPartitions] = {};     ///< the next number to publish
    std::int64_t acknowledged[kPartitions] = {};  ///< all lower numbers are acknowledged,
    std::set<std::int64_t> early[kPartitions];    ///< and these: batches of several frames are answered in any order
    std::int64_t read[kPartitions] = {};          ///< the next number to read, or the least possible one
    std::int64_t offset[kPartitions] = {};        ///< the least possible offset of the next record
  };

  void make_topics(std::size_t nth);
  void publish(Stream& stream);
  void delivered(Stream& stream, const DeliveryReport& report);
  void subscribe();
  void poll();
  void take(const Batch& batch);
  void take(const Record& record);
  void told(const SubscriptionNotice& notice);
  void pause_some();
  void leap();
  void leapt(Result<Batch> batch);
  ProducerOptions producing(Stream& stream, Acks acks);
  std::int64_t number_of(const Record& record);
  std::uint64_t below(std::uint64_t n) { return random_.below(n); }

  bool memory_in_order_ = true;
  SimScheduler& scheduler_;
  Promises& promises_;
  SeededRandom random_;
  Process& publisher_;
  Process& reader_;
  Process& leaper_;
  Stream kept_, loose_, memory_;
  std::size_t topics_made_ = 0;
  Subscriber subscriber_, leaps_;
  bool subscribed_ = false, subscribing_ = false, polling_ = false;
  bool leaps_subscribed_ = false, leaps_subscribing_ = false, leaps_polling_ = false;
  bool pushed_ = false;  ///< the client pushes batches instead of waiting for polls
  std::optional<std::int32_t> paused_;
  std::deque<std::pair<SteadyTime, Batch>> held_;  ///< read but not yet released
  std::int64_t leapt_to_[kPartitions] = {-1, -1, -1};
  bool leaping_ = false;
  int closing_ = 0;
  bool ending_ = false;
  Counts counts_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::client::sim
