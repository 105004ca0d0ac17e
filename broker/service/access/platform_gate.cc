#include "broker/service/access/platform_gate.h"

#include <set>

#include "broker/core/access/row_rights.h"
#include "broker/core/tables/tables.h"
#include "broker/service/access/target_gate.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/base/words.h"
#include "protocol/sasl/secret.h"

namespace sluice::broker {
namespace {
constexpr Right kToRegister{Resource::service, Operation::serve};

RowPage with_only_versions(RowPage page) {
  const auto rows = std::exchange(page.rows, {});
  const auto instances = std::exchange(page.instances, {});
  for (std::size_t nth = 0; nth < instances.size(); ++nth) {
    if (!instances[nth]) continue;
    const auto row = std::make_shared<Row>();
    row->key = rows[nth]->key;
    row->revision = rows[nth]->revision;
    page.rows.push_back(row);
    page.instances.push_back(std::make_shared<const Instance>(Instance{.version = instances[nth]->version}));
  }
  return page;
}
}  // namespace

// ---- Rows ----

void PlatformGate::write_rows(const CallerPtr& caller, WriteRowsRequest request,
                              UniqueFunction<void(Result<std::uint64_t>)> done) {
  Sieve sieve(context_, *caller);
  // Otherwise anybody who reaches an open node could make an administrator for later, or lock out all others.
  if (request.table == kAuthTable && caller->login.is_anonymous())
    return sieve.refuse(
        std::move(done),
        fail(Errc::unauthorized,
             "a client without a login may not change users or rules. Log in as an administrator, or run "
             "`sudo sluice auth ...` on the node; for another data directory, add --broker DIRECTORY/admin.sock"));
  for (std::size_t nth = 0; !sieve.is_open() && nth < request.rows.size(); ++nth) {
    // Kafka's AlterClientQuotas requires this right instead.
    if (request.table == kAuthTable && request.rows[nth].key.starts_with(auth_key::kLimits) &&
        sieve.allows({Resource::cluster, Operation::alter_configs}, kClusterName))
      continue;
    const RowRight needed = right_to_write(request.table, request.rows[nth].key);
    if (auto error = sieve.check(needed.right, needed.name)) return sieve.refuse(std::move(done), fail(*error));
    if (const RowChange& row = request.rows[nth];
        request.table == kConfigTable && row.value && row.value->size() <= kMostValueBytes)
      if (auto error = check_target_of_key(sieve, context_.auth.access_of(caller->login), row.key, *row.value))
        return sieve.refuse(std::move(done), fail(*error));
  }
  services_.rows().write_rows(caller, std::move(request), std::move(done));
}

/// Leaves out the rows that the caller may not read. If the caller's rules change, the read begins anew, or ends.
class PlatformGate::GuardedReader final : public RowReader {
 public:
  GuardedReader(PlatformGate& gate, CallerPtr caller, ReadRowsRequest request, RowSink sink)
      : access_(gate.services_.access()),
        tables_(gate.services_.rows()),
        caller_(std::move(caller)),
        request_(std::move(request)),
        sink_(std::make_shared<RowSink>(std::move(sink))),
        rights_(access_.of(*caller_)),
        watch_(access_.watch([this] { review(); })) {
    // The reader may have got the rows of its revision under other rules.
    if (!rights_.administrator() || request_.with_hashes) request_.revision = 0;
    if (auto allowed = open(); !allowed)
      gate.context_.defer([sink = std::weak_ptr(sink_), error = allowed.error()] {
        if (const auto alive = sink.lock()) (*alive)(fail(error));
      });
  }

  void more() override {
    if (inner_) inner_->more();
  }

 private:
  Result<void> open() {
    inner_.reset();
    early_.reset();
    if (auto sound = check_read(request_); !sound) return sound;
    if (request_.with_hashes) {
      if (auto allowed = access_.require(*caller_, kToActAsGateway, kClusterName); !allowed) return allowed;
      administrators_ = access_.view().administrators();
    }
    if (auto allowed = access_.require_to_list(*caller_, request_.table, request_.prefixes); !allowed) return allowed;
    inner_ = tables_.read_rows(caller_, request_, [this](Result<RowPage> page) { take(std::move(page)); });
    return {};
  }

