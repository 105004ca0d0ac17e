#include "client/gateway/targets/backend.h"

namespace sluice::gateway {

Backend::Backend(const Context& context, std::string name)
    : context_(context),
      name_(std::move(name)),
      service_(context.clients.control.service(name_)),
      following_(context.problems),
      calling_(context.problems),
      next_look_(context.clock, [this] { look(); }),
      calls_work_(context.clock, [this] { calling_.clear(); }) {
  look();
}

/// A Service that has lost its right never resumes, so this makes it anew.
void Backend::look() {
  next_look_.set(kAskAgainAfter);
  if (const auto failure = service_.failure()) {
    report(*failure);
    life_.renew();
    is_ready_ = false;
    service_ = context_.clients.control.service(name_);
  }
  if (is_ready_) return;
  service_.ready().then(context_.on_loop(life_, [this](const Result<void>& listed) {
    if (!listed) return report(listed.error());
    is_ready_ = true;
    following_.clear();
  }));
}

void Backend::report(Problem problem) {
  calling_.raise(std::move(problem));
  calls_work_.set(3 * kAskAgainAfter);
}

}  // namespace sluice::gateway
