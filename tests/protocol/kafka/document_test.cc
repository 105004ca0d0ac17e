// docs/reference/kafka-api.md must list the served Kafka APIs with their versions.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <string>

#include "protocol/kafka/api.h"

namespace sluice::kafka {
namespace {

TEST(Document, ListsEveryServedApiWithItsVersions) {
  std::set<std::string> expected;
  for (const ApiInfo& api : kApis)
    expected.insert(api.min == api.max ? fmt::format("| {} | {} |", api.name, api.min)
                                       : fmt::format("| {} | {} to {} |", api.name, api.min, api.max));
  std::ifstream page(SLUICE_SOURCE_DIR "/docs/reference/kafka-api.md");
  ASSERT_TRUE(page);
  std::set<std::string> listed;
  bool in_table = false;
  for (std::string line; std::getline(page, line);) {
    if (line.starts_with("| API |"))
      in_table = true;
    else if (!line.starts_with('|'))
      in_table = false;
    else if (in_table && !line.starts_with("|---"))
      listed.insert(line.substr(0, line.find('|', line.find('|', 1) + 1) + 1));
  }
  EXPECT_EQ(listed, expected);
}

}  // namespace
}  // namespace sluice::kafka
