// A RegistryApi that refuses everything. tests/sim/node and tests/client/testing use the real one.
#pragma once

#include "broker/api/registry_api.h"

namespace sluice::broker {

struct FakeRegistry final : RegistryApi {
  static void refuse(InstanceDone done) { done(fail(Errc::not_found, "there are no instances here")); }
  struct Refusing final : Registrar {
    void register_instance(HeldInstance, InstanceDone done) override { refuse(std::move(done)); }
    void change_instance(InstanceChange, InstanceDone done) override { refuse(std::move(done)); }
    void heard() override {}
  };

  void register_instance(const CallerPtr&, Instance, bool, InstanceDone done) override { refuse(std::move(done)); }
  void change_instance(const CallerPtr&, InstanceChange, InstanceDone done) override { refuse(std::move(done)); }
  void report_check(const CallerPtr&, CheckReport, InstanceDone done) override { refuse(std::move(done)); }
  void fire_event(const CallerPtr&, const std::string&, std::string, InstanceDone done) override {
    refuse(std::move(done));
  }
  std::unique_ptr<Registrar> connect_registrar(const CallerPtr&, UniqueFunction<void(const InstanceNews&)>) override {
    return std::make_unique<Refusing>();
  }
};

}  // namespace sluice::broker
