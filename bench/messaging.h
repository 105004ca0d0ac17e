// The interface between the load program for messages (messaging_load.cc) and a messaging
// system. With it one program puts the same load on Sluice and on its peers. messaging_sluice.cc
// uses libsluice, and messaging_nats.cc uses nats.c. The program is linked with one of them.
//
// Every publisher, subscriber, caller and responder has its own connection. Any failure ends the process.
// Thread safety: one thread uses a caller. Any number may use a publisher that waits for
// each message. Callbacks come on the library's threads, one at a time for each subscriber.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace sluice::bench {

[[noreturn]] inline void void_run(std::string_view why) {
  fmt::print(stderr, "the run is void: {}\n", why);
  std::_Exit(1);
}

class Publisher {
 public:
  virtual ~Publisher() = default;
  /// Fire and forget. On a durable topic it returns when the message is stored.
  virtual void publish(std::string_view message) = 0;
};

class Caller {
 public:
  virtual ~Caller() = default;
  /// Blocks until the reply arrives.
  virtual std::string ask(std::string_view body) = 0;
  /// Sets the function that gets the replies to send(), with the request's slot.
  virtual void on_reply(std::function<void(std::uint32_t slot, std::string_view reply)> call) = 0;
  virtual void send(std::uint32_t slot, std::string_view body) = 0;
};

class Messaging {
 public:
  using OnMessage = std::function<void(std::string_view)>;
  virtual ~Messaging() = default;
  /// Makes the topic: a durable one, or one that ends with the process.
  virtual void make_topic(bool durable) = 0;
  /// Subscribes to everything that is published from here on.
  virtual void subscribe(OnMessage on_message) = 0;
  enum class Publish : std::uint8_t { forget, durable, durable_unwaited };
  /// durable_unwaited: durable, but publish() does not wait. An error ends the process later.
  virtual std::unique_ptr<Publisher> publisher(Publish how) = 0;
  /// Answers every request with its body.
  virtual void serve() = 0;
  virtual std::unique_ptr<Caller> caller() = 0;
};

struct Target {
  std::uint64_t port = 0;
  std::string topic;
};
std::unique_ptr<Messaging> open_messaging(const Target& target);

}  // namespace sluice::bench
