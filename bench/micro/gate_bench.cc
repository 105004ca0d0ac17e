// The gate's question for each topic of a request: may this user write to it? The user has 100 of 10,000 rules.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include "broker/core/access/auth_view.h"

namespace sluice::bench {
namespace {

using broker::Rule;

constexpr int kUsers = 100, kRulesAUser = 100;

std::string topic_of(int user, int nth) {
  return fmt::format("team-{}.{}orders.eu-{}", user, std::string(nth % 16, 'x'), nth);
}

/// The argument is the number of topics that are asked for in turn.
void gate(benchmark::State& state) {
  broker::AuthView view({.login = true});
  for (int user = 0; user < kUsers; ++user) {
    view.apply(broker::user_key(fmt::format("service-{}", user)), encode_row(broker::User()));
    for (int nth = 0; nth < kRulesAUser; ++nth) {
      const Rule rule{fmt::format("User:service-{}", user),
                      Resource::topic,
                      topic_of(user, nth),
                      nth % 2 == 0,
                      Operation::write,
                      false};
      view.apply(rule_key(rule), encode_row(rule));
    }
  }
  const broker::Login login{.kind = broker::Login::Kind::user, .user = "service-42"};
  std::vector<std::string> topics;
  for (int nth = 0; nth < state.range(0); ++nth) topics.push_back(topic_of(42, nth * 37 % kRulesAUser));
  std::size_t next = 0;
  for (auto _ : state) {
    if (!view.access_of(login).allows({Resource::topic, Operation::write}, topics[next])) state.SkipWithError("denied");
    benchmark::ClobberMemory();
    next = next + 1 == topics.size() ? 0 : next + 1;
  }
}
BENCHMARK(gate)->Arg(1)->Arg(kRulesAUser);

}  // namespace
}  // namespace sluice::bench
