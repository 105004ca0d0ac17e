// The state of one stream of ADS: what the peer has asked for, what it has got, and what it has accepted.
//
// Invariants: each response has all known resources that the peer wants of its kind. A rejected response is never
// repeated. A response does not wait for the verdict on the one before, so a silent peer can't delay a revocation.
// Pure. Owner: a call of the AdsEndpoint.
#pragma once

#include <deque>

#include "client/agent/xds/ads_messages.h"

namespace sluice::agent::xds {

class ResourceSource {
 public:
  /// The names for a peer that asks for all resources.
  virtual Names all(Kind kind) const = 0;
  /// Nothing = there is no such resource, or its content is not known yet.
  virtual std::optional<Proto> find(Kind kind, const std::string& name, Library library) const = 0;

 protected:
  ~ResourceSource() = default;
};

class AdsStream {
 public:
  /// Returns a line for the log if the request rejects a response.
  std::optional<std::string> take(AdsRequest request);
  /// Any resource may have changed.
  void outdate();
  /// Returns the responses that are due, in their order.
  std::vector<AdsResponse> respond(const ResourceSource& source);

  const Names& wanted(Kind kind) const { return of(kind).wanted; }
  /// Whether the peer has accepted a response of this kind, and the last such response had these names.
  bool has_accepted(Kind kind, const Names& names) const;
  /// Whether the peer has answered each response of this kind.
  bool has_answered(Kind kind) const { return of(kind).unanswered.empty(); }
  /// Tells about a kind whose last verdict is a rejection. Empty = there is none.
  std::string rejection() const;

 private:
  struct Unanswered {
    std::string nonce;
    Names names;
    bool warms = false;  ///< it has changed or added a cluster or a listener
  };
  struct Subscription {
    bool asked = false, wants_all = false;
    bool outdated = false;
    bool repeat = false;  ///< the peer needs a response even if nothing has changed
    Names wanted;
    std::optional<Resources> sent;
    std::deque<Unanswered> unanswered;
    std::optional<Names> accepted;
    std::string rejection;
  };

  Subscription& of(Kind kind) { return subscriptions_.at(static_cast<std::size_t>(kind)); }
  const Subscription& of(Kind kind) const { return subscriptions_.at(static_cast<std::size_t>(kind)); }
  void subscribe(Kind kind, Names names);
  std::optional<AdsResponse> respond(Kind kind, const ResourceSource& source);

  std::array<Subscription, kKinds.size()> subscriptions_;
  Library library_ = Library::other;
  std::uint64_t responses_ = 0;
};

}  // namespace sluice::agent::xds
