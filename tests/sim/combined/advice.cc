#include "tests/sim/combined/advice.h"

#include <fmt/format.h>
#include <sluice/queues.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

namespace sluice::client::sim::combined {
namespace {

/// The advice offers these for work that nobody needs, and all work of this world is needed.
constexpr std::array kWaysToGiveUp = {"queue delete", "queue purge", "--remove-topic",
                                      "group delete", "group mute",  "queue mute"};

struct Command {
  Scene& scene;
  const ClusterProblem& problem;
  const std::string text;  ///< without `sluice`
  const Admin& admin = scene.admin;

  bool has(std::string_view words) const { return text.find(words) != std::string::npos; }
  std::string word_behind(std::string_view words) const {
    const std::size_t from = text.find(words) + words.size() + 1;
    return text.substr(from, text.find(' ', from) - from);
  }
  std::string title() const { return fmt::format("`sluice {}`, the advice for {},", text, problem.code); }
  template <class Call>
  void must(Call call, std::optional<ErrorCode> also_fine = {}) const {
    (void)scene.insist(title(), call, also_fine);
  }

  void trim() const {
    std::vector<DeleteBefore> all;
    for (std::int32_t partition = 0; partition < kBulkPartitions; ++partition) all.push_back({{kBulk, partition}});
    scene.run_until(kPatience, [&]() -> std::string {
      const auto parts = scene.insist(title(), [&] { return admin.delete_records(all); });
      for (const RecordsDeleted& part : parts.value_or(std::vector<RecordsDeleted>()))
        if (part.error) return title() + " fails: " + part.error->text();
      return {};
    });
  }

  void reset_group() const {
    const auto group = scene.insist(title(), [&] { return admin.describe_group(problem.subject); });
    if (!group) return;
    for (const GroupPartition& at : group->partitions)
      if (at.position >= 0 && at.position < at.start_offset)
        must([&] { return admin.move_group_positions(problem.subject, {{at.partition, at.start_offset}}); });
  }

  void set_queue() const {
    QueueChange change;
    const std::string queue = word_behind("queue set"), setting = word_behind(queue);
    if (setting == "--topic")
      change.add_topics = {word_behind(setting)};
    else
      change.settings = {{setting.substr(0, setting.find('=')), setting.substr(setting.find('=') + 1)}};
    must([&] { return admin.alter_queue(queue, change); });
  }

  void redrive() const {
    RedriveOptions options{.waiting = has("--waiting")};
    if (options.waiting)
      scene.woken_jobs.insert(options.job.emplace(word_behind("--job")));
    else
      scene.has_redriven = true;
    must([&] { return admin.redrive_jobs(word_behind("redrive"), options); });
  }

  void run() const {
    if (std::ranges::any_of(kWaysToGiveUp, [this](const char* way) { return has(way); })) return;
    scene.count("advice for " + problem.code, text);
    if (has("topic delete")) return must([&] { return admin.delete_topic(kBulk); }, ErrorCode::unknown_topic);
    if (text == "topic trim") return trim();
    if (has("queue set")) return set_queue();
    if (has("queue resume")) return must([&] { return admin.resume_queue(word_behind("resume")); });
    if (has("queue redrive")) return redrive();
    if (has("queue peek"))
      return must([&] { return admin.peek_jobs(word_behind("peek"), {has("--dead") ? "dead" : ""}); });
    if (has("queue describe")) return must([&] { return admin.describe_queue(word_behind("describe")); });
    if (has("group describe")) return must([&] { return admin.describe_group(problem.subject); });
    if (has("group reset") && has("--to start")) return reset_group();
    if (has("transaction list")) return must([&] { return admin.list_transactions(); });
    if (has("auth status")) return must([&] { return admin.auth_status(); });
    if (has("cluster status") || has("cluster moves")) return must([&] { return admin.cluster_report(); });
    scene.violate(title() + " is unknown to the simulated operator");
  }
};

}  // namespace

void follow_advice(Scene& scene, const ClusterProblem& problem) {
  constexpr std::string_view kOpening = "`sluice ";
  const std::string& advice = problem.advice;
  const bool offers_trim = advice.find("`sluice topic trim`") != std::string::npos;
  const std::string_view spared =
      scene.one_in(2) && offers_trim ? "topic delete" : "topic trim";  // either must be enough
  for (std::size_t at = advice.find(kOpening); at != std::string::npos; at = advice.find(kOpening, at)) {
    at += kOpening.size();
    const Command command{scene, problem, advice.substr(at, advice.find('`', at) - at)};
    if (command.text != spared) command.run();
  }
}

}  // namespace sluice::client::sim::combined
