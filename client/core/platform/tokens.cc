#include "client/core/platform/tokens.h"

namespace sluice {
namespace {
constexpr std::size_t kMostKeptTokens = 1'000;
}  // namespace

void Tokens::get(const std::string& audience, SteadyTime deadline, Done done) {
  const SteadyTime now = runtime_.clock().steady();
  if (const auto found = kept_.find(audience); found != kept_.end()) {
    const Kept& kept = found->second;
    if (!cluster_.closed() && kept.connects == cluster_.statistics().connects && now < kept.until &&
        runtime_.wall_ms() < kept.until_wall_ms)
      return done(kept.token);
    kept_.erase(found);
  }
  std::vector<Done>& callers = waiting_[audience];
  callers.push_back(std::move(done));
  if (callers.size() > 1) return;
  auto question = std::make_shared<native::pb::Token>();
  question->set_audience(audience);
  cluster_.ask(
      native::FrameKind::token, question, true, deadline,
      [this, audience, now](const Result<native::Frame>& answer) { issued(audience, now, answer); },
      native::kFeatureAuth);
}

void Tokens::issued(const std::string& audience, SteadyTime asked, const Result<native::Frame>& answer) {
  const auto callers = waiting_.extract(audience);
  native::pb::TokenIssued told;
  std::optional<Error> failed;
  if (!answer)
    failed = answer.error();
  else if (const auto parsed = parse_header(*answer, told); !parsed)
    failed = to_public(parsed.error());
  if (!failed) {
    if (kept_.size() >= kMostKeptTokens) kept_.erase(kept_.begin());
    const Millis use(std::int64_t{told.lifetime_ms()} * 4 / 5);
    kept_[audience] = {told.token(), cluster_.statistics().connects, asked + use, runtime_.wall_ms() + use.count()};
  }
  for (const Done& done : callers.mapped()) failed ? done(*failed) : done(told.token());
}

}  // namespace sluice
