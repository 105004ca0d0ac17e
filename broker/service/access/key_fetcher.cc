#include "broker/service/access/key_fetcher.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/service/cluster/stored_formats.h"
#include "broker/service/tables/platform_service.h"
#include "protocol/base/log.h"
#include "protocol/sasl/client_certificate.h"

namespace sluice::broker {
namespace {

/// A node notices so soon that it leads the controller.
constexpr Nanos kLookAtIssuersEvery = std::chrono::seconds(1);
constexpr std::size_t kMostFailureBytes = 450, kMostShownUrlBytes = 200;

std::string storable_failure(const std::string& failure) {
  std::string text = failure.substr(0, kMostFailureBytes);
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return text;
}

}  // namespace

void KeyFetcher::begin(FetchDocument fetch) {
  jobs_.clear();
  fetch_ = std::move(fetch);
  look();
}

void KeyFetcher::look() {
  if (!fetch_) return;
  const GroupLeadership controller = context_.view.leadership(kControllerGroup);
  const bool leads = controller.ready && controller.leader == context_.options.node && !context_.draining;
  const auto revision_of = [this](const std::string& name) { return context_.auth.revision_of(issuer_key(name)); };
  std::erase_if(jobs_, [&](const auto& one) { return !leads || one.second->revision != revision_of(one.first); });
  context_.clock.cancel(std::exchange(timer_, 0));
  for (const auto& [name, issuer] : context_.auth.issuers()) {
    if (!issuer.fetches_keys()) continue;
    if (timer_ == 0)
      timer_ = context_.clock.call_after(kLookAtIssuersEvery, [this] {
        timer_ = 0;
        look();
      });
    if (!leads) return;
    JobPtr& job = jobs_[name];
    if (!job)
      job = std::make_shared<Job>(
          Job{name, issuer.url, issuer.keys_url, sasl::pem_of_certificates(issuer.authorities), revision_of(name)});
    start_if_due(job);
  }
}

void KeyFetcher::hurry(const std::string& issuer) {
  if (const auto job = jobs_.find(issuer); job != jobs_.end()) job->second->is_asked = true;
  look();
}

void KeyFetcher::start_if_due(const JobPtr& job) {
  const SteadyTime now = context_.clock.steady();
  if (job->is_busy || (now < job->due && (!job->is_asked || now < job->next_asked))) return;
  if (std::exchange(job->is_asked, false)) job->next_asked = now + kAskedEvery;
  job->is_busy = true;
  if (!job->keys_url.empty()) return get(job, job->keys_url, &KeyFetcher::take_keys);
  get(job, sasl::discovery_url(job->url), &KeyFetcher::take_discovery);
}

void KeyFetcher::get(const JobPtr& job, const std::string& url, Step next) {
  job->fetch = fetch_(url, job->ca_pem, [this, weak = std::weak_ptr(job), url, next](Result<std::string> body) {
    context_.defer([this, weak, url, next, body = std::move(body)] {
      const JobPtr alive = weak.lock();
      if (!alive) return;
      alive->fetch.reset();
      if (const Result<void> taken = body ? (this->*next)(alive, *body) : fail(body.error()); !taken)
        finish(alive, context_.auth.keys_of(alive->name).keys,
               fmt::format("{}: {}", url.substr(0, kMostShownUrlBytes), taken.error().message));
    });
  });
}

Result<void> KeyFetcher::take_discovery(const JobPtr& job, const std::string& body) {
  const auto url = sasl::key_set_url(body, job->url);
  if (!url) return fail(url.error());
  get(job, *url, &KeyFetcher::take_keys);
  return {};
}

Result<void> KeyFetcher::take_keys(const JobPtr& job, const std::string& body) {
  const auto keys = sasl::read_key_set(body);
  if (!keys) return fail(keys.error());
  if (auto fits = check_issuer_keys({*keys}); !fits) return fits;
  if (is_wide_issuer_row(issuer_keys_key(job->name), encode_row(IssuerKeys{*keys})))
    if (auto allowed = check_formats(context_, kWideIssuerFormats, Errc::unsupported, "key sets of this size");
        !allowed)
      return allowed;
  // The issuer has withdrawn its earlier keys, even if none of the new ones fits.
  finish(job, *keys, keys->empty() ? fmt::format("its key set: {}", sasl::kNoUsableKey) : "");
  return {};
}

void KeyFetcher::finish(const JobPtr& job, std::vector<sasl::OutsideKey> keys, const std::string& failure) {
  const SteadyTime now = context_.clock.steady();
  const IssuerKeys& stored = context_.auth.keys_of(job->name);
  IssuerKeys next{std::move(keys), job->keys_url.empty() ? job->url : job->keys_url};
  if (!failure.empty()) {
    const bool is_first = stored.failure.empty();
    next.failing_since_ms = is_first ? context_.cluster_time().count() : stored.failing_since_ms;
    next.failure = stored.failure;
    if (is_first || now >= job->next_reason) {
      next.failure = storable_failure(failure);
      job->next_reason = now + kFetchEvery;
      log_warn("the keys of the issuer '{}' can't be fetched: {}", job->name, next.failure);
    }
  }
  job->due = now + (failure.empty() ? kFetchEvery : kRetryAfter);
  job->is_busy = next != stored;
  if (!job->is_busy) return;
  if (failure.empty()) log_info("keys of the issuer '{}': {}", job->name, next.keys.size());
  const std::string key = issuer_keys_key(job->name);
  TableWrite write{key, encode_row(next), context_.auth.revision_of(key)};
  add_attribute(write.attributes, attribute::kBy, "Node:" + std::to_string(context_.options.node.value));
  context_.service<PlatformService>().submit_auth(
      {std::string(kAuthTable), {std::move(write)}},
      [this, weak = std::weak_ptr(job)](const Result<std::uint64_t>& written) {
        const JobPtr alive = weak.lock();
        if (!alive) return;
        alive->is_busy = false;
        if (written) return;
        log_warn("the keys of the issuer '{}' can't be stored: {}", alive->name, written.error().message);
        alive->due = context_.clock.steady() + kAskedEvery;
      });
}

}  // namespace sluice::broker
