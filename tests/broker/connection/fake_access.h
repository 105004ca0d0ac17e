// An AccessApi with a real view of `_auth`, which the test fills. Nobody can log in.
#pragma once

#include <vector>

#include "broker/api/access_api.h"
#include "broker/api/mesh_api.h"

namespace sluice::broker {

struct FakeAuthView {
  AuthView rows;
};

struct FakeAccess final : FakeAuthView, AccessApi, MeshApi {
  FakeAccess() : AccessApi(rows), MeshApi(rows) {}

  WallTime now() const override { return WallTime(0); }
  Watch watch(UniqueFunction<void()>) override { return nullptr; }
  Error deny(const Caller& caller, Right right, std::string_view name, bool is_prefix) override {
    return Denial::of(caller.login, of(caller), right, name, is_prefix).error();
  }
  Result<Login> log_in(const Credential&, std::string_view) override {
    return fail(Errc::unauthenticated, std::string(kLoginFailed));
  }
  std::optional<Login> log_in_by_certificate(std::span<const std::string>, std::string_view) override { return {}; }
  bool lacks_key(std::string_view) const override { return lacks_keys; }
  void await_key(std::string, UniqueFunction<void()> then) override { key_waits.push_back(std::move(then)); }
  Result<void> refresh_issuer(const Caller&, const std::string&) override { return {}; }
  Result<void> note_registry_denial(const Caller&, const std::string&, std::string_view, std::string_view) override {
    return {};
  }
  void webhook_secrets(const CallerPtr&, std::string,
                       UniqueFunction<void(Result<std::vector<std::string>>)> done) override {
    done(fail(Errc::not_found, "there is no such webhook"));
  }
  bool is_own(const Credential&) const override { return false; }
  std::unique_ptr<SaslExchange> begin_sasl(SaslMechanism, std::string) override {
    struct Refusing final : SaslExchange {
      Result<Step> take(std::string_view) override { return fail(Errc::unauthenticated, std::string(kLoginFailed)); }
    };
    return std::make_unique<Refusing>();
  }
  void issue_token(const CallerPtr&, std::string, UniqueFunction<void(Result<IssuedToken>)> done) override {
    done(fail(Errc::unauthenticated, "only users get tokens"));
  }
  void issue_session(const CallerPtr& caller, UniqueFunction<void(Result<IssuedToken>)> done) override {
    issue_token(caller, {}, std::move(done));
  }
  void published_keys(UniqueFunction<void(Result<std::string>)> done) override { done(R"({"keys":[]})"); }
  std::string token_issuer() const override { return "https://issuer.example"; }
  void note_client(const Caller&, std::string_view, std::string_view, bool) override {}
  void report(const Caller&, UniqueFunction<void(AccessReport)> done) override { done({}); }

  MeshApi& mesh() override { return *this; }
  void certify(const CallerPtr&, CertificateRequest, Certified done) override {
    done(fail(Errc::unauthenticated, "only users get certificates"));
  }
  void rotate(const CallerPtr&, bool, Done done) override { done({}); }
  void catch_up(Done done) override { done({}); }
  Millis certificate_lifetime() const override { return std::chrono::hours(24); }

  bool lacks_keys = false;
  std::vector<UniqueFunction<void()>> key_waits;
};

}  // namespace sluice::broker
