#include "client/gateway/nats/connection.h"

#include <fmt/format.h>

#include "protocol/base/log.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::nats {
namespace {

constexpr std::size_t kSharedBodyBytes = 4U << 10, kWriteBytes = 1U << 20;
/// A client that takes kWriteBytes within this time has only met a burst. A slower one holds up no publisher.
constexpr Nanos kKeepsUpWithin = Millis(100), kPauseInBurst = Millis(10);

}  // namespace

Connection::Connection(Connections& all, web::StreamPtr stream)
    : id(++all.last_id_), all_(all), hub_(all.hub), stream_(std::move(stream)) {}

void Connection::deliver(std::string_view sid, const Msg& msg, SharedBytes& shared_body) {
  if (is_mute_) return;
  const std::string_view headers = options.headers ? msg.headers : std::string_view();
  const bool shares = msg.body.size() >= kSharedBodyBytes;
  const fmt::format_int header_bytes(headers.size()), bytes(headers.size() + msg.body.size());
  char* at = output_.extend(all_.output_memory_, 8 + msg.subject.size() + sid.size() + bytes.size() +
                                                     (msg.reply.empty() ? 0 : msg.reply.size() + 1) +
                                                     (headers.empty() ? 0 : header_bytes.size() + 2 + headers.size()) +
                                                     (shares ? 0 : msg.body.size() + 2));
  const auto put = [&](std::string_view text, std::string_view end = {}) {
    at = std::ranges::copy(end, std::ranges::copy(text, at).out).out;
  };
  headers.empty() ? put("MSG ") : put("HMSG ");
  put(msg.subject, " ");
  put(sid, " ");
  if (!msg.reply.empty()) put(msg.reply, " ");
  if (!headers.empty()) put({header_bytes.data(), header_bytes.size()}, " ");
  put({bytes.data(), bytes.size()}, "\r\n");
  put(headers);
  ++hub_.figures.delivered;
  if (!shares) {
    put(msg.body, "\r\n");
    return after_output();
  }
  if (shared_body.empty()) shared_body = all_.output_memory_.copy_of(msg.body);
  output_.append(shared_body);
  send("\r\n");
}

void Connection::send(std::string_view text) {
  if (is_mute_) return;
  std::ranges::copy(text, output_.extend(all_.output_memory_, text.size()));
  after_output();
}

void Connection::refuse(std::string_view action, std::string_view subject, std::string_view queue_group,
                        std::string_view advice) {
  constexpr std::size_t kMostShownBytes = 1'000;  // clients have a limit for a line, too
  std::string text = fmt::format("{} to \"{}\"", action, subject.substr(0, kMostShownBytes));
  if (!queue_group.empty()) text += fmt::format(" using queue \"{}\"", queue_group.substr(0, kMostShownBytes));
  text = to_utf8(text.append(": ").append(advice.substr(0, kMostShownBytes)));
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' '; }, '?');
  ++hub_.figures.refusals;
  if (hub_.may_log("refusal"))
    log_info("the NATS client {} at {} is refused: {}", quote(options.name), stream_->peer(), text);
  send("-ERR 'Permissions Violation for " + text + "'\r\n");
}

void Connection::after_output() {
  if (!is_linked()) all_.make_due(*this);
  if (output_.size_bytes() > hub_.options.unsent_bytes / 4) {
    if (hub_.clock.steady() - last_written_ < kKeepsUpWithin && !user->fetched.is_limited())
      hub_.wanted_pause = kPauseInBurst;
    if (output_.size_bytes() > hub_.options.unsent_bytes) close("slow", "it reads its messages too slowly");
  }
  if (all_.output_memory_.used_bytes() > hub_.options.all_unsent_bytes) all_.shed_largest();
}

void Connection::flush() {
  if (is_writing_ || is_closed_) return;
  if (output_.size_bytes() == 0) return on_drained();
  is_writing_ = true;
  const bool is_limited = user && user->fetched.is_limited();
  if (const Nanos delay = is_limited ? user->fetched.delay(hub_.clock.steady()) : Nanos(0); delay > Nanos(0)) {
    hub_.clock.call_after(delay, life_.guard([this] {
      is_writing_ = false;
      flush();
    }));
    return;
  }
  std::vector<SharedBytes> pieces = output_.take(is_limited ? kSharedBodyBytes : kWriteBytes);
  if (is_limited)
    for (const SharedBytes& piece : pieces) user->fetched.charge(piece.size(), hub_.clock.steady());
  stream_->write(std::move(pieces), [this](const base::Result<void>& written) {
    is_writing_ = false;
    last_written_ = hub_.clock.steady();
    // The client may have published and gone, so its input still counts.
    is_mute_ = !written;
    if (is_mute_) output_ = {};
    flush();
  });
}

void Connection::note_end(const char* cause, std::string_view why) {
  ++hub_.figures.closes[cause];
  if (hub_.may_log(cause))
    log_warn("the NATS client {} at {} loses its connection ({}): {}", quote(options.name), stream_->peer(), cause,
             why);
}

void Connection::close(const char* cause, std::string_view why) {
  if (std::exchange(is_closed_, true)) return;
  if (cause != nullptr) note_end(cause, why);
  is_mute_ = true;
  output_ = {};
  life_.renew();
  stream_->close();
  if (!is_linked()) all_.make_due(*this);
}

Connection* Connections::find(std::uint64_t id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second.get();
}

void Connections::clear() {
  flush();
  for (const auto& [id, connection] : by_id_) connection->close();
  flush();
}

void Connections::make_due(Connection& connection) {
  if (due_.empty()) next_flush_.set({});
  due_.push_back(connection);
}

void Connections::flush() {
  while (!due_.empty()) {
    Connection& connection = due_.front();
    due_.pop_front();
    if (connection.is_closed_)
      by_id_.extract(connection.id);
    else
      connection.flush();
  }
}

void Connections::shed_largest() {
  const auto unsent_bytes = [](const ById::value_type& one) {
    return one.second->is_closed_ ? 0 : one.second->output_.size_bytes() + one.second->stream_->unsent_bytes();
  };
  std::ranges::max_element(by_id_, {}, unsent_bytes)
      ->second->close("slow", "the memory for unsent messages is full, and it has the most");
}

}  // namespace sluice::gateway::nats
