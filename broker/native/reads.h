// The reads of tables on one native connection. READ_ROWS and READ_CONFIG become RowReaders, and their pages become
// frames.
//
// Invariants: an id stands for one read, until its last page, UNFOLLOW or ERROR. A page waits here while the client
// does not take its output, and the next one is not asked for until then. Owner: NativeSession.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "broker/api/table_api.h"
#include "broker/core/tables/config_layers.h"
#include "broker/native/call.h"

namespace sluice::broker {

class NativeSession;

class NativeReads {
 public:
  explicit NativeReads(NativeSession& session) : session_(session) {}

  void read_rows(NativeCallPtr call);
  void read_config(NativeCallPtr call);
  Result<void> unfollow(const native::Frame& frame);
  void room_grew() {
    if (!reads_.empty()) send_waiting_pages();
  }
  void end() { reads_.clear(); }

 private:
  struct Read {
    bool follow = false;
    std::optional<ConfigLayers> layers = {};  ///< of a READ_CONFIG
    std::string profile = {};
    std::unique_ptr<RowReader> reader = {};
    std::optional<RowPage> page = {};  ///< it waits for room
  };
  void begin(NativeCall& call, ReadRowsRequest request, Read read, bool with_verifiers = false);
  void take(std::uint32_t id, Result<RowPage> page);
  void send_page(std::uint32_t id, Read& read);
  void send_waiting_pages();
  void end_with(std::uint32_t id, const Error& error);

  NativeSession& session_;
  std::map<std::uint32_t, Read> reads_;
};

}  // namespace sluice::broker
