// Turns the entries of a program into OTLP. It finds the level, the message and the trace in JSON and in text.
//
// Invariant: libprotobuf can read the result. So all strings are UTF-8, and values are not nested deeply.
// Thread safety: one thread at a time. Owner: LogBuffer.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "client/agent/capture/entry_cutter.h"
#include "client/telemetry/otlp_reader.h"

namespace sluice::agent {

class EntryEncoder {
 public:
  EntryEncoder();
  ~EntryEncoder();
  EntryEncoder(const EntryEncoder&) = delete;
  EntryEncoder& operator=(const EntryEncoder&) = delete;

  /// Appends the entry to the items of a scope. Returns the severity by which it is filtered.
  int encode(const LogEntry& entry, std::string& items);

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
  std::string line_;
};

std::string encoded_resource(const otlp::Origin& origin);
std::string export_request(const std::string& resource, const std::string& items);

}  // namespace sluice::agent
