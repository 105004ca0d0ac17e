#include "tests/sim/node/registry_world.h"

#include <fmt/format.h>

namespace sluice::broker::sim {
namespace {

using std::chrono::seconds;

constexpr Millis kProgramStep{500}, kPeriod{3'000}, kProbeLimit{1'000}, kSlack{100};
constexpr Millis kForget = InstanceCheck::kLeastForget;
constexpr auto kKindsWithLeases = static_cast<std::size_t>(CheckKind::manual);

}  // namespace

RegistryWorld::RegistryWorld(std::uint64_t seed)
    : seed_(seed), random_(seed * 7907 + 3), scheduler_(sluice::sim::TieBreak::seeded, seed), store_(seed + 5) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 1U << 20;
  settings_.journal_capacity_bytes = 4U << 20;
  settings_.kafka_max_request_bytes = 256U << 10;
  settings_.memory_budget_bytes = 32U << 20;
  settings_.disk_reserve_bytes = 64U << 10;
  identity_.cluster_id = "simulated";
  identity_.shards = static_cast<std::uint32_t>(1 + random_.below(2));
  store_.make_durable_dirs(settings_.data_dir);
  for (int port = 1, count = 3 + static_cast<int>(random_.below(10)); port <= count; ++port)
    programs_.push_back({port, static_cast<CheckKind>(random_.below(kKindsWithLeases))});
}

RegistryWorld::~RegistryWorld() {
  if (life_) end_node(false);
}

std::string RegistryWorld::summary() const {
  return fmt::format("seed {}: {} shards, {} programs, hash {:016x}", seed_, identity_.shards, programs_.size(),
                     hash());
}

