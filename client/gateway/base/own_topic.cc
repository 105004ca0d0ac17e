#include "client/gateway/base/own_topic.h"

namespace sluice::gateway {

OwnTopic::OwnTopic(const Context& context, const Client& client, std::string name, std::vector<Setting> settings,
                   ProducerOptions producing)
    : context_(context),
      client_(client),
      spec_{.name = std::move(name), .partitions = 1, .settings = std::move(settings)},
      problem_(context.problems),
      next_try_(context.clock, [this] { create(); }) {
  const auto tell = context.on_loop(
      life_, [this](const std::optional<Error>& error) { error ? on_failure(*error) : problem_.clear(); });
  producing.when_full = WhenFull::fail;
  producing.create_topics = false;
  producing.on_delivery = [tell](const DeliveryReport& report) {
    tell(report.error != nullptr ? std::optional(*report.error) : std::nullopt);
  };
  producer_ = client.producer(std::move(producing));
}

void OwnTopic::open() {
  if (state_ == State::unused) create();
}

void OwnTopic::send(std::string_view key, std::string_view value) {
  constexpr std::size_t kMostEarlyBytes = 4U << 20;
  open();
  if (state_ == State::there) {
    if (producer_.send(spec_.name, {.key = key.empty() ? std::nullopt : std::optional(key),
                                    .value = value.empty() ? std::nullopt : std::optional(value),
                                    .partition = 0}))
      return;
  } else if (early_bytes_ < kMostEarlyBytes) {
    early_bytes_ += key.size() + value.size() + sizeof(early_[0]);
    early_.emplace_back(key, value);
    return;
  }
  ++refused_;
}

void OwnTopic::follow(Position from, std::function<void(const Record&)> take) {
  if (take_) return;
  from_ = from;
  take_ = std::move(take);
  open();
  if (state_ == State::there) read();
}

void OwnTopic::create() {
  state_ = State::missing;
  client_.admin().create_topic(spec_).then(
      context_.on_loop(life_, [this](const Result<TopicInfo>& made) { on_created(made); }));
}

void OwnTopic::on_created(const Result<TopicInfo>& made) {
  if (!made && made.error().code != ErrorCode::topic_exists) {
    problem_.raise("the gateway can't create the topic " + spec_.name,
                   made.error().with_grant(context_.options.names.right()));
    return next_try_.set(is_outage(made.error()) ? std::chrono::seconds(1) : kAskAgainAfter);
  }
  if (!made) complete_settings();
  state_ = State::there;
  early_bytes_ = 0;
  problem_.clear();
  for (const auto& [key, value] : std::exchange(early_, {})) send(key, value);
  if (take_ && !reader_) read();
}

/// A Kafka client that asks for a missing topic creates it without settings. The usage would then last for only a week.
void OwnTopic::complete_settings() {
  client_.admin()
      .list_topics({spec_.name})
      .then(context_.on_loop(life_, [this](const Result<std::vector<TopicInfo>>& found) {
        if (!found || found->empty() || !found->front().settings.empty()) return;
        std::vector<SettingChange> changes;
        for (const Setting& setting : spec_.settings)
          if (setting.name != "storage") changes.push_back({.name = setting.name, .value = setting.value});
        client_.admin().alter_topic(spec_.name, std::move(changes)).forget();
      }));
}

void OwnTopic::on_failure(const Error& why) {
  const bool may_be_gone = why.code == ErrorCode::unknown_topic || why.code == ErrorCode::unknown_topic_id ||
                           why.code == ErrorCode::offset_out_of_range;
  if (!may_be_gone)
    problem_.raise("the gateway can't use the topic " + spec_.name, why.with_grant(context_.options.names.right()));
  if (state_ != State::there || (!may_be_gone && (reader_ || !take_))) return;
  state_ = State::missing;
  next_try_.set(may_be_gone ? Millis(200) : kAskAgainAfter);
}

void OwnTopic::read() {
  const auto take_all = [this](const std::vector<Batch>& batches) {
    for (const Batch& batch : batches) std::ranges::for_each(batch, std::ref(take_));
    reader_->read_on();
  };
  const auto begin_again = [this](const Error& why) {
    reader_.reset();
    on_failure(why);
  };
  reader_.emplace(context_, client_, SubscribeOptions{.topics = {spec_.name}, .from = from_},
                  TopicReader::Events{take_all, begin_again});
}

}  // namespace sluice::gateway
