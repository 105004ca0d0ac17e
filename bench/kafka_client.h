// The parts that the load generators share: a blocking connection, frames from it, and requests that
// are built by hand once and sent many times. The code is minimal, so that a generator on one core
// keeps up with a broker on another. It ends the process with a message if the server does not answer.
// Thread safety: one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/bytes.h"

struct ssl_st;

namespace sluice::bench {

/// `--name value` pairs. Ends the process and prints `usage` if a name is unknown or has no value.
class Arguments {
 public:
  Arguments(int argc, char** argv, std::string_view usage, std::vector<std::string_view> names);
  std::string text(std::string_view name, std::string_view otherwise) const;
  std::uint64_t number(std::string_view name, std::uint64_t otherwise) const;

 private:
  [[noreturn]] void complain(std::string_view what) const;
  std::string program_, usage_;
  std::vector<std::pair<std::string, std::string>> given_;
};

class Connection {
 public:
  /// Connects to `--port` on loopback. With `--tls 1` it uses TLS, and accepts any certificate.
  /// `--login FILE` names a file with a message of SASL's PLAIN, with which it logs in.
  explicit Connection(const Arguments& given);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void send(ByteSpan bytes);
  /// Receives at least one byte, and at most as many as `into` has.
  std::size_t receive(MutableByteSpan into);
  /// Whether data can be received at once, or within `wait`. It sleeps meanwhile, because a server
  /// on another core may have some of its work on this one (the kernel's end of a synced write).
  bool readable(std::chrono::nanoseconds wait = std::chrono::nanoseconds(0)) const;

 private:
  void begin_tls();
  void log_in(const std::string& path);

  int fd_;
  ssl_st* tls_ = nullptr;
};

/// Cuts frames out of the bytes that a connection receives.
class Frames {
 public:
  explicit Frames(Connection& connection, std::size_t capacity);
  /// Returns the next frame without its length field. It is valid until the next call.
  ByteSpan next();
  /// Whether next() would return without waiting, at once or within `wait`.
  bool ready(std::chrono::nanoseconds wait = std::chrono::nanoseconds(0)) const;

 private:
  bool whole() const;
  std::size_t size() const;
  Connection& connection_;
  std::vector<std::byte> bytes_;
  std::size_t begin_ = 0, end_ = 0;
};

void put_string(ByteWriter& out, std::string_view text);
/// Begins a request with a classic header; the correlation id is at kCorrelationAt.
ByteWriter begin_request(std::int16_t api, std::int16_t version);
/// Fills in the length field.
std::vector<std::byte> end_request(ByteWriter request);
inline constexpr std::size_t kCorrelationAt = 8;

}  // namespace sluice::bench
