// All threads of a node share this state: the node's key, the budgets of users, and the memory of exposed clients
// and denials.
//
// Invariants: both memories have at most kMostRemembered entries, and forget the one that was seen longest ago.
// Thread safety: any thread. No record that is allowed passes the lock. Owner: Node.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "broker/api/access_api.h"
#include "broker/service/access/password_checks.h"
#include "protocol/base/line_budget.h"
#include "protocol/base/random.h"

namespace sluice::broker {

class NodeAccess {
 public:
  static constexpr std::size_t kMostRemembered = 1'000, kKeyBytes = 32;
  static constexpr Millis kRememberedFor = std::chrono::hours(24);

  /// `key` has kKeyBytes. `secure` makes nonces and keys, for any thread; nullptr: simulators use their seeded Random.
  explicit NodeAccess(std::string key = std::string(kKeyBytes, 0), std::unique_ptr<Random> secure = nullptr)
      : key_(std::move(key)), secure_(std::move(secure)) {}

  /// The content of `auth.key`.
  const std::string& key() const { return key_; }
  Random& random_or(Random& seeded) const { return secure_ ? *secure_ : seeded; }
  /// Empty: the node has no HTTP address. It is set before any thread serves clients.
  const std::string& token_issuer() const { return token_issuer_; }
  void set_token_issuer(std::string url) { token_issuer_ = std::move(url); }

  PasswordChecks& passwords() { return passwords_; }
  std::shared_ptr<UserBudget> budget_of(const std::string& user);
  /// The budget of an outside issuer's subject. The node forgets it with its last holder.
  std::shared_ptr<UserBudget> budget_of_subject(const std::string& name);
  void forget_user(std::string_view user);
  /// `user` may be kEveryName.
  void limit_changed(std::string_view user);

  /// These two also write to the log, as far as its limits allow.
  void note_failed_login(std::string_view mechanism, std::string_view address, std::string_view reason, SteadyTime now);
  void note_denial(const Denial& denial, std::string_view address, const Clock& clock);
  void note_client(ExposedClient client, std::weak_ptr<const void> connection);
  /// Not `is_signed`: a limit has made the client ask again.
  void note_mesh_certificate(bool is_signed);

  AccessReport report(std::int64_t now_ms) const;
  AccessStats stats() const;

 private:
  /// Entries by key, in the order in which they were last seen.
  template <class Entry>
  class Recent {
   public:
    Entry& touch(std::string key) {
      const auto [at, is_new] = places_.try_emplace(std::move(key));
      if (is_new) at->second = entries_.emplace(entries_.begin(), &at->first, Entry{});
      entries_.splice(entries_.begin(), entries_, at->second);
      if (entries_.size() > kMostRemembered) {
        places_.erase(places_.find(*entries_.back().first));
        entries_.pop_back();
      }
      return entries_.front().second;
    }
    const auto& entries() const { return entries_; }

   private:
    std::list<std::pair<const std::string*, Entry>> entries_;
    std::map<std::string, typename decltype(entries_)::iterator> places_;
  };
  struct SeenClient {
    ExposedClient client;
    std::weak_ptr<const void> connection;  ///< a client that is still connected counts as seen just now
  };
  struct SeenDenial {
    CountedDenial counted;
    std::optional<SteadyTime> logged_at;
  };
  /// A budget may outlive the node.
  struct SubjectBudgets {
    std::mutex mutex;
    std::map<std::string, std::weak_ptr<UserBudget>> by_name;
  };

  const std::shared_ptr<SubjectBudgets> subjects_ = std::make_shared<SubjectBudgets>();
  const std::string key_;
  const std::unique_ptr<Random> secure_;
  std::string token_issuer_;
  PasswordChecks passwords_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<UserBudget>, std::less<>> budgets_;
  Recent<SeenClient> clients_;
  Recent<SeenDenial> denials_;
  AccessStats stats_;
  LineBudget login_lines_{100, std::chrono::seconds(1)}, denial_lines_{100, std::chrono::seconds(1)};
};

/// A client describes a topic before it does anything else, so the command of that denial can only guess the right.
/// This drops the guess if the same user was denied the topic's creation afterwards.
void drop_guessed_denials(std::vector<CountedDenial>& denials);

}  // namespace sluice::broker
