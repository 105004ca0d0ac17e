#include "client/gateway/alerts/peers.h"

namespace sluice::gateway::alerts {
namespace {

constexpr std::size_t kMostPeers = 64;
constexpr Millis kNoteLimit{3'000};

}  // namespace

void Peers::ask(UniqueFunction<void()> done) {
  offer();
  miss();
  const std::set<std::string> others = find_others();
  if (others.empty()) return done();
  done_ = std::move(done);
  awaited_ = others.size();
  for (const std::string& id : others)
    context_.clients.control.request({.subject = subject_of(id)}, kNoteLimit)
        .then(context_.on_loop(life_, [this, id](const Result<Reply>& reply) {
          if (auto note = reply ? decode_note(reply->body) : std::nullopt) heard_[id] = {std::move(*note)};
          if (--awaited_ == 0) std::exchange(done_, nullptr)();
        }));
}

void Peers::miss() {
  for (auto& [id, heard] : heard_) ++heard.rounds_ago;
  std::erase_if(heard_, [](const auto& one) { return one.second.rounds_ago >= kRoundsToOpen; });
}

std::vector<Note> Peers::notes() const {
  std::vector<Note> all;
  for (const auto& [id, heard] : heard_) all.push_back(heard.note);
  return all;
}

/// The loop answers, so a gateway whose loop hangs counts as silent.
void Peers::offer() {
  if (std::exchange(is_offered_, true)) return;
  const auto on_end = context_.on_loop(life_, [this](const Error&) { is_offered_ = false; });
  const auto answer = context_.on_loop(life_, [this](const Invocation& call) { call.reply(encode_note(own_())); });
  context_.clients.control.serve({.subject = subject_of(context_.options.alerts_id), .on_end = on_end}, answer)
      .then([on_end](const Result<Responder>& made) {
        if (!made) on_end(made.error());
      });
}

/// The registry may lag behind. So a gateway that has answered lately is asked in any case.
std::set<std::string> Peers::find_others() {
  if (!set_ || set_->failure()) set_ = context_.clients.control.service(context_.options.names.set);
  std::set<std::string> ids;
  for (const auto& [id, heard] : heard_) ids.insert(id);
  for (const Instance& instance : set_->instances())
    if (instance.state != InstanceState::down && instance.meta.contains(kAlertsMeta) && ids.size() < kMostPeers)
      ids.insert(instance.meta.at(kAlertsMeta));
  ids.erase(context_.options.alerts_id);
  return ids;
}

}  // namespace sluice::gateway::alerts
