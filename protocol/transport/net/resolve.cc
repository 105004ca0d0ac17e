#include "protocol/transport/net/resolve.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>

#include "protocol/base/log.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

std::string address_text(const addrinfo& info) {
  std::array<char, NI_MAXHOST> text{};
  if (::getnameinfo(info.ai_addr, info.ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0)
    return {};
  return text.data();
}

/// Returns 0, or the system's reason for the failure.
int try_to_bind(const addrinfo& info) {
  const int fd = ::socket(info.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return errno;
  const int on = 1;  // as listeners do: connections that ended a moment ago do not matter
  ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const int reason = ::bind(fd, info.ai_addr, info.ai_addrlen) != 0 ? errno : 0;
  ::close(fd);
  return reason;
}

}  // namespace

Result<void> check_address(const std::string& address, int port) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE | AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (const int error = ::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found); error != 0)
    return fail(Errc::io_error, fmt::format("{} is no address: {}", address, ::gai_strerror(error)));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> info(found, ::freeaddrinfo);
  const int reason = try_to_bind(*info);
  if (reason == 0) return {};
  return fail(reason == EADDRINUSE ? Errc::in_use : Errc::io_error,
              fmt::format("cannot listen on {}: {}", host_port_text(address, port), std::strerror(reason)));
}

bool is_numeric_host(const std::string& host) {
  in6_addr into{};
  return ::inet_pton(AF_INET, host.c_str(), &into) == 1 || ::inet_pton(AF_INET6, host.c_str(), &into) == 1;
}

Result<std::vector<std::string>> resolve_to_connect(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int status = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); status != 0)
    return fail(status == EAI_NONAME || status == EAI_NODATA ? Errc::config : Errc::not_ready,
                "the name '" + host + "' does not resolve: " + ::gai_strerror(status));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, ::freeaddrinfo);
  std::vector<std::string> addresses;
  for (const addrinfo* info = all.get(); info != nullptr; info = info->ai_next)
    if (std::string text = address_text(*info); !text.empty() && std::ranges::find(addresses, text) == addresses.end())
      addresses.push_back(std::move(text));
  if (addresses.empty()) return fail(Errc::config, "the name '" + host + "' has no address");
  return addresses;
}

std::string full_host_name() {
  std::array<char, NI_MAXHOST> name{};
  ::gethostname(name.data(), name.size() - 1);
  addrinfo hints{};
  hints.ai_flags = AI_CANONNAME;
  addrinfo* found = nullptr;
  if (::getaddrinfo(name.data(), nullptr, &hints, &found) != 0) return name.data();
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> info(found, ::freeaddrinfo);
  const std::string_view full = info->ai_canonname == nullptr ? "" : info->ai_canonname;
  return full.starts_with(name.data()) ? std::string(full) : name.data();
}

Result<std::vector<std::string>> resolve_to_listen(const std::string& host) {
  if (host.empty()) return std::vector<std::string>{"0.0.0.0"};
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (error != 0) {
    const Errc code = error == EAI_AGAIN ? Errc::not_ready : Errc::config;
    return fail(code, fmt::format("cannot resolve the host name '{}': {}", host,
                                  error == EAI_SYSTEM ? std::strerror(errno) : ::gai_strerror(error)));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, ::freeaddrinfo);
  std::vector<std::string> usable, missing;
  for (const addrinfo* info = all.get(); info != nullptr; info = info->ai_next) {
    const std::string address = address_text(*info);
    const int reason = try_to_bind(*info);
    auto& list = reason == EADDRNOTAVAIL || reason == EAFNOSUPPORT ? missing : usable;
    if (!address.empty() && std::ranges::find(list, address) == list.end()) list.push_back(address);
  }
  if (usable.empty()) return missing;  // an attempt to listen there reports the error
  for (const std::string& address : missing)
    log_info("{} has the address {} too, which this machine does not have: nobody listens there", host, address);
  return usable;
}

}  // namespace sluice::broker
