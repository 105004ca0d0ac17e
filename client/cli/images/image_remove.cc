// `sluice image delete` and `prune`. Invariant: only the plan that was shown is carried out.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/values.h"
#include "client/cli/images/removal_report.h"

namespace sluice::cli {
namespace {

using images::Removal, images::Repository, images::RunningTags;
using nlohmann::ordered_json;

struct RemovalFlags {
  std::string name, output = "table";
  std::optional<std::int64_t> keep;
  std::optional<std::string> older_than;
  bool yes = false, dry_run = false, even_running = false, untagged = false;
};

/// The part in which the two verbs differ.
struct RemovalRequest {
  std::string repository;
  std::function<Result<Removal>(const Repository&, const RunningTags&)> plan;

  bool is_pattern() const { return repository.ends_with('>'); }
};

Result<RunningTags> tags_to_spare(const Client& client, const RemovalFlags& given, std::string_view repository) {
  RunningTags tags;
  if (given.even_running) return tags;
  const auto running = running_versions(client, repository);
  if (!running)
    return running.error().with_message("the running versions are unknown, and --even-running is not given: " +
                                        running.error().message);
  for (const auto& [version, count] : *running) tags.insert(version);
  return tags;
}

/// The question may have been open for long, so it looks at the instances again.
Result<void> carry_out_removal(const Client& client, const images::Store& store, const RemovalFlags& given,
                               const Removal& plan) {
  const auto running = tags_to_spare(client, given, plan.repository);
  if (!running) return running.error();
  auto gone = outcome_of<void>([&](auto done) { store.remove(plan, *running, std::move(done)); });
  if (gone || images::fault_of(gone.error()) != images::Fault::image_running) return gone;
  return Error{ErrorCode::conflict, gone.error().message + " by now"};
}

/// Such a version may be another spelling of a tag, as 1.5.0 is of v1.5.0.
void warn_of_untagged_versions(const Session& session, const Repository& repository, const RunningTags& running) {
  for (const std::string& version : running)
    if (!repository.tags.contains(version))
      return session.note(
          fmt::format("warning: the service {} runs the version '{}', which is no tag here; so its image is not spared",
                      images::service_of(repository.name), visible(version)));
}

int complain_of_removal(const Session& session, const Error& error) {
  if (error.code != ErrorCode::in_use) return complain_of_images(session, "cannot remove images", error);
  return session.complain(error.code, "the image stays, because " + visible(error.message),
                          images::fault_of(error) == images::Fault::manifest_in_use
                              ? "remove that index, which takes its parts along"
                              : "stop those instances first, or say --even-running");
}

Result<std::vector<std::string>> chosen_repositories(const images::Store& store, const RemovalRequest& request) {
  if (!request.is_pattern()) return std::vector{request.repository};
  auto names = load_repository_names(store);
  if (!names) return names;
  const std::string prefix = request.repository.substr(0, request.repository.size() - 1);
  std::erase_if(*names, [&](const std::string& name) { return !name.starts_with(prefix); });
  if (names->empty()) return Error{ErrorCode::not_found, fmt::format("no repository matches '{}'", request.repository)};
  return names;
}

struct RemovalPlans {
  std::vector<Removal> each;
  std::string text;
  bool has_writes = false, frees_space = false;
};

Result<RemovalPlans> plan_removals(const Session& session, const Client& client, const images::Store& store,
                                   const RemovalFlags& given, const RemovalRequest& request) {
  const auto names = chosen_repositories(store, request);
  if (!names) return names.error();
  RemovalPlans plans;
  for (const std::string& name : *names) {
    const auto repository = load_repository(store, name);
    const auto running = repository ? tags_to_spare(client, given, name) : repository.error();
    auto plan = running ? request.plan(*repository, *running) : running.error();
    if (!plan && request.is_pattern() && plan.error().code == ErrorCode::not_found) continue;
    if (!plan) return plan.error();
    if (!plan->manifests.empty()) warn_of_untagged_versions(session, *repository, *running);
    const std::string shown = removal_table(session, *repository, *plan);
    plans.text += request.is_pattern() && !shown.empty() ? fmt::format("{}\n{}\n", visible(name), shown) : shown;
    plans.has_writes = plans.has_writes || !plan->writes.empty();
    plans.frees_space = plans.frees_space || !plan->manifests.empty();
    plans.each.push_back(std::move(*plan));
  }
  return plans;
}

int run_removal(Session& session, const RemovalFlags& given, const RemovalRequest& request) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const images::Store store(image_bucket(*client));
  const auto plans = plan_removals(session, *client, store, given, request);
  if (!plans && session.options.if_exists &&
      (plans.error().code == ErrorCode::not_found || plans.error().code == ErrorCode::unknown_topic))
    return session.skipped(given.name);
  if (!plans) return complain_of_removal(session, plans.error());
  const bool as_json = given.output == "json", acts = !given.dry_run && plans->has_writes;
  const std::string sum = fmt::format("{} of '{}'", removal_sum(plans->each), visible(request.repository));
  if (!as_json && session.print(plans->text) != kDone) return kFailed;
  if (acts && as_json && !given.yes) say(plans->text);
  if (acts && !session.may_destroy(given.yes, fmt::format("Remove {}?", sum))) return kFailed;
  auto json = ordered_json::array();
  for (const Removal& plan : plans->each) {
    const auto gone = acts && !plan.writes.empty() ? carry_out_removal(*client, store, given, plan) : Result<void>();
    if (!gone) return complain_of_removal(session, gone.error());
    json.push_back(removal_json(plan, acts));
  }
  if (as_json) return session.print(config_json(request.is_pattern() ? json : json.front()));
  session.note(plans->has_writes ? sum + (acts ? " are removed" : " would be removed") : "there is nothing to remove");
  if (acts && plans->frees_space)
    session.note("the gateways free the space in about a day, and `sluice image collect --now` at once");
  return kDone;
}

int remove_image(Session& session, const RemovalFlags& given) {
  if (images::check_repository(given.name))
    return session.misused(
        "the tag or the digest is missing",
        fmt::format("write {0}:TAG; `sluice image prune {0} --keep 0` removes all its images", given.name));
  const auto name = typed_image(session, given.name);
  if (!name) return kUsage;
  const auto plan_one = [&](const Repository& repository, const RunningTags& running) -> Result<Removal> {
    const auto reference = whole_reference(repository, name->reference);
    auto plan = reference ? images::plan_remove(repository, *reference, running) : reference.error();
    if (plan && plan->writes.empty() && !plan->spared.empty())
      return images::fault(
          plan->spared.front().is_running ? images::Fault::image_running : images::Fault::manifest_in_use,
          plan->spared.front().reason);
    return plan;
  };
  return run_removal(session, given, {name->repository, plan_one});
}

int prune_images(Session& session, const RemovalFlags& given) {
  images::PruneRules rules{
      .keep = static_cast<std::size_t>(given.keep.value_or(0)), .now_ms = wall_ms(), .only_untagged = given.untagged};
  if ((!given.name.ends_with('>') && !names_repository(session, given.name)) ||
      !is_no_negative(session, "--keep", given.keep) ||
      !read_duration(session, "--older-than", given.older_than, rules.older_than))
    return kUsage;
  if (!given.keep && !given.older_than)
    return session.misused("--keep or --older-than must say which images stay",
                           given.untagged ? "for example --untagged --older-than 1d, which spares pushes under way"
                                          : "for example --keep 20 --older-than 30d; --keep 0 chooses all images");
  const auto plan_old = [&](const Repository& repository, const RunningTags& running) {
    return images::plan_prune(repository, rules, running);
  };
  return run_removal(session, given, {given.name, plan_old});
}

std::vector<Flag> removal_flags(RemovalFlags& given, std::vector<Flag> flags) {
  flags.insert(flags.end(),
               {{"--even-running", "", "do not spare the images of registered instances", &given.even_running},
                {"--dry-run", "", "only show the plan", &given.dry_run},
                known_as("-y", {"--yes", "", "do not ask", &given.yes}),
                output_flag(given.output)});
  return flags;
}

constexpr char kRemovalRules[] =
    "It shows its plan, and asks. Children and referrers go along if nothing else needs them. A running image stays, "
    "and "
    "so does a manifest that an index lists.";
constexpr char kInsteadOfForce[] = "--yes answers the question, and --even-running also removes running images";

}  // namespace

