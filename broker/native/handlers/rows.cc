// WRITE_ROWS and CATCH_UP. The reads of tables belong to the connection (reads.h).
#include <fmt/format.h>

#include "broker/api/table_api.h"
#include "broker/native/handlers.h"
#include "protocol/native/rows.pb.h"

namespace sluice::broker {
namespace {

Result<WriteRowsRequest> write_of(const native::pb::WriteRows& asked, std::string_view values) {
  WriteRowsRequest request{asked.table(), {}, asked.comment(), asked.validate_only()};
  for (const native::pb::WriteRows::Part& part : asked.parts()) {
    RowChange& row = request.rows.emplace_back(RowChange{.key = part.key(), .value = {}, .flags = part.flags()});
    if (part.has_expected_revision()) row.expected_revision = part.expected_revision();
    if (!part.has_value_bytes()) continue;
    if (part.value_bytes() > values.size())
      return fail(Errc::malformed, "WRITE_ROWS: the payload is shorter than the values of its parts");
    row.value = values.substr(0, part.value_bytes());
    values.remove_prefix(part.value_bytes());
  }
  if (!values.empty()) return fail(Errc::malformed, "WRITE_ROWS: the payload is longer than the values of its parts");
  return request;
}

}  // namespace

void handle_write_rows(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::WriteRows>();
  if (!asked) return;
  // These are refused before they are copied.
  if (call->frame().payload.size() > kMostBytesAWrite ||
      static_cast<std::size_t>(asked->parts_size()) > kMostRowsAWrite)
    return call->fail(Errc::too_large, fmt::format("a write may have {} keys and {} bytes: make several writes",
                                                   kMostRowsAWrite, kMostBytesAWrite));
  auto request = write_of(*asked, as_text(call->frame().payload));
  if (!request) return call->fail(request.error());
  TableApi& rows = call->broker().rows();
  const CallerPtr caller = call->caller();
  rows.write_rows(caller, std::move(*request), [call = std::move(call)](const Result<std::uint64_t>& revision) {
    if (!revision) return call->fail(revision.error());
    native::pb::RowsWritten written;
    written.set_revision(*revision);
    call->reply(native::FrameKind::rows_written, written);
  });
}

void handle_catch_up(NativeCallPtr call) {
  if (!call->parse<native::pb::CatchUp>()) return;
  TableApi& rows = call->broker().rows();
  rows.catch_up([call = std::move(call)](const Result<void>& newest) {
    newest ? call->reply(native::FrameKind::done, native::pb::Done()) : call->fail(newest.error());
  });
}

}  // namespace sluice::broker
