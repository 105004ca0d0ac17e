#include "client/cli/apply/writes.h"

#include <fmt/format.h>

#include "broker/core/access/rows.h"
#include "client/cli/apply/kinds.h"
#include "client/cli/config/config_set.h"

namespace sluice::cli::applying {
namespace {

using Wave = std::vector<Step>;

constexpr char kNeedsLogin[] =
    "users and roles need an administrator, also on an open broker; log in as one, or add --broker DATA_DIRECTORY on "
    "the broker's machine";

void add_row_waves(const Plan& plan, Stage stage, std::vector<Wave>& waves) {
  const Rows& rows = plan.rows.at(stage);
  ConfigWrites writes;
  for (const auto& [rank, row] : rows) writes.push_back(row.write);
  auto first = rows.begin();
  for (const ConfigWrites& part : in_parts(std::move(writes), plan.options.comment.size())) {
    const auto begin = [part, stage, &plan](const Admin& admin, bool validate_only) {
      const ConfigWriteOptions options{plan.options.comment, validate_only};
      if (stage != Stage::access) return answer_of(admin.write_config(part, options));
      // The user of a role may come with an earlier part.
      return answer_of(admin.write_auth(part, options),
                       validate_only ? std::optional(ErrorCode::not_found) : std::nullopt);
    };
    waves.push_back({{first->second.id, begin}});
    std::advance(first, part.size());
  }
}

std::vector<Wave> waves_of(const Plan& plan) {
  std::map<Stage, std::vector<Wave>> stages;
  for (const auto& [stage, steps] : plan.steps)
    for (std::size_t nth = 0; nth < steps.size(); ++nth)
      (nth % kCallsAtOnce == 0 ? stages[stage].emplace_back() : stages[stage].back()).push_back(steps[nth]);
  for (const auto& [stage, rows] : plan.rows) add_row_waves(plan, stage, stages[stage]);
  std::vector<Wave> all;
  for (auto& [stage, waves] : stages) std::ranges::move(waves, std::back_inserter(all));
  return all;
}

/// Returns the failures, by the ids of their things.
std::map<std::string, Error> send_wave(const Admin& admin, const Wave& wave, bool validate_only) {
  std::vector<Answer> answers;
  for (const Step& step : wave)
    answers.push_back(validate_only && !step.can_validate ? Answer() : step.begin(admin, validate_only));
  std::map<std::string, Error> failures;
  for (std::size_t nth = 0; nth < wave.size(); ++nth)
    if (const auto answer = answers[nth] ? answers[nth]() : Result<void>(); !answer)
      failures.emplace(wave[nth].id, answer.error());
  return failures;
}

/// One write has the rows of many things. Its error names the key.
std::string culprit_of(const Plan& plan, const std::string& id, const Error& error) {
  for (const auto& [stage, rows] : plan.rows)
    for (const auto& [rank, row] : rows)
      if (error.subject() == row.write.key) return row.id;
  return id;
}

Result<void> write_list(const Plan& plan, OwnerLock& lock, const ConfigWrites& writes) {
  for (const ConfigWrite& write : writes) {
    if (auto held = lock.renew(); !held) return held;
    if (const auto written = plan.admin.write_config({write}, {plan.options.comment}).get(); !written)
      return written.error();
  }
  return {};
}

/// A claim that has lost would count again after the new owner has dropped the thing. Its own owner's next run removes it, too.
void trim_former_owners(const Plan& plan, OwnerLock& lock, const Owners& present) {
  Names former;
  for (const std::string& id : plan.claims) former.insert(plan.owners.owner_of(id));
  for (const std::string& owner : former) std::ignore = write_list(plan, lock, present.give_up(owner, plan.claims));
}

/// A sandbox applies all files in one plan, because they may refer to each other. Each owner then gets its things.
Result<void> hand_to_their_owners(const Plan& plan, OwnerLock& lock) {
  std::map<std::string, Names> others;
  for (const auto& [id, owner] : plan.files.owner_by_thing)
    if (owner != plan.files.owner) others[owner].insert(id);
  for (const auto& [owner, ids] : others) {
    const auto present = read_owners(plan.admin);
    if (!present) return present.error();
    for (const ConfigWrites& writes : {present->claim(owner, ids), present->give_up(plan.files.owner, ids)})
      if (auto written = write_list(plan, lock, writes); !written) return written;
  }
  return {};
}

}  // namespace

Result<void> validate(Plan& plan, OwnerLock& lock) {
  Names lacking;  // several steps of a thing may need one right
  for (const Wave& wave : waves_of(plan)) {
    if (plan.findings.mistake_count > Findings::kMostMistakes) break;
    if (auto held = lock.renew(); !held) return held;
    for (const auto& [id, error] : send_wave(plan.admin, wave, true)) {
      using enum ErrorCode;
      if (error.code == conflict || error.code == topic_exists || error.code == queue_exists || error.code == not_ready)
        return Error{conflict, error.message};
      if (error.code == timed_out || error.code == not_connected || error.code == connection_lost ||
          error.code == unauthenticated)
        return error;
      const bool needs_login = error.code == unauthorized && plan.caller.principal == broker::kAnonymous;
      if (error.code == unauthorized) plan.lacks_right = true;
      if (const auto* const right = error.missing_right(); right != nullptr && !right->grant.empty())
        if (!lacking.insert(culprit_of(plan, id, error) + " " + right->grant).second) continue;
      plan.refuse(culprit_of(plan, id, error), needs_login ? kNeedsLogin : error.message);
    }
  }
  return {};
}

Result<void> claim_names(Plan& plan, OwnerLock& lock) {
  if (plan.claims.empty()) return {};
  const std::string& owner = plan.files.owner;
  if (auto written = write_list(plan, lock, plan.owners.claim(owner, plan.claims)); !written) return written;
  const auto present = read_owners(plan.admin);
  if (!present) return present.error();
  for (const std::string& id : plan.claims)
    if (const std::string winner = present->owner_of(id); winner != owner)
      plan.refuse(id, fmt::format("the owner '{}' has just taken it; remove it here, or say --take-over", winner));
  return plan.findings.mistakes.empty() ? Result<void>() : write_list(plan, lock, present->give_up(owner, plan.claims));
}

Result<void> carry_out(const Plan& plan, OwnerLock& lock) {
  for (const Wave& wave : waves_of(plan)) {
    if (auto held = lock.renew(); !held) return held;
    if (const auto failures = send_wave(plan.admin, wave, false); !failures.empty()) {
      const auto& [id, error] = *failures.begin();
      return error.with_message(fmt::format("{}: {}", culprit_of(plan, id, error), error.message));
    }
  }
  if (auto handed = hand_to_their_owners(plan, lock); !handed) return handed;
  if (plan.given_up.empty() && !plan.options.take_over) return {};
  const auto present = read_owners(plan.admin);
  if (!present) return present.error();
  if (plan.caller.administrator || !plan.caller.requires_login) trim_former_owners(plan, lock, *present);
  return write_list(plan, lock, present->give_up(plan.files.owner, plan.given_up));
}

}  // namespace sluice::cli::applying
