// The flags of alerts. Invariant: a URL is a secret, so no message has a part of one. Owner: the program.
#pragma once

#include <memory>
#include <set>

#include "client/gateway/alerts/alert.h"
#include "protocol/transport/web/fetch.h"

namespace sluice::gateway::alerts {

enum class Format : std::uint8_t { slack, alertmanager, json };

struct Receiver {
  Format format = Format::json;
  std::string name = {};  ///< for people: `slack`, and `slack-2` for the second one of that format
  web::Url url = {};
  std::string authorization = {};
  std::shared_ptr<const broker::TlsClient> tls = {};

  /// It has only 32 bits, so it can't give the URL away.
  Mark mark() const;
};

struct Settings {
  std::vector<Receiver> receivers = {};
  std::set<std::string> muted_codes = {};
  Millis round = kUsualRound;
  bool only_tests = false;

  // Errors: config.
  /// Takes FORMAT=URL or FORMAT=file:PATH, and reads that file.
  base::Result<void> add_receiver(std::string_view value);
  /// Takes codes with commas between them.
  base::Result<void> mute(std::string_view codes);
  base::Result<void> check() const;
};

}  // namespace sluice::gateway::alerts
