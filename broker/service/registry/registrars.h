// RegistryApi on one thread. It passes the calls to the platform's thread, and keeps their callbacks here.
// Owner: ShardServices, which outlives the Registrars of connections. Thread safety: its thread.
#pragma once

#include <memory>
#include <unordered_map>

#include "broker/api/registry_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class Registrars final : public RegistryApi {
 public:
  static constexpr ServiceName kName = ServiceName::registrars;

  explicit Registrars(ServiceContext& context) : context_(context) { context.offer(*this); }

  // RegistryApi
  void register_instance(const CallerPtr& caller, Instance instance, bool keeps_checks, InstanceDone done) override;
  void change_instance(const CallerPtr& caller, InstanceChange change, InstanceDone done) override;
  void fire_event(const CallerPtr& caller, const std::string& name, std::string json, InstanceDone done) override;
  void report_check(const CallerPtr& caller, CheckReport report, InstanceDone done) override;
  std::unique_ptr<Registrar> connect_registrar(const CallerPtr& caller,
                                               UniqueFunction<void(const InstanceNews&)> news) override;

  /// The message of InstanceHolders.
  void take_news(std::uint64_t registrar, const InstanceNews& news);

 private:
  class Connected;
  /// Calls `work(registry_service, done)` on the platform's thread.
  template <class Work>
  void ask(Work work, InstanceDone done);

  ServiceContext& context_;
  std::unordered_map<std::uint64_t, InstanceDone> calls_;
  std::unordered_map<std::uint64_t, std::shared_ptr<UniqueFunction<void(const InstanceNews&)>>> sinks_;
  std::uint64_t last_number_ = 0;
};

}  // namespace sluice::broker
