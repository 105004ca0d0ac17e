// Consume, transform, produce: reads one topic, transforms each
// record, and publishes the result to another topic, exactly once.
//
//   consume_transform_produce FROM TO [BROKER] [--once]
//
// The program may be killed at any moment. Every output record has the offset of its input record in a
// header, and goes to the partition with the same number, in order. So the last record of an output partition
// tells where to continue, and no other state is needed. Retries within one run make no duplicates, since
// producers are idempotent. Only one process at a time may run it. With --once it ends when it has caught up.
#include <sluice/sluice.h>

#include <algorithm>
#include <atomic>
#include <cctype>
#include <charconv>
#include <cstring>
#include <iostream>

namespace {

constexpr std::string_view kSource = "source-offset";

std::string transform(std::string_view value) {
  std::string made(value);
  std::ranges::transform(made, made.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return made;
}

/// Returns the input offset at which to continue, from the last record of the output partition.
sluice::Result<std::int64_t> where_to_go_on(sluice::Client& client, const std::string& to, std::int32_t partition,
                                            const sluice::PartitionDescription& described) {
  if (described.error) return *described.error;
  if (described.end_offset == described.start_offset) return std::int64_t{0};
  sluice::SubscribeOptions last;
  last.partitions = {{{to, partition}, sluice::Position::offset(described.end_offset - 1)}};
  auto subscriber = client.subscribe(std::move(last)).get();
  if (!subscriber) return subscriber.error();
  auto batch = subscriber->poll(std::chrono::seconds(10));
  if (!batch) return batch.error();
  for (const sluice::Record& record : *batch) {
    const auto source = record.header(kSource);
    std::int64_t offset = -1;
    if (source && std::from_chars(source->data(), source->data() + source->size(), offset).ec == std::errc())
      return offset + 1;
  }
  return sluice::Error{sluice::ErrorCode::decode_failed, "the last record of '" + to + "' does not tell its source"};
}

int complain(const sluice::Error& error) {
  std::cerr << error << '\n';
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  const bool once = std::strcmp(argv[argc - 1], "--once") == 0;
  if (once) --argc;
  if (argc < 3) return std::cerr << "usage: consume_transform_produce FROM TO [BROKER] [--once]\n", 2;
  const std::string from = argv[1], to = argv[2];

  auto client = (argc > 3 ? sluice::Client::connect({.brokers = {argv[3]}}) : sluice::Client::connect()).get();
  if (!client) return complain(client.error());
  auto input = client->admin().describe_topic(from).get();
  if (!input) return complain(input.error());
  const auto partitions = static_cast<std::uint32_t>(input->partitions.size());
  auto made = client->admin().create_topic({.name = to, .partitions = partitions}).get();
  if (!made && made.error().code != sluice::ErrorCode::topic_exists) return complain(made.error());
  auto output = client->admin().describe_topic(to).get();
  if (!output) return complain(output.error());

  sluice::SubscribeOptions options;
  std::int64_t left = 0;
  for (std::size_t i = 0; i < std::min(input->partitions.size(), output->partitions.size()); ++i) {
    const auto partition = static_cast<std::int32_t>(i);
    for (const auto& unknown : {input->partitions[i].error, output->partitions[i].error})
      if (unknown) return complain(*unknown);
    auto next = where_to_go_on(*client, to, partition, output->partitions[i]);
    if (!next) return complain(next.error());
    const std::int64_t at = std::max(*next, input->partitions[i].start_offset);
    options.partitions.push_back({{from, partition}, sluice::Position::offset(at)});
    left += input->partitions[i].end_offset - at;
  }
  auto subscriber = client->subscribe(std::move(options)).get();
  if (!subscriber) return complain(subscriber.error());

  std::atomic<bool> failed{false};
  sluice::ProducerOptions reporting;
  reporting.on_delivery = [&failed](const sluice::DeliveryReport& report) {
    if (report.error && !failed.exchange(true)) std::cerr << *report.error << '\n';
  };
  sluice::Producer producer = client->producer(std::move(reporting));
  std::int64_t done = 0;
  while (!failed && (!once || done < left)) {  // after a failure, start the program again
    auto batch = subscriber->poll(std::chrono::seconds(1));
    if (!batch) return complain(batch.error());
    for (const sluice::Record& record : *batch) {
      const std::string value = transform(record.value.value_or("")), source = std::to_string(record.offset);
      std::vector<sluice::Header> headers = {{kSource, source}};
      if (auto trace = record.traceparent()) headers.push_back({sluice::kTraceparent, *trace});
      auto sent =
          producer.send(to, {.key = record.key, .value = value, .headers = headers, .partition = record.partition});
      if (!sent) return complain(sent.error());
      ++done;
    }
  }
  if (auto out = producer.flush().get(); !out) return complain(out.error());
  std::cout << done << " transformed\n";
  return failed ? 1 : 0;
}
