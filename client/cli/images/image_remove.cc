// `sluice image remove` and `prune`. Invariant: only the plan that was shown is carried out.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/output.h"
#include "client/cli/config/config.h"
#include "client/cli/images/images.h"

namespace sluice::cli {
namespace {

using images::Removal, images::Repository, images::RunningTags;
using nlohmann::ordered_json;

struct RemovalFlags {
  std::string name, output = "table";
  std::optional<std::int64_t> keep;
  std::optional<std::string> older_than;
  bool yes = false, dry_run = false, even_running = false;
};

/// The part in which the two verbs differ.
struct RemovalRequest {
  std::string repository;
  std::function<Result<Removal>(const Repository&, const RunningTags&)> plan;
};

std::string removal_table(const Session& session, const Repository& repository, const Removal& plan) {
  std::vector<std::vector<std::string>> rows;
  const auto add = [&](const std::string& digest, const std::vector<std::string>& tags, std::string_view action) {
    const images::ManifestRow& row = repository.manifests.at(digest).row;
    std::string names;
    for (const std::string& tag : tags) names += (names.empty() ? "" : ",") + tag;
    rows.push_back({text_or_dash(names), short_digest(digest), size_text(row.image_bytes),
                    time_ago_text(row.pushed.at_ms), visible(action)});
  };
  for (const std::string& digest : plan.manifests) {
    const Repository::Entry& manifest = repository.manifests.at(digest);
    add(digest, manifest.tags,
        !manifest.parents.empty() ? "remove (part of an index)"
        : manifest.is_referrer    ? "remove (referrer)"
                                  : "remove");
  }
  const bool only_untags = plan.manifests.empty() && !plan.tags.empty();
  for (const auto& [digest, reason] : plan.spared)
    add(digest, only_untags ? plan.tags : repository.manifests.at(digest).tags,
        (only_untags ? "remove only the tag: " : "keep: ") + reason);
  if (rows.empty()) return "";
  return table({{"TAG"}, {"DIGEST"}, {"SIZE", true}, {"PUSHED"}, {"PLAN"}}, std::move(rows),
               session.terminal.colour_out);
}

std::string removal_json(const Removal& plan, bool removed) {
  auto spared = ordered_json::array();
  for (const auto& [digest, reason] : plan.spared) spared.push_back({{"digest", digest}, {"reason", reason}});
  return config_json({{"repository", plan.repository},
                      {"removed", removed},
                      {"tags", plan.tags},
                      {"manifests", plan.manifests},
                      {"spared", spared}});
}

std::string removal_sum(const Removal& plan) {
  return fmt::format("{} and {} of {}", count_of(plan.tags.size(), "tag"), count_of(plan.manifests.size(), "manifest"),
                     plan.repository);
}

Result<RunningTags> tags_to_spare(const Client& client, const RemovalFlags& given, std::string_view repository) {
  RunningTags tags;
  if (given.even_running) return tags;
  const auto running = running_versions(client, repository);
  if (!running)
    return Error{running.error().code,
                 "the running versions are unknown, and --even-running is not given: " + running.error().message};
  for (const auto& [version, count] : *running) tags.insert(version);
  return tags;
}

/// The question may have been open for long, so it looks at the instances again.
Result<void> carry_out_removal(const Client& client, const images::Store& store, const RemovalFlags& given,
                               const Removal& plan) {
  const auto running = tags_to_spare(client, given, plan.repository);
  if (!running) return running.error();
  for (const std::string& tag : plan.tags)
    if (running->contains(tag)) return Error{ErrorCode::conflict, fmt::format("version {} runs by now", tag)};
  return outcome_of<void>([&](auto done) { store.remove(plan, std::move(done)); });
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
  return session.complain("the image stays, because " + visible(error.message),
                          "remove an index before its parts; --even-running removes an image that runs");
}

int run_removal(Session& session, const RemovalFlags& given, const RemovalRequest& request) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const images::Store store(image_bucket(*client));
  const auto repository = load_repository(store, request.repository);
  const auto running = repository ? tags_to_spare(*client, given, request.repository) : repository.error();
  const auto plan = running ? request.plan(*repository, *running) : running.error();
  if (!plan) return complain_of_removal(session, plan.error());
  const bool as_json = given.output == "json", acts = !given.dry_run && !plan->writes.empty();
  const std::string shown = removal_table(session, *repository, *plan);
  if (!as_json && session.print(shown) != kDone) return kFailed;
  if (!plan->manifests.empty()) warn_of_untagged_versions(session, *repository, *running);
  if (acts) {
    if (as_json && !given.yes) say(shown);
    if (!session.may_destroy(given.yes, fmt::format("Remove {}?", removal_sum(*plan)))) return kFailed;
    if (const auto gone = carry_out_removal(*client, store, given, *plan); !gone)
      return complain_of_removal(session, gone.error());
  }
  if (as_json) return session.print(removal_json(*plan, acts));
  session.note(plan->writes.empty() ? "there is nothing to remove"
                                    : removal_sum(*plan) + (acts ? " are removed" : " would be removed"));
  if (acts && !plan->manifests.empty())
    session.note("the gateways free the space in about a day, and `sluice image collect --now` at once");
  return kDone;
}

int remove_image(Session& session, const RemovalFlags& given) {
  const auto name = typed_image(session, given.name);
  if (!name) return kUsage;
  const auto plan_one = [&](const Repository& repository, const RunningTags& running) -> Result<Removal> {
    const auto reference = whole_reference(repository, name->reference);
    auto plan = reference ? images::plan_remove(repository, *reference, running) : reference.error();
    if (plan && plan->writes.empty() && !plan->spared.empty())
      return Error{ErrorCode::in_use, plan->spared.front().reason};
    return plan;
  };
  return run_removal(session, given, {name->repository, plan_one});
}

int prune_images(Session& session, const RemovalFlags& given) {
  images::PruneRules rules{.keep = static_cast<std::size_t>(given.keep.value_or(0)), .now_ms = wall_ms()};
  if (!names_repository(session, given.name) || !is_no_negative(session, "--keep", given.keep) ||
      !read_duration(session, "--older-than", given.older_than, rules.older_than))
    return kUsage;
  if (!given.keep && !given.older_than)
    return session.misused("--keep or --older-than must say which images stay",
                           "for example --keep 20 --older-than 30d; --keep 0 chooses all images");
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
  return {.name = "remove",
          .summary = "remove a tag, or a digest with all its tags",
          .details = {kRemovalRules, "An image with another tag only loses the named one."},
          .arguments = {image_argument(given->name)},
          .flags = removal_flags(*given, {}),
          .examples = {{"sluice image remove shop/orders:1.4.0", "asks first"}},
          .instead = "it takes one image; `sluice image prune` removes many",
          .foreign = {{"--force", kInsteadOfForce}, {"-f", kInsteadOfForce}},
          .also = {"rm", "rmi", "delete", "del"},
          .run = [given, &session] { return remove_image(session, *given); }};
}

Command image_prune_verb(Session& session) {
  auto given = std::make_shared<RemovalFlags>();
  return {.name = "prune",
          .summary = "remove the old images of a repository",
          .details = {kRemovalRules, "With both --keep and --older-than, an image stays if either of them keeps it."},
          .arguments = {{"REPO", "the repository", &given->name, true, Completes::repositories}},
          .flags = removal_flags(*given,
                                 {{"--keep", "N", "the newest N images stay, and the newest N with tags", &given->keep},
                                  {"--older-than", "TIME", "younger images stay", &given->older_than}}),
          .examples = {{"sluice image prune shop/orders --keep 20 --older-than 30d", "asks first"},
                       {"sluice image prune shop/legacy --keep 0 --yes", "a whole repository"}},
          .foreign = {{"--force", kInsteadOfForce}, {"-f", kInsteadOfForce}, {"--all", "--keep 0 chooses all images"}},
          .run = [given, &session] { return prune_images(session, *given); }};
}

}  // namespace sluice::cli
