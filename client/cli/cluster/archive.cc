// `sluice archive`: how the broker's backup stands, and a point on demand.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/cluster/archive_text.h"
#include "client/cli/cluster/cluster_wait.h"
#include "client/cli/verbs.h"
#include "protocol/base/plain_text.h"
#include "protocol/base/size_text.h"

namespace sluice::cli {
namespace {

struct ArchiveFlags {
  std::string output = "table";
  bool anew = false;
};

int print_archive(const Session& session, const ArchiveFlags& given, const ArchiveReport& archive) {
  return session.print(given.output == "json" ? archive_json(archive).dump() + "\n" : archive_table(archive));
}

int show_archive(Session& session, const ArchiveFlags& given) {
  constexpr int kUnsafe = 3;
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  const auto archive = client->admin().archive_report(session.timeout()).get();
  if (!archive) return session.complain("the node does not say how the archive stands", archive.error());
  if (archive->url.empty())
    return session.complain("this broker has no archive", "set archive.url and archive.key_file on all nodes");
  const int printed = print_archive(session, given, *archive);
  const bool is_behind = !archive->exact || archive->behind || archive->failed_round > archive->exact->round;
  return printed == kDone && (is_behind || !archive->broken_points.empty()) ? kUnsafe : printed;
}

int make_point(Session& session, const ArchiveFlags& given) {
  using std::chrono::milliseconds;
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  const auto round = client->admin().archive_now(given.anew, session.timeout()).get();
  if (!round) return session.complain("cannot make a point", round.error());
  const Interrupt interrupt;
  for (milliseconds waited{0}, speaks_at{1'000};;) {
    const auto archive = client->admin().archive_report(session.timeout()).get();
    if (!archive) return session.complain("the node does not say how the archive stands", archive.error());
    if (archive->exact && archive->exact->round >= *round) return print_archive(session, given, *archive);
    if (archive->failed_round >= *round)
      return session.complain("the archive has got no exact point: " + visible(archive->obstacle),
                              "the broker keeps trying, and `sluice archive status` shows the result");
    if (waited >= speaks_at) {
      session.note(archive->uploading ? fmt::format("{} of {} are uploaded", size_text(archive->uploaded_bytes),
                                                    size_text(archive->upload_bytes))
                                      : "waiting for the next round");
      speaks_at = waited + std::clamp(waited / 4, milliseconds(2'000), milliseconds(60'000));
    }
    const milliseconds pause = std::clamp(waited / 100, milliseconds(30), milliseconds(1'000));
    if (!interrupt.sleep(pause)) return kInterrupted;
    waited += pause;
  }
}

}  // namespace

Command archive_verbs(Session& session) {
  auto given = std::make_shared<ArchiveFlags>();
  Command status;
  status.name = "status";
  status.summary = "show the newest point, the upload, and the room for a restore";
  status.details = {
      "The exit status is for scripts: 0 the newest exact point is younger than three intervals; 1 no broker answers, "
      "or it "
      "has no archive; 3 that point is older or missing, `archive now` has failed, or a point is damaged."};
  status.flags = {output_flag(given->output)};
  status.examples = {{"sluice archive status", "how much a disaster would lose"}};
  status.run = [given, &session] { return show_archive(session, *given); };

  Command now;
  now.name = "now";
  now.summary = "make a point, and wait for it";
  now.details = {
      "The point has everything that was acknowledged before this command. The upload goes on if you interrupt "
      "the command. It needs Alter on the cluster."};
  now.flags = {{"--new", "", "begin a new series, which uploads everything again", &given->anew},
               output_flag(given->output)};
  now.examples = {{"sluice archive now", "before a risky change"},
                  {"sluice archive now --new", "after a change of archive.url or archive.key_file"}};
  now.run = [given, &session] { return make_point(session, *given); };

  Command family;
  family.name = "archive";
  family.summary = "see the backup of the whole cluster, or make a point";
  family.commands = {std::move(status), std::move(now)};
  family.foreign = {{"list", "`sluiced recover --archive --list` lists the points, also without a broker"},
                    {"verify", "`sluiced recover --archive --verify` reads a whole point"},
                    {"restore", "`sluiced recover --archive` restores a point into an empty data directory"}};
  family.examples = {{"sluice archive status", "the newest point"}};
  return family;
}

}  // namespace sluice::cli
