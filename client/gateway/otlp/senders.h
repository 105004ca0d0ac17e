// Finds out who sends an export request, and for which services. The answers are those that the broker would give.
//
// Invariants: without a recent copy of the users, nobody passes. Thread safety: the loop's thread. Owner: Receiver.
#pragma once

#include <optional>
#include <string>

#include "client/gateway/routing/admission.h"

namespace sluice::gateway::otlp {

/// It is valid until the loop's next turn.
struct Sender {
  CallerPtr caller;  ///< null: the broker is open
  const broker::Access* access = nullptr;

  bool may_write(std::string_view service) const;
  bool may_write_any() const;
  /// The reason for a rejection, with the command that grants the right.
  std::string lacks_right_for(std::string_view service) const;
};

struct Stranger {
  Refusal refusal;
  std::string cause = {};  ///< only for the operator
};

class Senders {
 public:
  Senders(Desk& desk, Admission& admission, const FollowedKeys& auth)
      : desk_(desk), admission_(admission), auth_(auth) {
    ask_for_policy();
  }

  tl::expected<Sender, Stranger> identify(const web::Exchange& exchange);

 private:
  /// nullopt: that is not known yet.
  std::optional<bool> needs_login();
  void ask_for_policy();

  Desk& desk_;
  Admission& admission_;
  const FollowedKeys& auth_;
  std::optional<bool> needs_login_without_row_;
  bool is_asking_ = false;
  web::Lifetime life_;
};

}  // namespace sluice::gateway::otlp
