#include "protocol/transport/web/curl/curl_fetcher.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "protocol/base/check.h"
#include "protocol/base/lifetime.h"
#include "protocol/transport/net/host_resolver.h"
#include "protocol/transport/net/tls.h"
#include "protocol/transport/web/curl/transfer.h"

namespace sluice::web {
namespace {

constexpr Nanos kCloseUnusedAfter = std::chrono::seconds(1);
constexpr std::size_t kMostRememberedHosts = 4'096;

using Trust = std::shared_ptr<const broker::TlsClient>;

class CurlFetcher final : public Fetcher {
 public:
  explicit CurlFetcher(broker::EventLoop& loop)
      : loop_(loop), resolver_(broker::make_host_resolver(loop)), next_sweep_(loop, [this] { sweep(); }) {}

  Clock& clock() override { return loop_; }
  FetchHandle fetch(FetchRequest request, FetchDone done) override;

 private:
  class Fetch;
  struct Connections {
    std::shared_ptr<CurlMulti> multi;
    bool was_used = true;  ///< since the last sweep
  };

  /// libcurl does not know which CAs a connection has passed, so each trust has its own connections.
  std::shared_ptr<CurlMulti> multi_for(const Trust& trust) {
    Connections& connections = connections_[trust];
    if (!connections.multi || !connections.multi->works()) connections.multi = std::make_shared<CurlMulti>(loop_);
    connections.was_used = true;
    if (!next_sweep_.is_set()) next_sweep_.set(kCloseUnusedAfter);
    return connections.multi;
  }
  /// libcurl closes idle connections only when a transfer begins.
  void sweep() {
    std::erase_if(connections_,
                  [](const auto& one) { return !one.second.was_used && one.second.multi.use_count() == 1; });
    for (auto& [trust, connections] : connections_) connections.was_used = false;
    if (!connections_.empty()) next_sweep_.set(kCloseUnusedAfter);
  }
  const Trust& system_trust() {
    if (!system_trust_) system_trust_ = broker::TlsClient::make({}).value_or(nullptr);
    return system_trust_;
  }

  broker::EventLoop& loop_;
  const std::unique_ptr<broker::HostResolver> resolver_;
  const Proxies proxies_{[](const char* name) { return std::getenv(name); }};
  Trust system_trust_;
  std::map<Trust, Connections> connections_;
  std::map<std::string, std::string> good_addresses_;  ///< by host: the one to try first
  Deadline next_sweep_;
};

/// Looks the names up, checks all addresses, and tries them in turn.
class CurlFetcher::Fetch {
 public:
  Fetch(CurlFetcher& owner, FetchRequest request, FetchDone done)
      : owner_(owner),
        request_(std::move(request)),
        done_(std::move(done)),
        multi_(owner.multi_for(request_.tls)),
        way_{.proxy = owner.proxies_.choose(request_.url)},
        end_(owner.loop_, [this] { report(tl::unexpected(failure_.value_or(timeout()))); }) {
    CHECK(!request_.url.https || request_.tls);
    end_.set(request_.timeout);
    if (!multi_->works())
      refuse(Why::connection, "this process has no file descriptor left");
    else if (way_.proxy != nullptr)
      find_proxy();
    else
      find_server();
  }

 private:
  using Why = FetchFailure::Cause;
  using Addresses = std::vector<std::string>;

  void look_up(const std::string& host, void (Fetch::*next)(const Addresses&)) {
    owner_.resolver_->resolve(
        {host}, life_.guard([this, host, next](broker::HostResolver::Found found) { (this->*next)(found[host]); }));
  }

  void find_proxy() {
    const std::optional<Url>& place = way_.proxy->place;
    if (!place)
      return refuse(Why::proxy, way_.proxy->variable +
                                    " names no proxy. Write http://HOST:PORT, or the same with https:// or socks5://");
    if (place->https) way_.proxy_tls = owner_.system_trust();
    IpAddress::parse(place->host) ? find_server() : look_up(place->host, &Fetch::on_proxy_addresses);
  }
  void on_proxy_addresses(const Addresses& found) {
    if (found.empty())
      return refuse(Why::proxy, "the name service has no address for the proxy of " + way_.proxy->variable);
    way_.proxy_addresses = found;
    find_server();
  }

  void find_server() {
    const std::string& host = request_.url.host;
    if (IpAddress::parse(host)) return on_addresses({host});
    if (way_.proxy != nullptr && (!request_.guard.check || request_.guard.trusts_proxy)) return send();
    look_up(host, &Fetch::on_addresses);
  }
  void on_addresses(const Addresses& found) {
    for (const std::string& text : found) {
      const auto address = IpAddress::parse(text);
      if (!address) continue;
      if (request_.guard.check)
        if (const auto allowed = request_.guard.check(*address); !allowed)
          return refuse(Why::guarded, allowed.error().message);
      addresses_.push_back(address->text());
    }
    if (addresses_.empty())
      return refuse(way_.proxy != nullptr ? Why::unchecked_name : Why::unknown_name,
                    "the name service has no address for " + request_.url.host);
    if (const auto good = owner_.good_addresses_.find(request_.url.host); good != owner_.good_addresses_.end())
      std::ranges::rotate(addresses_, std::ranges::find(addresses_, good->second));
    send();
  }

  void send() {
    transfer_.reset();
    if (tried_ < addresses_.size()) way_.address = addresses_[tried_++];
    way_.is_last = tried_ == addresses_.size();
    transfer_.emplace(owner_.loop_, *multi_, request_, way_, [this](FetchOutcome outcome) {
      if (!outcome && transfer_->was_unreachable() && !way_.is_last) return send();
      report(std::move(outcome));
    });
  }

  FetchFailure timeout() const {
    return {Why::timed_out, way_.proxy == nullptr ? "the server did not answer in time"
                                                  : fmt::format("the server or the proxy of {} did not answer in time",
                                                                way_.proxy->variable)};
  }
  void refuse(Why cause, std::string message) {
    failure_ = FetchFailure{cause, std::move(message)};
    end_.set({});
  }
  void report(FetchOutcome outcome) {
    // After a failure the next address comes first, because the time may not suffice for all of them.
    if (auto& first = owner_.good_addresses_; addresses_.size() > 1 && tried_ > 0) {
      if (first.size() == kMostRememberedHosts) first.clear();
      first[request_.url.host] = outcome ? way_.address : addresses_[tried_ % addresses_.size()];
    }
    life_.renew();
    end_.clear();
    transfer_.reset();
    multi_.reset();
    std::exchange(done_, nullptr)(std::move(outcome));
  }

  CurlFetcher& owner_;
  const FetchRequest request_;
  FetchDone done_;
  std::shared_ptr<CurlMulti> multi_;
  Way way_;
  Addresses addresses_;
  std::size_t tried_ = 0;
  std::optional<CurlTransfer> transfer_;
  std::optional<FetchFailure> failure_;  ///< from before the first transfer
  Deadline end_;
  Lifetime life_;
};

FetchHandle CurlFetcher::fetch(FetchRequest request, FetchDone done) {
  return std::make_shared<Fetch>(*this, std::move(request), std::move(done));
}

}  // namespace

std::unique_ptr<Fetcher> make_curl_fetcher(broker::EventLoop& loop) { return std::make_unique<CurlFetcher>(loop); }

}  // namespace sluice::web
