#include "client/gateway/nats/switchboard.h"

#include <fmt/format.h>

#include "client/gateway/nats/headers.h"
#include "protocol/base/log.h"

namespace sluice::gateway::nats {
namespace {

/// A server's PUB to a longer one could break the limit of its own line.
constexpr std::size_t kMostReplyBytes = kMostLineBytes - 128;
constexpr std::size_t kMostSubscribedBytes = 64U << 20, kMostSubscribedWords = 2'000'000;

bool is_left_out(std::string_view subject) { return subject.starts_with("$JS.API.") || subject.starts_with("$SYS."); }

std::size_t text_bytes_of(const Subscription& subscription) {
  return subscription.sid.size() + (subscription.interest != nullptr ? subscription.interest->key.size() : 0);
}

}  // namespace

std::string Switchboard::objection_to_name(std::string_view subject) {
  if (is_own_topic(subject)) return "this name belongs to Sluice itself. Choose another subject";
  if (subject.starts_with(kWorkPrefix)) return "only workers use this subject. Publish jobs to the topic of the queue";
  return topics_.may_be_hidden(subject) ? hub_.report_missing_right("--monitor", subject, &User::may_describe) : "";
}

// ---- PUB ----

std::string Switchboard::objection_to_message(const User& user, const Msg& msg, bool is_topic) {
  if (msg.reply.size() > kMostReplyBytes) return fmt::format("a reply subject has at most {} bytes", kMostReplyBytes);
  // Otherwise a caller could make a server write for it.
  if (!msg.reply.empty() && !is_inbox(msg.reply)) {
    if (is_discovery(msg.reply) && !user.may_monitor()) return user.lacks("--monitor");
    if (!user.may_produce(msg.reply))
      return "the reply subject does not begin with _INBOX, and " + user.lacks("--produce", msg.reply);
    if (const std::string why = objection_to_name(msg.reply); !why.empty()) return "its reply subject: " + why;
  }
  if (is_inbox(msg.subject) || is_left_out(msg.subject)) return {};
  if (is_discovery(msg.subject)) return user.may_monitor() ? "" : user.lacks("--monitor");
  const bool calls = !is_topic && !msg.reply.empty();
  if (calls ? user.may_call(msg.subject) : user.may_produce(msg.subject)) return objection_to_name(msg.subject);
  if (is_own_topic(msg.subject) || msg.subject.starts_with(kWorkPrefix)) return objection_to_name(msg.subject);
  if (msg.reply.empty()) return user.lacks("--produce", msg.subject);
  // The answer must not tell a stranger whether a topic exists.
  if (!user.may_describe(msg.subject))
    return "if this is a topic, it needs --produce instead. For a request, " + user.lacks("--call", msg.subject);
  return calls ? "no topic has this name. For a request, " + user.lacks("--call", msg.subject)
               : user.lacks("--produce", msg.subject);
}

bool Switchboard::publish(Connection& from, Msg msg) {
  Topic* const topic = topics_.find(msg.subject);
  if (topic != nullptr ? !records_.has_room(from) : !bus_.has_room()) return false;
  if (const std::string why = objection_to_message(*from.user, msg, topic != nullptr); !why.empty()) {
    from.refuse("Publish", msg.subject, {}, why);
    return true;
  }
  if (from.options.pedantic && !(is_valid_pattern(msg.subject) && is_literal(msg.subject)))
    from.send("-ERR 'Invalid Publish Subject'\r\n");
  if (from.options.verbose) from.send("+OK\r\n");
  ++hub_.figures.received;
  const std::optional<std::string> cleaned = msg.headers.empty() ? std::nullopt : without_principal(msg.headers);
  if (cleaned) msg.headers = *cleaned;
  if (is_inbox(msg.reply)) msg.reply = marked(msg.reply, *from.user, marked_reply_);
  topic != nullptr ? records_.store(from, *topic, msg) : publish_live(from, msg);
  return true;
}

void Switchboard::publish_live(Connection& from, const Msg& msg) {
  using enum Router::Reached;
  if (is_left_out(msg.subject)) {
    if (hub_.may_log("left out"))
      log_warn(
          "the NATS client {} asks for {}, but Sluice has neither JetStream nor $SYS. See docs/operate/from-nats.md",
          quote(from.options.name), quote(msg.subject));
    return router_.answer_no_responders({std::string(msg.reply), from.user->id, from.id}, msg.subject);
  }
  const Router::Reached reached = router_.publish({msg, from.user->id}, from.options.echo ? nullptr : &from);
  if (msg.reply.empty()) return;
  if (reached != servers) return requests_.call(from, msg, reached == listeners);
  if (!is_inbox(msg.subject)) topics_.note_request(msg.subject);
}

// ---- SUB ----

std::string Switchboard::objection_to_subscription(const User& user, std::string_view pattern,
                                                   std::string_view queue_group) {
  if (hub_.figures.subscriptions >= hub_.options.subscriptions || text_bytes_ >= kMostSubscribedBytes ||
      interests_.words() >= kMostSubscribedWords) {
    std::string limit = fmt::format("a gateway takes {} subscriptions, with {} MiB of text and {} words",
                                    hub_.options.subscriptions, kMostSubscribedBytes >> 20, kMostSubscribedWords);
    hub_.report_limit(limit);
    return limit;
  }
  if (interests_.has_too_many_groups(pattern, queue_group, user))
    return fmt::format("a user takes {} queue groups with one wildcard pattern", Interests::kMostWildcardGroups);
  if (pattern.starts_with(kWorkPrefix)) return jobs_.objection(user, std::string(pattern.substr(kWorkPrefix.size())));
  if (is_own_topic(pattern)) return objection_to_name(pattern);
  if (is_inbox(pattern) || is_discovery(pattern) || !is_literal(pattern)) return {};
  if (user.may_consume(pattern) || (user.may_serve(pattern) && topics_.find(pattern) == nullptr))
    return objection_to_name(pattern);
  return "a server of requests needs --serve. For other messages, " + user.lacks("--consume", pattern);
}

void Switchboard::subscribe(Subscription& subscription, std::string_view pattern, std::string_view queue_group,
                            const Hold& hold) {
  const Interest* const interest =
      pattern.starts_with(kWorkPrefix) ? nullptr : &interests_.join(subscription, pattern, queue_group);
  ++hub_.figures.subscriptions;
  text_bytes_ += text_bytes_of(subscription);
  if (interest == nullptr)
    return jobs_.add(subscription, std::string(pattern.substr(kWorkPrefix.size())), queue_group, hold);
  bus_.announce(*interest, hold);
  requests_.update(*interest, hold);
  if (feeds_.add(*interest, hold) || !interest->is_literal) return;
  subscription.connection.refuse("Subscription", pattern, queue_group,
                                 fmt::format("a gateway reads {} pairs of topic and queue group", hub_.options.feeds));
  subscription.connection.unsubscribe(subscription.sid);
}

void Switchboard::unsubscribe(Subscription& subscription) {
  --hub_.figures.subscriptions;
  text_bytes_ -= text_bytes_of(subscription);
  if (subscription.interest == nullptr) return jobs_.remove(subscription);
  Interest& interest = *subscription.interest;
  Interests::leave(subscription);
  bus_.announce(interest);
  if (!interest.members.empty()) return;
  feeds_.remove(interest);
  requests_.update(interest);
  interests_.erase(interest);
}

bool Switchboard::has_substitute(const Subscription& subscription) {
  const Interest* const own = subscription.interest;
  if (own == nullptr || own->queue_group.empty()) return false;
  std::uint64_t members = 0;
  interests_.for_each_match(own->pattern, [&](const Interest& other) {
    if (other.queue_group == own->queue_group) members += other.remote_members + other.members.size();
  });
  return members > 1;
}

void Switchboard::review() {
  topics_.follow();
  feeds_.review();
  requests_.review();
  jobs_.review();
}

void Switchboard::look() {
  if (feeds_.has_room_again()) feeds_.review();
  if (requests_.has_room_again()) requests_.review();
}

void Switchboard::add_figures(NatsFigures& figures) const {
  figures.workers = jobs_.workers();
  figures.peers = bus_.peers();
}

}  // namespace sluice::gateway::nats