  /// Returns false if the page has overtaken this thread's view. If the view is ahead, a later page has the change.
  bool add_hashes(RowPage& page) const {
    const AuthView& view = access_.view();
    if (std::ranges::any_of(page.rows,
                            [&](const RowPtr& row) { return !row->removed && row->revision > view.revision(); }))
      return false;
    if (!access_.allows(*caller_, kToActAsGateway, kClusterName)) return true;  // review() is about to end the read
    for (RowPtr& row : page.rows) {
      const auto key = parse_auth_key(row->key);
      if (row->removed || !key || key->kind != AuthKey::Kind::secret) continue;
      const Secret* const secret = view.secret(key->name, key->slot);
      const bool has_hash = secret != nullptr && !secret->sha256.empty();
      Row filled = *row;
      std::erase_if(filled.attributes, [](const RowAttribute& one) { return one.name == attribute::kComment; });
      if (has_hash && view.administrators().contains(std::string(key->name)))
        add_attribute(filled.attributes, attribute::kComment, sasl::kWithheldHash);
      else if (has_hash)
        filled.value = encode_row(Secret{.sha256 = secret->sha256, .expires_ms = secret->expires_ms});
      row = std::make_shared<const Row>(std::move(filled));
    }
    return true;
  }

  void take(Result<RowPage> page) {
    if (page && request_.with_hashes && !add_hashes(*page)) {
      early_ = std::move(*page);
      return;
    }
    if (const Access& rights = access_.of(*caller_); page && !rights.administrator()) {
      RowPage visible = *page;
      visible.rows.clear();
      visible.instances.clear();
      for (std::size_t nth = 0; nth < page->rows.size(); ++nth) {
        if (!right_to_read(request_.table, page->rows[nth]->key).is_held_by(rights)) continue;
        visible.rows.push_back(page->rows[nth]);
        if (!page->instances.empty()) visible.instances.push_back(page->instances[nth]);
      }
      page = std::move(visible);
    }
    const auto sink = sink_;  // it may end this object
    (*sink)(std::move(page));
  }

  void review() {
    if (!inner_) return;
    if (rights_.has_rules_of(access_.of(*caller_)) &&
        (!request_.with_hashes || administrators_ == access_.view().administrators())) {
      if (early_) take(*std::exchange(early_, std::nullopt));
      return;
    }
    rights_ = access_.of(*caller_);
    request_.revision = 0;
    if (auto allowed = open(); !allowed) take(fail(allowed.error()));
  }

