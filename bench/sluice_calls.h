// The calls of libsluice that the loads share. A failure ends the process.
#pragma once

#include <fmt/format.h>
#include <sluice/client.h>

#include <cstdlib>

#include "bench/messaging.h"

namespace sluice::bench {

[[noreturn]] inline void end(const Error& error) {
  fmt::print(stderr, "{}\n", error.text());
  std::_Exit(1);
}
template <class T>
T wanted(Result<T> result) {
  if (!result) end(result.error());
  return std::move(*result);
}

inline Client connect(const Target& target) {
  return wanted(Client::connect({.brokers = {fmt::format("127.0.0.1:{}", target.port)}}).get());
}

}  // namespace sluice::bench
