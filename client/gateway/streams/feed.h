// The gateway's one subscription of a streamed topic. It fills a ring, and wakes the streams that a record concerns.
//
//   surveying -> reading -> a hole, or an error -> surveying, in the next epoch
//
// Invariants: a stream that waits at the head gets wake() before the ring takes a record with its key. So it may take the
// head as its position at any time until then. The feed reads on only when all woken streams had their turn.
// Thread safety: the loop's thread. Owner: the routes of the topic.
#pragma once

#include <optional>
#include <string>

#include "client/gateway/base/roster.h"
#include "client/gateway/base/shared_by_name.h"
#include "client/gateway/base/topic_reader.h"
#include "client/gateway/streams/ring.h"
#include "client/gateway/streams/topic_survey.h"

namespace sluice::gateway {

/// A stream, as the lists of waiting ones see it.
class Follower : public RosterEntry {
 public:
  virtual void wake() = 0;
  /// It follows wake(), in a later turn.
  virtual void advance() = 0;
  virtual void begin_catch_up() = 0;

 protected:
  ~Follower() = default;
};

class Feed {
 public:
  /// `most_bytes` is the present limit of each ring.
  Feed(const Context& context, std::string topic, const std::size_t& most_bytes);

  const std::string& topic() const { return topic_; }
  /// Null while the feed surveys.
  const Ring* ring() const { return ring_ ? &*ring_ : nullptr; }
  /// As they were when the ring began.
  const TopicBounds& bounds() const { return bounds_; }
  /// The place of a new stream. Only with a ring.
  StreamPosition end() const;
  std::uint64_t epoch() const { return epoch_; }
  /// Whether the topic or the right on it is missing.
  bool is_refused() const { return problem_.is_raised(); }

  /// The list in which streams wait for this key, or for any if it is empty. The start of a ring wakes all lists.
  std::shared_ptr<Roster<Follower>> waiting_for(const std::string& key) { return waiting_.get(key); }
  void trim();
  /// Drops the ring, and surveys again.
  void restart(const Error& why);

 private:
  void survey();
  void on_survey(Result<TopicBounds> bounds);
  void on_batches(const std::vector<Batch>& batches);
  void wake(Roster<Follower>& followers);
  void wake_key(std::string_view key);
  void wake_all();
  void give_turns();

  const Context& context_;
  const std::string topic_;
  const std::size_t& most_bytes_;
  std::uint64_t epoch_ = 0;
  TopicBounds bounds_;
  std::optional<TopicSurvey> survey_;
  std::optional<Ring> ring_;
  std::optional<TopicReader> reader_;
  SharedByName<Roster<Follower>> waiting_;
  Roster<Follower> woken_;
  ProblemSlot problem_;
  Deadline next_survey_, next_turn_, is_sound_;
};

}  // namespace sluice::gateway
