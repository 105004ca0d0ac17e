// `sluice diff` and `sluice apply`.
#include <fmt/format.h>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/own_broker.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct ApplyFlags : ApplyOptions {
  std::vector<std::string> paths;
};

int run_apply_verb(Session& session, const ApplyFlags& given) {
  if (given.paths.empty()) return session.misused("no file is named", "for example -f shop.yaml");
  for (const std::string& id : given.deletes)
    if (applying::kind_of(id) == nullptr)
      return session.misused(fmt::format("--delete takes KIND/NAME, and not '{}'", visible(id)),
                             "for example --delete topic/shop.orders; also queue/, bucket/, user/ and webhook/");
  const auto files = read_apply_files(session, given.paths);
  if (!files) return kFailed;
  session.administers = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  const bool may_change_rights = !given.dry_run && std::ranges::any_of(files->things, [](const auto& thing) {
    return thing.first.starts_with("user/") || thing.first.starts_with("role/");
  });
  return apply_files(session, may_change_rights ? applying::as_local_administrator(session, *client) : *client, *files,
                     given);
}

Command with_apply_flags(Session& session, bool dry_run, Command verb) {
  auto given = std::make_shared<ApplyFlags>();
  verb.flags = {
      known_as("--filename,--files", {"--file,-f",
                                      "PATH",
                                      "a file of YAML or JSON, a directory, or - for the input; as often as needed",
                                      &given->paths,
                                      {},
                                      Completes::files}),
      {"--allow", "NAME",
       "this topic, queue, bucket or webhook may lose data or move keys, as the plan says; also KIND/NAME",
       &given->allow},
      {"--delete", "KIND/NAME", "delete this topic, queue, bucket, user or webhook, which has left the file",
       &given->deletes},
      {"--take-over", "", "take things and paths from their other owners, or hide a closed route", &given->take_over},
      comment_flag(given->comment),
      output_flag(given->output)};
  verb.instead = "each file needs its own -f";
  verb.foreign = {{"--dry-run", "`sluice diff` prints the plan, and changes nothing"},
                  {"--prune", "rights, settings and routes go with their lines; other things need --delete KIND/NAME"},
                  {"--yes", "apply asks nothing; a change that can lose data needs --allow NAME"}};
  given->dry_run = dry_run;
  verb.run = [given, &session] { return run_apply_verb(session, *given); };
  return verb;
}

}  // namespace

Command diff_verb(Session& session) {
  return with_apply_flags(session, true,
                          {.name = "diff",
                           .summary = "print the changes that `sluice apply` would make",
                           .details = {"It needs only rights to read, and prints no value of a setting. The exit "
                                       "status is 0 without changes, 3 with changes, and 1 for mistakes."},
                           .examples = {{"sluice diff -f shop.yaml", "in the pull request"}},
                           .also = {"plan"}});
}

Command apply_verb(Session& session) {
  return with_apply_flags(
      session, false,
      {.name = "apply",
       .summary = "make the broker match a file of topics, queues, buckets, rights, settings and more",
       .details =
           {"The file has an `owner`, and the sections topics, queues, buckets, roles, users, settings, routes, "
            "webhooks and policies. Its words are those of the other verbs' flags. `sluice export` writes such a file.",
            "Apply touches only what the file names, or what its owner has applied before. So give it all files "
            "of the owner. It destroys no data without --allow or --delete. After a failure, the same command "
            "completes the work."},
       .examples = {{"sluice apply -f shop.yaml --comment 4f2a91c", "after the merge, with the commit's id"},
                    {"sluice apply -f shop.yaml --allow shop.orders", "the topic may get a shorter retention"}}});
}

}  // namespace sluice::cli
