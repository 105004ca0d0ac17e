// A node refuses some messages of a producer, in virtual time.
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

class BadMessages : public SpreadCluster {
 protected:
  static constexpr std::int64_t kFarAhead = 9'000'000'000'000;

  void SetUp() override {
    settings_.producer_expiry_ms = 60'000;
    add_nodes(1);
    ASSERT_TRUE(outcome_of(admin().create_topic(
        {.name = "t",
         .partitions = 1,
         .settings = {{"cleanup.policy", "compact"}, {"message.timestamp.after.max.ms", "3600000"}}})));
  }
  Client client() { return processes_.front().client; }
  /// The offset of each stored message, by its number.
  std::map<int, std::int64_t> stored(std::int64_t from = 0) {
    const Subscriber reader = *outcome_of(client().subscribe({.partitions = {{{"t", 0}, Position::offset(from)}}}));
    std::map<int, std::int64_t> offsets;
    for (auto batch = outcome_of(reader.next(1s)); !batch->empty(); batch = outcome_of(reader.next(1s)))
      for (const Record& record : *batch) {
        const int number = std::stoi(std::string(*record.value));
        EXPECT_TRUE(offsets.empty() || offsets.rbegin()->first < number) << number << " is out of order";
        EXPECT_EQ(record.header("copy"), record.value);
        offsets[number] = record.offset;
      }
    return offsets;
  }
  /// A keyless message has the error invalid_record, and one from the future invalid_timestamp.
  void send(const Producer& producer, int number, std::optional<ErrorCode> fault = {}) {
    const std::string text = std::to_string(number);
    Message message{.key = text, .value = text, .headers = {{"copy", text}}};
    if (fault == ErrorCode::invalid_record) message.key.reset();
    if (fault == ErrorCode::invalid_timestamp) message.timestamp_ms = kFarAhead + number;
    if (fault) faults_[number] = *fault;
    producer.publish("t", message, [this, number](const Result<Published>& outcome) {
      outcome ? void(offsets_[number] = outcome->offset) : void(errors_[number] = outcome.error().code);
    });
  }

  std::map<int, ErrorCode> faults_, errors_;
  std::map<int, std::int64_t> offsets_;
};

