#include "client/cli/backup/queue_json.h"

#include <nlohmann/json.hpp>

namespace sluice::cli {

nlohmann::ordered_json saved_queue_json(const BackupQueue& queue) {
  auto settings = nlohmann::ordered_json::object(), partitions = nlohmann::ordered_json::array();
  for (const Setting& setting : queue.settings) settings[setting.name] = setting.value;
  for (const SavedJobs& saved : queue.partitions) {
    auto jobs = nlohmann::ordered_json::array();
    for (const SavedJobs::Job& job : saved.jobs)
      jobs.push_back({{"offset", job.offset},
                      {"state", job.state},
                      {"attempts", job.attempts},
                      {"time_ms", job.time_ms},
                      {"key_hash", job.key_hash},
                      {"reason", job.reason}});
    partitions.push_back({{"topic", saved.topic},
                          {"partition", saved.partition},
                          {"next", saved.next_offset},
                          {"jobs", std::move(jobs)}});
  }
  return {{"name", queue.name}, {"settings", std::move(settings)}, {"partitions", std::move(partitions)}};
}

BackupQueue saved_queue_from(const nlohmann::json& from) {
  BackupQueue queue{from.at("name").get<std::string>()};
  for (const auto& [name, value] : from.at("settings").items())
    queue.settings.push_back({name, value.get<std::string>()});
  for (const auto& one : from.at("partitions")) {
    SavedJobs saved{one.at("topic").get<std::string>(), one.at("partition").get<std::int32_t>(),
                    one.at("next").get<std::int64_t>()};
    for (const auto& job : one.at("jobs"))
      saved.jobs.push_back({job.at("offset").get<std::int64_t>(), job.at("state").get<std::string>(),
                            job.at("attempts").get<std::uint32_t>(), job.at("time_ms").get<std::int64_t>(),
                            job.at("key_hash").get<std::uint64_t>(), job.at("reason").get<std::string>()});
    queue.partitions.push_back(std::move(saved));
  }
  return queue;
}

}  // namespace sluice::cli