  AccessApi& access_;
  TableApi& tables_;
  const CallerPtr caller_;
  ReadRowsRequest request_;
  const std::shared_ptr<RowSink> sink_;
  Access rights_;                         ///< with which the read began
  std::set<std::string> administrators_;  ///< likewise; only with hashes
  std::optional<RowPage> early_;          ///< it waits for the view
  std::unique_ptr<RowReader> inner_;
  const AccessApi::Watch watch_;
};

std::unique_ptr<RowReader> PlatformGate::read_rows(const CallerPtr& caller, ReadRowsRequest request, RowSink sink) {
  request.with_hashes = request.with_hashes && request.table == kAuthTable && !caller->login.is_anonymous();
  if (context_.auth.is_unchecked(caller->login) && !request.with_hashes)
    return services_.rows().read_rows(caller, std::move(request), std::move(sink));
  if (request.only_versions && request.table == kDiscoveryTable && !request.follow &&
      services_.access().allows(*caller, kToActAsGateway, kClusterName))
    return services_.rows().read_rows(
        caller, std::move(request),
        [sink = std::move(sink)](Result<RowPage> page) mutable { sink(std::move(page).map(with_only_versions)); });
  return std::make_unique<GuardedReader>(*this, caller, std::move(request), std::move(sink));
}

// ---- Instances ----

bool PlatformGate::refuses(const Caller& caller, std::string_view service, InstanceDone& done) {
  Sieve sieve(context_, caller);
  const auto error = sieve.is_open() ? std::nullopt : sieve.check(kToRegister, lower_cased(service));
  if (error) sieve.refuse(std::move(done), fail(*error));
  return error.has_value();
}

void PlatformGate::register_instance(const CallerPtr& caller, Instance instance, bool keeps_checks, InstanceDone done) {
  if (refuses(*caller, instance.service, done)) return;
  services_.instances().register_instance(caller, std::move(instance), keeps_checks, std::move(done));
}

void PlatformGate::change_instance(const CallerPtr& caller, InstanceChange change, InstanceDone done) {
  if (refuses(*caller, instance_name(change.key).service, done)) return;
  services_.instances().change_instance(caller, std::move(change), std::move(done));
}

void PlatformGate::report_check(const CallerPtr& caller, CheckReport report, InstanceDone done) {
  if (refuses(*caller, instance_name(report.key).service, done)) return;
  services_.instances().report_check(caller, std::move(report), std::move(done));
}

void PlatformGate::fire_event(const CallerPtr& caller, const std::string& name, std::string json, InstanceDone done) {
  if (!refuses(*caller, name, done)) services_.instances().fire_event(caller, name, std::move(json), std::move(done));
}

/// Removes each instance whose service the caller may not serve any more.
class PlatformGate::GuardedRegistrar final : public Registrar {
 public:
  GuardedRegistrar(PlatformGate& gate, CallerPtr caller, UniqueFunction<void(const InstanceNews&)> news)
      : gate_(gate), caller_(std::move(caller)), watch_(gate.services_.access().watch([this] {
          for (const std::string& key : keys_) review(key);
        })) {
    inner_ = gate.services_.instances().connect_registrar(
        caller_, [this, news = std::move(news)](const InstanceNews& told) mutable {
          if (told.what != InstanceNews::What::changed) {
            keys_.erase(told.key);
          } else if (keys_.insert(told.key).second) {
            review(told.key);
          }
          news(told);
        });
  }

  void register_instance(HeldInstance held, InstanceDone done) override {
    done = while_alive(std::move(done));
    if (!gate_.refuses(*caller_, held.instance.service, done))
      inner_->register_instance(std::move(held), std::move(done));
  }
  void change_instance(InstanceChange change, InstanceDone done) override {
    done = while_alive(std::move(done));
    if (!gate_.refuses(*caller_, instance_name(change.key).service, done))
      inner_->change_instance(std::move(change), std::move(done));
  }
  void heard() override { inner_->heard(); }

 private:
  InstanceDone while_alive(InstanceDone done) const {
    return [alive = std::weak_ptr(watch_), done = std::move(done)](Result<std::string> key) mutable {
      if (!alive.expired()) done(std::move(key));
    };
  }
  void review(const std::string& key) {
    if (gate_.services_.access().require(*caller_, kToRegister, instance_name(key).service)) return;
    gate_.services_.instances().change_instance(caller_, {key, InstanceChange::What::remove},
                                                [](const Result<std::string>&) {});
  }

  PlatformGate& gate_;
  const CallerPtr caller_;
  std::set<std::string> keys_;  ///< of the connection's instances
  std::unique_ptr<Registrar> inner_;
  const AccessApi::Watch watch_;
};

std::unique_ptr<Registrar> PlatformGate::connect_registrar(const CallerPtr& caller,
                                                           UniqueFunction<void(const InstanceNews&)> news) {
  if (context_.auth.is_unchecked(caller->login))
    return services_.instances().connect_registrar(caller, std::move(news));
  return std::make_unique<GuardedRegistrar>(*this, caller, std::move(news));
}

}  // namespace sluice::broker
