// Puts load on the messaging system that messaging.h was linked with: fire and forget,
// requests, durable publishing. Every subscriber counts its messages and verifies their
// sequence and checksum. A missing, duplicate or damaged message ends the run with status 1.
//
// `--mode full`: one publisher at full speed, with at most --window messages that some subscriber does not have yet.
//
// `--mode paced`: --rate messages a second, on a schedule. Latency is measured from the scheduled time (with
// --stamp sent: from sending) to the subscriber, so that delays of a slow system count (no coordinated
// omission). With --rate 0 the clients are connected and silent. With --durable 1 the topic is durable.
//
// `--mode requests`: a caller and a responder, with --in-flight requests.
//
// `--mode durable`: --publishers, each of which waits for the acknowledgement of its message
// before it sends the next one. They share --connections; by default each has its own.
//
// The program prints one line of JSON. CPU is that of all threads,
// by the processes' clocks (which /proc/PID/stat shows in ticks).
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <time.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>
#include <vector>

#include "bench/check_message.h"
#include "bench/kafka_client.h"
#include "bench/messaging.h"

namespace {

using namespace sluice::bench;
using SteadyClock = std::chrono::steady_clock;
constexpr std::int64_t kBurstNs = 50'000;  ///< a paced publisher wakes at most this often
constexpr std::uint64_t kStep = 512;       ///< subscribers report progress in steps of this many messages

std::int64_t now_ns() { return SteadyClock::now().time_since_epoch().count(); }
void sleep_until(std::int64_t ns) {
  const timespec when{ns / 1'000'000'000, ns % 1'000'000'000};
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &when, nullptr);
}

struct Load {
  std::size_t size, publishers, connections, subscribers, in_flight;
  std::uint64_t window, rate, warm;
  double seconds;
  bool durable, stamp_sent;
  pid_t server;
};

/// CPU seconds of the server and of this process, since begin().
class Cpu {
 public:
  explicit Cpu(pid_t server) {
    if (clock_getcpuclockid(server, &server_) != 0) void_run("the server's process is not there");
    begin_server_ = read(server_), begin_own_ = read(CLOCK_PROCESS_CPUTIME_ID);
  }
  double server() const { return read(server_) - begin_server_; }
  double own() const { return read(CLOCK_PROCESS_CPUTIME_ID) - begin_own_; }

 private:
  static double read(clockid_t clock) {
    timespec now{};
    if (clock_gettime(clock, &now) != 0) void_run("the server's process is gone");
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
  }
  clockid_t server_{};
  double begin_server_ = 0, begin_own_ = 0;
};

/// The messages that one subscriber received.
class Received {
 public:
  Received(const Load& load, std::atomic<std::uint64_t>& progress)
      : load_(load), progress_(progress), next_(load.publishers, 0) {
    if (load.rate != 0) latencies_.reserve(static_cast<std::size_t>(static_cast<double>(load.rate) * load.seconds) + 1);
  }
  void take(std::string_view message) {
    const auto seal = open_message(message, load_.size);
    if (!seal || seal->publisher >= next_.size()) void_run("a message came damaged");
    std::uint64_t& next = next_[seal->publisher];
    if (seal->sequence != next)
      void_run(fmt::format("message {} of publisher {} came instead of {}", seal->sequence, seal->publisher, next));
    ++next;
    const std::uint64_t count = count_.load(std::memory_order_relaxed) + 1;
    if (load_.rate != 0 && count > load_.warm)
      latencies_.push_back(static_cast<std::uint32_t>(
          std::clamp<std::int64_t>(now_ns() - seal->stamp_ns, 0, std::numeric_limits<std::uint32_t>::max())));
    count_.store(count, std::memory_order_release);
    if (count % kStep == 0) {
      progress_.fetch_add(1, std::memory_order_release);
      progress_.notify_all();
    }
  }
  std::uint64_t count() const { return count_.load(std::memory_order_acquire); }
  const std::vector<std::uint32_t>& latencies() const { return latencies_; }

