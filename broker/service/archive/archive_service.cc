#include "broker/service/archive/archive_service.h"

#include <fmt/format.h>

#include "broker/service/archive/archive_rows.h"
#include "broker/service/archive/archivist.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/node_questions.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/gather.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

struct ToldProgress {
  pb::RoundAnswer answer = {};
  std::optional<Error> error = {};
};

}  // namespace

ArchiveStatus known_archive_status(const ServiceContext& context) {
  const ArchiveOptions& options = context.options.archive;
  if (options.url.empty()) return {};
  ArchiveStatus status = archive_status_of(context.view.archive_row(), options, context.cluster_time());
  if (const auto allowed = check_formats(context, kArchiveFormats, Errc::unsupported, "archive"); !allowed)
    status.obstacle = "the archive waits, because " + allowed.error().message;
  return status;
}

void ask_archive_status(ServiceContext& context, UniqueFunction<void(ArchiveStatus)> done) {
  if (context.options.archive.url.empty()) return done({});
  const auto gather = Gather<ToldProgress>::begin(
      context.clock, 1, Millis(900), [&context, done = std::move(done)](const std::vector<ToldProgress>& told) mutable {
        ArchiveStatus status = known_archive_status(context);
        for (const auto& state : told.front().answer.groups()) {
          status.is_uploading = true;
          status.uploaded_bytes += state.done_bytes();
          status.upload_bytes += state.total_bytes();
        }
        done(std::move(status));
      });
  pb::Question question;
  question.set_archive_progress(true);
  ask_any_leader(context, kControllerGroup, std::move(question), [gather](const pb::Answer& answer) {
    ToldProgress told;
    if (!told.answer.ParseFromString(answer.body())) told.answer.Clear();
    gather->take(0, std::move(told));
  });
}

void wish_for_point(ServiceContext& context, bool in_new_series, UniqueFunction<void(Result<std::uint64_t>)> done) {
  if (context.options.archive.url.empty())
    return done(fail(Errc::invalid_argument,
                     context.options.is_drill
                         ? "this node is a drill, which never writes to the archive"
                         : "the broker has no archive; set archive.url and archive.key_file on all nodes"));
  const auto round = std::make_shared<std::uint64_t>();
  const auto wish = [round, in_new_series](pb::ArchiveRow& row) {
    row.set_wishes(row.wishes() + 1);
    row.set_wanted_round(*round = row.round() + 1);
    row.set_wants_new_series(row.wants_new_series() || in_new_series);
    row.set_failures(0);
    return true;
  };
  allow_formats(context, kArchiveFormats, Errc::invalid_argument, "archive",
                [&context, round, wish, done = std::move(done)](const Result<void>& allowed) mutable {
                  if (!allowed) return done(fail(allowed.error()));
                  change_archive_row(context, wish, [round, done = std::move(done)](const auto& written) mutable {
                    done(written.map([&](std::uint64_t) { return *round; }));
                  });
                });
}

ArchiveService::ArchiveService(ServiceContext& context) : context_(context) {
  context.offer(*this);
  QuestionHandlers& handlers = context.service<QuestionHandlers>();
  handlers.add_for_node([](const pb::Question& question) { return !question.round().empty(); },
                        [this](const pb::Question& question, QuestionHandlers::RawReply reply) {
                          const auto asked = std::make_shared<pb::RoundQuestion>();
                          if (!asked->ParseFromString(question.round())) asked->Clear();
                          answer_with_all_shards(
                              context_,
                              [asked](ServiceContext& there) {
                                return there.service<ArchiveService>().answer_for_shard(*asked).SerializeAsString();
                              },
                              std::move(reply));
                        });
  handlers.add_for_leader([](const pb::Question& question) { return controller_if(question.archive_progress()); },
                          [this](const pb::Question&, QuestionHandlers::Reply reply) {
                            pb::Answer answer;
                            const Round* const round = archivist_ ? archivist_->round() : nullptr;
                            if (round != nullptr) answer.set_body(round->states().SerializeAsString());
                            reply(std::move(answer));
                          });
}

ArchiveService::~ArchiveService() = default;

void ArchiveService::connect(ArchiveSeams seams) {
  seams_ = std::move(seams);
  uploads_ = std::make_unique<Uploads>(context_, *seams_.workers);
}

void ArchiveService::look() {
  if (uploads_) uploads_->look();
  const Replica* const controller = context_.shard == nullptr ? nullptr : context_.shard->replica(kControllerGroup);
  const bool leads = controller != nullptr && controller->ready() && !context_.draining;
  if (!leads || controller->log().term() != term_) archivist_.reset();
  if (!leads) return;
  if (!uploads_) return refuse_wish();
  term_ = controller->log().term();
  if (!archivist_) archivist_ = std::make_unique<Archivist>(context_, seams_);
  archivist_->look();
}

/// Another node has an archive, and its operator waits for this controller.
void ArchiveService::refuse_wish() {
  if (context_.view.archive_row().empty() || archive_row(context_).failures() == kMostArchiveFailures) return;
  const auto refuse = [node = context_.options.node](pb::ArchiveRow& row) {
    row.set_failures(kMostArchiveFailures);
    row.set_obstacle(fmt::format("node {} lacks the setting archive.url; set it, and restart the node", node.value));
    return true;
  };
  change_archive_row(context_, refuse, [](const Result<std::uint64_t>&) {});
}

pb::RoundAnswer ArchiveService::answer_for_shard(const pb::RoundQuestion& question) {
  pb::RoundAnswer answer;
  if (!archive::is_series_name(question.series())) return answer;
  for (const auto& asked : question.groups()) {
    if (context_.shard_of(RaftGroupId(asked.group())) != context_.id) continue;
    pb::RoundAnswer::Group& state = *answer.add_groups();
    if (uploads_) {
      state = uploads_->answer(question, asked);
      continue;
    }
    state.set_group(asked.group());
    state.set_ended(true);
    state.set_obstacle("its node lacks the setting archive.url; set it, and restart the node");
  }
  return answer;
}

}  // namespace sluice::broker
