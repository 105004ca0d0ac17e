// Admin, the keys of the configuration and the rows of `_auth`. See sluice/admin.h.
#include "client/core/no_handle.h"
#include "client/core/platform/admin.h"
#include "client/core/platform/table_read.h"
#include "protocol/base/utf8.h"
#include "protocol/native/status.pb.h"

namespace sluice {
namespace {

constexpr NoHandle kNoConfigAdmin{"Admin", "Client::admin()"};

struct KeyTable {
  const char* name;
  std::uint64_t feature;
};
constexpr KeyTable kTableOfConfig{"_config", native::kFeatureConfig}, kTableOfAuth{"_auth", native::kFeatureAuth};

ConfigKeys keys_of(const ChangedRows& rows) {
  ConfigKeys keys{rows.revision, {}};
  for (const auto& [key, told] : rows.by_key)
    if (!told.row().removed()) keys.entries.push_back(entry_of(told));
  return keys;
}

Result<std::uint64_t> revision_of(const Result<native::Frame>& answer) {
  if (!answer) return answer.error();
  native::pb::RowsWritten written;
  if (const auto parsed = parse_header(*answer, written); !parsed) return to_public(parsed.error());
  return written.revision();
}

Pending<ConfigKeys> read_keys(Admin::Impl* admin, KeyTable table, std::vector<std::string> prefixes,
                              Admin::Timeout timeout, std::vector<std::string> names = {}) {
  if (!admin) return kNoConfigAdmin;
  const std::shared_ptr<Core>& core = admin->core;
  const auto is_text = [](const std::string& bytes) { return is_utf8(bytes); };
  if (!std::ranges::all_of(names, is_text))
    return core->refuse<ConfigKeys>(make_error(ErrorCode::invalid_argument, "a key has to be UTF-8"));
  if (!std::ranges::all_of(prefixes, is_text))
    return core->refuse<ConfigKeys>(make_error(ErrorCode::invalid_argument, "a prefix has to be UTF-8"));
  auto question = std::make_unique<native::pb::ReadRows>();
  question->set_table(table.name);
  if (prefixes.empty()) prefixes.emplace_back();
  for (std::string& prefix : prefixes) question->add_prefixes(std::move(prefix));
  for (std::string& name : names) question->add_names(std::move(name));
  return admin->read_rows<ConfigKeys>(std::move(question), table.feature, timeout, keys_of);
}

Pending<std::uint64_t> write_keys(Admin::Impl* admin, KeyTable table, std::vector<ConfigWrite> writes,
                                  const ConfigWriteOptions& options, Admin::Timeout timeout) {
  if (!admin) return kNoConfigAdmin;
  const std::shared_ptr<Core>& core = admin->core;
  auto question = std::make_shared<native::pb::WriteRows>();
  question->set_table(table.name);
  question->set_comment(to_utf8(options.comment));
  question->set_validate_only(options.validate_only);
  std::vector<std::byte> values;
  for (ConfigWrite& write : writes) {
    if (!is_utf8(write.key))
      return core->refuse<std::uint64_t>(make_error(ErrorCode::invalid_argument, "a key has to be UTF-8"));
    native::pb::WriteRows::Part& part = *question->add_parts();
    part.set_key(std::move(write.key));
    part.set_flags(write.flags);
    if (write.expected_revision) part.set_expected_revision(*write.expected_revision);
    if (!write.value) continue;
    part.set_value_bytes(static_cast<std::uint32_t>(write.value->size()));
    values.insert(values.end(), as_bytes(*write.value).begin(), as_bytes(*write.value).end());
  }
  auto pending = core->pending<std::uint64_t>();
  admin->write_rows(question, SharedBytes::take(std::move(values)), table.feature, timeout, pending.finisher());
  return pending;
}

}  // namespace

/// A write is not repeated after a lost connection: it could undo a later one of somebody else.
void Admin::Impl::write_rows(std::shared_ptr<native::pb::WriteRows> question, SharedBytes values, std::uint64_t feature,
                             std::chrono::milliseconds timeout, Callback<void(Result<std::uint64_t>)> done) const {
  core->post([on = core, question = std::move(question), values = std::move(values), feature, timeout,
              done = std::move(done)] {
    const SteadyTime deadline = on->deadline(timeout);
    on->cluster.connect(NodeId(0), deadline,
                        [question, values, feature, deadline, done](Result<ConnectionPtr> connection) {
                          if (!connection) return done(connection.error());
                          if (((*connection)->welcome().features() & feature) == 0) return done(too_old_for(feature));
                          (*connection)
                              ->ask(native::FrameKind::write_rows, *question, std::span(&values, 1), deadline,
                                    [done](const Result<native::Frame>& answer) { done(revision_of(answer)); });
                        });
  });
}

Pending<void> Admin::catch_up(Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  return impl_->ask<void, native::pb::Done>(
      native::FrameKind::catch_up, std::make_shared<native::pb::CatchUp>(), true, timeout,
      [](const native::pb::Done&) { return Result<void>(); }, native::kFeatureIssuers);
}

Pending<ConfigKeys> Admin::read_config(std::vector<std::string> prefixes, Timeout timeout) const {
  return read_keys(impl_.get(), kTableOfConfig, std::move(prefixes), timeout);
}
Pending<ConfigKeys> Admin::read_settings(std::string layer, std::vector<std::string> names, Timeout timeout) const {
  if (impl_ && names.empty())
    return impl_->core->refuse<ConfigKeys>(
        make_error(ErrorCode::invalid_argument, "name a setting, or use read_config()"));
  return read_keys(impl_.get(), kTableOfConfig, {std::move(layer)}, timeout, std::move(names));
}
Pending<std::uint64_t> Admin::write_config(std::vector<ConfigWrite> writes, ConfigWriteOptions options,
                                           Timeout timeout) const {
  return write_keys(impl_.get(), kTableOfConfig, std::move(writes), options, timeout);
}

Pending<ConfigKeys> Admin::read_auth(std::vector<std::string> prefixes, Timeout timeout) const {
  return read_keys(impl_.get(), kTableOfAuth, std::move(prefixes), timeout);
}
Pending<ConfigKeys> Admin::export_auth(Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  auto question = std::make_unique<native::pb::ReadRows>();
  question->set_table(kTableOfAuth.name);
  question->add_prefixes(std::string());
  question->set_with_verifiers(true);
  return impl_->read_rows<ConfigKeys>(std::move(question), kTableOfAuth.feature, timeout, keys_of);
}
Pending<std::uint64_t> Admin::write_auth(std::vector<ConfigWrite> writes, ConfigWriteOptions options,
                                         Timeout timeout) const {
  return write_keys(impl_.get(), kTableOfAuth, std::move(writes), options, timeout);
}

Pending<PlatformInfo> Admin::platform(Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  return impl_->ask<PlatformInfo, native::pb::StatusReply>(
      native::FrameKind::status, std::make_shared<native::pb::Status>(), true, timeout,
      [](const native::pb::StatusReply& reply) {
        return Result<PlatformInfo>({reply.environment(), reply.http_address(), reply.dns_address(), reply.sessions(),
                                     reply.locks(), reply.console_is_off()});
      });
}

}  // namespace sluice
