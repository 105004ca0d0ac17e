// Node, its posture: whether the data directory is open or guarded, and who can administer it.
#include <fmt/format.h>

#include <filesystem>
#include <future>

#include "broker/app/directory/auth_files.h"
#include "broker/app/node.h"
#include "broker/app/node_certificates.h"
#include "broker/app/node_thread.h"
#include "protocol/base/log.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {
namespace {

bool is_beyond_loopback(const std::string& address) {
  return !address.empty() && !address.starts_with("127.") && !address.starts_with("[::1]:") &&
         !address.starts_with("localhost:");
}

}  // namespace

Result<void> Node::open_access() {
  auto key = load_auth_key(settings_.data_dir);
  if (!key) return fail(key.error());
  access_ = std::make_shared<NodeAccess>(std::move(*key), std::make_unique<sasl::SecureRandom>());
  return {};
}

/// All threads have been told the tables.
Result<void> Node::settle_posture() {
  Policy policy;
  bool has_policy = false, has_users = false;
  on_thread(*threads_.platform, [&](NodeThread& thread) {
    ShardServices& services = thread.platform->services();
    policy = services.access().view().policy();
    has_users = !services.access().view().users().empty();
    has_policy = services.views().table(nullptr, kAuthTable).find(auth_key::kPolicy) != nullptr;
  });
  WriteRowsRequest request{std::string(kAuthTable), {}};
  if (!has_users && !settings_.auth_first_admin.empty() && identity_.node == NodeId(1)) {
    auto rows = first_admin_rows(settings_.auth_first_admin);
    if (!rows) return fail(rows.error());
    request.rows = std::move(*rows);
    has_users = true;
    log_info("there is no user, so the node creates the administrator of auth.first_admin");
  }
  if (!has_policy && identity_.guarded && identity_.node == NodeId(1))
    request.rows.push_back(
        {std::string(auth_key::kPolicy), encode_row(Policy{.login = true, .tls = certificates_->offers_tls()})});
  if (!request.rows.empty()) {
    std::promise<Result<std::uint64_t>> written;
    on_thread(*threads_.platform, [&](NodeThread& thread) {
      thread.platform->services().rows().write_rows(
          std::make_shared<const Caller>(Caller{.login = {.kind = Login::Kind::owner}}), std::move(request),
          [&written](Result<std::uint64_t> revision) { written.set_value(std::move(revision)); });
    });
    if (auto revision = written.get_future().get(); !revision) return fail("writing _auth", revision.error());
  }
  std::error_code ignored;
  if (has_policy && policy.tls && !certificates_->offers_tls())
    log_warn(
        "TLS is required, but tls.cert is \"none\": no client on another machine can connect. Remove that setting");
  // An open node that has a CA has had TLS clients, so its operator must hear of a fault before they come again.
  if (policy.login || policy.tls || std::filesystem::exists(settings_.data_dir + "/tls/ca.pem", ignored))
    if (auto made = certificates_->ensure(); !made)
      log_warn("{}; clients cannot use TLS until this is cured", made.error().message);
  const std::string directory = std::filesystem::absolute(settings_.data_dir, ignored).lexically_normal().string();
  const std::string auth =
      directory == "/var/lib/sluice" ? "sudo sluice auth" : fmt::format("sluice --broker {} auth", directory);
  if (policy.login && !has_users)
    log_info("every client must log in, and there is no user yet: `{} user add NAME --admin` creates one", auth);
  if (!policy.login && (is_beyond_loopback(kafka_address()) || is_beyond_loopback(native_address()) ||
                        is_beyond_loopback(http_address())))
    log_warn(
        "this node is open: everybody who reaches it may read, write and delete everything. `{} require login` guards "
        "it",
        auth);
  return {};
}

}  // namespace sluice::broker
