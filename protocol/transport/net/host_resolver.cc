#include "protocol/transport/net/host_resolver.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <deque>
#include <mutex>
#include <utility>

#include "protocol/base/start_thread.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/resolve.h"

namespace sluice::broker {
namespace {

class SystemResolver final : public HostResolver {
 public:
  explicit SystemResolver(EventLoop& loop) : loop_(loop) { way_back_->resolver = this; }
  SystemResolver(const SystemResolver&) = delete;
  SystemResolver& operator=(const SystemResolver&) = delete;
  ~SystemResolver() override {
    for (const auto& [host, name] : names_)
      if (name.timer != 0) loop_.cancel(name.timer);
    const std::lock_guard lock(way_back_->mutex);
    way_back_->resolver = nullptr;
  }

  void resolve(const std::set<std::string>& names, UniqueFunction<void(Found)> done) override {
    if (names.empty()) return done({});
    const auto asker = std::make_shared<Asker>(Asker{names.size(), std::move(done)});
    for (const std::string& host : names) ask(host, asker);
    start_queued();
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
  static constexpr std::size_t kMostNames = 20'000, kMostWaiting = 100'000, kMostThreads = 8, kMostAddresses = 16;
  static constexpr Nanos kFreshFor = std::chrono::seconds(5), kLongestWait = std::chrono::seconds(2);

  struct Asker {
    std::size_t names = 0;
    UniqueFunction<void(Found)> done;
    Found found = {};

    void take(const std::string& host, const Addresses& addresses) {
      found[host] = addresses;
      if (found.size() == names) done(std::exchange(found, {}));
    }
  };
  struct Name {
    Addresses addresses;
    SteadyTime fresh_until{0};
    bool looking = false;      ///< it is in queued_, or has a thread
    Clock::TimerId timer = 0;  ///< askers wait only while it runs
    std::vector<std::shared_ptr<Asker>> askers;
  };
  /// Nothing can interrupt a look-up, so its thread may outlive the resolver.
  struct WayBack {
    std::mutex mutex;
    SystemResolver* resolver = nullptr;
  };

  void ask(const std::string& host, const std::shared_ptr<Asker>& asker) {
    if (names_.size() >= kMostNames && !names_.contains(host)) {
      if (2 * queued_.size() > kMostNames) return asker->take(host, {});
      std::erase_if(names_, [](const auto& entry) { return !entry.second.looking; });
    }
    Name& name = names_[host];
    if (!name.looking && loop_.steady() >= name.fresh_until) {
      name.looking = true;
      name.timer = loop_.call_after(kLongestWait, [this, host] { answer(host); });
      queued_.push_back(host);
    }
    if (name.timer == 0 || waiting_ == kMostWaiting) return asker->take(host, name.addresses);
    ++waiting_;
    name.askers.push_back(asker);
  }

  void start_queued() {
    while (!queued_.empty() && threads_ < kMostThreads) {
      const std::string host = std::move(queued_.front());
      queued_.pop_front();
      auto thread = start_thread([back = way_back_, host] { look_up_and_post(back, host); });
      threads_ += thread ? 1 : 0;
      thread ? thread->detach() : looked_up(host, names_.at(host).addresses);
    }
  }

  static void look_up_and_post(const std::shared_ptr<WayBack>& back, const std::string& host) {
    Addresses found = resolve_to_connect(host).value_or(Addresses());
    if (found.size() > kMostAddresses) found.resize(kMostAddresses);
    const std::lock_guard lock(back->mutex);
    if (back->resolver == nullptr) return;
    back->resolver->loop_.post([back, host, found = std::move(found)] {
      SystemResolver* const self = back->resolver;
      if (self == nullptr) return;
      --self->threads_;
      self->looked_up(host, found);
      self->start_queued();
    });
  }

  void looked_up(const std::string& host, Addresses addresses) {
    Name& name = names_.at(host);
    name.addresses = std::move(addresses);
    name.fresh_until = loop_.steady() + kFreshFor;
    name.looking = false;
    if (name.timer != 0) loop_.cancel(name.timer);
    answer(host);
  }

  void answer(const std::string& host) {
    Name& name = names_.at(host);
    name.timer = 0;
    waiting_ -= name.askers.size();
    const Addresses addresses = name.addresses;  // an asker may ask again, and so remove the name
    for (const auto& asker : std::exchange(name.askers, {})) asker->take(host, addresses);
  }

  EventLoop& loop_;
  const std::shared_ptr<WayBack> way_back_ = std::make_shared<WayBack>();
  std::map<std::string, Name> names_;
  std::deque<std::string> queued_;
  std::size_t threads_ = 0, waiting_ = 0;
};

}  // namespace

std::unique_ptr<HostResolver> make_host_resolver(EventLoop& loop) { return std::make_unique<SystemResolver>(loop); }

}  // namespace sluice::broker
