// The share sessions of one connection, and the request that is under way in one of them. Their destruction counts as the
// end of the members' connection.
// Invariant: one request is under way at most, because both APIs have the effect `changes` (protocol/kafka/api.h).
// Thread safety: the shard's thread. Owner: the KafkaSession, until its connection ends.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>

namespace sluice::broker {

class ShareExchange;
class ShareSession;
struct CallContext;

struct ShareSessions {
  std::shared_ptr<const CallContext> context;
  /// By the ids of the group and the member.
  std::map<std::tuple<std::string, std::string>, std::shared_ptr<ShareSession>, std::less<>> by_member = {};
  std::shared_ptr<ShareExchange> under_way = {};
};

}  // namespace sluice::broker