 private:
  const Load& load_;
  std::atomic<std::uint64_t>& progress_;
  std::vector<std::uint64_t> next_;  ///< the next sequence of each publisher
  std::vector<std::uint32_t> latencies_;
  alignas(64) std::atomic<std::uint64_t> count_{0};
};

struct Figures {
  std::uint64_t messages = 0;
  double seconds = 0, server_cpu = 0, own_cpu = 0;
  std::vector<std::uint32_t> latencies;

  void print() {
    std::ranges::sort(latencies);
    const auto at = [&](double q) {
      return latencies.empty()
                 ? 0.0
                 : latencies[static_cast<std::size_t>(q * static_cast<double>(latencies.size() - 1))] / 1e3;
    };
    const double each = messages == 0 ? 0 : 1e6 / static_cast<double>(messages);
    fmt::print(
        "{{\"messages\": {}, \"seconds\": {:.4f}, \"per_second\": {:.1f}, \"p50_us\": {:.1f}, \"p99_us\": {:.1f}, "
        "\"max_us\": {:.1f}, \"server_cpu_s\": {:.6f}, \"client_cpu_s\": {:.6f}, \"server_cpu_us\": {:.4f}, "
        "\"client_cpu_us\": {:.4f}}}\n",
        messages, seconds, static_cast<double>(messages) / seconds, at(0.5), at(0.99), at(1), server_cpu, own_cpu,
        server_cpu * each, own_cpu * each);
    std::fflush(stdout);
  }
};

class Streams {
 public:
  Streams(Messaging& messaging, const Load& load) : messaging_(messaging), load_(load) {
    for (std::size_t i = 0; i < load.subscribers; ++i) {
      auto& received = received_.emplace_back(std::make_unique<Received>(load_, progress_));
      messaging.subscribe([to = received.get()](std::string_view message) { to->take(message); });
    }
  }

  Figures full() {
    const auto publisher = messaging_.publisher(Messaging::Publish::forget);
    std::string message(load_.size, 'm');
    std::uint64_t sequence = 0;
    const auto send = [&] {
      if (sequence % 64 == 0) await_room(sequence);
      seal_message(message, {0, sequence++, 0});
      publisher->publish(message);
    };
    while (sequence < load_.warm) send();
    await_all(sequence);
    const Cpu cpu(load_.server);
    const std::int64_t begin = now_ns(), end = begin + static_cast<std::int64_t>(load_.seconds * 1e9);
    while (sequence % 64 != 0 || now_ns() < end) send();
    await_all(sequence);
    return outcome(sequence - load_.warm, begin, cpu);
  }

  Figures paced() {
    const auto publisher =
        messaging_.publisher(load_.durable ? Messaging::Publish::durable_unwaited : Messaging::Publish::forget);
    std::string message(load_.size, 'm');
    std::uint64_t sequence = 0;
    for (; sequence < load_.warm; ++sequence) {
      if (sequence % 64 == 0) await_room(sequence);
      seal_message(message, {0, sequence, now_ns()});
      publisher->publish(message);
    }
    await_all(sequence);
    sleep_until(now_ns() + 200'000'000);
    const Cpu cpu(load_.server);
    const std::int64_t begin = now_ns(), end = begin + static_cast<std::int64_t>(load_.seconds * 1e9);
    if (load_.rate == 0) {
      sleep_until(end);
      return outcome(0, begin, cpu);
    }
    const double interval = 1e9 / static_cast<double>(load_.rate);
    std::int64_t woke = begin, free_at = begin;
    while (true) {
      const std::int64_t due = begin + static_cast<std::int64_t>(static_cast<double>(sequence - load_.warm) * interval);
      if (due >= end) break;
      if (due > woke) {
        sleep_until(std::max(due, woke + kBurstNs));
        woke = now_ns();
      }
      await_room(sequence);
      // With --stamp sent, latency does not include this thread's late wake-up, but all delays that publishing caused.
      const std::int64_t stamp = !load_.stamp_sent || due < free_at ? due : now_ns();
      seal_message(message, {0, sequence++, stamp});
      publisher->publish(message);
      if (load_.stamp_sent) free_at = now_ns();
    }
    await_all(sequence);
    return outcome(sequence - load_.warm, begin, cpu);
  }

