#include "client/agent/supervisor/port_survey.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>

#include "client/agent/mesh/local_socket.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::agent {

PortSurvey::PortSurvey(const RunOptions& given, Client client) : given_(given), client_(std::move(client)) {
  const std::string& host = given.instance.host;
  if (in_addr bytes{}; inet_pton(AF_INET, host.c_str(), &bytes) == 1 && is_own_address(host))
    address_ = fmt::format("{:08X}", bytes.s_addr);
}

/// A line is `NUMBER: ADDRESS:PORT PEER STATE ...`, in hexadecimal.
bool PortSurvey::read_list(const char* path, std::string_view wanted_state) {
  // Listeners come first, and a busy machine has very many connections.
  constexpr int kMostOtherSockets = 1'000;
  std::ifstream list(path);
  std::string number, local, peer, state, rest;
  for (int others = 0; others < kMostOtherSockets && std::getline(list >> number >> local >> peer >> state, rest);) {
    const std::size_t colon = local.find(':');
    if (state != wanted_state || colon == std::string::npos) {
      ++others;
      continue;
    }
    int port = 0;
    std::from_chars(local.data() + colon + 1, local.data() + local.size(), port, 16);
    if (local.find_first_not_of('0') == colon || local.substr(0, colon).ends_with(address_)) ports_.insert(port);
  }
  return list.is_open();
}

bool PortSurvey::is_open(int port, Time now) {
  constexpr std::string_view kListening = "0A", kUnconnected = "07";
  if (now >= read_at_) {
    ports_.clear();
    has_lists_ = read_list("/proc/net/tcp", kListening);
    read_list("/proc/net/tcp6", kListening);
    read_list("/proc/net/udp", kUnconnected);
    read_list("/proc/net/udp6", kUnconnected);
    read_at_ = Steady::now() + std::chrono::milliseconds(40);
  }
  return !has_lists_ || ports_.contains(port);
}

std::optional<bool> PortSurvey::has_working_instance(Time now) {
  constexpr std::chrono::seconds kAskEvery{3};
  if (!asking_ && now >= ask_at_) asking_ = client_.admin().catalog(given_.name, kAskEvery);
  if (!asking_) return has_working_;
  if (!asking_->ready()) return std::nullopt;
  if (const auto catalog = std::exchange(asking_, std::nullopt)->get())
    has_working_ = std::ranges::any_of(catalog->instances, [](const Instance& one) {
      return one.state == InstanceState::up && !one.endpoints.empty() && !one.meta.contains(kWaitsMeta);
    });
  ask_at_ = now + kAskEvery;
  return has_working_;
}

}  // namespace sluice::agent
