// A broker in this process, for unit tests: a whole node with its journal, its files and its topics. It has a
// simulated disk in memory, and its own loopback ports. It starts in milliseconds and leaves nothing behind.
// Tests can simulate a power failure. It has its own library: Sluice::testing (pkg-config sluice-testing).
//
//   sluice::testing::Broker broker;
//   sluice::Client client = *broker.connect();
//   ...
//   broker.crash();  // what was acknowledged with acks=all is there after the next start()
//   broker.start();
#pragma once

#include <sluice/admin.h>
#include <sluice/client.h>

/// `sluice::testing` is GoogleTest's namespace `testing`, so that `testing::Test`
/// still works after `using namespace sluice;`. The classes are here.
namespace sluice_testing {

/// How the broker is made.
struct BrokerOptions {
  /// Decides which unsynced data survives crash(). The same seed and the same operations give the same result.
  std::uint64_t seed = 1;
  /// The node's settings, by name, as in its settings file. Settings for addresses,
  /// directories and threads are not allowed, since this class chooses them.
  std::vector<sluice::Setting> settings = {};
};

/// The operations on the broker's simulated disk, since it was made.
struct DiskCounts {
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
  std::uint64_t syncs = 0;  ///< includes writes that return when they are on stable storage
  std::uint64_t written_bytes = 0;
};

/// A broker for tests. Thread safety: one thread at a time may
/// use this object. Clients on any thread may be connected to it.
class Broker {
 public:
  /// Starts the broker. If that fails (a wrong setting), error() has the reason, and connect() returns it too.
  explicit Broker(BrokerOptions options = {}, sluice::sluice_detail::StandardLibrary programs = {});
  /// Ends the broker like crash(), since its disk is lost anyway.
  ~Broker();
  Broker(const Broker&) = delete;
  Broker& operator=(const Broker&) = delete;

  /// HOST:PORT for this library. It does not change over stop(), crash() and start().
  const std::string& address() const;
  /// HOST:PORT for Kafka's clients. It does not change either.
  const std::string& kafka_address() const;
  /// HOST:PORT for clients of Consul and Spring. It does not change either.
  const std::string& http_address() const;
  /// Connects a client to the broker. Errors: as Client::connect, or the reason why the broker does not run.
  sluice::Result<sluice::Client> connect(sluice::ClientOptions options = {}) const;

  /// Stops the broker in order, like a process that is asked to end.
  void stop();
  /// Ends the broker like a power failure of its machine: a random part of the unsynced data is lost.
  void crash();
  /// Starts the broker again, with the data on its disk. Does nothing
  /// if it runs. Errors: in_use (another process has its port).
  sluice::Result<void> start();
  /// Whether the broker serves.
  bool running() const;
  /// The reason why the broker does not run, if it ended by itself or could not start.
  std::optional<sluice::Error> error() const;
  /// Returns the operations on the broker's disk so far.
  DiskCounts disk() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace sluice_testing

namespace testing {
using sluice_testing::Broker, sluice_testing::BrokerOptions, sluice_testing::DiskCounts;
}
namespace sluice {
namespace testing = ::testing;
}
