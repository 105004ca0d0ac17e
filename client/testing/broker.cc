#include <fmt/format.h>
#include <sluice/testing.h>

#include <algorithm>
#include <array>

#include "client/core/errors.h"
#include "client/testing/simulated_node.h"

namespace sluice_testing {

using namespace sluice;

namespace {

/// libsluice.so does not export to_public().
Error error_of_node(const base::Error& error) {
  const native::ErrorCode code = native::to_native(error.code);
  return make_error(static_cast<ErrorCode>(code), error.message, native::is_retriable(code));
}

constexpr std::uint64_t kMiB = 1U << 20;
constexpr std::array kOwn = {"data_dir",       "journal_dir",     "shards",        "io_engine",
                             "kafka.listen",   "kafka.advertise", "native.listen", "native.advertise",
                             "metrics.listen", "http.listen",     "dns.listen"};

/// Small files and little memory, since a test program may have many brokers.
broker::Settings small_settings() {
  broker::Settings settings;
  settings.data_dir = "/data";
  settings.shards = 1;
  settings.loop_spin_us = 0;
  settings.memory_budget_bytes = 64 * kMiB;
  settings.kafka_max_request_bytes = 4 * kMiB;
  settings.journal_file_bytes = 8 * kMiB;
  settings.journal_capacity_bytes = 64 * kMiB;
  settings.disk_reserve_bytes = kMiB;
  return settings;
}

Result<broker::Settings> settings_of(const BrokerOptions& options) {
  broker::Settings settings = small_settings();
  for (const Setting& setting : options.settings) {
    if (std::ranges::find(kOwn, setting.name) != kOwn.end())
      return make_error(ErrorCode::invalid_setting,
                        fmt::format("the setting {} is the test broker's own", setting.name));
    if (auto set = broker::set_setting(settings, setting.name, setting.value); !set)
      return make_error(ErrorCode::invalid_setting, set.error().message);
  }
  return settings;
}

}  // namespace

struct Broker::Impl {
  std::unique_ptr<SimulatedNode> node;
  std::optional<Error> refused;  ///< the reason why it did not start
  std::string address, kafka_address, http_address;
};

Broker::Broker(BrokerOptions options, sluice_detail::StandardLibrary) : impl_(std::make_unique<Impl>()) {
  auto settings = settings_of(options);
  if (!settings) {
    impl_->refused = settings.error();
    return;
  }
  impl_->node = std::make_unique<SimulatedNode>(std::move(*settings), options.seed);
  (void)start();  // error() returns the failure
}
Broker::~Broker() = default;

Result<void> Broker::start() {
  if (!impl_->node) return *impl_->refused;
  impl_->refused.reset();
  if (impl_->node->fatal()) impl_->node->crash();
  if (auto started = impl_->node->start(); !started) {
    impl_->refused = error_of_node(started.error());
    return *impl_->refused;
  }
  impl_->address = fmt::format("127.0.0.1:{}", impl_->node->native_port());
  impl_->kafka_address = fmt::format("127.0.0.1:{}", impl_->node->kafka_port());
  impl_->http_address = fmt::format("127.0.0.1:{}", impl_->node->http_port());
  return {};
}

void Broker::stop() {
  if (impl_->node) impl_->node->stop();
}
void Broker::crash() {
  if (impl_->node) impl_->node->crash();
}
bool Broker::running() const { return impl_->node && impl_->node->running(); }
const std::string& Broker::address() const { return impl_->address; }
const std::string& Broker::kafka_address() const { return impl_->kafka_address; }
const std::string& Broker::http_address() const { return impl_->http_address; }

std::optional<Error> Broker::error() const {
  if (impl_->refused) return impl_->refused;
  if (auto fatal = impl_->node->fatal()) return error_of_node(*fatal);
  return std::nullopt;
}

Result<Client> Broker::connect(ClientOptions options) const {
  if (auto why = error()) return *why;
  options.brokers = {impl_->address};
  return Client::connect(std::move(options)).get();
}

DiskCounts Broker::disk() const {
  if (!impl_->node) return {};
  const sim::SimDiskCounters counters = impl_->node->disk_counters();
  return {counters.reads, counters.writes, counters.syncs + counters.dir_syncs + counters.dsync_writes,
          counters.written_bytes};
}

}  // namespace sluice_testing
