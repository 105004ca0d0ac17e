#include "tests/sim/client/gateway/receiver.h"

#include <fmt/format.h>

#include "protocol/base/base64.h"
#include "protocol/sasl/crypto.h"

namespace sluice::gateway::sim {

Receiver::Receiver(Site& site, int port, std::string key, std::vector<Setting> settings)
    : site_(site),
      host_(site.new_host()),
      port_(port),
      name_(fmt::format("hook-{}", port)),
      webhook_{kTopic, fmt::format("http://localhost:{}/old", port), std::move(key), "salt"},
      secret_(site.add_webhook(name_, webhook_, std::move(settings))) {
  boot();
}

void Receiver::boot() {
  if (server_) return;
  server_.emplace(host_->clock(), web::ServerOptions(), static_cast<web::Handler&>(*this));
  server_->listen(site_.network.listen(host_->owner(), "127.0.0.1", port_));
}

Pending<std::uint64_t> Receiver::move() {
  webhook_.url = fmt::format("http://localhost:{}/new", port_);
  return site_.client.admin().write_config({{Names().webhook_keys() + name_, encode_webhook(webhook_)}});
}

void Receiver::read(web::Exchange& exchange, std::string body) {
  exchange.pull([this, &exchange, body = std::move(body)](const base::Result<web::Piece>& piece) mutable {
    if (!piece) return exchange.abort();
    body += piece->bytes;
    if (!piece->last) return read(exchange, std::move(body));
    verify(exchange.request().fields, body);
    posts.push_back({exchange.request().target, std::move(body), status, site_.scheduler.now()});
    site_.count(status == 200 ? "taken posts" : status == kHangs ? "hanging posts" : "failed posts");
    if (delay > Nanos(0))
      return late_answers_.emplace_back(host_->clock(), [&exchange, code = status] { exchange.reply(code, {}, {}); })
          .set(delay);
    if (status != kHangs) exchange.reply(status, status == 429 ? web::Fields{{"Retry-After", "1"}} : web::Fields(), {});
  });
}

void Receiver::verify(const web::Fields& fields, const std::string& body) {
  const std::string id(fields.get("webhook-id").value_or("")), time(fields.get("webhook-timestamp").value_or("0")),
      name = name_of(body);
  if (fields.get("webhook-signature") !=
          "v1," + to_base64(sasl::hmac(sasl::Hash::sha256, secret_, id + "." + time + "." + body)) ||
      std::chrono::abs(host_->clock().wall() - std::chrono::seconds(std::stoll(time))) > 1min)
    site_.promises.broken(name + " has no valid signature");
  if (names_by_id_.emplace(id, name).first->second != name || ids_by_name_.emplace(name, id).first->second != id)
    site_.promises.broken(name + " has no id of its own");
}

sluice_queues::QueueInfo Receiver::queue() const {
  const auto told = site_.await([&] { return site_.client.admin().describe_queue(Names().queue_of(name_)); });
  return told ? told->queue : sluice_queues::QueueInfo();
}

void Receiver::check(const Ledger& ledger, const Offsets& deleted) const {
  sluice_queues::QueueInfo last;
  site_.run_until([&] {
    last = queue();
    return last.complete && last.jobs.ready + last.jobs.running + last.jobs.waiting == 0 ? ""
                                                                                         : name_ + " has open jobs";
  });
  site_.count("dead jobs", last.jobs.dead);
  site_.count("lost jobs", last.jobs.lost);
  std::map<std::string_view, bool> taken;
  for (const Post& post : posts) taken[post.body] |= post.status == 200;
  for (const auto& [place, record] : ledger.records) {
    if (!webhook_.key.empty() && record.key != webhook_.key) continue;
    if (const auto post = taken.extract(record.value); post && post.mapped()) continue;
    const std::string id = fmt::format("{}/{}/{}", kTopic, place.first, place.second);
    const auto job = site_.await([&] { return site_.client.admin().job(last.name, id); });
    if (!job || job->state == "dead") continue;
    if (place.second >= offset_in(deleted, place.first) || last.jobs.lost-- == 0)
      site_.promises.broken(fmt::format("{} has not taken {}, which is {}", name_, id, job->state));
  }
  if (!taken.empty()) site_.promises.broken(name_ + " should not get " + name_of(taken.begin()->first));
}

}  // namespace sluice::gateway::sim
