#include "tests/sim/client/gateway/site.h"

#include "broker/service/access/gate.h"
#include "protocol/sasl/crypto.h"

namespace sluice::gateway::sim {

Site::Site(const SiteOptions& options)
    : Premises(options.seed, options.nodes, options.begins_at, options.settings), nats(options.nats) {
  if (nats) guard();
  look_at_programs_ = [this] {
    for (const auto& gateway : gateways) gateway->look();
  };
  pool = std::make_unique<web::Pool>(*new_host());
  for (std::size_t nth = 0; nth < options.gateways; ++nth)
    gateways.emplace_back(std::make_unique<GatewayMachine>(*this, 8'000 + nth, options.bounds))->boot();
}

Site::~Site() {
  calls_.clear();
  pool.reset();
  gateways.clear();
  shut_down();
}

void Site::guard() {
  network.make_local();
  add_user("root", {});
  add_user("front", {""});
  for (const Operation operation : {Operation::describe, Operation::cluster_action}) {
    const broker::Rule rule{"User:front", Resource::cluster, std::string(broker::kClusterName), false, operation};
    write_auth({{rule_key(rule), encode_row(rule)}});
  }
  write_auth({{broker::role_key("admin", "root"), "{}"}});
  write_auth({{std::string(broker::auth_key::kPolicy), encode_row(broker::Policy{.login = true})}});
  run_for(100ms);
  std::vector<OwnerId> owners;
  client = new_client(owners, "root");
}

void Site::write_auth(const std::map<std::string, std::string>& rows) {
  const auto owner = broker::caller_as({}, {.kind = broker::Login::Kind::owner});
  for (const auto& [key, value] : rows) {
    const auto obstacle = std::make_shared<std::optional<std::string>>("not sent");
    run_until([&] {
      if (const std::string last = obstacle->value_or(""); !last.empty()) {
        obstacle->reset();
        nodes.front()->life()->api(0).gate().rows().write_rows(owner, {"_auth", {{key, value}}},
                                                               [obstacle](const base::Result<std::uint64_t>& written) {
                                                                 *obstacle = written ? "" : written.error().message;
                                                               });
        return std::string(key).append(": ").append(last);
      }
      return obstacle->value_or("a write has no answer");
    });
  }
}

void Site::add_user(const std::string& name, const std::vector<std::string>& prefixes) {
  write_auth({{broker::user_key(name), encode_row(broker::User{true})}});
  write_auth(
      {{broker::secret_key(name, 0), encode_row(broker::Secret{.sha256 = sasl::digest(sasl::Hash::sha256, name)})}});
  for (const std::string& prefix : prefixes)
    for (const Resource resource : {Resource::topic, Resource::group, Resource::service, Resource::config}) {
      const broker::Rule rule{"User:" + name, resource, prefix.empty() ? "*" : prefix, !prefix.empty(), Operation::all};
      write_auth({{rule_key(rule), encode_row(rule)}});
    }
}

void Site::create_topic(std::uint32_t partitions) {
  (void)await([&] { return client.admin().create_topic({kTopic, partitions}); });
}

void Site::add_route(const std::string& name, Route route) {
  route.place.path = "/" + name;
  route.is_public = true;
  (void)await([&] { return client.admin().write_config({{Names().route_keys() + name, encode_route(route)}}); });
  run_for(100ms);
}

std::string Site::add_webhook(const std::string& name, const Webhook& webhook, std::vector<Setting> settings) {
  const std::string key = Names().webhook_keys() + name;
  settings.push_back({"keep", "false"});
  (void)await([&] { return client.admin().create_queue({Names().queue_of(name), {webhook.topic}, settings}); });
  (void)await([&] { return client.admin().write_config({{key, encode_webhook(webhook)}}); });
  const auto secrets = await([&] { return client.admin().webhook_secrets(key); });
  return secrets ? secrets->front() : "";
}

void Site::call(std::size_t gateway, std::string target, std::string body,
                std::function<void(const web::Fetched&)> done) {
  const auto place = calls_.emplace(calls_.end(), std::move(body), nullptr);
  place->second =
      web::PoolFetcher(*pool).fetch({.url = {false, "127.0.0.1", gateways[gateway]->port, std::move(target)},
                                     .timeout = 30s,
                                     .method = place->first.empty() ? "GET" : "POST",
                                     .body = place->first},
                                    [this, place, done = std::move(done)](const web::FetchOutcome& answer) {
                                      calls_.erase(place);
                                      done(answer.value_or(web::Fetched()));
                                    });
}

}  // namespace sluice::gateway::sim
