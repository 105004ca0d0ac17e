// Two users publish, ask and work through several NATS ports, while nodes, gateways and connections fail.
//
// Promises: a subscription gets a publisher's live messages in order, and at most once. One member of a queue group gets
// each. Nobody gets a message without the right, or an -ERR. Each acknowledged job ends. After the faults nothing is lost.
#include <gtest/gtest.h>

#include "tests/sim/client/counted_simulation.h"
#include "tests/sim/client/gateway/nats_site.h"

namespace sluice::gateway::sim {
namespace {

class NatsWorld {
 public:
  explicit NatsWorld(std::uint64_t seed)
      : seed_(seed),
        site_({.seed = seed,
               .nodes = seed % 2 == 0 ? 3U : 1U,
               .gateways = seed % 3 == 0 ? 3U : 2U,
               .nats = NatsOptions()}) {}

  std::string run() {
    add_nats_users(site_);
    for (std::size_t nth = 0; nth < kPrograms; ++nth) {
      Program& one = programs_.emplace_back(site_, nth % 2 == 0 ? "ann" : "bob");
      one.on_message = std::bind_front(&NatsWorld::take, this, std::ref(one));
    }
    site_.each_step = [this] { step(); };
    for (int faults = 0; faults < 4; ++faults) strike();
    is_calm_ = true;
    site_.run_until([this] {
      return site_.scheduler.now() < site_.separated_until ? "a way is blocked" : site_.lack_of_cluster();
    });
    site_.run_for(15s);
    check_calm();
    return site_.promises.violation();
  }
  std::string summary() const { return site_.summary(seed_); }
  const auto& counts() const { return site_.counts; }

 private:
  static constexpr std::size_t kPrograms = 6;
  struct Program : NatsClient {
    using NatsClient::NatsClient;
    std::uint64_t connection = 0;
    std::map<std::uint64_t, std::size_t> last_of;  ///< by the publisher's connection
  };
  /// A body is its place in `sent_`.
  struct Sent {
    std::string user, subject;
    std::uint64_t connection = 0;
    bool is_request = false, is_acknowledged = false, is_worked = false;
    std::size_t listeners = 0, replies = 0;
    std::set<std::string> groups = {};
  };

  bool one_in(std::uint64_t times) { return site_.random.one_in(times); }
  void require(bool holds, std::size_t number, const char* what) {
    if (!holds) site_.promises.broken(fmt::format("message {} to {}: {}", number, sent_[number].subject, what));
  }

  void step() {
    for (const auto& gateway : site_.gateways)
      if (one_in(30)) gateway->boot();
    for (Program& one : programs_) {
      if (!one.lines.empty()) site_.promises.broken(one.user + " gets " + one.lines.front());
      if (one.is_open() ? !is_calm_ && one_in(300) : one_in(10)) {
        one.connection = ++connections_;
        one.last_of.clear();
        one.open(site_.random.below(site_.gateways.size()), std::string("SUB > all\r\nSUB *.live team team\r\n") +
                                                                (one.user == "ann" ? "SUB $WORK.ann work\r\n" : ""));
      }
      if (one.is_open() && !is_calm_ && one_in(6)) publish(one);
    }
    if (!is_calm_ && one_in(60)) site_.network.cut_one();
  }

