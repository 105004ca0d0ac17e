// The part of the gate for the platform's tables and for instances (gate.h). Owner: Gate.
#pragma once

#include "broker/api/registry_api.h"
#include "broker/api/table_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class PlatformGate final : public TableApi, public RegistryApi {
 public:
  PlatformGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void write_rows(const CallerPtr& caller, WriteRowsRequest request,
                  UniqueFunction<void(Result<std::uint64_t>)> done) override;
  std::unique_ptr<RowReader> read_rows(const CallerPtr& caller, ReadRowsRequest request, RowSink sink) override;
  void catch_up(UniqueFunction<void(Result<void>)> done) override { services_.rows().catch_up(std::move(done)); }
  const std::string& environment() const override { return context_.options.environment; }

  void register_instance(const CallerPtr& caller, Instance instance, bool keeps_checks, InstanceDone done) override;
  void change_instance(const CallerPtr& caller, InstanceChange change, InstanceDone done) override;
  void fire_event(const CallerPtr& caller, const std::string& name, std::string json, InstanceDone done) override;
  void report_check(const CallerPtr& caller, CheckReport report, InstanceDone done) override;
  std::unique_ptr<Registrar> connect_registrar(const CallerPtr& caller,
                                               UniqueFunction<void(const InstanceNews&)> news) override;

 private:
  class GuardedReader;
  class GuardedRegistrar;
  /// If the caller may not serve the service, this answers `done` in a later step and returns true.
  bool refuses(const Caller& caller, std::string_view service, InstanceDone& done);

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
