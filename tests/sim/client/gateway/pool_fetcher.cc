#include "tests/sim/client/gateway/pool_fetcher.h"

#include "protocol/transport/web/wire.h"

namespace sluice::web {
namespace {

FetchOutcome failed(FetchFailure::Cause cause, std::string message) {
  return tl::unexpected(FetchFailure{cause, std::move(message)});
}

class Fetch final : Call::Events {
 public:
  Fetch(Pool& pool, FetchRequest request, FetchDone done)
      : request_(std::move(request)),
        done_(std::move(done)),
        call_(pool, *this),
        end_(pool.clock(), [this] { report(); }) {
    end_.set(request_.timeout);
    // All names of the simulator lead to loopback.
    const auto& check = request_.guard.check;
    if (const auto allowed = check ? check(IpAddress::parse("127.0.0.1").value()) : Result<void>(); !allowed)
      finish(failed(FetchFailure::Cause::guarded, allowed.error().message));
    else
      call_.connect({request_.url.host, request_.url.port});
  }

 private:
  void on_connected() override {
    Fields fields{{"Host", request_.url.authority()}};
    for (const Field field : request_.fields) fields.add_checked(field);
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
      return finish(failed(FetchFailure::Cause::too_large, "the answer is too large"));
    answer_.body += piece;
    if (last) finish(std::move(answer_));
  }
  void on_failure(const CallFailure& failure) override {
    finish(failed(FetchFailure::Cause::connection, failure.error.message));
  }

  /// The report comes in a turn of its own, so that it may destroy everything.
  void finish(FetchOutcome outcome) {
    call_.cancel();
    outcome_ = std::move(outcome);
    end_.set({});
  }
  void report() {
    call_.cancel();
    std::exchange(done_, nullptr)(std::move(outcome_));
  }

  FetchRequest request_;
  FetchDone done_;
  Fetched answer_;
  FetchOutcome outcome_ = failed(FetchFailure::Cause::timed_out, "the server did not answer in time");
  Call call_;
  Deadline end_;
};

}  // namespace

FetchHandle PoolFetcher::fetch(FetchRequest request, FetchDone done) {
  return std::make_shared<Fetch>(pool_, std::move(request), std::move(done));
}

}  // namespace sluice::web
