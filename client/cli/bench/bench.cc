// `sluice bench`: the table of its kinds, and their common code.
#include "client/cli/bench/bench.h"

#include <fmt/format.h>

#include <random>

#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

constexpr std::int64_t kMostSize = std::int64_t{32} << 20;
constexpr std::int64_t kLeastOfLatency = 16;

using SharedOptions = std::shared_ptr<BenchOptions>;

int check(const Session& session, const BenchOptions& given) {
  if (given.size < 0 || given.size > kMostSize)
    return session.misused(fmt::format("--size is 0 to {}", kMostSize), "for example --size 1024");
  if (!(given.rate >= 0 && given.rate <= 1e8))
    return session.misused("--rate is 0 to 100000000 a second", "for example --rate 10000");
  if (!(given.seconds > 0 && given.seconds <= 86'400))
    return session.misused("--seconds is above 0 and at most a day", "for example --seconds 10");
  if (!(given.warm_up >= 0 && given.warm_up <= 3'600))
    return session.misused("--warm-up is 0 to 3600 seconds", "for example --warm-up 1");
  if (given.partitions < 1 || given.partitions > 10'000)
    return session.misused("--partitions is 1 to 10000", "for example --partitions 4");
  if (given.in_flight < 1 || given.in_flight > 100'000)
    return session.misused("--in-flight is 1 to 100000", "for example --in-flight 64");
  if (given.records < 1) return session.misused("--records is a number from 1 on", "for example --records 1000000");
  return kDone;
}

Flag size_flag(const SharedOptions& given) { return {"--size", "BYTES", "of each message [128]", &given->size}; }
std::vector<Flag> time_flags(const SharedOptions& given, const char* rate) {
  return {{"--rate", "N", rate, &given->rate},
          {"--seconds", "S", "how long it is measured [10]", &given->seconds},
          {"--warm-up", "S", "how long it runs before that [1]", &given->warm_up}};
}
std::vector<Flag> topic_flags(const SharedOptions& given) {
  return {{"--storage", "WHERE", "of its own topic: log or memory [log]", &given->storage, {"log", "memory"}},
          {"--partitions", "N", "of its own topic [1]", &given->partitions}};
}
std::vector<Flag> publish_flags(const SharedOptions& given) {
  return {{"--acks", "WHO", "all, leader or none [all]", &given->acks, {"all", "leader", "none"}},
          {"--compression", "CODEC", "none, lz4 or zstd [none]", &given->compression, {"none", "lz4", "zstd"}}};
}

void add(std::vector<Flag>& to, std::vector<Flag> more) {
  for (Flag& flag : more) to.push_back(std::move(flag));
}

Command kind(Session& session, const SharedOptions& given, const char* name, const char* summary,
             int (*act)(Session&, const BenchOptions&)) {
  Command verb;
  verb.name = name;
  verb.summary = summary;
  verb.run = [given, &session, act] {
    const int wrong = check(session, *given);
    return wrong != kDone ? wrong : act(session, *given);
  };
  return verb;
}

Argument bench_topic(const SharedOptions& given, const char* help) {
  return {"TOPIC", help, &given->target, false, Completes::topics};
}

constexpr const char* kOwnTopic =
    "where to, for good; without one it makes a topic of its own, and deletes it at the end";

Command produce_kind(Session& session) {
  auto given = std::make_shared<BenchOptions>();
  Command verb =
      kind(session, given, "produce", "how fast records are acknowledged, and how long that takes", bench_produce);
  verb.arguments = {bench_topic(given, kOwnTopic)};
  verb.flags = time_flags(given, "records a second; 0 as fast as may be [0]");
  verb.flags.push_back(size_flag(given));
  add(verb.flags, publish_flags(given));
  add(verb.flags, topic_flags(given));
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice bench produce --size 1024", "the most that goes in"},
                   {"sluice bench produce --rate 10000 --json", "latencies at 10,000 a second, for a program"}};
  return verb;
}

Command consume_kind(Session& session) {
  auto given = std::make_shared<BenchOptions>();
  Command verb = kind(session, given, "consume", "how fast a topic is read from its start to its end", bench_consume);
  verb.arguments = {bench_topic(given, "what is read; without one it fills a topic of its own first")};
  verb.flags = {{"--records", "N", "with which it fills its own topic [1000000]", &given->records}, size_flag(given)};
  add(verb.flags, topic_flags(given));
  verb.flags.push_back(
      {"--compression", "CODEC", "none, lz4 or zstd [none]", &given->compression, {"none", "lz4", "zstd"}});
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice bench consume orders", "how fast orders is read"}};
  return verb;
}

Command latency_kind(Session& session) {
  auto given = std::make_shared<BenchOptions>();
  given->rate = 1000;
  Command verb =
      kind(session, given, "latency", "how long it takes from publishing to delivery at a given rate",
           [](Session& at, const BenchOptions& options) {
             if (options.size < kLeastOfLatency)
               return at.misused(fmt::format("--size is at least {}: a message carries its time", kLeastOfLatency),
                                 "for example --size 128");
             if (options.rate <= 0) return at.misused("--rate is above 0", "for example --rate 1000");
             return bench_latency(at, options);
           });
  verb.arguments = {bench_topic(given, kOwnTopic)};
  verb.flags = time_flags(given, "records a second [1000]");
  verb.flags.push_back(size_flag(given));
  add(verb.flags, publish_flags(given));
  add(verb.flags, topic_flags(given));
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {
      {"sluice bench latency --rate 10000 --storage memory --acks none", "fire-and-forget through memory"}};
  return verb;
}

Command request_kind(Session& session) {
  auto given = std::make_shared<BenchOptions>();
  Command verb =
      kind(session, given, "request", "how fast requests are answered, and how long that takes", bench_request);
  verb.arguments = {{"SUBJECT", "who is asked; without one it serves a subject of its own", &given->target, false}};
  verb.flags = time_flags(given, "requests a second; 0 as fast as --in-flight lets [0]");
  verb.flags.push_back(size_flag(given));
  verb.flags.push_back({"--in-flight", "N", "so many may wait for their reply [64]", &given->in_flight});
  verb.flags.push_back(output_flag(given->output));
  verb.examples = {{"sluice bench request --in-flight 1", "one after the other"},
                   {"sluice bench request prices.get --rate 500", "a service that runs already, at 500 a second"}};
  return verb;
}

}  // namespace

std::unique_ptr<BenchTopic> BenchTopic::open(Session& session, Client& client, const BenchOptions& given) {
  const bool own = given.target.empty();
  const std::string name = own ? fmt::format("sluice-bench-{:08x}", std::random_device()()) : given.target;
  Admin admin = client.admin();
  if (!own) {
    auto told = admin.describe_topic(name, session.timeout()).get();
    if (!told) {
      session.complain(fmt::format("cannot use the topic '{}'", name), told.error());
      return nullptr;
    }
  } else {
    TopicSpec spec{.name = name, .partitions = static_cast<std::uint32_t>(given.partitions)};
    if (given.storage == "memory") spec.settings.push_back({"storage", "memory"});
    if (given.size > 500'000) spec.settings.push_back({"max.message.bytes", std::to_string(2 * given.size)});
    if (auto made = admin.create_topic(std::move(spec), session.timeout()).get(); !made) {
      session.complain("cannot make a topic for the bench", made.error());
      return nullptr;
    }
  }
  return std::unique_ptr<BenchTopic>(new BenchTopic(client, name, own, session.timeout()));
}

BenchTopic::~BenchTopic() {
  if (!own_) return;
  if (auto gone = client_.admin().delete_topic(name_, timeout_).get(); !gone)
    say(fmt::format("sluice: the topic '{}' is left behind: {}\n  next:   sluice topic delete {} --yes\n", name_,
                    gone.error().message, name_));
}

std::string bench_value(std::size_t size) {
  std::mt19937_64 random(1);
  std::string value(size, '\0');
  for (char& byte : value) byte = static_cast<char>(random());
  return value;
}

Compression compression_of(const std::string& name) {
  return name == "lz4" ? Compression::lz4 : name == "zstd" ? Compression::zstd : Compression::none;
}
Acks acks_of(const std::string& name) {
  return name == "none" ? Acks::none : name == "leader" ? Acks::leader : Acks::all;
}

Command bench_verbs(Session& session) {
  Command family;
  family.name = "bench";
  family.summary = "measure a broker: produce, consume, latency, request";
  family.details = {
      "With --rate the load is open-loop: each message is due at its time, whatever became of those before it, and its "
      "latency "
      "counts from then, also while the broker or this program stalls. So no stall hides what it delayed. Percentiles "
      "are told to "
      "three digits.",
      "Client and broker on one machine share its cores: such figures compare, and promise nothing."};
  family.commands = {produce_kind(session), consume_kind(session), latency_kind(session), request_kind(session)};
  return family;
}

}  // namespace sluice::cli
