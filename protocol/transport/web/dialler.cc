#include "protocol/transport/web/dialler.h"

#include <fmt/format.h>

namespace sluice::web {

Dialler::Dialler(Network& network, const DialOptions& options, Origin origin, Network::Connected done)
    : network_(network),
      options_(options),
      origin_(std::move(origin)),
      done_(std::move(done)),
      start_(network.clock(), [this] { look_up(); }),
      deadline_(network.clock(), [this] {
        try_next({Errc::timed_out,
                  fmt::format("{} did not accept a connection at port {} in time", origin_.host, origin_.port)});
      }) {
  start_.set({});
}

void Dialler::look_up() {
  if (IpAddress::parse(origin_.host)) return on_addresses({origin_.host});
  network_.resolver().resolve({origin_.host}, attempt_.guard([this](broker::HostResolver::Found found) {
    on_addresses(std::move(found[origin_.host]));
  }));
}

void Dialler::on_addresses(std::vector<std::string> addresses) {
  for (std::string& text : addresses) {
    const auto address = IpAddress::parse(text);
    if (!address) continue;
    if (options_.check)
      if (const auto allowed = options_.check(origin_, *address); !allowed) return finish(fail(allowed.error()));
    addresses_.push_back(std::move(text));
  }
  try_next({Errc::not_found, fmt::format("the name service has no address for {}", origin_.host)});
}

void Dialler::try_next(Error why) {
  give_up();
  if (tried_ == addresses_.size()) return finish(fail(std::move(why)));
  deadline_.set(options_.timeout);
  give_up_ = network_.dial(addresses_[tried_++], origin_.port,
                           attempt_.guard([this](Result<StreamPtr> stream) { on_connected(std::move(stream)); }));
}

void Dialler::on_connected(Result<StreamPtr> stream) {
  give_up_ = nullptr;
  if (!stream) return try_next(stream.error());
  if (!origin_.tls) return finish(std::move(stream));
  deadline_.set(options_.timeout);
  give_up_ = network_.secure(*origin_.tls, std::move(*stream),
                             origin_.server_name.empty() ? origin_.host : origin_.server_name,
                             attempt_.guard([this](Result<StreamPtr> secured) { finish(std::move(secured)); }));
}

void Dialler::give_up() {
  attempt_.renew();
  if (give_up_) std::exchange(give_up_, nullptr)();
}

void Dialler::finish(Result<StreamPtr> stream) {
  give_up_ = nullptr;
  deadline_.clear();
  std::exchange(done_, nullptr)(std::move(stream));
}

}  // namespace sluice::web
