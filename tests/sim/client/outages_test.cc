// A client meets slow name servers, lost leaders and pauses, in virtual time.
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

class ClientOutages : public SpreadCluster {};

TEST_F(ClientOutages, ASlowLookUpOnlyDelaysTheConnection) {
  add_nodes(1);
  const Process& process = add_process();
  process.runtime->delay_look_ups(12s);
  const auto early = outcome_of(process.client.admin().list_topics({}, 2s));
  ASSERT_FALSE(early);
  EXPECT_NE(early.error().message.find("look-up of the name 'machine-1'"), std::string::npos);
  EXPECT_TRUE(outcome_of(process.client.admin().list_topics({}, 11s)));
}

}  // namespace
}  // namespace sluice::client::sim
