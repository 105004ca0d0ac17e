// Exchanges notes with the other gateways of the set. The registry names them, and requests carry the notes.
//
// Neither the registry nor a topic can change without a majority, so they would show a dead gateway as up. A request needs
// only one node, and no disk. Thread safety: the loop's thread. Owner: Alerter.
#pragma once

#include <sluice/discovery.h>

#include "client/gateway/alerts/note.h"
#include "client/gateway/base/context.h"

namespace sluice::gateway::alerts {

class Peers {
 public:
  /// `own` makes this gateway's note.
  Peers(Context context, UniqueFunction<Note()> own) : context_(std::move(context)), own_(std::move(own)) {}

  /// Asks all others. `done` comes within 3 seconds, perhaps inside this call.
  void ask(UniqueFunction<void()> done);
  /// A round has passed without the broker.
  void miss();
  /// The note of a gateway that misses one round still counts.
  std::vector<Note> notes() const;
  /// All gateways of the set, also those without alerts.
  std::vector<Instance> registered() const { return set_ ? set_->instances() : std::vector<Instance>(); }

 private:
  struct Heard {
    Note note;
    int rounds_ago = 0;
  };

  void offer();
  std::set<std::string> find_others();
  std::string subject_of(const std::string& id) const { return context_.options.names.set + ".alerts." + id; }

  const Context context_;
  UniqueFunction<Note()> own_;
  UniqueFunction<void()> done_;
  std::optional<Service> set_;
  std::map<std::string, Heard> heard_;  ///< by Options::alerts_id
  std::size_t awaited_ = 0;
  bool is_offered_ = false;
  Lifetime life_;
};

}  // namespace sluice::gateway::alerts
