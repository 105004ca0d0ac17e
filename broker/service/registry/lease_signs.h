// Tells the other nodes the signs of life that this node has had from instances. So a client may send each heartbeat to
// another node. A sign that is lost is not repeated. Owner: RegistryService. Thread safety: the platform's thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/service/questions.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

struct LeaseSign {
  enum class What : std::uint8_t { registered, heard, closed, reported };
  What what = What::heard;
  std::string key;
  std::optional<std::uint64_t> token = {};  ///< of a registration with a connection
  std::size_t check = 0;                    ///< of a report, with the next
  std::string output = {};
};

class LeaseSigns {
 public:
  explicit LeaseSigns(ServiceContext& context) : context_(context) {}
  ~LeaseSigns();
  LeaseSigns(const LeaseSigns&) = delete;
  LeaseSigns& operator=(const LeaseSigns&) = delete;

  /// Whether there are other nodes.
  bool wanted() const { return context_.view.node_rows().size() > 1; }
  void add(const LeaseSign& sign);

 private:
  void send();

  ServiceContext& context_;
  pb::Question waiting_;
  Clock::TimerId timer_ = 0;
};

/// Passes the signs of another node to the platform's thread.
void take_lease_signs(ServiceContext& context, const pb::Question::Signs& signs);

}  // namespace sluice::broker
