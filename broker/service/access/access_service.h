// One thread's AccessApi. It keeps the thread's view of `_auth`, and tells those who watch it.
//
// Invariant: the rows of one write reach the view in one turn. Watchers are told kToldATurn at a time, because there
// may be thousands. Owner: ShardServices. Thread safety: its thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/core/tables/table_view.h"
#include "broker/service/access/key_fetcher.h"
#include "broker/service/access/key_waits.h"
#include "broker/service/access/logins.h"
#include "broker/service/access/mesh_service.h"
#include "broker/service/access/stored_meter.h"

namespace sluice::broker {

class AccessService final : public AccessApi {
 public:
  static constexpr ServiceName kName = ServiceName::access;
  static constexpr std::size_t kToldATurn = 64;

  explicit AccessService(ServiceContext& context);

  /// The message of TableHome: rows that have changed.
  void take(const std::vector<RowPtr>& rows);
  NodeAccess& node() { return *node_; }
  KeyFetcher& key_fetcher() { return key_fetcher_; }
  StoredMeter& meter() { return meter_; }
  AccessStats stats() const;

  Watch watch(UniqueFunction<void()> changed) override;
  WallTime now() const override { return context_.cluster_time(); }
  Error deny(const Caller& caller, Right right, std::string_view name, bool is_prefix = false) override;
  Result<void> note_registry_denial(const Caller& gateway, const std::string& user, std::string_view operation,
                                    std::string_view repository) override;
  Result<Login> log_in(const Credential& credential, std::string_view address) override {
    return logins_.log_in(credential, address);
  }
  std::optional<Login> log_in_by_certificate(std::span<const std::string> chain, std::string_view address) override {
    return logins_.log_in_by_certificate(chain, address);
  }
  bool lacks_key(std::string_view credential) const override { return key_waits_.lacks_key(credential); }
  void await_key(std::string credential, UniqueFunction<void()> then) override {
    key_waits_.await_key(std::move(credential), std::move(then));
  }
  Result<void> refresh_issuer(const Caller& caller, const std::string& name) override;
  void webhook_secrets(const CallerPtr& caller, std::string key,
                       UniqueFunction<void(Result<std::vector<std::string>>)> done) override;
  bool is_own(const Credential& credential) const override { return logins_.is_own(credential); }
  std::unique_ptr<SaslExchange> begin_sasl(SaslMechanism mechanism, std::string address) override {
    return logins_.begin_sasl(mechanism, std::move(address));
  }
  void issue_token(const CallerPtr& caller, std::string audience,
                   UniqueFunction<void(Result<IssuedToken>)> done) override {
    tokens_.issue(caller, std::move(audience), std::move(done));
  }
  void issue_session(const CallerPtr& caller, UniqueFunction<void(Result<IssuedToken>)> done) override {
    tokens_.issue_session(caller->login, std::move(done));
  }
  void published_keys(UniqueFunction<void(Result<std::string>)> done) override {
    tokens_.published_keys(std::move(done));
  }
  std::string token_issuer() const override { return tokens_.issuer(); }
  MeshApi& mesh() override { return mesh_; }
  void note_client(const Caller& caller, std::string_view protocol, std::string_view software,
                   bool confidential) override;
  void report(const Caller& caller, UniqueFunction<void(AccessReport)> done) override;

 private:
  using Watchers = std::map<std::uint64_t, std::shared_ptr<UniqueFunction<void()>>>;
  void tell_some();

  ServiceContext& context_;
  const std::shared_ptr<NodeAccess> node_;
  Tokens tokens_;
  Logins logins_;
  KeyWaits key_waits_{context_};
  KeyFetcher key_fetcher_{context_};
  StoredMeter meter_{context_};
  MeshService mesh_{context_, *this, *node_};
  const std::shared_ptr<Watchers> watchers_ = std::make_shared<Watchers>();  ///< a watch may outlive this object
  std::uint64_t last_watcher_ = 0;
  std::optional<std::uint64_t> told_up_to_;  ///< while watchers are being told
  bool tell_again_ = false;                  ///< another change has come since they began to be told
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
