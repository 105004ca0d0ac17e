#include "client/gateway/streams/streams.h"

#include "client/gateway/base/duration.h"
#include "client/gateway/streams/event_stream.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

/// A body that nobody pulls would stay in memory for as long as the stream.
void drop_body(web::Exchange& exchange) {
  exchange.pull([&exchange](const base::Result<web::Piece>& piece) {
    if (!piece) return exchange.abort();
    if (!piece->last) drop_body(exchange);
  });
}

class StreamTarget final : public Target {
 public:
  StreamTarget(std::shared_ptr<Feed> feed, CatchUpQueue& queue) : feed_(std::move(feed)), queue_(queue) {}

  void serve(Visit& visit) override {
    const web::Head& request = visit.request();
    const auto after = web::query_values(request.query(), "after"), since = web::query_values(request.query(), "since");
    // A browser that connects again repeats the URL, so the field has the newer id.
    std::string_view id = request.fields.get("last-event-id").value_or("");
    if (id.empty() && !after.empty()) id = after.back();
    const std::optional<Millis> back = since.empty() ? Millis(0) : parse_duration(since.back());
    if (!back) return visit.refuse(refusals::kBadParameter);
    if (request.length != 0U) drop_body(visit.exchange);
    visit.begin<EventStream>(*feed_, queue_).start(id, *back);
  }

 private:
  const std::shared_ptr<Feed> feed_;
  CatchUpQueue& queue_;
};

}  // namespace

std::unique_ptr<Target> Streams::make(const Route& route) {
  return std::make_unique<StreamTarget>(feeds_.get(route.stream, context_, route.stream, ring_bytes_), queue_);
}

void Streams::divide_memory() {
  const Bounds& bounds = context_.options.bounds;
  ring_bytes_ = std::min(bounds.ring_bytes, bounds.all_rings_bytes / std::max<std::size_t>(feeds_.size(), 1));
  feeds_.for_each([](Feed& feed) { feed.trim(); });
}

}  // namespace sluice::gateway
