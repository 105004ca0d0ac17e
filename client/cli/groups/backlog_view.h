// A backlog in words, and the end of `sluice group wait`. Pure.
#pragma once

#include <sluice/inspection.h>

#include <chrono>
#include <string>
#include <string_view>

namespace sluice::cli {

/// A description can do without the backlog, so it waits only so long for it.
inline constexpr std::chrono::milliseconds kBacklogPatience{3'000};

/// Whether no work remains, except dead jobs and jobs that become due after `horizon`.
bool is_worked_off(const Backlog& now, std::chrono::milliseconds horizon);
/// Whether no job has ended between two looks. The leaders of a queue answer at different moments, so one look can miss
/// both a job and the next one that it has added.
bool is_at_rest(const Backlog& before, const Backlog& now);

/// `2 ready jobs, 1 dead job`. It is empty if nothing remains.
std::string remaining_work_text(const Backlog& now);
/// The next step for work that does not end.
std::string remaining_work_advice(const Backlog& now, std::string_view name);

}  // namespace sluice::cli
