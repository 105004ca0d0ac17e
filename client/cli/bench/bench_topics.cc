// `sluice bench produce`, `consume` and `latency`.
#include <fmt/format.h>

#include <atomic>
#include <cstring>
#include <map>
#include <thread>

#include "client/cli/bench/bench.h"

namespace sluice::cli {
namespace {

/// The outcomes of a running producer. The library's thread writes
/// them, and the load reads them when the producer has ended.
struct Told {
  explicit Told(LoadTime warm_up) : latencies(warm_up) {}
  Latencies latencies;
  std::atomic<std::uint64_t> failed{0};
  std::optional<Error> first;  ///< set before `failed`
};

ProducerOptions options_of(const Session& session, const BenchOptions& given) {
  ProducerOptions options;
  options.acks = acks_of(given.acks);
  options.compression = compression_of(given.compression);
  options.delivery_timeout = session.timeout();
  options.create_topics = false;
  return options;
}

std::string what_of(const BenchTopic& topic, const BenchOptions& given) {
  const std::string own = topic.own()
                              ? fmt::format(" (its own, {}, {})", given.storage == "memory" ? "in memory" : "on disk",
                                            count_of(static_cast<std::uint64_t>(given.partitions), "partition"))
                              : "";
  return fmt::format("topic {}{}, {}", topic.name(), own, size_text(static_cast<std::uint64_t>(given.size)));
}

/// Publishes the load. If it cannot, it reports the reason and returns false.
bool publish(const Session& session, Client& client, const BenchTopic& topic, const BenchOptions& given, Load& load,
             Told& told) {
  ProducerOptions options = options_of(session, given);
  options.on_delivery = [&](const DeliveryReport& report) {
    const LoadTime now = load.now();
    for (const std::uint64_t due : report.tags) told.latencies.record(due, now);
    if (!report.error) return;
    if (!told.first) told.first = *report.error;
    told.failed += report.count;
  };
  Producer producer = client.producer(std::move(options));
  const std::string value = bench_value(static_cast<std::size_t>(given.size));
  Result<void> sent;
  load.run(
      [&](LoadTime due) {
        sent = producer.send(topic.name(), {.value = value}, due);
        return sent.ok() && told.failed == 0;
      },
      value.size());
  const auto left = producer.close(session.timeout() + std::chrono::seconds(1)).get();
  if (sent && left) return true;
  session.complain("cannot go on publishing", sent ? left.error() : sent.error());
  return false;
}

}  // namespace

int bench_produce(Session& session, const BenchOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const auto topic = BenchTopic::open(session, *client, given);
  if (!topic) return kFailed;
  const Interrupt interrupt;
  Progress progress(session.terminal.err, "sent");
  Load load(Schedule(given.rate), given.warm_up, given.seconds, interrupt, progress);
  Told told(load.warm_up());
  if (!publish(session, *client, *topic, given, load, told)) return kFailed;
  progress.clear();
  if (told.first) session.complain("some records were not acknowledged", *told.first);
  return print_report(session, given,
                      {.kind = "produce",
                       .what = fmt::format("{}, acks {}", what_of(*topic, given), given.acks),
                       .latency_is = given.acks == "none" ? "from when it was due until it was handed to the connection"
                                                          : "from when it was due to its acknowledgement",
                       .failure = "not acknowledged",
                       .failed = told.failed,
                       .counted = told.latencies.count(),
                       .seconds = told.latencies.seconds(),
                       .latencies = &told.latencies,
                       .lateness = &load.lateness(),
                       .interrupted = interrupt.raised(),
                       .remarks = {}});
}

namespace {

/// Returns the end offsets, and in `records` the number of records
/// to read. If it cannot, it reports the reason and returns nothing.
std::optional<std::map<std::int32_t, std::int64_t>> ends_of(const Session& session, Client& client,
                                                            const std::string& topic, std::uint64_t& records) {
  auto told = client.admin().describe_topic(topic, session.timeout()).get();
  if (!told) {
    session.complain(fmt::format("cannot read '{}'", topic), told.error());
    return std::nullopt;
  }
  std::map<std::int32_t, std::int64_t> ends;
  for (std::size_t at = 0; at < told->partitions.size(); ++at) {
    const PartitionDescription& partition = told->partitions[at];
    if (partition.error) {
      session.complain(fmt::format("cannot read '{}'", topic), *partition.error);
      return std::nullopt;
    }
    if (partition.end_offset <= partition.start_offset) continue;
    ends[static_cast<std::int32_t>(at)] = partition.end_offset;
    records += static_cast<std::uint64_t>(partition.end_offset - partition.start_offset);
  }
  return ends;
}

bool fill(const Session& session, Client& client, const BenchTopic& topic, const BenchOptions& given,
          Progress& progress, const Interrupt& interrupt) {
  ProducerOptions options = options_of(session, given);
  std::atomic<bool> failed{false};
  options.on_delivery = [&](const DeliveryReport& report) {
    if (report.error) failed = true;
  };
  Producer producer = client.producer(std::move(options));
  const std::string value = bench_value(static_cast<std::size_t>(given.size));
  for (std::int64_t nth = 0; nth < given.records && !failed && !interrupt.raised(); ++nth) {
    if (auto sent = producer.send(topic.name(), {.value = value}); !sent) failed = true;
    if (nth % 256 == 0) progress.update(static_cast<std::uint64_t>(nth), static_cast<std::uint64_t>(nth * given.size));
  }
  const auto left = producer.close(session.timeout()).get();
  if (!failed && left && left->undelivered == 0) return true;
  session.complain("the topic could not be filled",
                   "see the broker's log, or fill a topic with `sluice produce` and name it");
  return false;
}

}  // namespace

int bench_consume(Session& session, const BenchOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const auto topic = BenchTopic::open(session, *client, given);
  if (!topic) return kFailed;
  const Interrupt interrupt;
  Progress filling(session.terminal.err && topic->own(), "written to be read");
  if (topic->own() && !fill(session, *client, *topic, given, filling, interrupt)) return kFailed;
  filling.clear();
  std::uint64_t expected = 0;
  auto ends = ends_of(session, *client, topic->name(), expected);
  if (!ends) return kFailed;
  if (expected == 0)
    return session.complain(fmt::format("'{}' is empty", topic->name()),
                            "`sluice bench consume` without a topic fills one of its own");
  SubscribeOptions options;
  for (const auto& [partition, end] : *ends)
    options.partitions.push_back({{topic->name(), partition}, Position::start()});
  Progress progress(session.terminal.err, "read");
  const auto start = BenchClock::now();
  auto subscriber = client->subscribe(std::move(options), session.timeout()).get();
  if (!subscriber) return session.complain(fmt::format("cannot read '{}'", topic->name()), subscriber.error());
  std::uint64_t records = 0, bytes = 0;
  auto heard = start;
  while (!ends->empty() && !interrupt.raised()) {
    auto batch = subscriber->poll(std::chrono::milliseconds(100));
    if (!batch) return session.complain(fmt::format("cannot go on reading '{}'", topic->name()), batch.error());
    if (batch->empty() && BenchClock::now() - heard > session.timeout())
      return session.complain(fmt::format("nothing more came of '{}'", topic->name()), "see the broker's log");
    if (batch->empty()) continue;
    heard = BenchClock::now();
    for (const Record& record : *batch)
      bytes += (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
    records += batch->size();
    const Record& last = batch->records().back();
    if (const auto end = ends->find(last.partition); end != ends->end() && last.offset + 1 >= end->second)
      ends->erase(end);
    progress.update(records, bytes);
  }
  const double seconds = std::chrono::duration<double>(BenchClock::now() - start).count();
  progress.clear();
  BenchOptions measured = given;
  measured.rate = 0;
  measured.size = records == 0 ? 0 : static_cast<std::int64_t>(bytes / records);
  return print_report(session, measured,
                      {.kind = "consume",
                       .what = fmt::format("{} from its start, CRCs checked", what_of(*topic, measured)),
                       .latency_is = {},
                       .failure = {},
                       .counted = records,
                       .seconds = seconds,
                       .interrupted = interrupt.raised(),
                       .remarks = {}});
}

namespace {

/// Each message has the number of its run, and the time when it was due.
struct Stamp {
  std::uint64_t run = 0;
  LoadTime due = 0;
};

/// Runs on the subscriber's thread.
struct Arrivals {
  Arrivals(std::uint64_t of, const Load& measured) : run(of), load(measured), latencies(measured.warm_up()) {}
  void take(const Batch& batch) {
    const LoadTime now = load.now();
    for (const Record& record : batch) {
      Stamp stamp;
      if (!record.value || record.value->size() < sizeof stamp) continue;
      std::memcpy(&stamp, record.value->data(), sizeof stamp);
      if (stamp.run != run) continue;  // others may use the topic too
      latencies.record(stamp.due, now);
      ++count;
    }
  }
  const std::uint64_t run;
  const Load& load;
  Latencies latencies;
  std::atomic<std::uint64_t> count{0};
};

}  // namespace

int bench_latency(Session& session, const BenchOptions& given) {
  auto publisher = session.connect();
  if (!publisher) return kFailed;
  auto reader = session.connect();  // its own connection and thread, as for a real reader
  if (!reader) return kFailed;
  const auto topic = BenchTopic::open(session, *publisher, given);
  if (!topic) return kFailed;
  const Interrupt interrupt;
  Progress progress(session.terminal.err, "sent");
  Stamp stamp{.run = static_cast<std::uint64_t>(BenchClock::now().time_since_epoch().count())};
  std::optional<Load> load;
  load.emplace(Schedule(given.rate), given.warm_up, given.seconds, interrupt, progress);
  Arrivals arrivals(stamp.run, *load);
  SubscribeOptions options;
  options.topics = {topic->name()};
  options.on_batch = [&arrivals](const Batch& batch) { arrivals.take(batch); };
  auto subscriber = reader->subscribe(std::move(options), session.timeout()).get();
  if (!subscriber) return session.complain(fmt::format("cannot read '{}'", topic->name()), subscriber.error());
  std::atomic<std::uint64_t> failed{0};
  ProducerOptions publishing = options_of(session, given);
  publishing.on_delivery = [&failed](const DeliveryReport& report) {
    if (report.error) failed += report.count;
  };
  Producer producer = publisher->producer(std::move(publishing));
  std::string value = bench_value(static_cast<std::size_t>(given.size));
  Result<void> sent;
  load->run(
      [&](LoadTime due) {
        stamp.due = due;
        std::memcpy(value.data(), &stamp, sizeof stamp);
        sent = producer.send(topic->name(), {.value = value});
        return sent.ok() && failed == 0;
      },
      value.size());
  (void)producer.close(session.timeout() + std::chrono::seconds(1)).get();
  // Messages in transit still arrive, but lost ones do not. So stop after a silence.
  auto heard = BenchClock::now();
  for (std::uint64_t before = 0;
       arrivals.count + failed < load->sent() && BenchClock::now() - heard < session.timeout();) {
    if (before != arrivals.count) heard = BenchClock::now();
    before = arrivals.count;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  (void)subscriber->close().get();
  reader->close();
  progress.clear();
  if (!sent) return session.complain("cannot go on publishing", sent.error());
  return print_report(session, given,
                      {.kind = "latency",
                       .what = fmt::format("{}, acks {}", what_of(*topic, given), given.acks),
                       .latency_is = "from when it was due to be published to its delivery",
                       .failure = "that did not arrive",
                       .failed = load->sent() - std::min<std::uint64_t>(arrivals.count, load->sent()),
                       .counted = arrivals.latencies.count(),
                       .seconds = arrivals.latencies.seconds(),
                       .latencies = &arrivals.latencies,
                       .lateness = &load->lateness(),
                       .interrupted = interrupt.raised(),
                       .remarks = {}});
}

}  // namespace sluice::cli
