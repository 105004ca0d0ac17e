// See live_broker.h.
#include "tests/client/live_broker.h"

#include <filesystem>

#include "broker/app/node.h"

namespace sluice::client {

struct LiveBroker::Impl {
  Bounds bounds;
  std::string directory;
  std::string address;
  std::unique_ptr<broker::Node> node;
};

LiveBroker::LiveBroker(Bounds bounds) : impl_(std::make_unique<Impl>(bounds)) {
  std::string name = (std::filesystem::temp_directory_path() / "sluice-client-XXXXXX").string();
  impl_->directory = mkdtemp(name.data());
  start();
}
LiveBroker::~LiveBroker() {
  stop();
  std::filesystem::remove_all(impl_->directory);
}

void LiveBroker::start() {
  broker::Settings settings;
  settings.data_dir = impl_->directory;
  settings.kafka_listen = "127.0.0.1:0";
  settings.native_listen = impl_->address.empty() ? "127.0.0.1:0" : impl_->address;
  settings.shards = 2;
  const Bounds& bounds = impl_->bounds;
  if (bounds.max_frame_bytes != 0) settings.kafka_max_request_bytes = bounds.max_frame_bytes;
  if (bounds.memory_bytes != 0) settings.memory_budget_bytes = bounds.memory_bytes;
  if (bounds.max_producers != 0) settings.max_producers = bounds.max_producers;
  if (bounds.min_free_bytes != 0) settings.disk_min_free_bytes = bounds.min_free_bytes;
  if (bounds.guarded) settings.auth_new_directory = "guarded";
  impl_->node = std::make_unique<broker::Node>(settings);
  auto started = impl_->node->start();
  ASSERT_TRUE(started) << started.error().message;
  impl_->address = impl_->node->native_address();
}
void LiveBroker::stop() {
  if (impl_->node) impl_->node->stop();
  impl_->node.reset();
}
const std::string& LiveBroker::address() const { return impl_->address; }
const std::string& LiveBroker::directory() const { return impl_->directory; }

Client LiveBroker::client(ClientOptions options, const std::string& through) const {
  options.brokers = {through.empty() ? impl_->address : through};
  if (!options.log) options.log = [](LogLevel, std::string_view) {};
  auto client = Client::connect(std::move(options)).get();
  EXPECT_TRUE(client) << client.error().text();
  return client ? *client : Client();
}

}  // namespace sluice::client
