#include "tests/sim/client/gateway/gateway_world.h"

#include "client/gateway/definitions/usage.h"

namespace sluice::gateway::sim {
namespace {

SiteOptions site_of(std::uint64_t seed, std::size_t nodes) {
  SeededRandom random(seed);
  return {
      seed,
      nodes,
      2 + random.below(2),
      {.held_bytes = 80'000, .ring_bytes = std::size_t{512} << random.below(9), .catching_up = 1 + random.below(3)}};
}

}  // namespace

GatewayWorld::GatewayWorld(std::uint64_t seed, std::size_t nodes) : seed_(seed), site_(site_of(seed, nodes)) {}

std::string GatewayWorld::summary() const { return site_.summary(seed_); }

std::string GatewayWorld::run() {
  set_up();
  site_.each_step = [this] { step(); };
  for (std::uint64_t left = 1 + site_.random.below(site_.nodes.size() == 1 ? 3 : 2); left > 0 && site_.promises.kept();
       --left) {
    site_.run_for(site_.millis(200, 1'200));
    strike_node(left == 1);
  }
  site_.run_for(site_.millis(0, 1'000));
  busy_one_in_ = 0;
  if (site_.promises.kept()) check();
  return site_.promises.violation();
}

void GatewayWorld::set_up() {
  site_.create_topic(1 + site_.random.below(3));
  site_.add_route("publish", {.publish = kTopic, .key = "{query.key}", .meter = true});
  site_.add_route("check", {.check = true, .meter = true});
  site_.add_route("all", {.stream = kTopic});
  site_.add_route("mine", {.stream = kTopic, .key = "{query.key}"});
  writers_.emplace(site_, ledger_.emplace(site_, kTopic));
  for (const char* target : {"/all", "/all?since=1m"}) pages_.emplace_back(site_, target);
  for (const std::string key : {"a", "a", "b"}) pages_.emplace_back(site_, "/mine?key=" + key, key);
  receivers_.emplace_back(site_, 9'000, one_in(3) ? "a" : "",
                          std::vector<Setting>{{"attempts", "2"}, {"backoff", "50ms,200ms"}, {"lease", "3s"}});
  if (one_in(4))
    receivers_.emplace_back(site_, 9'001, "b",
                            std::vector<Setting>{{"attempts", "0"}, {"backoff", "1s"}, {"lease", "3s"}});
}

void GatewayWorld::step() {
  const bool busy = busy_one_in_ != 0 && one_in(busy_one_in_);
  writers_->step(busy);
  for (const auto& gateway : site_.gateways)
    if (one_in(50)) gateway->boot();
  for (Page& page : pages_) {
    page.look();
    if (page.is_open() ? busy && one_in(150) : one_in(30)) page.open(any_gateway());
    if (busy && one_in(300)) page.close();
    if (busy && one_in(200)) page.stall(site_.millis(10, one_in(8) ? 8'000 : 1'500));
  }
  for (Receiver& receiver : receivers_) {
    if (busy && one_in(200)) strike_receiver(receiver);
    if (!one_in(40)) continue;
    receiver.boot();
    receiver.status = 200;
  }
  if (!busy) return;
  if (one_in(10)) site_.call(any_gateway(), "/check", {}, [](const web::Fetched&) {});
  if (one_in(30) && site_.network.cut_one()) site_.count("cut connections");
  if (one_in(120)) strike_gateway();
  if (moved_at_ == UINT64_MAX && one_in(400)) move_receiver();
}

// ---- Faults ----

void GatewayWorld::strike_node(bool is_last) {
  auto& node = *site_.nodes[site_.random.below(site_.nodes.size())];
  const bool is_alone = site_.nodes.size() == 1, is_long = one_in(is_alone ? 4 : 16);
  const Millis time = is_long ? site_.millis(9'000, 14'000) : site_.millis(10, 2'000);
  std::vector<OwnerId> others = site_.node_owners();
  if (is_alone || one_in(2))  // otherwise a deposed leader keeps its clients
    for (const auto& gateway : site_.gateways)
      others.insert(others.end(), gateway->owners().begin(), gateway->owners().end());
  // Only a publish that is under way at the start of a long outage gets an unknown outcome.
  for (int nth = 0; is_long && nth < 4; ++nth) {
    writers_->publish();
    site_.scheduler.run_for(site_.millis(1, 3));
  }
  if (one_in(2)) {
    site_.count("killed nodes");
    node.die(one_in(2));
    if (is_last && !is_alone) return;
  } else if (one_in(3)) {
    site_.count("hanging nodes");
    node.pause(time);
  } else {
    site_.count("cut-off nodes");
    site_.separate({node.owner()}, others, time);
  }
  busy_one_in_ = is_long ? 8 : 1;
  site_.run_for(time);
  node.boot();
  busy_one_in_ = 8;
  site_.run_until([this] { return site_.lack_of_cluster(); });
  busy_one_in_ = 1;
}

void GatewayWorld::strike_gateway() {
  GatewayMachine& gateway = *site_.gateways[any_gateway()];
  if (one_in(3)) {
    site_.count("killed gateways");
    gateway.kill();
  } else if (one_in(4)) {
    site_.count("stopped gateways");
    gateway.stop();
  } else {
    site_.count("cut-off gateways");
    const auto owners = one_in(2) ? gateway.owners() : std::vector{gateway.owners()[site_.random.below(4)]};
    site_.separate(owners, site_.node_owners(), site_.millis(10, one_in(8) ? 14'000 : 2'000));
  }
}

void GatewayWorld::strike_receiver(Receiver& receiver) {
  if (one_in(4)) {
    site_.count("killed receivers");
    return receiver.kill();
  }
  receiver.status = one_in(6) ? Receiver::kHangs : one_in(4) ? 429 : one_in(4) ? 422 : one_in(2) ? 503 : 500;
}

/// One gateway hears of the change late, but still gets jobs.
void GatewayWorld::move_receiver() {
  site_.separate({site_.gateways[any_gateway()]->owners().front()}, site_.node_owners(), 1s);
  receivers_.front().move().then(life_.guard([this](const Result<std::uint64_t>& written) {
    if (!written) return;
    site_.count("changed URLs");
    moved_at_ = std::min(moved_at_, writers_->next_number());
  }));
}

// ---- Checks ----

void GatewayWorld::check() {
  site_.run_until([this]() -> std::string {
    if (!writers_->is_settled()) return "a writer has no answer";
    for (const auto& gateway : site_.gateways) {
      if (!gateway->serves()) return "a gateway does not serve";
      if (gateway->problems.present.empty()) continue;
      const Problem problem = gateway->problems.present.front();
      // Only a success shows that a route or a webhook works again.
      if (problem.code.ends_with("_failing")) {
        writers_->publish();
        std::next(pages_.begin(), static_cast<std::ptrdiff_t>(site_.random.below(pages_.size())))->open(any_gateway());
      }
      return problem.text;
    }
    return site_.scheduler.now() < site_.separated_until ? "a way is blocked" : "";
  });
  ledger_->catch_up();
  for (const Receiver& receiver : receivers_) receiver.check(*ledger_, writers_->deleted_at(site_.scheduler.now()));
  for (const Receiver::Post& post : receivers_.front().posts)
    if (post.path == "/old" && std::stoull(post.body) >= moved_at_)
      site_.promises.broken(name_of(post.body) + " went to the old URL");
  for (const Page& page : pages_) {
    site_.run_until([&] { return page.has_all(*ledger_) ? "" : "a stream stands still behind " + page.told(); });
    page.check(*ledger_, [this](SteadyTime time) { return writers_->deleted_at(time); });
  }
  writers_->check();
  check_usage();
}

void GatewayWorld::check_usage() {
  site_.call(0, "/check", {}, [](const web::Fetched&) {});  // all earlier totals may have died with their gateways
  site_.run_for(10ms);
  if (!one_in(4))  // a stop saves the wait for the next totals
    for (const auto& gateway : site_.gateways) gateway->stop();
  Ledger totals(site_, Names().usage_topic());
  GatewayMachine::Calls crashed;
  site_.run_until([&] {
    GatewayMachine::Calls latest, used, calls;
    for (const auto& [place, record] : totals.records) latest[record.key] = Usage::parse(record.value).value().calls;
    for (const auto& [key, count] : latest) used[std::string(UsageKey::parse(key).value().route)] += count;
    crashed.clear();
    for (const auto& gateway : site_.gateways) {
      for (const auto& [route, count] : gateway->calls) calls[route] += count;
      for (const auto& [route, count] : gateway->crashed_calls) crashed[route] += count;
    }
    for (const auto& [route, count] : used)
      if (count > calls[route]) site_.promises.broken("the usage exceeds the calls of " + route);
    // A publish is free if its caller leaves early, so only the other route has an exact number.
    return used["check"] + crashed["check"] >= calls["check"] ? "" : "the usage lacks calls";
  });
  if (crashed["check"] == 0) site_.count("exact usages");
}

}  // namespace sluice::gateway::sim
