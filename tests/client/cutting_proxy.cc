// See cutting_proxy.h.
#include "tests/client/cutting_proxy.h"

#include <set>
#include <thread>

#include "protocol/base/random.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/net/tcp.h"

namespace sluice::client {

using broker::EventLoop;
using broker::Stream;

struct CuttingProxy::Impl {
  /// One client's connection and the node's behind it.
  struct Pair : std::enable_shared_from_this<Pair> {
    /// The node sends a damaged batch again at once. If that one were damaged too, the client would have to report the
    /// stored batch as damaged.
    static constexpr std::uint64_t kLeastBetween = 8;
    explicit Pair(Impl& proxy) : owner(proxy) {}
    Impl& owner;
    std::unique_ptr<Stream> ends[2];  // 0: the client's
    std::byte buffers[2][4096];
    std::size_t left[2] = {};
    bool over = false;

    void pump(int from) {
      ends[from]->read_some(buffers[from], [self = shared_from_this(), from](base::Result<std::size_t> got) {
        if (self->over) return;
        if (!got || *got == 0) return self->end();
        self->forward(from, *got);
      });
    }
    void forward(int from, std::size_t size) {
      const bool calm = owner.is_calm;
      const bool cut = !calm && size >= left[from];
      if (cut) size = left[from];
      left[from] -= calm ? 0 : size;
      if (!calm && from == 1 && size >= 1024 && owner.options.damage_one_in != 0 &&
          ++owner.since_damage > kLeastBetween && owner.random.one_in(owner.options.damage_one_in)) {
        owner.since_damage = 0;
        buffers[from][size / 2 + owner.random.below(size / 2)] ^= std::byte{4};
        ++owner.damaged;
      }
      if (!calm && owner.random.one_in(owner.options.delay_one_in)) {
        owner.loop.call_after(std::chrono::microseconds(owner.random.below(1000)),
                              [self = shared_from_this(), from, size, cut] {
                                if (!self->over) self->pass_on(from, size, cut);
                              });
        return;
      }
      pass_on(from, size, cut);
    }
    void pass_on(int from, std::size_t size, bool cut) {
      if (size == 0) return finish(from, cut);
      ends[1 - from]->write({SharedBytes::copy_of(ByteSpan(buffers[from], size))},
                            [self = shared_from_this(), from, cut](base::Result<void> sent) {
                              if (self->over) return;
                              if (!sent) return self->end();
                              self->finish(from, cut);
                            });
    }
    void finish(int from, bool cut) {
      if (!cut) return pump(from);
      ++owner.cuts;
      end();
    }
    void end() {
      if (std::exchange(over, true)) return;
      owner.loop.defer([self = shared_from_this()] {
        self->ends[0].reset();
        self->ends[1].reset();
        self->owner.pairs.erase(self);
      });
    }
  };

  Impl(const std::string& broker, Options chosen)
      : options(chosen), random(chosen.seed), target(*broker::parse_host_port(broker)) {
    listener = std::move(*broker::listen_tcp(loop, {.host = "127.0.0.1"}));
    address = broker::host_port_text(listener->host(), listener->port());
    listener->start([this](std::unique_ptr<Stream> stream) {
      auto pair = std::make_shared<Pair>(*this);
      pairs.insert(pair);
      pair->ends[0] = std::move(stream);
      for (std::size_t& left : pair->left) left = kLeastBytes + random.below(options.most_bytes);
      broker::connect_tcp(loop, target.host, target.port, [pair](base::Result<std::unique_ptr<Stream>> connected) {
        if (!connected || pair->over) return pair->end();
        pair->ends[1] = std::move(*connected);
        pair->pump(0);
        pair->pump(1);
      });
    });
    thread = std::thread([this] { loop.run(); });
  }
  ~Impl() {
    loop.post([this] {
      listener.reset();
      for (const auto& pair : std::set(pairs)) pair->end();
      loop.post([this] { loop.stop(); });
    });
    thread.join();
  }

  const Options options;
  EventLoop loop{{.spin = Nanos(0)}};
  SeededRandom random;
  const broker::HostPort target;
  std::unique_ptr<broker::Listener> listener;
  std::string address;
  std::set<std::shared_ptr<Pair>> pairs;
  std::atomic<std::uint64_t> cuts{0}, damaged{0};
  std::uint64_t since_damage = 0;  ///< pieces that could have been
  std::atomic<bool> is_calm{false};
  std::thread thread;
};

CuttingProxy::CuttingProxy(const std::string& broker, Options options)
    : impl_(std::make_unique<Impl>(broker, options)) {}
CuttingProxy::~CuttingProxy() = default;
const std::string& CuttingProxy::address() const { return impl_->address; }
std::uint64_t CuttingProxy::cuts() const { return impl_->cuts; }
std::uint64_t CuttingProxy::damaged() const { return impl_->damaged; }
void CuttingProxy::calm() { impl_->is_calm = true; }
void CuttingProxy::cut_all() {
  impl_->loop.post([impl = impl_.get()] {
    for (const auto& pair : std::set(impl->pairs)) pair->end();
  });
}

}  // namespace sluice::client
