#include "protocol/transport/web/fetch.h"

#include <fmt/core.h>

#include "protocol/transport/web/client.h"
#include "protocol/transport/web/wire.h"

namespace sluice::web {
namespace {

class Fetch final : Call::Events {
 public:
  Fetch(Pool& pool, FetchRequest request, FetchDone done, std::unique_ptr<Pool> own_pool = {})
      : own_pool_(std::move(own_pool)),
        request_(std::move(request)),
        done_(std::move(done)),
        call_(pool, *this),
        end_(pool.clock(), [this] { report(); }) {
    const Url& url = request_.url;
    CHECK(!url.https || request_.tls);
    end_.set(request_.timeout);
    call_.connect({url.host, url.port, url.https ? request_.tls : nullptr});
  }

 private:
  void on_connected() override {
    Fields fields{{"Host", request_.url.authority()}};
    for (const Field field : request_.fields) fields.add_checked(field);
    if (!fields.get("user-agent")) fields.add("User-Agent", "Sluice");
    call_.send(request_.method, request_.url.target, fields, request_.body.size(), request_.timeout);
    write_piece();
  }
  void on_sent() override {
    if (!request_.body.empty()) write_piece();
  }
  void write_piece() {
    const std::string_view piece = request_.body.substr(0, 4 * kFullBytes);
    request_.body.remove_prefix(piece.size());
    call_.write(piece, request_.body.empty());
  }

  void on_head(const Head& answer) override { answer_ = {answer.status, answer.fields}; }
  void on_body(std::string_view piece, bool last) override {
    const std::size_t most = request_.most_body_bytes;
    if (most == 0) return finish(std::move(answer_));
    if (piece.size() > most - answer_.body.size())
      return finish(fail(Errc::too_large, fmt::format("the answer has more than {} bytes", most)));
    answer_.body += piece;
    if (last) finish(std::move(answer_));
  }
  void on_failure(const CallFailure& failure) override { finish(fail(failure.error)); }

  /// The report comes in a turn of its own, so that it may destroy everything.
  void finish(Result<Fetched> outcome) {
    call_.cancel();
    outcome_ = std::move(outcome);
    end_.set({});
  }
  void report() {
    call_.cancel();
    std::exchange(done_, nullptr)(std::move(outcome_));
  }

  const std::unique_ptr<Pool> own_pool_;
  FetchRequest request_;
  FetchDone done_;
  Fetched answer_;
  Result<Fetched> outcome_ = fail(Errc::timed_out, "the server did not answer in time");
  Call call_;
  Deadline end_;
};

}  // namespace

FetchHandle fetch(Pool& pool, FetchRequest request, FetchDone done) {
  return std::make_shared<Fetch>(pool, std::move(request), std::move(done));
}

FetchHandle fetch(Network& network, FetchRequest request, FetchDone done) {
  auto owned = std::make_unique<Pool>(network);
  Pool& pool = *owned;
  return std::make_shared<Fetch>(pool, std::move(request), std::move(done), std::move(owned));
}

}  // namespace sluice::web
