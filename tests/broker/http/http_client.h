// A client for the tests of HTTP servers.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocol/transport/net/stream.h"

namespace sluice::broker {

/// A client that keeps everything it receives.
class HttpClient {
 public:
  explicit HttpClient(std::unique_ptr<Stream> stream) : stream_(std::move(stream)) { read(); }
  void send(std::string text) {
    unsent_ += text;
    if (writing_ || unsent_.empty()) return;
    writing_ = true;
    stream_->write({SharedBytes::copy_of(as_bytes(std::exchange(unsent_, {})))}, [this](Result<void>) {
      writing_ = false;
      send("");
    });
  }
  void stop_reading() { may_read_ = false; }
  void close() { stream_->close(); }
  const std::string& got() const { return got_; }
  std::string take() { return std::exchange(got_, {}); }
  bool ended() const { return ended_; }

 private:
  void read() {
    if (!may_read_) return;
    stream_->read_some(buffer_, [this](Result<std::size_t> size) {
      ended_ = !size || *size == 0;
      if (ended_) return;
      got_ += as_text(ByteSpan(buffer_).first(*size));
      read();
    });
  }
  std::unique_ptr<Stream> stream_;
  std::vector<std::byte> buffer_ = std::vector<std::byte>(4096);
  std::string got_, unsent_;
  bool may_read_ = true, writing_ = false, ended_ = false;
};

}  // namespace sluice::broker
