#include "broker/http/operator_server.h"

#include <utility>

namespace sluice::broker {
namespace {

/// The body of a reply that another thread makes.
class BodyFromElsewhere final : public HttpBody {
 public:
  BodyFromElsewhere(EventLoop& here, EventLoop& there, std::shared_ptr<HttpBody> body)
      : here_(here), there_(there), body_(std::move(body)) {}

  void next(UniqueFunction<void(Result<Piece>)> done) override {
    there_.post([&here = here_, body = body_, done = std::move(done)]() mutable {
      body->next([&here, done = std::move(done)](Result<Piece> piece) mutable {
        here.post([done = std::move(done), piece = std::move(piece)]() mutable { done(std::move(piece)); });
      });
    });
  }

 private:
  EventLoop& here_;
  EventLoop& there_;
  const std::shared_ptr<HttpBody> body_;
};

/// The first line is for people who look at Kubernetes' events. `?verbose` gives all lines.
HttpReply reply_of(const Health::Verdict& verdict, bool verbose) {
  HttpReply reply;
  reply.status = verdict.good ? 200 : 503;
  reply.text = verdict.reason + "\n";
  if (verbose)
    for (const std::string& line : verdict.details) reply.text += line + "\n";
  return reply;
}

}  // namespace

OperatorServer::OperatorServer(EventLoop& loop, std::vector<Health::AskShard> shards, EventLoop& metrics_loop,
                               HttpHandler metrics)
    : loop_(loop),
      metrics_loop_(metrics_loop),
      metrics_(std::make_shared<HttpHandler>(std::move(metrics))),
      health_(loop, std::move(shards)),
      server_(loop, [this](const HttpRequest& request, UniqueFunction<void(HttpReply)> done) {
        get(request, std::move(done));
      }) {}

void OperatorServer::get(const HttpRequest& request, UniqueFunction<void(HttpReply)> done) {
  if (request.path == "/metrics") return get_metrics(request, std::move(done));
  const bool live = request.path == "/livez";
  if (!live && request.path != "/readyz")
    return done(http_error(404, "there are /metrics, /livez and /readyz here, and nothing else"));
  const bool verbose = request.query == "verbose" || request.parameter("verbose") == "1";
  auto answer = [verbose, done = std::move(done)](const Health::Verdict& verdict) mutable {
    done(reply_of(verdict, verbose));
  };
  live ? health_.live(std::move(answer)) : health_.ready(std::move(answer));
}

void OperatorServer::get_metrics(const HttpRequest& request, UniqueFunction<void(HttpReply)> done) {
  if (health_.is_starting()) return done(http_error(503, "the broker starts, and has metrics once it serves"));
  metrics_loop_.post(
      [&here = loop_, &there = metrics_loop_, metrics = metrics_, request, done = std::move(done)]() mutable {
        (*metrics)(request, [&here, &there, done = std::move(done)](HttpReply reply) mutable {
          if (reply.body) reply.body = std::make_unique<BodyFromElsewhere>(here, there, std::move(reply.body));
          here.post([done = std::move(done), reply = std::move(reply)]() mutable { done(std::move(reply)); });
        });
      });
}

}  // namespace sluice::broker
