#include "tests/sim/combined/program.h"

#include <fmt/format.h>

namespace sluice::client::sim::combined {

void Program::restart_after(Nanos time) {
  scene_.count("restarted readers", name_);
  client_.reset();
  ++lives_;
  opens_ = false;
  opens_at_ = scene_.now() + time;
}

/// A new handle may find no topic, and a consumer may not add the new topic to a queue with `keep`.
void Program::judge_refusal(const Error& error) {
  const bool lacks_topic = error.code == ErrorCode::unauthorized || error.code == ErrorCode::unknown_topic ||
                           error.code == ErrorCode::not_found;
  if (!lacks_topic || topic_.deletions == 0) return judge_end(error);
  opens_at_ = scene_.now() + 500ms;
}

void Program::judge_end(const Error& error) {
  opens_at_ = scene_.now() + 500ms;
  if (error.code == ErrorCode::unauthorized && topic_.was_revoked) return scene_.count("refused readers", name_);
  scene_.violate(fmt::format("{} ends: {}", name_, error.text()));
}

}  // namespace sluice::client::sim::combined