  Figures durable() {
    std::vector<std::unique_ptr<Publisher>> publishers;
    for (std::size_t i = 0; i < load_.connections; ++i)
      publishers.push_back(messaging_.publisher(Messaging::Publish::durable));
    std::atomic<std::uint64_t> sent{0};
    std::atomic<std::int64_t> end{0};
    std::vector<std::thread> threads;
    for (std::size_t i = 0; i < load_.publishers; ++i)
      threads.emplace_back([&, i] {
        std::string message(load_.size, 'd');
        for (std::uint64_t sequence = 0; sequence == 0 || end == 0 || now_ns() < end; ++sequence) {
          seal_message(message, {static_cast<std::uint32_t>(i), sequence, 0});
          publishers[i % publishers.size()]->publish(message);
          ++sent;
        }
      });
    while (sent < load_.warm) sleep_until(now_ns() + 1'000'000);
    const Cpu cpu(load_.server);
    const std::uint64_t before = sent;
    const std::int64_t begin = now_ns();
    end = begin + static_cast<std::int64_t>(load_.seconds * 1e9);
    for (std::thread& thread : threads) thread.join();
    Figures figures = outcome(sent - before, begin, cpu);
    await_all(sent);
    return figures;
  }

 private:
  std::uint64_t least() const {
    std::uint64_t least = ~std::uint64_t{0};
    for (const auto& one : received_) least = std::min(least, one->count());
    return least;
  }
  void await_room(std::uint64_t sequence) {
    while (true) {
      const std::uint64_t seen = progress_.load(std::memory_order_acquire);
      if (sequence < least() + load_.window) return;
      progress_.wait(seen, std::memory_order_acquire);
    }
  }
  void await_all(std::uint64_t sent) {
    const std::int64_t give_up = now_ns() + 20'000'000'000;
    while (least() < sent) {
      if (now_ns() > give_up) void_run(fmt::format("{} of {} messages came", least(), sent));
      sleep_until(now_ns() + 100'000);
    }
  }
  Figures outcome(std::uint64_t messages, std::int64_t begin, const Cpu& cpu) {
    Figures figures{.messages = messages,
                    .seconds = static_cast<double>(now_ns() - begin) * 1e-9,
                    .server_cpu = cpu.server(),
                    .own_cpu = cpu.own(),
                    .latencies = {}};
    for (const auto& one : received_)
      figures.latencies.insert(figures.latencies.end(), one->latencies().begin(), one->latencies().end());
    return figures;
  }

  Messaging& messaging_;
  const Load& load_;
  std::atomic<std::uint64_t> progress_{0};
  std::vector<std::unique_ptr<Received>> received_;
};

std::uint32_t elapsed_ns(std::int64_t since) {
  return static_cast<std::uint32_t>(
      std::min<std::int64_t>(now_ns() - since, std::numeric_limits<std::uint32_t>::max()));
}

/// Sends one request at a time, with the blocking call.
Figures ask_one(Caller& caller, const Load& load) {
  std::string body(load.size, 'r');
  std::uint64_t sequence = 0;
  Figures figures;
  figures.latencies.reserve(1U << 20);
  const auto ask = [&] {
    const std::int64_t begin = now_ns();
    seal_message(body, {0, sequence++, begin});
    if (caller.ask(body) != body) void_run("a reply is not what was asked");
    figures.latencies.push_back(elapsed_ns(begin));
  };
  while (sequence < load.warm) ask();
  figures.latencies.clear();
  const Cpu cpu(load.server);
  const std::int64_t begin = now_ns(), end = begin + static_cast<std::int64_t>(load.seconds * 1e9);
  while (now_ns() < end) ask();
  figures.messages = figures.latencies.size();
  figures.seconds = static_cast<double>(now_ns() - begin) * 1e-9;
  figures.server_cpu = cpu.server(), figures.own_cpu = cpu.own();
  return figures;
}

/// Keeps many requests in flight: each reply sends the next request of its slot.
Figures ask_many(Caller& caller, const Load& load) {
  std::vector<std::string> bodies(load.in_flight, std::string(load.size, 'r'));
  std::vector<std::int64_t> sent(load.in_flight);
  std::vector<std::uint64_t> sequences(load.in_flight);
  std::atomic<std::uint64_t> replies{0};
  std::atomic<std::size_t> over{0};
  std::atomic<bool> measuring{false}, stop{false};
  Figures figures;
  figures.latencies.reserve(1U << 22);
  const auto send = [&](std::uint32_t slot) {
    sent[slot] = now_ns();
    seal_message(bodies[slot], {slot, sequences[slot]++, sent[slot]});
    caller.send(slot, bodies[slot]);
  };
  caller.on_reply([&](std::uint32_t slot, std::string_view reply) {
    if (slot >= bodies.size() || reply != bodies[slot]) void_run("a reply is not what was asked");
    if (measuring.load(std::memory_order_relaxed)) figures.latencies.push_back(elapsed_ns(sent[slot]));
    replies.fetch_add(1, std::memory_order_relaxed);
    if (stop.load(std::memory_order_relaxed))
      ++over;
    else
      send(slot);
  });
  for (std::uint32_t slot = 0; slot < load.in_flight; ++slot) send(slot);
  while (replies < load.warm) sleep_until(now_ns() + 1'000'000);
  const Cpu cpu(load.server);
  const std::int64_t begin = now_ns();
  const std::uint64_t before = replies;
  measuring = true;
  sleep_until(begin + static_cast<std::int64_t>(load.seconds * 1e9));
  measuring = false;
  figures.messages = replies - before;
  figures.seconds = static_cast<double>(now_ns() - begin) * 1e-9;
  figures.server_cpu = cpu.server(), figures.own_cpu = cpu.own();
  stop = true;
  const std::int64_t give_up = now_ns() + 20'000'000'000;
  while (over < load.in_flight) {
    if (now_ns() > give_up) void_run(fmt::format("{} of {} last replies came", over.load(), load.in_flight));
    sleep_until(now_ns() + 100'000);
  }
  return figures;
}

}  // namespace

int main(int argc, char** argv) {
  const Arguments given(
      argc, argv,
      "--port P --server PID --mode full|paced|requests|durable [--topic T] [--size BYTES] "
      "[--subscribers N] [--publishers N] [--connections N] [--window N] [--rate N] [--stamp sent] [--durable 1] "
      "[--in-flight N] [--seconds-tenths N] [--warm N]",
      {"port", "server", "mode", "topic", "size", "subscribers", "publishers", "connections", "window", "rate", "stamp",
       "durable", "in-flight", "seconds-tenths", "warm"});
  const Load load{.size = std::max<std::uint64_t>(given.number("size", 128), kLeastMessage),
                  .publishers = given.number("publishers", 1),
                  .connections = std::max<std::uint64_t>(given.number("connections", given.number("publishers", 1)), 1),
                  .subscribers = given.number("subscribers", 1),
                  .in_flight = given.number("in-flight", 1),
                  .window = std::max<std::uint64_t>(given.number("window", 16'384), 8 * kStep),
                  .rate = given.number("rate", 0),
                  .warm = given.number("warm", 1),
                  .seconds = static_cast<double>(given.number("seconds-tenths", 20)) / 10,
                  .durable = given.number("durable", 0) != 0,
                  .stamp_sent = given.text("stamp", "") == "sent",
                  .server = static_cast<pid_t>(given.number("server", 0))};
  prctl(PR_SET_TIMERSLACK, 1000);
  const std::string mode = given.text("mode", "full");
  const auto messaging = open_messaging({given.number("port", 0), given.text("topic", "bench")});
  Figures figures;
  if (mode == "requests") {
    messaging->serve();
    const auto caller = messaging->caller();
    figures = load.in_flight == 1 ? ask_one(*caller, load) : ask_many(*caller, load);
    figures.print();
  } else {
    messaging->make_topic(load.durable || mode == "durable");
    Streams streams(*messaging, load);
    figures = mode == "paced" ? streams.paced() : mode == "durable" ? streams.durable() : streams.full();
    figures.print();
  }
  std::_Exit(0);  // all messages were delivered; the connections end with the process
}