Command image_remove_verb(Session& session) {
  auto given = std::make_shared<RemovalFlags>();
  return {.name = "delete",
          .summary = "remove a tag, or a digest with all its tags",
          .details = {kRemovalRules, "An image with another tag only loses the named one."},
          .arguments = {image_argument(given->name)},
          .flags = removal_flags(*given, {}),
          .examples = {{"sluice image delete shop/orders:1.4.0", "asks first"}},
          .instead = "it takes one image; `sluice image prune` removes many",
          .foreign = {{"--force", kInsteadOfForce}, {"-f", kInsteadOfForce}},
          .also = {"rmi"},
          .run = [given, &session] { return remove_image(session, *given); }};
}

Command image_prune_verb(Session& session) {
  auto given = std::make_shared<RemovalFlags>();
  return {
      .name = "prune",
      .summary = "remove the old images of a repository",
      .details = {kRemovalRules, "With both --keep and --older-than, an image stays if either of them keeps it."},
      .arguments = {{"REPO", "the repository; 'shop/>' means all that begin with shop/, and '>' all", &given->name,
                     true, Completes::repositories}},
      .flags = removal_flags(
          *given, {{"--keep", "N", "the newest N images stay, and the newest N with tags", &given->keep},
                   {"--older-than", "TIME", "younger images stay", &given->older_than},
                   {"--untagged", "", "images with a tag stay, and do not count for --keep", &given->untagged}}),
      .examples = {{"sluice image prune shop/orders --keep 20 --older-than 30d", "asks first"},
                   {"sluice image prune '>' --untagged --older-than 7d", "the earlier images of tags such as latest"},
                   {"sluice image prune shop/legacy --keep 0 --yes", "a whole repository"}},
      .foreign = {{"--force", kInsteadOfForce}, {"-f", kInsteadOfForce}, {"--all", "--keep 0 chooses all images"}},
      .run = [given, &session] { return prune_images(session, *given); }};
}

}  // namespace sluice::cli
