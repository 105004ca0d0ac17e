// The stages of the mesh's CAs, and the callers of services.
#include <gtest/gtest.h>

#include "broker/core/access/mesh_callers.h"
#include "protocol/base/random.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class MeshCaStages : public ::testing::Test {
 protected:
  MeshCaStages() { EXPECT_TRUE(add("a")); }
  bool add(const std::string& id, bool hurries = false) {
    return cas_.add({.id = id, .created_ms = now_.count(), .hurries = hurries}, now_, 24h).has_value();
  }
  std::string after(Millis time) {
    cas_.advance(now_ += time, 24h);
    EXPECT_EQ(decode_mesh_cas(encode_row(cas_)).value_or(MeshCas()), cas_);
    std::string stages;
    for (const MeshCa& ca : cas_.all)
      stages.append(stages.empty() ? "" : ", ").append(ca.id + " ").append(stage_name(ca.stage));
    return stages;
  }

  MeshCas cas_{"c0ffee"};
  WallTime now_ = 10'000h;
};

TEST_F(MeshCaStages, EachWaitLastsAsLongAsACertificate) {
  ASSERT_TRUE(add("b"));
  EXPECT_EQ(after(24h - 1ms), "a signing, b next");
  EXPECT_EQ(after(1ms), "a retired, b signing");
  EXPECT_EQ(after(24h - 1ms), "a retired, b signing");
  EXPECT_EQ(after(1ms), "b signing");
}

TEST_F(MeshCaStages, ALongStopSkipsNoStageAndAClockThatWasSetBackProlongsNone) {
  ASSERT_TRUE(add("b", true));
  EXPECT_EQ(after(1'000h), "a retired, b signing");
  EXPECT_EQ(after(-1'000h), "a retired, b signing");
  EXPECT_EQ(after(5s), "b signing");
}

TEST_F(MeshCaStages, AHurryEndsAllOlderCasAndIsNeverRefused) {
  for (const char* id : {"b", "c", "d"}) {
    ASSERT_TRUE(add(id));
    cas_.all.back().until_ms = now_.count();
    after(0s);
  }
  EXPECT_FALSE(add("e"));
  ASSERT_TRUE(add("e", true));
  ASSERT_TRUE(add("f", true));
  EXPECT_EQ(after(4s), "b retired, c retired, d signing, f next");
  EXPECT_EQ(after(1s), "d retired, f signing");
  EXPECT_EQ(after(5s), "f signing");
}

TEST_F(MeshCaStages, ARowWithoutASignerIsRefused) {
  for (const char* row : {"", "{}", R"({"authorities":[1]})", R"({"authorities":[{"stage":"next"}]})"})
    EXPECT_FALSE(decode_mesh_cas(row)) << row;
}

TEST(MeshCallersIndex, AgreesWithTheRightsOfEachUserThroughRandomChanges) {
  SeededRandom random(7);
  const auto any = [&](const std::vector<std::string>& words) { return words[random.below(words.size())]; };
  std::size_t admitted = 0;
  for (int round = 0; round < 60; ++round) {
    AuthView view;
    MeshCallers callers(view);
    std::vector<MeshCallers::Names> held;
    const auto change = [&](const std::string& key, const std::string& value) {
      view.apply(key, random.one_in(4) ? std::nullopt : std::optional(value));
    };
    for (int step = 0; step < 12; ++step) {
      const std::string user = any({"Anna", "b_b.c", "dora", "e@f", ".."});
      change(user_key(user), encode_row(User{.enabled = !random.one_in(5)}));
      change(role_key(any({"team", "team", "other", "other", "admin"}), user), "{}");
      const Rule rule{any({"User:" + user, "User:*", "Role:team", "User:corp:anna"}),
                      Resource::service,
                      any({"pay", "pay.eu", "p", "*"}),
                      random.one_in(2),
                      std::array{Operation::call, Operation::all, Operation::serve}[random.below(3)],
                      random.one_in(4)};
      change(rule_key(rule), encode_row(rule));
      for (const char* service : {"pay", "pay.eu", "stock"}) {
        std::vector<std::string> wanted;
        for (const char* name : {"Anna", "b_b.c", "dora"})
          if (view.access_of(name).allows({Resource::service, Operation::call}, service)) wanted.emplace_back(name);
        ASSERT_EQ(*held.emplace_back(callers.of(service)), wanted) << "round " << round << ", step " << step;
        admitted += wanted.size();
      }
      EXPECT_EQ(callers.of("STOCK"), held.back()) << "followers share a list";
    }
  }
  EXPECT_GT(admitted, 200U);
}

}  // namespace
}  // namespace sluice::broker
