#include "broker/core/groups/group_facts.h"

#include <utility>

namespace sluice::broker {
namespace {

std::pair<std::string_view, std::string_view> words_of_member_change(MemberChange change) {
  switch (change) {
    case MemberChange::joined: return {"joined", "joined"};
    case MemberChange::left: return {"left", "left on request"};
    case MemberChange::closed: return {"closed", "closed, and keeps its place"};
    case MemberChange::disconnected: return {"disconnected", "left: its connection ended"};
    case MemberChange::timed_out: return {"timed_out", "left: its session ended"};
    case MemberChange::too_slow: return {"too_slow", "left: it held up a rebalance"};
    case MemberChange::replaced: return {"replaced", "left: a new process took its place"};
    case MemberChange::removed: return {"removed", "left: an operator removed it"};
    case MemberChange::moved: return {"moved", "left: an operator moved its position"};
  }
  return {"left", "left"};
}

}  // namespace

std::string_view contact_name(Contact contact) {
  switch (contact) {
    case Contact::open: return "open";
    case Contact::silent: return "silent";
    case Contact::ended: return "ended";
    case Contact::closed: return "closed";
    case Contact::unknown: break;
  }
  return "unknown";
}

std::string_view member_change_name(MemberChange change) { return words_of_member_change(change).first; }
std::string_view member_change_text(MemberChange change) { return words_of_member_change(change).second; }

}  // namespace sluice::broker
