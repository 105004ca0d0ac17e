#include "broker/http/server.h"

#include <utility>

namespace sluice::broker {
namespace {

/// A connection that is younger than this may have its first request under way.
constexpr Nanos kLeastIdle = std::chrono::seconds(1);
constexpr Nanos kLookForStalls = std::chrono::milliseconds(250);

std::size_t margin_of(const HttpSettings& settings) { return settings.max_connections / 100 + 2; }

}  // namespace

HttpServer::HttpServer(Clock& clock, HttpHandler handler, HttpSettings settings)
    : shared_{clock, settings, std::move(handler),
              std::make_shared<HttpMemory>(clock, settings.max_bytes_in_flight, [this] { watch_stalls(); }),
              [this](HttpSession& session, HttpSession::Doing doing) { changed(session, doing); }} {}

// NOLINTNEXTLINE(bugprone-exception-escape): shared_from_this() in close() can't fail, because each session is shared.
HttpServer::~HttpServer() {
  listeners_.clear();
  drained_ = nullptr;
  for (const auto& session : all_sessions()) session->close();
  shared_.clock.cancel(stall_timer_);
  shared_.clock.cancel(drain_timer_);
}

std::size_t HttpServer::most_open(const HttpSettings& settings) {
  return settings.max_connections + (settings.keep_alive ? 2 * margin_of(settings) : 0);
}

std::vector<std::shared_ptr<HttpSession>> HttpServer::all_sessions() const {
  std::vector<std::shared_ptr<HttpSession>> all;
  all.reserve(sessions_.size());
  for (const auto& [key, entry] : sessions_) all.push_back(entry.session);
  return all;
}

void HttpServer::listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls) {
  Listener& started = *listeners_.emplace_back(std::move(listener));
  started.start([this, tls = std::move(tls)](std::unique_ptr<Stream> stream) { accept(std::move(stream), tls); });
  if (paused_) started.pause(true);
}

void HttpServer::accept(std::unique_ptr<Stream> stream, std::shared_ptr<TlsServer> tls) {
  if (shared_.settings.keep_alive) make_room();
  if (!has_descriptor()) return stream->close();
  const auto session = std::make_shared<HttpSession>(std::move(stream), shared_);
  sessions_.emplace(session.get(), Entry{session});
  pause_or_resume();
  session->start(std::move(tls));
}

bool HttpServer::has_descriptor() {
  const HttpSettings& settings = shared_.settings;
  const auto take_one = [&] { return sessions_.size() < settings.own_connections || settings.lender->lend(); };
  if (take_one()) return true;
  if (idle_.empty() && waiting_.empty()) return false;
  ++evictions_;
  (idle_.empty() ? waiting_ : idle_).front()->close();
  return take_one();
}

void HttpServer::make_room() {
  const HttpSettings& settings = shared_.settings;
  if (sessions_.size() < settings.max_connections) return;
  if (!idle_.empty() && shared_.clock.steady() - sessions_.at(idle_.front()).since >= kLeastIdle) {
    ++evictions_;
    return idle_.front()->close();
  }
  if (sessions_.size() < settings.max_connections + margin_of(settings)) return;
  HttpSession* const oldest = !waiting_.empty() ? waiting_.front() : !idle_.empty() ? idle_.front() : nullptr;
  if (oldest == nullptr) return;
  ++evictions_;
  changed(*oldest, HttpSession::Doing::work);  // it is chosen once, even if its reply has to wait for memory
  oldest->close_soon();
}

void HttpServer::changed(HttpSession& session, HttpSession::Doing doing) {
  using Doing = HttpSession::Doing;
  Entry& entry = sessions_.at(&session);
  if (entry.queue != nullptr) entry.queue->erase(entry.place);
  entry.queue = doing == Doing::nothing ? &idle_ : doing == Doing::long_wait ? &waiting_ : nullptr;
  entry.since = shared_.clock.steady();
  if (entry.queue != nullptr) entry.place = entry.queue->insert(entry.queue->end(), &session);
  if (doing == Doing::closed) {
    if (sessions_.size() > shared_.settings.own_connections) shared_.settings.lender->leave();
    sessions_.erase(&session);  // close() holds it until it returns
  }
  pause_or_resume();
  if (sessions_.empty() && drained_) std::exchange(drained_, nullptr)();
}

void HttpServer::pause_or_resume() {
  const bool can_make_room = shared_.settings.keep_alive && !(idle_.empty() && waiting_.empty());
  const std::size_t most = most_open(shared_.settings);
  const bool full = sessions_.size() >= most + (can_make_room ? 1 : 0);
  if (std::exchange(paused_, full) == full) return;
  for (const auto& listener : listeners_) listener->pause(full);
}

void HttpServer::watch_stalls() {
  if (stall_timer_ != 0) return;
  stall_timer_ = shared_.clock.call_after(kLookForStalls, [this] {
    stall_timer_ = 0;
    if (!shared_.memory->has_waiters()) return;
    for (const auto& session : all_sessions()) session->close_if_stalled();
    watch_stalls();
  });
}

void HttpServer::drain(Nanos limit, UniqueFunction<void()> done) {
  listeners_.clear();
  for (const auto& session : all_sessions()) session->close_soon();
  if (sessions_.empty()) return done();
  drained_ = std::move(done);
  drain_timer_ = shared_.clock.call_after(limit, [this] {
    drain_timer_ = 0;
    for (const auto& session : all_sessions()) session->close();
  });
}

}  // namespace sluice::broker
