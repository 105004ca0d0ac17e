#include "tests/sim/client/gateway/nats_site.h"

#include <fmt/format.h>

#include <sstream>

namespace sluice::gateway::sim {

void add_nats_users(Site& site) {
  for (const std::string user : {"ann", "bob"}) site.add_user(user, {user, "all"});
  (void)site.await([&] { return site.client.admin().create_topic({"ann.jobs", 2}); });
  (void)site.await([&] {
    return site.client.admin().create_queue(
        {"ann", {"ann.jobs"}, {{"attempts", "0"}, {"backoff", "50ms"}, {"lease", "3s"}}});
  });
  site.run_for(500ms);
  site.run_until(
      [&] { return std::ranges::all_of(site.gateways, &GatewayMachine::serves) ? "" : "a gateway is not ready"; });
}

void NatsClient::open(std::size_t gateway, std::string commands) {
  close();
  if (!user.empty())
    commands.insert(
        0, R"(CONNECT {"verbose":false,"headers":true,"no_responders":true,"auth_token":")" + user + "\"}\r\n");
  host_->dial(
      "127.0.0.1", site_.gateways[gateway]->nats.port, life_.guard([this, commands](base::Result<web::StreamPtr> made) {
        if (!made) return;
        wire_.emplace(host_->clock(), std::move(*made), static_cast<web::Wire::Events&>(*this), 16U << 10).receive();
        send(commands);
      }));
}

void NatsClient::close() {
  life_.renew();
  wire_.reset();
  input_.clear();
}

void NatsClient::send(std::string_view commands) {
  if (!wire_) return;
  wire_->output() += commands;
  wire_->flush();
}

void NatsClient::publish(std::string_view subject, std::string_view body, std::string_view reply) {
  send(fmt::format("PUB {} {} {}\r\n{}\r\n", subject, reply, body.size(), body));
}

void NatsClient::on_input() {
  input_ += std::exchange(wire_->input(), {});
  while (take_line()) {
  }
  wire_->receive();
}

bool NatsClient::take_line() {
  const std::size_t end = input_.find("\r\n");
  if (end == std::string::npos) return false;
  std::istringstream line(input_.substr(0, end));
  const std::vector<std::string> words{std::istream_iterator<std::string>(line), {}};
  std::size_t used = end + 2;
  if (const bool has_headers = words.at(0) == "HMSG"; has_headers || words[0] == "MSG") {
    const std::size_t bytes = std::stoul(words.back()), split = has_headers ? std::stoul(words[words.size() - 2]) : 0;
    if (input_.size() < used + bytes + 2) return false;
    const std::string_view payload = std::string_view(input_).substr(used, bytes);
    on_message(words[2], {words[1], words.size() == (has_headers ? 6U : 5U) ? words[3] : "", payload.substr(0, split),
                          payload.substr(split)});
    used += bytes + 2;
  } else if (words[0] == "PING" && answers_pings) {
    send("PONG\r\n");
  } else if (words[0] != "INFO") {
    lines.push_back(line.str());
  }
  input_.erase(0, used);
  return true;
}

}  // namespace sluice::gateway::sim
