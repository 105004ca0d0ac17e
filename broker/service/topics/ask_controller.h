// Asks the controller one request's questions, on this node or another, and puts the answers
// together where the request came in. Only the services' sources include this.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "broker/service/gather.h"
#include "broker/service/service_context.h"
#include "broker/service/topics/topic_questions.h"

namespace sluice::broker {

/// The number of one request's questions that the controller has at a time.
inline constexpr std::size_t kAskedOfController = 64;

/// See ask_controller(). The messages and answers that it waits for keep it alive.
template <class Request, class Outcome>
class ControllerQuestions : public std::enable_shared_from_this<ControllerQuestions<Request, Outcome>> {
 public:
  using Ask = void (*)(ServiceContext&, Request, UniqueFunction<void(Outcome)>);

  ControllerQuestions(ServiceContext& context, std::vector<Request> requests, Ask ask,
                      std::shared_ptr<Gather<Outcome>> gather)
      : context_(context), requests_(std::move(requests)), ask_(ask), gather_(std::move(gather)) {}

  void ask_some() {
    for (; next_ < requests_.size() && waiting_ < kAskedOfController; ++next_, ++waiting_)
      context_.post(context_.shard_of(kControllerGroup), [request = std::move(requests_[next_]), ask = ask_,
                                                          self = this->shared_from_this(), nth = next_,
                                                          origin = context_.id](ServiceContext& controller) mutable {
        UniqueFunction<void(Outcome)> answer = [self, nth, origin, &controller](Outcome outcome) {
          controller.post(origin, [self, nth, outcome = std::move(outcome)](ServiceContext&) mutable {
            self->take(nth, std::move(outcome));
          });
        };
        when_controller_may_decide(controller, [&controller, ask, request = std::move(request),
                                                answer = std::move(answer)](const Result<void>& may) mutable {
          if (!may) return answer(refused(may.error()));
          if (is_led_elsewhere(controller, kControllerGroup))
            return forward_request(controller, request, std::move(answer));
          ask(controller, std::move(request), std::move(answer));
        });
      });
  }

 private:
  static Outcome refused(const Error& why) {
    if constexpr (std::is_same_v<Outcome, Result<void>>) {
      return fail(why);
    } else {
      Outcome outcome;
      outcome.error = why;
      return outcome;
    }
  }
  void take(std::size_t nth, Outcome outcome) {
    --waiting_;
    gather_->take(nth, std::move(outcome));
    if (gather_->waits()) ask_some();
  }

  ServiceContext& context_;
  std::vector<Request> requests_;
  const Ask ask_;
  const std::shared_ptr<Gather<Outcome>> gather_;
  std::size_t next_ = 0, waiting_ = 0;
};

/// Calls `ask` for each request on the controller's services, a few at a time. `done` gets the
/// outcomes in the order of the requests, on this shard, and never inside this call. Outcomes that
/// are missing after `limit` are timed_out. Requests that have not been asked by then are dropped.
template <class Request, class Outcome>
void ask_controller(ServiceContext& context, std::vector<Request> requests, Millis limit,
                    typename ControllerQuestions<Request, Outcome>::Ask ask,
                    UniqueFunction<void(std::vector<Outcome>)> done) {
  if (requests.empty()) return context.defer([done = std::move(done)]() mutable { done({}); });
  auto gather = Gather<Outcome>::begin(context.clock, requests.size(), limit, std::move(done));
  std::make_shared<ControllerQuestions<Request, Outcome>>(context, std::move(requests), ask, std::move(gather))
      ->ask_some();
}

}  // namespace sluice::broker
