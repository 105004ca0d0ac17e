// The part of ShardUnit that lists and closes the connections of its listeners.
#include <fmt/format.h>

#include <cmath>
#include <memory>
#include <utility>

#include "broker/app/shard_unit.h"
#include "broker/core/console/connection_choice.h"
#include "protocol/base/hash.h"
#include "protocol/base/log.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// The time is a part of the id, so that an id from before a restart closes no other connection.
std::string connection_id(const ServiceContext& shard, const Connection& connection) {
  const std::uint64_t place =
      (connection.number() * kMostShards + shard.id.value) * 2 + (connection.protocol() == "native" ? 1 : 0);
  const auto opened = static_cast<std::uint64_t>(connection.traffic().opened.count());
  return fmt::format("{}-{:012x}", shard.options.node.value, spread_hash(spread_hash(place) + opened) >> 16);
}

ConnectionChoice::Entry describe_connection(const ServiceContext& shard, const Connection& connection) {
  using Counts = ConnectionTraffic::Counts;
  const SteadyTime now = shard.clock.steady();
  const ConnectionTraffic& traffic = connection.traffic();
  const auto ms_since = [&](SteadyTime then) { return static_cast<std::uint64_t>((now - then) / Millis(1)); };
  const auto rounded = [](double rate) { return static_cast<std::uint64_t>(std::round(rate)); };
  ConnectionChoice::Entry told;
  told.set_id(connection_id(shard, connection));
  told.set_node(shard.options.node.value);
  told.set_protocol(lower_cased(connection.protocol()));
  if (const Caller* const client = connection.client()) {
    told.set_name(to_utf8(client->client_id));
    told.set_principal(to_utf8(client->login.principal()));
  }
  told.set_software(to_utf8(connection.software()));
  told.set_address(to_utf8(connection.peer()));
  told.set_tls(connection.encrypted());
  told.set_age_ms(ms_since(traffic.opened));
  told.set_idle_ms(ms_since(connection.last_activity()));
  told.set_received_bytes(traffic.total.received_bytes);
  told.set_sent_bytes(traffic.total.sent_bytes);
  told.set_received_bytes_a_second(rounded(traffic.a_second(&Counts::received_bytes, now)));
  told.set_sent_bytes_a_second(rounded(traffic.a_second(&Counts::sent_bytes, now)));
  told.set_requests_an_hour(rounded(3600 * traffic.a_second(&Counts::requests, now)));
  return told;
}

/// Looks at some connections in each turn, because there may be thousands.
struct ConnectionWalk {
  static constexpr std::size_t kATurn = 256;

  ConnectionWalk(pb::ConsoleQuestion asked, ConsoleAnswered answered)
      : question(std::move(asked)), done(std::move(answered)) {}

  pb::ConsoleQuestion question;
  ConsoleAnswered done;
  ConnectionChoice choice{question.connections()};
  std::vector<std::weak_ptr<Connection>> left = {};

  void look_at(const ServiceContext& shard, Connection& connection) {
    ConnectionChoice::Entry told = describe_connection(shard, connection);
    if (!question.close_because().empty()) {
      if (told.id() != question.connections().find()) return;
      log_info("closing the {} connection of {}: {}", connection.protocol(), told.address(), question.close_because());
      connection.close();
    }
    choice.offer(std::move(told));
  }

  static void go_on(ServiceContext& shard, const std::shared_ptr<ConnectionWalk>& walk) {
    for (std::size_t seen = 0; seen < kATurn && !walk->left.empty(); ++seen, walk->left.pop_back())
      if (const auto connection = walk->left.back().lock(); connection && !connection->is_closed())
        walk->look_at(shard, *connection);
    if (!walk->left.empty()) return shard.post(shard.id, [walk](ServiceContext& same) { go_on(same, walk); });
    pb::ConsoleAnswer answer;
    *answer.mutable_connections() = walk->choice.list();
    walk->done(std::move(answer));
  }
};

}  // namespace

void ShardUnit::walk_connections(const pb::ConsoleQuestion& question, ConsoleAnswered done) {
  const auto walk = std::make_shared<ConnectionWalk>(question, std::move(done));
  for (const ConnectionServer* const server : {&kafka_.connections(), &native_.connections()})
    for (const auto& connection : server->snapshot()) walk->left.push_back(connection);
  ConnectionWalk::go_on(services_.context(), walk);
}

}  // namespace sluice::broker
