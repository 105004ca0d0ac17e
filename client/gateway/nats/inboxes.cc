#include "client/gateway/nats/inboxes.h"

#include <fmt/format.h>

#include <charconv>

#include "client/gateway/nats/subjects.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::string_view kUserMark = "_INBOX~", kGatewayMark = "_INBOX.~";
constexpr std::size_t kIdDigits = 16, kMarkBytes = kUserMark.size() + kIdDigits + 1;

/// A mark before another name would let anybody publish that name.
bool has_mark(std::string_view inbox) {
  return inbox.starts_with(kUserMark) && inbox.size() > kMarkBytes && is_inbox(inbox.substr(kMarkBytes));
}

std::uint64_t id_in(std::string_view digits) {
  std::uint64_t id = 0;
  std::from_chars(digits.begin(), digits.end(), id, 16);
  return id;
}

}  // namespace

std::string_view marked(std::string_view inbox, const User& user, std::string& buffer) {
  if (user.id == 0 || has_mark(inbox) || inbox.starts_with(kGatewayMark)) return inbox;
  return buffer = fmt::format("{}{:016x}.{}", kUserMark, user.id, inbox);
}

std::uint64_t take_owner(std::string_view& inbox, std::uint64_t sender) {
  if (sender == 0 || !has_mark(inbox)) return sender;
  return id_in(std::exchange(inbox, inbox.substr(kMarkBytes)).substr(kUserMark.size(), kIdDigits));
}

Inboxes::Inboxes(Hub& hub) : hub_(hub), prefix_(fmt::format("{}{:016x}.", kGatewayMark, hub.context.run)) {}

std::string Inboxes::open(std::unique_ptr<Duty> duty, Connection& connection, Nanos patience) {
  const std::uint64_t token = hub_.context.seams.random.next();
  Duty& kept = *(duties_[token] = std::move(duty));
  kept.token_ = token;
  kept.user_ = connection.user->id;
  kept.patience_ = patience;
  kept.end_.emplace(hub_.clock, [this, token] { duties_.extract(token).mapped()->on_silence(); }).set(patience);
  connection.duties.push_back(kept);
  return fmt::format("{}{:016x}", prefix_, token);
}

void Inboxes::end_duties_of(Connection& connection) {
  while (!connection.duties.empty())
    duties_.extract(static_cast<Duty&>(connection.duties.front()).token_).mapped()->on_connection_end();
}

bool Inboxes::take(const Envelope& reply) {
  const auto found = duties_.find(id_in(reply.msg.subject.substr(prefix_.size())));
  if (found == duties_.end() || found->second->user_ != reply.sender) return false;
  auto taken = duties_.extract(found);  // its answer may name this inbox again
  if (taken.mapped()->on_reply(reply)) return true;
  taken.mapped()->end_->set(taken.mapped()->patience_);
  duties_.insert(std::move(taken));
  return true;
}

}  // namespace sluice::gateway::nats