std::string RegistryWorld::run() {
  start_node();
  for (int step = 0; step < 240 && history_.violation().empty(); ++step) {
    for (Program& program : programs_) {
      if (random_.one_in(program.health == Health::gone ? 4 : 150)) change_health(program);
      work(program);
    }
    if (random_.one_in(200)) cut_until_ = scheduler_.now() + seconds(1 + random_.below(20));
    if (random_.one_in(150)) {
      scheduler_.run_for(std::chrono::microseconds(random_.below(3'000)));  // some writes are under way
      end_node(random_.one_in(3));
      start_node();
    }
    scheduler_.run_for(kProgramStep);
    if (life_->api(0).registry().leases().holds()) {
      held_at_ = scheduler_.now();
      ++counts_.held;
    }
    for (Program& program : programs_) check(program);
  }
  const TableView& table = life_->api(0).views().table(caller_, kDiscoveryTable);
  if (!runs_until([&] { return followed_revision_ == table.revision(); }))
    history_.violate("the follower lacks a change");
  return history_.violation();
}

// ---- The node ----

bool RegistryWorld::runs_until(const std::function<bool()>& condition) {
  for (const SteadyTime end = scheduler_.now() + seconds(20); !condition() && scheduler_.now() < end;)
    scheduler_.run_for(Millis(1));
  return condition();
}

void RegistryWorld::start_node() {
  const bool is_new = store_.files().empty();
  life_ = std::make_unique<NodeLife>(scheduler_, store_, settings_, identity_, random_.next());
  if (!life_->start(is_new) || !runs_until([this] { return life_->ready(); }))
    return history_.violate("the node does not start");
  const auto told = std::make_shared<bool>(false);
  life_->unit(0).when_all_were_told([told] { *told = true; });
  runs_until([&] { return *told; });
  for (const Program& program : programs_) {
    counts_.recovered += program.registered ? 1 : 0;
    if (program.registered && life_->api(0).views().table(caller_, kDiscoveryTable).find(program.key) == nullptr)
      history_.violate(program.key + " is missing after a start");
  }
  life_->api(0).registry().begin(*this);
  started_at_ = scheduler_.now();
  follow();
}

void RegistryWorld::end_node(bool in_order) {
  if (in_order) life_->drain();
  for (Program& program : programs_) {
    program.connection.reset();
    program.registering = false;
  }
  reader_.reset();
  if (in_order && !runs_until([this] { return life_->drained(); })) history_.violate("the node does not stop");
  store_.crash(random_);
  life_.reset();
}

void RegistryWorld::follow() {
  const auto taken = std::make_shared<std::map<std::string, std::string>>(followed_);
  reader_ =
      life_->api(identity_.shards - 1)
          .rows()
          .read_rows(caller_, {std::string(kDiscoveryTable), {""}, followed_revision_, true, 1 + random_.below(2'000)},
                     [this, taken](const Result<RowPage>& page) {
                       if (!page) return history_.violate("a read fails: " + page.error().message);
                       if (page->whole) taken->clear();
                       for (const RowPtr& row : page->rows)
                         row->removed ? void(taken->erase(row->key)) : void((*taken)[row->key] = row->value);
                       reader_->more();
                       if (!page->synced) return;
                       followed_ = *taken;
                       history_.note(50, followed_revision_ = page->revision);
                       const TableState* const table = life_->replica(kControllerGroup).table(kDiscoveryTable);
                       const auto same = [](const auto& stored, const auto& seen) {
                         return stored.first == seen.first && stored.second.value == seen.second;
                       };
                       if (table != nullptr && table->revision() == page->revision &&
                           !std::ranges::equal(table->rows(), followed_, same))
                         history_.violate(fmt::format("the follower has other rows than revision {}", page->revision));
                     });
}

// ---- The programs ----

void RegistryWorld::probe(const InstanceCheck& check, UniqueFunction<void(ProbeResult)> done) {
  const Health health = programs_[static_cast<std::size_t>(check.probe.port - 1)].health;
  const bool silent = health == Health::hung || scheduler_.now() < cut_until_;
  const CheckStatus status = silent                    ? CheckStatus::suspect
                             : health == Health::alive ? CheckStatus::passing
                                                       : CheckStatus::critical;
  scheduler_.schedule_after(silent ? kProbeLimit : Millis(1), life_->owner(),
                            [status, done = std::move(done)]() mutable { done({status}); });
}

void RegistryWorld::register_instance(Program& program) {
  Instance instance{
      .service = program.port % 2 == 0 ? "orders" : "stock", .id = std::to_string(program.port), .node = "10.0.0.7"};
  instance.checks = {
      program.by == CheckKind::connection
          ? connection_check(CheckStatus::passing)
          : InstanceCheck{.by = program.by, .period = kPeriod, .forget = kForget, .probe = {.port = program.port}}};
  program.key = instance.key();
  program.registering = true;
  InstanceDone done = [&program](const Result<std::string>& key) {
    if (std::exchange(program.registering, false)) program.registered = key.has_value();
  };
  if (program.by != CheckKind::connection)
    return any_api().register_instance(caller_, std::move(instance), false, std::move(done));
  program.connection = any_api().connect_registrar(caller_, [](const InstanceNews&) {});
  program.connection->register_instance({std::move(instance), 1, program.registered}, std::move(done));
}

/// Only programs with a connection register again after a start of the node.
void RegistryWorld::work(Program& program) {
  if (program.health != Health::alive || program.registering || scheduler_.now() < cut_until_) return;
  if (!program.registered || (program.by == CheckKind::connection && !program.connection))
    return register_instance(program);
  if (program.connection) program.connection->heard();
  if (program.by == CheckKind::ttl)
    any_api().report_check(caller_, {program.key, fmt::format("service:{}", program.port)},
                           [](const Result<std::string>&) {});
}

void RegistryWorld::change_health(Program& program) {
  const Health before = program.health;
  program.health = before == Health::alive ? static_cast<Health>(random_.below(4)) : Health::alive;
  if (program.health == before) return;
  program.since = scheduler_.now();
  if (program.health == Health::hung || (before == Health::hung && program.registered)) return;
  if (program.health == Health::gone)
    any_api().change_instance(caller_, {program.key, InstanceChange::What::leave}, [](const Result<std::string>&) {});
  program.connection.reset();
  program.registering = false;
  if (program.health != Health::dead) program.registered = false;
}

void RegistryWorld::check(Program& program) {
  const SteadyTime now = scheduler_.now();
  const RegistryView& view = life_->api(0).views().registry(caller_);
  const Row* const row = view.table().find(program.key);
  const bool offered = row != nullptr && view.instance(*row)->state() == InstanceState::up;
  // The lease may have been lost while the network was cut, too.
  const bool is_cut = now < cut_until_ + kPeriod + kProbeLimit + seconds(1);
  if (program.health != Health::alive && now - program.since > kForget / 2) program.registered = false;
  if (program.registered && row == nullptr) history_.violate(program.key + " was removed");
  if (program.health == Health::alive && program.registered && !is_cut && now > started_at_ + kPeriod + seconds(1) &&
      now > program.since + kPeriod + kProbeLimit + seconds(1)) {
    ++counts_.kept;
    if (!offered) history_.violate(program.key + " keeps its lease, and is not up");
  }
  if (program.health != Health::dead && program.health != Health::hung) return;
  const bool closed = program.by == CheckKind::connection && program.health == Health::dead &&
                      program.since > started_at_ + seconds(1) && program.since > cut_until_ + seconds(1);
  const Nanos bound = program.by == CheckKind::connection ? Nanos(seconds(15))
                      : is_probe(program.by)              ? kPeriod + kProbeLimit
                                                          : kPeriod;
  const SteadyTime from = std::max({program.since, started_at_ + LeaseBook::kStartGrace, held_at_ + seconds(1)});
  if (now < (closed ? program.since + seconds(1) : from + bound) + kSlack) return;
  ++counts_.withdrawn;
  if (offered) history_.violate(program.key + " is offered past its bound");
  if (program.by == CheckKind::connection || now < from + bound + kForget + kSlack) return;
  counts_.forgotten += row == nullptr ? 1 : 0;
  if (row != nullptr) history_.violate(program.key + " is not forgotten");
}

}  // namespace sluice::broker::sim