TEST_F(BadMessages, FailAloneAndTheOthersKeepTheirOrder) {
  std::int64_t end = 0;
  for (int round = 0; round < 24; ++round) {
    SCOPED_TRACE(round);
    const Producer producer = client().producer({.compression = round % 2 == 0 ? Compression::none : Compression::zstd,
                                                 .idempotent = round % 3 != 2,
                                                 .batch_bytes = round % 4 == 3 ? 100'000U : 400U});
    for (int number = 0; number < 150; ++number) {
      const bool is_bad = number == round || random_.below(round < 20 ? 30 : 2) == 0;
      const ErrorCode code = random_.below(2) == 0 ? ErrorCode::invalid_record : ErrorCode::invalid_timestamp;
      send(producer, number, is_bad ? std::optional(code) : std::nullopt);
    }
    ASSERT_TRUE(outcome_of(producer.flush()));
    EXPECT_EQ(producer.statistics().buffered_bytes, 0U);
    EXPECT_EQ(offsets_.size() + errors_.size(), 150U);
    EXPECT_EQ(std::exchange(errors_, {}), std::exchange(faults_, {}));
    ASSERT_EQ(stored(end), offsets_);
    end += std::ssize(std::exchange(offsets_, {}));
  }
}

TEST_F(BadMessages, KeepTheirTagsAndManyCostFewRoundTrips) {
  const auto failed = std::make_shared<std::vector<std::uint64_t>>();
  const Producer producer = client().producer({.on_delivery = [failed](const DeliveryReport& report) {
    if (report.error) failed->insert(failed->end(), report.tags.begin(), report.tags.end());
  }});
  std::vector<std::uint64_t> odd;
  for (std::uint64_t tag = 0; tag < 1'000; tag += 2) {
    ASSERT_TRUE(producer.send("t", {.key = "k", .value = "v"}, tag));
    ASSERT_TRUE(producer.send("t", {.value = "v"}, odd.emplace_back(tag + 1)));
  }
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_EQ(*failed, odd);
  EXPECT_EQ(producer.statistics().batches, 2U);
}

TEST_F(BadMessages, ABatchAboveALoweredLimitIsDivided) {
  const Producer producer = client().producer({.linger = 10s});
  for (int number = 0; number < 200; ++number) send(producer, number);
  run_for(100ms);
  ASSERT_TRUE(outcome_of(admin().alter_topic("t", {{"max.message.bytes", "1000"}})));
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_EQ(stored().size(), 200U);
}

TEST_F(BadMessages, AKeylessOneFailsAloneWithoutAcknowledgements) {
  const Producer producer = client().producer({.acks = Acks::none});
  send(producer, 0);
  send(producer, 1, ErrorCode::invalid_record);
  send(producer, 2);
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_EQ(errors_, faults_);
  EXPECT_EQ(stored().size(), 2U);
}

TEST_F(BadMessages, OneFromTheFutureIsDroppedAloneWithoutAcknowledgements) {
  const Producer producer = client().producer({.acks = Acks::none});
  for (int number = 0; number < 100; ++number)
    send(producer, number, number == 50 ? std::optional(ErrorCode::invalid_timestamp) : std::nullopt);
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_EQ(stored().size(), 99U);
  EXPECT_EQ(producer.statistics().batches, 3U);
}

TEST_F(BadMessages, NoneIsStoredTwiceOrDeniedFalselyThroughCrashes) {
  const Producer producer = client().producer({.batch_bytes = 400});
  for (int number = 0; number < 2'000; ++number) {
    send(producer, number, random_.below(40) == 0 ? std::optional(ErrorCode::invalid_timestamp) : std::nullopt);
    if (number % 200 != 199) continue;
    const std::size_t before = offsets_.size();
    ASSERT_TRUE(runs_until([&] { return offsets_.size() > before; }));
    machines_.front().die(false);
    machines_.front().boot();
  }
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_GT(producer.statistics().retries, 0U);
  EXPECT_EQ(stored(), offsets_);
  for (const auto& [number, code] : errors_)
    EXPECT_TRUE(faults_.contains(number) || code == ErrorCode::outcome_unknown) << number;
}

TEST_F(BadMessages, OvertakenNeighboursMayBeSentAgainButAreNotStoredLate) {
  const Producer producer = client().producer({.batch_bytes = 400});
  send(producer, 0);
  run_for(3min);
  send(producer_, 1);  // the partition's time moves on, so it forgets the first producer
  run_for(1s);
  const Pending<Published> neighbour = producer.publish("t", {.key = "k", .value = "2", .headers = {{"copy", "2"}}});
  for (int number = 3; number < 100; ++number)
    send(producer, number, number == 3 ? std::optional(ErrorCode::invalid_record) : std::nullopt);
  EXPECT_TRUE(outcome_of(neighbour).error_or({}).retriable);
  ASSERT_TRUE(outcome_of(producer.flush()));
  EXPECT_EQ(stored(), offsets_);
  EXPECT_TRUE(offsets_.contains(99));
}

TEST_F(BadMessages, FlushReturnsAFailureThatNobodyHasHeardOf) {
  ASSERT_TRUE(producer_.send("t", {.value = "no key"}));
  run_for(1s);
  EXPECT_EQ(outcome_of(producer_.flush()).error_or({}).code, ErrorCode::invalid_record);
  EXPECT_TRUE(outcome_of(producer_.flush())) << "it is reported once";

  EXPECT_FALSE(outcome_of(producer_.publish("t", {.value = "no key"})));
  EXPECT_TRUE(outcome_of(producer_.flush())) << "publish() has reported it";

  ASSERT_TRUE(producer_.send("t", {.key = "k", .partition = 7}));
  const Pending<void> first = producer_.flush(), second = producer_.flush();
  for (const auto& flush : {first, second}) EXPECT_EQ(outcome_of(flush).error_or({}).code, ErrorCode::unknown_topic);
  EXPECT_EQ(outcome_of(producer_.close())->undelivered, 2U);
}

}  // namespace
}  // namespace sluice::client::sim
