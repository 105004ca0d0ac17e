#include "protocol/transport/net/host_resolver.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <utility>

#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/name_cache.h"

namespace sluice::broker {
namespace {

class SystemResolver final : public HostResolver {
 public:
  explicit SystemResolver(EventLoop& loop)
      : names_(std::make_shared<NameCache>(loop, system_look_up(loop), NameCache::kForServices)) {}

  void resolve(const std::set<std::string>& names, UniqueFunction<void(Found)> done) override {
    if (names.empty()) return done({});
    const auto asker = std::make_shared<Asker>(Asker{names.size(), std::move(done)});
    for (const std::string& host : names)
      names_->resolve(host,
                      [asker, host](NameCache::Addresses found) { asker->take(host, found.value_or(Addresses())); });
  }

  /// Connecting a UDP socket sends nothing. Binding alone proves nothing on a machine with ip_nonlocal_bind.
  bool is_own(const std::string& address) const override {
    sockaddr_in v4{};
    sockaddr_in6 v6{}, source{};
    v4.sin_family = AF_INET;
    v6.sin6_family = AF_INET6;
    const bool is_v4 = ::inet_pton(AF_INET, address.c_str(), &v4.sin_addr) == 1;
    if (!is_v4 && ::inet_pton(AF_INET6, address.c_str(), &v6.sin6_addr) != 1) return false;
    const int fd = ::socket(is_v4 ? AF_INET : AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) return false;
    const auto raw = [](auto& any) { return reinterpret_cast<sockaddr*>(&any); };
    socklen_t size = sizeof source;
    const bool own = is_v4 ? ::bind(fd, raw(v4), sizeof v4) == 0 && ::connect(fd, raw(v4), sizeof v4) == 0
                           : ::connect(fd, raw(v6), sizeof v6) == 0 && ::getsockname(fd, raw(source), &size) == 0 &&
                                 std::memcmp(source.sin6_addr.s6_addr, v6.sin6_addr.s6_addr, sizeof(in6_addr)) == 0;
    ::close(fd);
    return own;
  }

 private:
  using Addresses = std::vector<std::string>;

  struct Asker {
    std::size_t names = 0;
    UniqueFunction<void(Found)> done;
    Found found = {};

    void take(const std::string& host, const Addresses& addresses) {
      found[host] = addresses;
      if (found.size() == names) done(std::exchange(found, {}));
    }
  };

  const std::shared_ptr<NameCache> names_;
};

}  // namespace

std::unique_ptr<HostResolver> make_host_resolver(EventLoop& loop) { return std::make_unique<SystemResolver>(loop); }

}  // namespace sluice::broker
