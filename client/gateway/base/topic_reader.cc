#include "client/gateway/base/topic_reader.h"

namespace sluice::gateway {

TopicReader::TopicReader(const Context& context, const Client& client, SubscribeOptions options, Events events)
    : context_(context), events_(std::move(events)) {
  options.empty_batches = true;
  options.credit_bytes = 1U << 20;
  options.max_deliver_bytes = 256U << 10;
  options.on_notice = context.on_loop(life_, [this](const SubscriptionNotice& notice) {
    using Kind = SubscriptionNotice::Kind;
    if (notice.kind != Kind::gone && notice.kind != Kind::reset && notice.kind != Kind::corrupt) return;
    const Error why = notice.why.value_or(Error());
    end(why.code == ErrorCode::unauthorized ? why : Error{ErrorCode::offset_out_of_range, why.message});
  });
  client.subscribe(std::move(options)).then(context.on_loop(life_, [this](Result<Subscriber> made) {
    if (!made) return end(made.error());
    subscriber_ = std::move(*made);
    is_asking_ = false;
    read_on();
  }));
}

void TopicReader::read_on() {
  if (std::exchange(is_asking_, true)) return;
  subscriber_.next().then(context_.on_loop(life_, [this](Result<Batch> first) { on_batch(std::move(first)); }));
}

void TopicReader::on_batch(Result<Batch> first) {
  constexpr std::size_t kRecordsOfARound = 2'000, kBatchesOfARound = 64;
  if (!first) return end(first.error());
  std::vector<Batch> round;
  std::size_t records = 0;
  for (Result<Batch> batch = std::move(first); batch && batch->extent(); batch = subscriber_.poll({})) {
    records += batch->size();
    round.push_back(std::move(*batch));
    if (records >= kRecordsOfARound || round.size() == kBatchesOfARound) break;
  }
  is_asking_ = false;
  if (round.empty()) return read_on();
  Events(events_).batches(std::move(round));
}

void TopicReader::end(const Error& why) {
  life_.renew();
  is_asking_ = true;
  Events(events_).broken(why);
}

}  // namespace sluice::gateway
