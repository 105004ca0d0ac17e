#include "client/agent/kept_registration.h"

#include <algorithm>
#include <utility>

namespace sluice::agent {
namespace {

constexpr std::chrono::seconds kLookIfFreeEvery{1}, kRetryRegistrationAfter{3};

}  // namespace

Result<void> KeptRegistration::step(std::chrono::milliseconds limit, Waits waits) {
  if (is_forgone_) return {};
  if (fate_ && *fate_ == Fate::taken_over && !needs_new_) look_if_free(limit);
  if (needs_new_ && !making_ && Clock::now() >= ask_at_) make(limit);
  if (!making_ || (waits == Waits::no && !making_->ready())) return {};
  return adopt(std::exchange(making_, std::nullopt)->get());
}

void KeptRegistration::look_if_free(std::chrono::milliseconds limit) {
  if (!listing_ && Clock::now() >= ask_at_) listing_ = client_.admin().catalog(options_.name, limit);
  if (!listing_ || !listing_->ready()) return;
  const auto catalog = std::exchange(listing_, std::nullopt)->get();
  const auto has_key = [key = registration_.key()](const Instance& one) {
    return one.key == key && one.state != InstanceState::down;
  };
  needs_new_ = catalog && std::ranges::none_of(catalog->instances, has_key);
  if (!needs_new_) ask_at_ = Clock::now() + kLookIfFreeEvery;
}

void KeptRegistration::make(std::chrono::milliseconds limit) {
  if (fate_) *fate_ = Fate::replaced;
  next_fate_ = std::make_shared<std::atomic<Fate>>(Fate::held);
  options_.starting = wish_ != InstanceState::up;
  options_.on_end = [&notes = notes_, who = std::string(who_), fate = next_fate_](const Error& why) {
    Fate held = Fate::held;
    if (fate->compare_exchange_strong(held, why.code == ErrorCode::in_use ? Fate::taken_over : Fate::removed))
      notes.note(who + " is not registered any more: " + visible(why.message));
  };
  unsent_marks_.clear();
  making_ = client_.register_service(options_, limit);
  needs_new_ = false;
}

Result<void> KeptRegistration::adopt(Result<Registration> made) {
  if (!made) {
    needs_new_ = true;
    ask_at_ = Clock::now() + kRetryRegistrationAfter;
    return made.error();
  }
  std::exchange(registration_, std::move(*made)).close().forget();
  fate_ = next_fate_;
  send_marks();
  if (wish_ == InstanceState::up && options_.starting) up();
  if (wish_ == InstanceState::draining) drain().forget();
  return {};
}

void KeptRegistration::up() {
  wish_ = InstanceState::up;
  if (!needs_new_ && !making_) registration_.up().forget();
}

Pending<void> KeptRegistration::drain(std::chrono::milliseconds limit) {
  wish_ = InstanceState::draining;
  return registration_.drain(limit);
}

void KeptRegistration::mark(const std::string& name, std::string_view text) {
  constexpr std::size_t kMostMarkBytes = 250;
  std::string value = visible(text.substr(0, kMostMarkBytes));
  std::ranges::replace(value, '\t', ' ');
  const auto old = options_.meta.find(name);
  if (old == options_.meta.end() ? value.empty() : old->second == value) return;
  if (value.empty())
    options_.meta.erase(name);
  else
    options_.meta[name] = value;
  unsent_marks_[name] = std::move(value);
  if (!needs_new_ && !making_) send_marks();
}

void KeptRegistration::send_marks() {
  for (const auto& [name, value] : std::exchange(unsent_marks_, {})) (void)registration_.set_meta(name, value);
}

void KeptRegistration::forgo() {
  is_forgone_ = true;
  if (const auto late = std::exchange(making_, std::nullopt))
    late->then([](const Result<Registration>& made) {
      if (made) made->close().forget();
    });
  listing_.reset();
  std::exchange(registration_, Registration()).close().forget();
}

void KeptRegistration::begin_again() {
  const bool was_starting = std::exchange(wish_, InstanceState::starting) == InstanceState::starting;
  if (!was_starting && (!fate_ || *fate_ != Fate::taken_over)) needs_new_ = true;
}

bool KeptRegistration::has_come_up() const {
  if (is_forgone_) return wish_ == InstanceState::up;
  if (wish_ != InstanceState::up || needs_new_ || making_) return false;
  const InstanceState state = registration_.state();
  return state == InstanceState::up || state == InstanceState::draining || has_ended();
}

}  // namespace sluice::agent
