// Waits until names have a coordinator: the leader of their partition of a coordinators' topic. The first look-up makes
// the topic. Owner: GroupService, TransactionService. Thread safety: the thread of the context.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

class CoordinatorLookup {
 public:
  using CheckName = Result<void> (*)(std::string_view);
  using Done = UniqueFunction<void(std::vector<Result<void>>)>;

  /// `noun` says in errors what the names are. Both texts must be literals.
  CoordinatorLookup(ServiceContext& context, std::string_view topic, std::string_view noun, CheckName check)
      : context_(context), topic_(topic), noun_(noun), check_(check) {}

  /// Answers when all names have a coordinator, or when the time is over. Errors: those of `check`, not_ready.
  void find(std::vector<std::string> names, Millis timeout, Done done);

 private:
  void find_when_ready(std::vector<std::string> names, SteadyTime until, Done done);

  ServiceContext& context_;
  const std::string_view topic_, noun_;
  const CheckName check_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
