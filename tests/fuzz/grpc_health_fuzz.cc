// Fuzzes the answer of a service to a health check of gRPC. The result's text goes into rows and JSON, so it must be
// short and printable. Input: the size of each read (1 byte), then the server's bytes.
#include <algorithm>
#include <cstdint>

#include "protocol/base/check.h"
#include "protocol/transport/web/grpc_health.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sluice::ByteReader in(std::as_bytes(std::span(data, size)));
  const std::size_t piece = in.le<std::uint8_t>() + 1U;
  sluice::web::GrpcHealthCall call("service.test:80", "orders", false, "");
  CHECK(!call.take_output().empty());
  while (in.remaining() > 0 && !call.result()) {
    call.take_input(in.take(std::min(piece, in.remaining())));
    call.take_output();
  }
  if (const auto health = call.result()) {
    CHECK(health->serving == (health->text == "gRPC SERVING") && health->text.size() < 100);
    CHECK(std::ranges::all_of(health->text, [](char letter) { return letter >= ' ' && letter <= '~'; }));
  }
  return 0;
}
