// Fuzzes the way from the body of an export request to its records.
// Input: one byte each for the signal, the encoding and the packing, and then the body.
#include <cstdint>

#include "tests/client/gateway/checked_split.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sluice::gateway::otlp;
  if (size < 3) return 0;
  const Form form{static_cast<Signal>(data[0] % 3), static_cast<Encoding>(data[1] % 3),
                  static_cast<Packing>(data[2] % 4)};
  const auto made = checked_split(form, std::string(reinterpret_cast<const char*>(data) + 3, size - 3));
  CHECK(made || made.error().code == sluice::Errc::malformed || made.error().code == sluice::Errc::too_large);
  return 0;
}
