#include "client/agent/supervisor/copy_settings.h"

#include <fmt/format.h>

#include "client/agent/setting_variables.h"

namespace sluice::agent {

CopySettings::CopySettings(const CopyContext& context, const Config& config)
    : context_(context), config_(config), watch_(config, context.given.splay()), handed_(context.plan.rules.most) {
  watch_.take();
}

void CopySettings::refresh() {
  const std::uint64_t revision = config_.revision();
  if (std::exchange(revision_, revision) == revision && present_) return;
  present_ = std::make_shared<const std::vector<ConfigEntry>>(config_.entries());
  variables_.reset();
}

const std::map<std::string, std::string>& CopySettings::hand_to(const ProgramCopy& copy) {
  refresh();
  handed_[copy.number()] = present_;
  if (!variables_) {
    variables_ = program_variables(context_.notes, *present_, context_.given.allowed_variables);
    if (context_.given.traces) warn_of_refused_spans(context_.notes, context_.client, context_.given.name, *variables_);
  }
  return *variables_;
}

bool CopySettings::is_outdated(const ProgramCopy& copy) {
  if (!copy.is_running()) return false;
  Entries& handed = handed_[copy.number()];
  if (handed != present_ && have_same_values(*handed, *present_)) handed = present_;
  return handed != present_;
}

void CopySettings::follow(std::deque<ProgramCopy>& copies, ProgramCopy::Time now) {
  const RunOptions& given = context_.given;
  if (!given.follows()) return;
  refresh();
  if (watch_.is_due() && !context_.plan.in_foreground)
    context_.notes.note("the settings have changed, so the copies " +
                        (given.restarts() ? "restart; each waits until the last one is up" : "get " + given.on_change));
  if (watch_.is_waiting()) return;
  if (given.restarts()) return restart_next(copies, now);
  for (const ProgramCopy& copy : copies) {
    if (!is_outdated(copy)) continue;
    handed_[copy.number()] = present_;
    if (context_.plan.in_foreground)
      context_.notes.note("the settings have changed, so the program gets " + given.on_change);
    copy.send(*reload_signal(given.on_change));
  }
}

void CopySettings::restart_next(std::deque<ProgramCopy>& copies, ProgramCopy::Time now) {
  if (restarting_ != nullptr && (!restarting_->is_hired() || restarting_->has_come_up(now))) restarting_ = nullptr;
  for (ProgramCopy& copy : copies) {
    // The copy that does not come up gets a correction first.
    if ((restarting_ != nullptr && restarting_ != &copy) || !is_outdated(copy)) continue;
    context_.notes.note(context_.plan.in_foreground
                            ? "the settings have changed, so the program restarts"
                            : fmt::format("copy {} restarts with the new settings", copy.number()));
    copy.restart(now);
    restarting_ = &copy;
  }
}

}  // namespace sluice::agent
