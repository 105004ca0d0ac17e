#include "broker/service/registry/lease_signs.h"

#include <utility>

#include "broker/service/cluster/leaders.h"
#include "broker/service/registry/registry_service.h"

namespace sluice::broker {

namespace {

constexpr Nanos kSignsWaitFor = std::chrono::milliseconds(20);
constexpr int kMostSignsAtOnce = 1'000;

}  // namespace

LeaseSigns::~LeaseSigns() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

void LeaseSigns::add(const LeaseSign& sign) {
  if (!wanted()) return;
  pb::Question::Signs::Sign& to = *waiting_.mutable_signs()->add_signs();
  to.set_what(static_cast<std::uint32_t>(sign.what));
  to.set_key(sign.key);
  if (sign.token) to.set_token(*sign.token);
  to.set_check(static_cast<std::uint32_t>(sign.check));
  to.set_output(sign.output);
  if (waiting_.signs().signs_size() >= kMostSignsAtOnce) return send();
  if (timer_ == 0)
    timer_ = context_.clock.call_after(kSignsWaitFor, [this] {
      timer_ = 0;
      if (waiting_.has_signs()) send();
    });
}

void LeaseSigns::send() {
  tell_all_nodes(context_, waiting_);
  waiting_.Clear();
}

void take_lease_signs(ServiceContext& context, const pb::Question::Signs& signs) {
  std::vector<LeaseSign> known;
  for (const auto& sign : signs.signs())
    if (sign.what() <= static_cast<std::uint32_t>(LeaseSign::What::reported))
      known.push_back({static_cast<LeaseSign::What>(sign.what()), sign.key(),
                       sign.has_token() ? std::optional(sign.token()) : std::nullopt, sign.check(), sign.output()});
  context.post_to<RegistryService>(context.platform, [known = std::move(known)](RegistryService& registry) {
    for (const LeaseSign& sign : known) registry.take_sign(sign);
  });
}

}  // namespace sluice::broker
