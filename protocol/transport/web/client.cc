#include "protocol/transport/web/client.h"

#include "protocol/base/words.h"
#include "protocol/transport/web/message_reader.h"
#include "protocol/transport/web/wire.h"

namespace sluice::web {
namespace {

/// With these schemes, a server takes all further requests of the connection for those of the same user.
bool logs_connection_in(const Fields& request) {
  for (const auto [name, value] : request)
    for (const std::string_view scheme : {"ntlm", "nego", "kerberos"})
      if (same_word(name, "authorization") && same_word(value.substr(0, scheme.size()), scheme)) return true;
  return false;
}

}  // namespace

/// The pool owns it. It keeps itself during an event, because the event may end it.
class ClientConnection final : Wire::Events, public std::enable_shared_from_this<ClientConnection> {
 public:
  static void open(Call& call, const Origin& origin, StreamPtr stream) {
    const auto made = std::make_shared<ClientConnection>(call.pool_, origin, std::move(stream));
    Pool::Connections& idle = made->server_->second.idle;
    made->place_ = idle.insert(idle.begin(), made);
    made->wire_.receive();
    made->serve(call);
  }

  ClientConnection(Pool& pool, const Origin& origin, StreamPtr stream)
      : pool_(pool),
        server_(pool.servers_.try_emplace(origin).first),
        wire_(pool.clock(), std::move(stream), *this, kMostBytes),
        deadline_(pool.clock(), [this] { end({Errc::timed_out, "the server did not answer in time"}); }) {}

  void serve(Call& call) {
    auto& [busy, idle] = server_->second;
    busy.splice(busy.begin(), idle, place_);
    call_ = &call;
    call.connection_ = this;
    now_ = {};
    deadline_.clear();
    call.events_.on_connected();
  }

  void send(std::string_view method, std::string_view target, const Fields& fields, Length length, Nanos patience) {
    now_ = {.patience = patience,
            .bodiless = method == "HEAD",
            .chunked = !length,
            .is_personal = logs_connection_in(fields)};
    reader_.restart(now_.bodiless);
    wire_.output().append(method).append(" ").append(target).append(" HTTP/1.1\r\n").append(fields.lines());
    if (length != 0U || method == "POST" || method == "PUT" || method == "PATCH") wire_.frame_body(length);
    wire_.output() += "\r\n";
  }

  void write(std::string_view piece, bool last) {
    if (now_.chunked)
      wire_.append_chunk(piece, last);
    else
      wire_.output() += piece;
    wire_.flush();
    now_.is_written = last;
    if (reader_.has_head())
      note_progress();
    else if (last)
      deadline_.set(now_.patience);
  }

  bool is_full() const { return wire_.unsent_bytes() >= kFullBytes; }
  void pause() {
    now_.is_paused = true;
    deadline_.clear();
  }
  void resume() {
    now_.is_paused = false;
    note_progress();
    wire_.receive();
  }

  void close() {
    const auto self = std::move(*place_);
    auto& [busy, idle] = server_->second;
    (call_ != nullptr ? busy : idle).erase(place_);
    if (busy.empty() && idle.empty()) pool_.servers_.erase(server_);
    if (call_ != nullptr) std::exchange(call_, nullptr)->connection_ = nullptr;
    wire_.close();
  }

 private:
  static constexpr std::size_t kMostBytes = 64U << 10;  ///< of a read, and of a head
  static constexpr int kMostInterimAnswers = 16;
  static constexpr Nanos kLongestQuietTunnel = std::chrono::hours(1);

  /// The state of one call.
  struct Progress {
    Nanos patience{0};
    bool bodiless = false, chunked = false, is_personal = false;
    bool is_written = false, is_answering = false, is_paused = false, is_tunnel = false;
    int interim_answers = 0;
  };

  void note_progress() {
    if (!now_.is_paused) deadline_.set(std::max(now_.patience, now_.is_tunnel ? kLongestQuietTunnel : kLongestStall));
  }

