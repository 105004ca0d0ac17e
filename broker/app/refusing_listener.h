// A listener that closes each new connection until a server starts it. Clients of a member that waits for its cluster then
// try another node at once, and the member keeps its port. Owner: NodeThread. Thread safety: the listener's thread.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class RefusingListener final : public Listener {
 public:
  using Accepted = UniqueFunction<void(std::unique_ptr<Stream>)>;

  explicit RefusingListener(std::unique_ptr<Listener> inner) : inner_(std::move(inner)) {
    inner_->start([accepted = accepted_](std::unique_ptr<Stream> stream) {
      if (*accepted) (*accepted)(std::move(stream));
    });
  }

  void start(Accepted accepted) override { *accepted_ = std::move(accepted); }
  void pause(bool paused) override { inner_->pause(paused); }
  const std::string& host() const override { return inner_->host(); }
  int port() const override { return inner_->port(); }

 private:
  /// It is shared, because it may destroy the listener while it runs.
  const std::shared_ptr<Accepted> accepted_ = std::make_shared<Accepted>();
  const std::unique_ptr<Listener> inner_;
};

}  // namespace sluice::broker
