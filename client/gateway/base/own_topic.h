// One of the topics that gateways keep for themselves. It is created at its first use, and again after a deletion.
//
// Invariants: no call waits for the broker. A record that can't be stored is dropped and counted.
// Thread safety: the loop's thread. Owner: the job that writes it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/gateway/base/topic_reader.h"

namespace sluice::gateway {

class OwnTopic {
 public:
  /// The topic gets one partition.
  OwnTopic(const Context& context, const Client& client, std::string name, std::vector<Setting> settings,
           ProducerOptions producing);

  /// Creates the topic before its first record, so that its readers can start.
  void open();
  /// An empty key or value means none.
  void send(std::string_view key, std::string_view value);
  /// Passes the records from this place to `take`, from now on. After a hole it begins there again.
  void follow(Position from, std::function<void(const Record&)> take);

  /// Whether all records have their outcome.
  bool is_settled() const { return early_.empty() && producer_.statistics().waiting == 0; }
  std::uint64_t dropped_records() const { return refused_ + producer_.statistics().failed; }

 private:
  enum class State : std::uint8_t { unused, missing, there };

  void create();
  void on_created(const Result<TopicInfo>& made);
  void complete_settings();
  void on_failure(const Error& why);
  void read();

  const Context& context_;
  const Client& client_;
  const TopicSpec spec_;
  State state_ = State::unused;
  std::vector<std::pair<std::string, std::string>> early_;  ///< they wait for the topic
  std::size_t early_bytes_ = 0;
  std::uint64_t refused_ = 0;
  Producer producer_;
  Position from_;
  std::function<void(const Record&)> take_;
  std::optional<TopicReader> reader_;
  ProblemSlot problem_;
  Deadline next_try_;
  Lifetime life_;
};

}  // namespace sluice::gateway