  Result<void> read_final_head() {
    while (true) {
      if (auto read = reader_.read_head(wire_.input()); !read || !reader_.has_head()) return read;
      now_.is_tunnel = reader_.head().status == 101;
      if (now_.is_tunnel || reader_.head().status >= 200) return {};
      if (++now_.interim_answers > kMostInterimAnswers) return fail(Errc::malformed, "too many interim answers came");
      reader_.restart(now_.bodiless);
    }
  }

  void on_input() override {
    if (call_ == nullptr) return close();
    const auto self = shared_from_this();
    now_.is_answering = true;
    const bool had_head = reader_.has_head();
    if (const auto read = read_final_head(); !read) return end(read.error());
    if (!reader_.has_head()) return wire_.receive();
    const auto piece = now_.is_tunnel ? std::exchange(wire_.input(), {}) : reader_.read_body(wire_.input());
    if (!piece) return end(piece.error());
    if (!had_head) call_->events_.on_head(reader_.head());
    if (call_ == nullptr) return;
    if (!now_.is_tunnel && reader_.is_complete()) return complete(*piece);
    call_->events_.on_body(*piece, false);
    if (call_ != nullptr && !now_.is_paused) resume();
  }

  /// The connection becomes idle only after the event, because a new call would overwrite `piece`.
  void complete(std::string_view piece) {
    call_->connection_ = nullptr;
    std::exchange(call_, nullptr)->events_.on_body(piece, true);
    auto& [busy, idle] = server_->second;
    idle.splice(idle.begin(), busy, place_);
    const bool is_sent = now_.is_written && wire_.output().empty() && wire_.stream()->unsent_bytes() == 0;
    if (now_.is_tunnel || now_.is_personal || !is_sent || !reader_.head().keep_alive || !wire_.input().empty())
      return close();
    deadline_.set(Pool::kLongestIdle);
    wire_.receive();
  }

  void on_input_end(const Result<void>& outcome) override {
    const auto self = shared_from_this();
    if (call_ != nullptr && outcome && reader_.read_end()) return complete({});
    end(outcome ? Error{Errc::io_error, "the server closed the connection"} : outcome.error());
  }

  void on_drained() override {
    if (call_ != nullptr) call_->events_.on_sent();
  }

  /// A server may answer and close before it has the whole body. So the reading side decides about a broken connection.
  void on_output_end(const Error& why) override {
    if (why.code == Errc::timed_out) end(why);
  }

  void end(const Error& why) {
    const CallFailure failure{now_.is_answering ? CallFailure::Stage::answering : CallFailure::Stage::waiting, why};
    Call* const call = call_;
    close();
    if (call != nullptr) call->events_.on_failure(failure);
  }

  Pool& pool_;
  const std::map<Origin, Pool::Server>::iterator server_;
  Pool::Connections::iterator place_;  ///< among the busy ones if there is a call
  Call* call_ = nullptr;
  Progress now_;
  MessageReader reader_{{.answers = true, .most_head_bytes = kMostBytes, .bare_line_feeds = true}};
  Wire wire_;
  Deadline deadline_;
};

void Call::connect(const Origin& origin, bool fresh) {
  cancel();
  if (const auto server = pool_.servers_.find(origin);
      !fresh && server != pool_.servers_.end() && !server->second.idle.empty())
    return server->second.idle.front()->serve(*this);
  dialler_ =
      std::make_unique<Dialler>(pool_.network_, pool_.options_, origin, [this, origin](Result<StreamPtr> stream) {
        dialler_.reset();
        if (!stream) return events_.on_failure({CallFailure::Stage::connecting, stream.error()});
        ClientConnection::open(*this, origin, std::move(*stream));
      });
}

void Call::send(std::string_view method, std::string_view target, const Fields& fields, Length length, Nanos patience) {
  connection_->send(method, target, fields, length, patience);
}

void Call::write(std::string_view piece, bool last) {
  if (connection_ != nullptr) connection_->write(piece, last);
}

bool Call::is_full() const { return connection_ == nullptr || connection_->is_full(); }

void Call::pause() {
  if (connection_ != nullptr) connection_->pause();
}

void Call::resume() {
  if (connection_ != nullptr) connection_->resume();
}

void Call::cancel() {
  dialler_.reset();
  if (connection_ != nullptr) connection_->close();
}

}  // namespace sluice::web
