#include "client/gateway/nats/router.h"

#include "client/gateway/nats/headers.h"

namespace sluice::gateway::nats {
namespace {

bool is_here(const Interest& interest) { return interest.gateway == kHere; }
bool is_anywhere(const Interest&) { return true; }

std::uint64_t members_of(const Interest& interest, const Connection* unheard) {
  if (unheard == nullptr) return interest.remote_members + interest.members.size();
  const auto is_heard = [unheard](const Subscription* member) { return &member->connection != unheard; };
  return interest.remote_members + static_cast<std::uint64_t>(std::ranges::count_if(interest.members, is_heard));
}

}  // namespace

Router::Reached Router::spread(const Envelope& envelope, Delivery& delivery) {
  const bool is_private = is_inbox(envelope.msg.subject), is_request = !envelope.msg.reply.empty();
  const std::uint64_t owner = is_private ? take_owner(delivery.msg.subject, envelope.sender) : 0;
  const std::string_view subject = delivery.msg.subject;
  // The sender needs no right for these subjects. So they must not reach a stranger's pattern such as `*.reserve`.
  // A listener on `>` still sees the replies to its user, as in nats-server.
  const auto may_receive = [&](const Interest& interest) {
    const User& user = *interest.user;
    const bool only_listens = !is_request && interest.pattern == ">" && interest.queue_group.empty();
    if (is_private) return user.id == owner && (owner == envelope.sender || is_inbox(interest.pattern) || only_listens);
    if (is_discovery(subject)) return user.id == envelope.sender || is_discovery(interest.pattern);
    return is_request ? user.may_serve(subject) : user.may_consume(subject);
  };
  Reached reached = Reached::nobody;
  candidates_.clear();
  choices_.clear();
  interests_.for_each_match(subject, [&](Interest& interest) {
    if (!may_receive(interest) || members_of(interest, delivery.unheard) == 0) return void(++hub_.unfit_matches);
    const bool is_plain = interest.queue_group.empty();
    reached = std::max(reached, is_plain && !interest.is_literal ? Reached::listeners : Reached::servers);
    if (!is_plain)
      candidates_.push_back(
          {{interest.queue_group, is_request && !is_discovery(subject) ? 0 : interest.user->id}, &interest});
    else if (!envelope.is_passed_on)
      for (Subscription* const member : interest.members) deliver(*member, delivery);
  });
  return reached;
}

template <class Visit>
void Router::for_each_group(Visit visit) {
  if (candidates_.size() > 1) std::ranges::sort(candidates_, {}, &Candidate::group);
  for (auto first = candidates_.begin(); first != candidates_.end();) {
    const auto end = std::ranges::upper_bound(first + 1, candidates_.end(), first->group, {}, &Candidate::group);
    visit(first->group, Candidates(first, end));
    first = end;
  }
}

/// Each member has the same chance.
template <class Fits>
Interest* Router::choose(Candidates candidates, const Connection* unheard, Fits fits) {
  Interest* chosen = nullptr;
  for (std::uint64_t all = 0; const Candidate& one : candidates) {
    const std::uint64_t members = fits(*one.interest) ? members_of(*one.interest, unheard) : 0;
    all += members;
    if (members > 0 && hub_.random.below(all) < members) chosen = one.interest;
  }
  return chosen;
}

Subscription& Router::member_of(const Interest& interest, const Connection* unheard) {
  std::size_t place = hub_.random.below(interest.members.size());
  while (&interest.members[place]->connection == unheard) place = (place + 1) % interest.members.size();
  return *interest.members[place];
}

void Router::deliver(Subscription& subscription, Delivery& delivery) {
  Connection& connection = subscription.connection;
  if (&connection == delivery.unheard || (delivery.is_status && !connection.options.no_responders)) return;
  connection.deliver(subscription.sid, delivery.msg, delivery.shared_body);
  if (++subscription.delivered == subscription.most) spent_.push_back(&subscription);
}

void Router::end_spent() {
  if (spent_.empty()) return;
  for (const Subscription* const one : std::exchange(spent_, {})) one->connection.unsubscribe(one->sid);
}

void Router::take_own(const Envelope& envelope) {
  if (!inboxes_.take(envelope)) answer_no_responders({std::string(envelope.msg.reply), envelope.sender});
}

Router::Reached Router::publish(const Envelope& envelope, const Connection* unheard) {
  if (inboxes_.is_own(envelope.msg.subject)) return take_own(envelope), Reached::servers;
  Delivery delivery{envelope.msg, unheard, envelope.is_status};
  const Reached reached = spread(envelope, delivery);
  for_each_group([&](QueueGroup group, Candidates candidates) {
    const auto answers = [this](const Interest& one) { return is_here(one) || bus_.answers(one.gateway); };
    const Interest* chosen = choose(candidates, unheard, answers);
    if (chosen == nullptr) chosen = choose(candidates, unheard, is_anywhere);
    is_here(*chosen) ? deliver(member_of(*chosen, unheard), delivery) : choices_.push_back({group, chosen->gateway});
  });
  if (bus_.peers() > 0) bus_.send(envelope, choices_);
  end_spent();
  // Other gateways do not announce their inboxes.
  return bus_.peers() > 0 && is_inbox(envelope.msg.subject) ? Reached::servers : reached;
}

void Router::arrive(const Envelope& envelope, std::span<const QueueGroup> chosen) {
  if (inboxes_.is_own(envelope.msg.subject)) return envelope.is_passed_on ? void() : take_own(envelope);
  Delivery delivery{envelope.msg, nullptr, envelope.is_status};
  spread(envelope, delivery);
  std::size_t unserved = chosen.size();
  for_each_group([&](QueueGroup group, Candidates candidates) {
    if (!std::ranges::binary_search(chosen, group)) return;
    if (const Interest* const own = choose(candidates, nullptr, is_here))
      deliver(member_of(*own, nullptr), delivery);
    else if (!envelope.is_passed_on)
      choices_.push_back({group, choose(candidates, nullptr, is_anywhere)->gateway});
    else
      return;
    --unserved;
  });
  if (unserved > 0) hub_.drop("no_member", unserved);
  if (!choices_.empty()) bus_.send({envelope.msg, envelope.sender, envelope.is_status, true}, choices_);
  end_spent();
}

void Router::answer(const Asker& asker, std::string_view body, std::string_view headers) {
  if (!asker.reply.empty()) publish({{asker.reply, {}, headers, body}, asker.user});
}

/// As in nats-server, it goes to one plain subscription of the asking connection, and does not count for an UNSUB.
void Router::answer_no_responders(const Asker& asker, std::string_view subject) {
  if (asker.reply.empty() || inboxes_.is_own(asker.reply)) return;
  std::string headers(kNoResponders);
  if (!subject.empty()) add_header(headers, "Nats-Subject", subject);
  Delivery status{{asker.reply, {}, headers}};
  if (asker.connection == 0) return void(publish({status.msg, asker.user, true}));
  take_owner(status.msg.subject, asker.user);
  const Subscription* found = nullptr;
  interests_.for_each_match(status.msg.subject, [&](const Interest& interest) {
    // A listener on `>` must not take it from the inbox.
    if (!interest.queue_group.empty() ||
        (found != nullptr && literal_start(found->interest->pattern).size() >= literal_start(interest.pattern).size()))
      return;
    for (const Subscription* const member : interest.members)
      if (member->connection.id == asker.connection && member->connection.options.no_responders)
        return void(found = member);
  });
  if (found != nullptr) found->connection.deliver(found->sid, status.msg, status.shared_body);
}

void Router::deliver_record(const Msg& msg, QueueGroup group) {
  Delivery delivery{msg};
  candidates_.clear();
  interests_.for_each_match(msg.subject, [&](Interest& interest) {
    if (interest.queue_group != group.name || !interest.user->may_consume(msg.subject)) return;
    if (group.name.empty())
      for (Subscription* const member : interest.members) deliver(*member, delivery);
    else if (interest.user->id == group.user)
      candidates_.push_back({group, &interest});
  });
  if (const Interest* const chosen = choose(candidates_, nullptr, is_here))
    deliver(member_of(*chosen, nullptr), delivery);
  else if (!group.name.empty())
    hub_.drop("no_member");
  end_spent();
}

Subscription* Router::choose_server(std::string_view subject) {
  candidates_.clear();
  interests_.for_each_match(subject, [&](Interest& interest) {
    if (interest.is_literal && !interest.queue_group.empty() && interest.user->may_serve(subject))
      candidates_.push_back({{}, &interest});
  });
  const Interest* const chosen = choose(candidates_, nullptr, is_here);
  return chosen == nullptr ? nullptr : &member_of(*chosen, nullptr);
}

void Router::deliver_to(Subscription& subscription, const Msg& msg) {
  Delivery delivery{msg};
  deliver(subscription, delivery);
  end_spent();
}

}  // namespace sluice::gateway::nats
