// The readers of a Topic: the members of a consumer group, a key-value view, a queue with its workers (queue_reader.h),
// or a consumer of Kafka (kafka_reader.h). Owner: World. Thread safety: one thread.
#pragma once

#include <sluice/key_value.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/combined/program.h"

namespace sluice::client::sim::combined {

class Reader {
 public:
  Reader(Scene& scene, Topic& read, const std::string& kind)
      : topic(read), name(read.name + "-" + kind), scene_(scene) {}
  virtual ~Reader() = default;

  virtual void step() = 0;
  /// Ends the process. A new one starts after this time.
  virtual void restart_after(Nanos time) = 0;
  /// Names some work that the reader has not done; empty: there is none. It may run the world.
  virtual std::string waiting_work(const Contents& contents) = 0;
  /// The same for work that it has done, but has not told the broker of.
  virtual std::string uncommitted_work() { return {}; }

  Topic& topic;
  const std::string name;

 protected:
  /// Names a record that is not among `seen`. If there is none, it counts the event.
  std::string unseen(const Contents& contents, const std::set<std::size_t>& seen, const std::string& event);

  Scene& scene_;
};

/// The group must get each record that stays in the topic.
class GroupReader final : public Reader {
 public:
  GroupReader(Scene& scene, Topic& read) : Reader(scene, read, "group"), members_(1 + scene.below(2)) {}
  void step() override;
  void restart_after(Nanos time) override;
  std::string waiting_work(const Contents& contents) override;
  std::string uncommitted_work() override;

 private:
  Program program_{scene_, topic, name};
  std::vector<std::optional<Subscriber>> members_;
  std::set<std::size_t> seen_;
};

/// The view must equal its topic.
class ViewReader final : public Reader {
 public:
  ViewReader(Scene& scene, Topic& read) : Reader(scene, read, "view") {}
  void step() override;
  void restart_after(Nanos time) override;
  std::string waiting_work(const Contents& contents) override;

 private:
  Program program_{scene_, topic, name};
  std::optional<KeyValue> view_;
};

}  // namespace sluice::client::sim::combined
