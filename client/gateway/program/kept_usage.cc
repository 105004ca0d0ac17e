#include "client/gateway/program/kept_usage.h"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "protocol/base/log.h"

namespace sluice::gateway {
namespace {

constexpr std::string_view kUsageFiles = "usage-";

/// Returns the reason of a failure; empty: the file is durable.
std::string write_usage_file(const std::string& directory, std::string_view run, std::string_view text) {
  if (directory.empty()) return "there is no --cache-dir";
  const std::string path = fmt::format("{}/{}{}", directory, kUsageFiles, run),
                    draft = fmt::format("{}/draft-{}", directory, run);
  const int fd = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (fd < 0) return fmt::format("{}: {}", directory, std::strerror(errno));
  const bool is_kept = ::write(fd, text.data(), text.size()) == std::ssize(text) && ::fsync(fd) == 0 &&
                       std::rename(draft.c_str(), path.c_str()) == 0;
  ::close(fd);
  ::unlink(draft.c_str());
  return is_kept ? "" : "the disk of " + directory + " is full or faulty";
}

void publish_usage_file(const std::string& path, const Client& client, const std::string& topic) {
  constexpr Millis kPatience = std::chrono::days(7);
  const Producer producer = client.producer(
      {.when_full = WhenFull::fail, .buffer_bytes = 64U << 20, .delivery_timeout = kPatience, .create_topics = false});
  std::ifstream file(path);
  for (std::string key, value; std::getline(file, key, '\t') && std::getline(file, value);)
    if (!producer.send(topic, {.key = key, .value = value, .partition = 0})) return;
  if (!file.eof()) return;
  producer.close(kPatience).then([path](const Result<CloseReport>& closed) {
    if (closed && closed->undelivered == 0) ::unlink(path.c_str());
  });
}

}  // namespace

void keep_usage(const std::string& directory, const UsageRecords& records) {
  if (records.empty()) return;
  std::string text;
  for (const auto& [key, usage] : records) text += fmt::format("{}\t{}\n", key, usage.text());
  if (const std::string failure = write_usage_file(directory, UsageKey::parse(records.front().first)->run, text);
      !failure.empty())
    return log_error("the latest usage of {} callers is lost, because the broker has not taken it, and {}",
                     records.size(), failure);
  log_warn("the broker has not taken the latest usage. The next gateway with the cache {} publishes it", directory);
}

void publish_kept_usage(const std::string& directory, const Client& client, const std::string& topic) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error))
    if (entry->path().filename().native().starts_with(kUsageFiles)) publish_usage_file(entry->path(), client, topic);
}

}  // namespace sluice::gateway
