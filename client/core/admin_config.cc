// Admin, the keys of the configuration. See sluice/admin.h.
#include "client/core/admin.h"
#include "client/core/no_handle.h"
#include "client/core/table_read.h"
#include "protocol/base/utf8.h"
#include "protocol/native/status.pb.h"

namespace sluice {
namespace {

constexpr NoHandle kNoConfigAdmin{"Admin", "Client::admin()"};
constexpr char kTableOfConfig[] = "_config";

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

}  // namespace

Pending<ConfigKeys> Admin::read_config(std::vector<std::string> prefixes, Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  const std::shared_ptr<Core>& core = impl_->core;
  if (!std::ranges::all_of(prefixes, [](const std::string& prefix) { return is_utf8(prefix); }))
    return core->refuse<ConfigKeys>(make_error(ErrorCode::invalid_argument, "a prefix has to be UTF-8"));
  auto question = std::make_unique<native::pb::ReadRows>();
  question->set_table(kTableOfConfig);
  if (prefixes.empty()) prefixes.emplace_back();
  for (std::string& prefix : prefixes) question->add_prefixes(std::move(prefix));
  return impl_->read_rows<ConfigKeys>(std::move(question), native::kFeatureConfig, timeout, keys_of);
}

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

Pending<std::uint64_t> Admin::write_config(std::vector<ConfigWrite> writes, ConfigWriteOptions options,
                                           Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  const std::shared_ptr<Core>& core = impl_->core;
  auto question = std::make_shared<native::pb::WriteRows>();
  question->set_table(kTableOfConfig);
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
  impl_->write_rows(question, SharedBytes::take(std::move(values)), native::kFeatureConfig, timeout,
                    pending.finisher());
  return pending;
}

Pending<PlatformInfo> Admin::platform(Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  return impl_->ask<PlatformInfo, native::pb::StatusReply>(
      native::FrameKind::status, std::make_shared<native::pb::Status>(), true, timeout,
      [](const native::pb::StatusReply& reply) {
        return Result<PlatformInfo>({reply.environment(), reply.http_address(), reply.dns_address()});
      });
}

}  // namespace sluice
