#include "client/gateway/webhooks/outlet.h"

#include "client/gateway/webhooks/address_guard.h"
#include "protocol/transport/net/tls.h"

namespace sluice::gateway {

Outlet::Outlet(const Context& context) : context_(context), memory_(context.options.bounds.held_bytes) {}

void Outlet::prepare(const web::Url& url, std::function<void(const Result<void>&)> done) {
  if (url.https && !tls_) {
    using Kind = broker::TlsTrust::Kind;
    const std::string& file = context_.options.webhook_ca_file;
    const auto made = broker::TlsClient::make({file.empty() ? Kind::system : Kind::file, file});
    if (!made) return done(Error{ErrorCode::invalid_argument, "--webhook-ca-file: " + made.error().message});
    tls_ = *made;
  }
  if (context_.clock.steady() < brokers_fresh_until_) return done({});
  context_.clients.reading.admin().cluster().then(
      context_.on_loop(life_, [this, done = std::move(done)](const Result<ClusterInfo>& cluster) {
        cluster ? look_up(*cluster, done) : done(cluster.error());
      }));
}

void Outlet::look_up(const ClusterInfo& cluster, std::function<void(const Result<void>&)> done) {
  std::set<std::string> names;
  for (const NodeInfo& node : cluster.nodes)
    if (web::IpAddress::parse(node.host))
      brokers_[node.id] = {node.host};
    else if (!node.host.empty())
      names.insert(node.host);
  context_.seams.inside.resolver().resolve(
      names, life_.guard([this, nodes = cluster.nodes, done = std::move(done)](broker::HostResolver::Found found) {
        for (const NodeInfo& node : nodes)
          if (!found[node.host].empty()) brokers_[node.id] = found[node.host];
        brokers_fresh_until_ = context_.clock.steady() + std::chrono::seconds(1);
        passed_.clear();
        done({});
      }));
}

base::Result<void> Outlet::check(bool https, const web::IpAddress& address) {
  if (https && passed_.contains(address)) return {};
  const auto is_ours = [this](const web::IpAddress& reached) {
    for (const auto& [node, texts] : brokers_)
      for (const std::string& text : texts)
        if (web::IpAddress::parse(text) == reached) return true;
    return context_.seams.inside.resolver().is_own(reached.text());
  };
  auto checked = check_receiver(address, https, context_.options.webhook_allow, is_ours);
  if (checked && https) passed_.insert(address);
  return checked;
}

web::FetchHandle Outlet::post(const web::Url& url, web::Fields fields, std::string_view body, web::FetchDone done) {
  return context_.seams.outside.fetch(
      {.url = url,
       .tls = tls_,
       .most_body_bytes = 0,
       .timeout = std::chrono::seconds(15),
       .method = "POST",
       .fields = std::move(fields),
       .body = body,
       .guard = {std::bind_front(&Outlet::check, this, url.https), url.https && context_.options.webhook_trust_proxy}},
      std::move(done));
}

std::optional<Budget::Share> Outlet::reserve(std::size_t bytes) const {
  constexpr std::size_t kSmallRecordBytes = 8U << 10;
  Budget::Share share(memory_);
  if (bytes > kSmallRecordBytes && !share.take(std::min(bytes, context_.options.bounds.held_bytes)))
    return std::nullopt;
  return share;
}

}  // namespace sluice::gateway
