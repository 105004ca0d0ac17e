#include "broker/service/registry/registrars.h"

#include <utility>

#include "broker/service/registry/registry_service.h"

namespace sluice::broker {

template <class Work>
void Registrars::ask(Work work, InstanceDone done) {
  if (context_.draining)
    return context_.defer([done = std::move(done)]() mutable { done(fail(Errc::shutting_down, "the node stops")); });
  calls_.emplace(++last_number_, std::move(done));
  context_.post(context_.platform,
                [work = std::move(work), origin = context_.id, number = last_number_](ServiceContext& there) mutable {
                  work(there.service<RegistryService>(), [&there, origin, number](Result<std::string> key) {
                    there.post_to<Registrars>(origin, [number, key = std::move(key)](Registrars& self) mutable {
                      self.calls_.extract(number).mapped()(std::move(key));
                    });
                  });
                });
}

void Registrars::register_instance(const CallerPtr& caller, Instance instance, bool keeps_checks, InstanceDone done) {
  ask([caller, held = HeldInstance{.instance = std::move(instance), .keeps_checks = keeps_checks}](
          RegistryService& registry,
          InstanceDone answer) mutable { registry.add(caller, std::nullopt, std::move(held), std::move(answer)); },
      std::move(done));
}

void Registrars::change_instance(const CallerPtr& caller, InstanceChange change, InstanceDone done) {
  ask(
      [caller, change = std::move(change)](RegistryService& registry, InstanceDone answer) mutable {
        registry.change(caller, std::nullopt, std::move(change), std::move(answer));
      },
      std::move(done));
}

void Registrars::report_check(const CallerPtr& caller, CheckReport report, InstanceDone done) {
  ask(
      [caller, report = std::move(report)](RegistryService& registry, InstanceDone answer) mutable {
        if (auto allowed = registry.require_for_node(*caller, report.key); !allowed)
          return answer(fail(allowed.error()));
        registry.report(std::move(report), std::move(answer));
      },
      std::move(done));
}

void Registrars::fire_event(const CallerPtr& caller, const std::string& name, std::string json, InstanceDone done) {
  ask(
      [caller, name = name, json = std::move(json)](RegistryService& registry, InstanceDone answer) mutable {
        registry.fire_event(caller, std::move(name), std::move(json), std::move(answer));
      },
      std::move(done));
}

class Registrars::Connected final : public Registrar {
 public:
  Connected(Registrars& all, CallerPtr caller, std::uint64_t number)
      : all_(all), caller_(std::move(caller)), id_(all.context_.id.value, number) {}
  Connected(const Connected&) = delete;
  Connected& operator=(const Connected&) = delete;
  ~Connected() override {
    all_.sinks_.erase(id_.second);
    // A node that stops ends the connections itself. Their instances have done nothing wrong.
    if (!all_.context_.draining) tell([id = id_](RegistryService& registry) { registry.closed(id); });
  }

  void register_instance(HeldInstance held, InstanceDone done) override {
    all_.ask(
        [caller = caller_, id = id_, held = std::move(held)](RegistryService& registry, InstanceDone answer) mutable {
          registry.add(caller, id, std::move(held), std::move(answer));
        },
        while_connected(std::move(done)));
  }
  void change_instance(InstanceChange change, InstanceDone done) override {
    all_.ask([caller = caller_, id = id_, change = std::move(change)](
                 RegistryService& registry,
                 InstanceDone answer) mutable { registry.change(caller, id, std::move(change), std::move(answer)); },
             while_connected(std::move(done)));
  }
  void heard() override {
    constexpr Nanos kLeastPause = std::chrono::seconds(1);
    const SteadyTime now = all_.context_.clock.steady();
    if (now - told_at_ < kLeastPause) return;
    told_at_ = now;
    tell([id = id_](RegistryService& registry) { registry.heard(id); });
  }

 private:
  template <class Work>
  void tell(Work work) {
    all_.context_.post_to<RegistryService>(all_.context_.platform, std::move(work));
  }
  InstanceDone while_connected(InstanceDone done) {
    return [&all = all_, number = id_.second, done = std::move(done)](Result<std::string> key) mutable {
      if (all.sinks_.contains(number)) done(std::move(key));
    };
  }

  Registrars& all_;
  const CallerPtr caller_;
  const HolderId id_;
  SteadyTime told_at_{0};
};

std::unique_ptr<Registrar> Registrars::connect_registrar(const CallerPtr& caller,
                                                         UniqueFunction<void(const InstanceNews&)> news) {
  sinks_.emplace(++last_number_, std::make_shared<UniqueFunction<void(const InstanceNews&)>>(std::move(news)));
  return std::make_unique<Connected>(*this, caller, last_number_);
}

void Registrars::take_news(std::uint64_t registrar, const InstanceNews& news) {
  const auto found = sinks_.find(registrar);
  if (found == sinks_.end()) return;
  const auto sink = found->second;  // it may destroy its Registrar
  (*sink)(news);
}

}  // namespace sluice::broker
