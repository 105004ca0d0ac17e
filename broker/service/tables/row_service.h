// TableApi on one thread. It passes writes and reads to the platform's thread, and keeps their callbacks here.
// Owner: ShardServices, which outlives the readers. Thread safety: its thread.
#pragma once

#include <memory>
#include <unordered_map>

#include "broker/api/table_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class RowService final : public TableApi {
 public:
  static constexpr ServiceName kName = ServiceName::rows;

  explicit RowService(ServiceContext& context) : context_(context) { context.offer(*this); }

  // TableApi
  void write_rows(const CallerPtr& caller, WriteRowsRequest request,
                  UniqueFunction<void(Result<std::uint64_t>)> done) override;
  std::unique_ptr<RowReader> read_rows(const CallerPtr& caller, ReadRowsRequest request, RowSink sink) override;
  void catch_up(UniqueFunction<void(Result<void>)> done) override;
  const std::string& environment() const override { return context_.options.environment; }

  /// The message of PlatformService.
  void take(std::uint64_t reader, Result<RowPage> page);

 private:
  class Reader;

  ServiceContext& context_;
  std::unordered_map<std::uint64_t, UniqueFunction<void(Result<std::uint64_t>)>> writes_;
  std::unordered_map<std::uint64_t, std::shared_ptr<RowSink>> sinks_;
  std::uint64_t last_number_ = 0;
};

}  // namespace sluice::broker
