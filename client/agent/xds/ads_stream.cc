#include "client/agent/xds/ads_stream.h"

#include <algorithm>
#include <utility>

namespace sluice::agent::xds {
namespace {

constexpr std::size_t kMostUnanswered = 16;

/// The peer deletes a resource of these kinds if a response lacks it. For the others, it waits.
bool is_root(Kind kind) { return kind == Kind::clusters || kind == Kind::listeners; }

}  // namespace

std::optional<std::string> AdsStream::take(AdsRequest request) {
  if (library_ == Library::other) library_ = request.library;
  if (!request.kind) return std::nullopt;
  const Kind kind = *request.kind;
  subscribe(kind, std::move(request.names));

  Subscription& own = of(kind);
  const auto judged = std::ranges::find(own.unanswered, request.nonce, &Unanswered::nonce);
  if (judged == own.unanswered.end()) return std::nullopt;
  const bool warms = std::any_of(own.unanswered.begin(), judged + 1, [](const Unanswered& one) { return one.warms; });
  if (!request.rejection) own.accepted = std::move(judged->names);
  own.unanswered.erase(own.unanswered.begin(), judged + 1);

  // Envoy uses a changed cluster only after new endpoints, and a changed listener only after new routes.
  if (Subscription& next = of(kind == Kind::clusters ? Kind::endpoints : Kind::routes); warms && next.rejection.empty())
    next.repeat = next.outdated = true;

  own.rejection = request.rejection ? std::string("its ").append(kind_name(kind)) + ": " + *request.rejection : "";
  return request.rejection ? std::optional(own.rejection) : std::nullopt;
}

/// The names count even with an old nonce. A peer that drops a name and asks for it again has lost the resource.
void AdsStream::subscribe(Kind kind, Names names) {
  Subscription& own = of(kind);
  const bool wants_all = is_root(kind) && (names.erase("*") > 0 || (names.empty() && (!own.asked || own.wants_all)));
  if (std::exchange(own.asked, true) && wants_all == own.wants_all && names == own.wanted) return;
  if (own.sent && !wants_all) std::erase_if(*own.sent, [&](const auto& one) { return !names.contains(one.first); });
  if (names.empty() && !wants_all) own.rejection.clear();
  own.wants_all = wants_all;
  own.wanted = std::move(names);
  own.outdated = true;
}

void AdsStream::outdate() {
  for (Subscription& one : subscriptions_) one.outdated = true;
}

std::vector<AdsResponse> AdsStream::respond(const ResourceSource& source) {
  std::vector<AdsResponse> due;
  for (const Kind kind : kKinds)
    if (auto response = respond(kind, source)) due.push_back(std::move(*response));
  return due;
}

std::optional<AdsResponse> AdsStream::respond(Kind kind, const ResourceSource& source) {
  Subscription& own = of(kind);
  if (!std::exchange(own.outdated, false) || !own.asked) return std::nullopt;
  Names names = own.wanted;
  if (own.wants_all) names.merge(source.all(kind));
  Resources resources;
  for (const std::string& name : names)
    if (auto found = source.find(kind, name, library_)) resources.emplace(name, std::move(*found));
  const bool repeat = std::exchange(own.repeat, false);
  if ((own.sent == resources && !repeat) || (resources.empty() && !is_root(kind))) return std::nullopt;

  std::erase_if(names, [&](const std::string& name) { return !resources.contains(name); });
  const std::string version = std::to_string(++responses_);
  if (own.unanswered.size() == kMostUnanswered) own.unanswered.pop_front();
  own.unanswered.push_back({version, std::move(names), is_root(kind) && own.sent});
  own.sent = resources;
  return AdsResponse{kind, version, std::move(resources)};
}

bool AdsStream::has_accepted(Kind kind, const Names& names) const {
  const std::optional<Names>& accepted = of(kind).accepted;
  return accepted && std::ranges::includes(*accepted, names);
}

std::string AdsStream::rejection() const {
  for (const Subscription& one : subscriptions_)
    if (!one.rejection.empty()) return one.rejection;
  return {};
}

}  // namespace sluice::agent::xds
