#include "protocol/transport/net/socket_watch.h"

#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <span>

#include "protocol/transport/net/event_loop_impl.h"

namespace sluice::broker {

SocketWatch::SocketWatch(EventLoop& loop, UniqueFunction<void(int, bool, bool)> ready)
    : loop_(loop), ready_(std::move(ready)), epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
  if (!works()) return;
  loop_.watch_fd(epoll_, [this] { report(); });
  loop_.impl().arm_watches();
}

SocketWatch::~SocketWatch() {
  if (!works()) return;
  loop_.unwatch_fd(epoll_);
  ::close(epoll_);
}

void SocketWatch::set(int fd, bool reads, bool writes) const {
  epoll_event event{};
  event.data.fd = fd;
  if (reads) event.events |= EPOLLIN;
  if (writes) event.events |= EPOLLOUT;
  if (event.events == 0)
    ::epoll_ctl(epoll_, EPOLL_CTL_DEL, fd, nullptr);
  else if (::epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event) != 0)
    ::epoll_ctl(epoll_, EPOLL_CTL_MOD, fd, &event);
}

void SocketWatch::report() {
  constexpr int kMostEvents = 32;
  std::array<epoll_event, kMostEvents> events{};
  const int count = std::max(::epoll_wait(epoll_, events.data(), kMostEvents, 0), 0);
  for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(count)))
    ready_(int{event.data.fd}, event.events != EPOLLOUT, event.events != EPOLLIN);
  // A busy loop would renew the watch only after many turns.
  loop_.defer([&loop = loop_] { loop.impl().arm_watches(); });
}

}  // namespace sluice::broker