  void publish(Program& from) {
    const bool is_job = from.user == "ann" && one_in(5);
    const std::string body = std::to_string(sent_.size());
    sent_.push_back({from.user,
                     is_job      ? "ann.jobs"
                     : one_in(2) ? "all.live"
                                 : from.user + ".live",
                     from.connection, is_job || one_in(2)});
    from.publish(sent_.back().subject, body + std::string(one_in(30) ? 9'000 : 0, ' '),
                 sent_.back().is_request ? "_INBOX.a." + body : "");
  }

  void take(Program& to, std::string_view sid, const nats::Msg& msg) {
    const bool is_reply = msg.subject.starts_with("_INBOX.");
    const std::size_t number = std::stoul(std::string(is_reply ? msg.subject.substr(9) : msg.body));
    Sent& sent = sent_.at(number);
    require(to.user == sent.user || msg.subject == "all.live", number, "a user gets it without the right");
    if (is_reply) {
      sent.is_acknowledged |= msg.body.starts_with(R"({"stream")");
      sent.replies += msg.body == "reply" ? 1 : 0;
    } else if (sid == "work") {
      site_.count("attempts");
      if (!is_calm_ && one_in(5)) return one_in(4) ? site_.count("silent workers") : to.publish(msg.reply, "-NAK");
      sent.is_worked = true;
      to.publish(msg.reply, "+ACK");
    } else if (sid == "team") {
      require(sent.groups.insert(sent.is_request ? "" : to.user).second, number, "two members of a group get it");
      if (sent.is_request) to.publish(msg.reply, "reply");
    } else {
      ++sent.listeners;
      if (sent.subject != "ann.jobs")
        require(std::exchange(to.last_of[sent.connection], number + 1) <= number, number, "it comes late or twice");
    }
  }

  void strike() {
    site_.run_for(site_.millis(100, 1'000));
    GatewayMachine& gateway = *site_.gateways[site_.random.below(site_.gateways.size())];
    auto& node = *site_.nodes[site_.random.below(site_.nodes.size())];
    const Millis time = site_.millis(10, one_in(4) ? 6'000 : 1'000);
    switch (site_.random.below(6)) {
      case 0: site_.count("killed gateways"), gateway.kill(); break;
      case 1: site_.count("stopped gateways"), gateway.stop(); break;
      case 2: site_.count("cut-off gateways"), site_.separate(gateway.owners(), site_.node_owners(), time); break;
      case 3: site_.count("killed nodes"), node.die(one_in(2)); break;
      case 4: site_.count("hanging nodes"), node.pause(time); break;
      default: site_.count("deleted buses"), site_.client.admin().delete_topic(Names().bus_topic(), 1s).forget();
    }
    site_.run_for(time);
    node.boot();
  }

  void check_calm() {
    const std::size_t first = sent_.size();
    for (int round = 0; round < 10; ++round)
      for (Program& one : programs_) publish(one);
    site_.run_for(2s);
    for (std::size_t number = first; number < sent_.size(); ++number) {
      const Sent& sent = sent_[number];
      const std::size_t users = sent.subject == "all.live" ? 2 : 1;
      require(sent.listeners == users * kPrograms / 2, number, "not each subscription gets it once");
      if (sent.subject == "ann.jobs")
        require(sent.is_acknowledged, number, "it is not stored");
      else
        require(sent.is_request ? sent.replies == kPrograms / 2 : sent.groups.size() == users, number,
                "its group misses it");
    }
    site_.run_until([this] {
      const auto described = site_.await([this] { return site_.client.admin().describe_queue("ann"); });
      const auto jobs = described ? described->queue.jobs : sluice_queues::JobCounts();
      return jobs.ready + jobs.running + jobs.waiting + jobs.dead == 0 ? "" : "a job has not ended";
    });
    for (std::size_t number = 0; number < sent_.size(); ++number)
      require(!sent_[number].is_acknowledged || sent_[number].is_worked, number, "no worker has done it");
    site_.count("messages", sent_.size());
  }

  const std::uint64_t seed_;
  Site site_;
  std::list<Program> programs_;
  std::vector<Sent> sent_;
  std::uint64_t connections_ = 0;
  bool is_calm_ = false;
};

using NatsSimulation = client::sim::CountedSimulation;

TEST_F(NatsSimulation, KeepsItsPromisesUnderEverySeed) {
  run_and_count([](std::uint64_t seed) { return NatsWorld(seed); }, {{"messages", 20'000},
                                                                     {"attempts", 2'000},
                                                                     {"silent workers", 30},
                                                                     {"killed gateways", 30},
                                                                     {"stopped gateways", 30},
                                                                     {"cut-off gateways", 30},
                                                                     {"killed nodes", 30},
                                                                     {"deleted buses", 30}});
}

TEST_F(NatsSimulation, IsTheSameForTheSameSeed) {
  run_twice([](std::uint64_t seed) { return NatsWorld(seed); });
}

}  // namespace
}  // namespace sluice::gateway::sim
