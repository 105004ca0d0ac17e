// Checks the rows and chunks of the bucket. It has its own idea of references, and shares only the codecs with the store.
// The promises:
// - In each state of the index, every reference has its target.
// - An acknowledged manifest or tag stays until somebody deletes it, and all its bytes can be read.
// - After a calm collection, everything that is left is referenced.
// Thread safety: one thread. Owner: ObjectWorld.
#pragma once

#include "tests/sim/client/objects/yard.h"

namespace sluice::images::sim {

class Auditor {
 public:
  /// It creates the bucket, and checks each change from then on.
  explicit Auditor(Yard& yard);

  // These need a world without jobs.
  void check_contents();
  /// Names a row or a chunk that nothing needs; empty: there is none.
  std::string garbage();

 private:
  void changed(const KeyValueChange& change);
  void check_targets(const std::string& key);

  Yard& yard_;
  KeyValue rows_, chunks_;
  std::map<std::string, std::set<std::string>> sources_;  ///< the keys that refer to a key
  std::shared_ptr<int> life_ = std::make_shared<int>();
};

}  // namespace sluice::images::sim
