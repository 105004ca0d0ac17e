// The thread that answers the long requests of both protocols, wired from its seams. It has the
// servers for long requests, and services without a shard. These services follow the cluster, and
// ask the shards as the shards ask each other. The thread's id follows the shards' ids. The process
// has one such thread. The simulator has none, so its shards answer long requests themselves.
// Thread safety: LongRequestUnit belongs to that thread, and ToLongRequests to a shard's thread.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/kafka/long_requests.h"
#include "broker/native/long_questions.h"
#include "broker/service/search/search_service.h"
#include "broker/service/shard_services.h"

namespace sluice::broker {

class LongRequestUnit {
 public:
  /// `shards` is the number of shards.
  LongRequestUnit(ServiceOptions options, std::uint32_t shards, const KafkaSettings& settings,
                  const NativeSettings& native_settings, Clock& clock, Random& random)
      : id_(shards),
        services_(std::move(options), id_, shards, clock, random),
        requests_(services_.gate(), clock, random, settings),
        questions_(services_.gate(), clock, native_settings) {}

  /// `peers` are the services of all threads. `mailboxes` lead to each of them.
  void connect(const std::vector<ShardServices*>& peers, std::vector<Mailbox*> mailboxes, ShardId platform) {
    services_.connect(nullptr, peers, std::move(mailboxes), platform);
    services_.start();
  }
  ShardId id() const { return id_; }
  ShardServices& services() { return services_; }
  LongRequestServer& requests() { return requests_; }
  LongQuestionServer& questions() { return questions_; }

 private:
  const ShardId id_;
  ShardServices services_;
  LongRequestServer requests_;
  LongQuestionServer questions_;
  SearchService search_{services_.context()};
};

/// A shard's way to that thread. The callbacks that take the outcomes stay on the shard.
class ToLongRequests final : public LongRequests, public LongQuestions {
 public:
  ToLongRequests(ShardServices& here, ShardId id, LongRequestUnit& there) : here_(here), id_(id), there_(there) {}

  void serve(CallerPtr caller, SharedBytes frame, std::uint64_t connection, ConnectionMemory::Standing standing,
             UniqueFunction<void(LongRequestOutcome)> done) override {
    const std::uint64_t number = waiting_.add(std::move(done));
    // Only the message uses `there_`.
    here_.post(there_.id(), [this, &unit = there_, origin = id_, caller = std::move(caller), frame = std::move(frame),
                             connection = of_node(connection), standing, number](ServiceContext& services) mutable {
      unit.requests().serve(std::move(caller), std::move(frame), connection, standing,
                            [this, &services, origin, number](LongRequestOutcome outcome) {
                              services.post(origin,
                                            [this, number, outcome = std::move(outcome)](ServiceContext&) mutable {
                                              waiting_.take(number)(std::move(outcome));
                                            });
                            });
    });
  }

  void ask(CallerPtr caller, native::Frame frame, std::size_t max_frame_bytes,
           UniqueFunction<void(LongQuestionOutcome)> done) override {
    const std::uint64_t number = questions_waiting_.add(std::move(done));
    here_.post(there_.id(), [this, &unit = there_, origin = id_, caller = std::move(caller), frame = std::move(frame),
                             max_frame_bytes, number](ServiceContext& services) mutable {
      unit.questions().serve(std::move(caller), std::move(frame), max_frame_bytes,
                             [this, &services, origin, number](LongQuestionOutcome outcome) {
                               services.post(origin,
                                             [this, number, outcome = std::move(outcome)](ServiceContext&) mutable {
                                               questions_waiting_.take(number)(std::move(outcome));
                                             });
                             });
    });
  }

  void hurry(std::uint64_t connection) override {
    here_.post(there_.id(), [&unit = there_, connection = of_node(connection)](ServiceContext&) {
      unit.requests().hurry(connection);
    });
  }

  void disconnect(std::uint64_t connection) override {
    here_.post(there_.id(), [&unit = there_, connection = of_node(connection)](ServiceContext&) {
      unit.requests().disconnect(connection);
    });
  }

 private:
  /// Each shard numbers its own connections, so the shard's id is part of the number.
  std::uint64_t of_node(std::uint64_t connection) const { return (std::uint64_t{id_.value} << 48) + connection; }
  /// The callbacks that wait for an outcome, by number.
  template <class Outcome>
  struct Waiting {
    std::uint64_t add(UniqueFunction<void(Outcome)> done) {
      all.emplace(++last, std::move(done));
      return last;
    }
    UniqueFunction<void(Outcome)> take(std::uint64_t number) { return std::move(all.extract(number).mapped()); }
    std::unordered_map<std::uint64_t, UniqueFunction<void(Outcome)>> all;
    std::uint64_t last = 0;
  };

  ShardServices& here_;
  const ShardId id_;
  LongRequestUnit& there_;
  Waiting<LongRequestOutcome> waiting_;
  Waiting<LongQuestionOutcome> questions_waiting_;
};

}  // namespace sluice::broker
