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

ConfigKeys keys_of(ChangedRows rows) {
  ConfigKeys keys{rows.revision, {}};
  for (auto& [key, row] : rows.by_key)
    if (!row.removed) keys.entries.push_back(std::move(row.entry));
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
  auto pending = core->pending<ConfigKeys>();
  core->post([core, question = std::move(question), timeout, done = pending.finisher()]() mutable {
    TableRead::Events events{[done](ChangedRows rows) { done(keys_of(std::move(rows))); }, [] {},
                             [done](const Error& why) { done(why); }};
    std::make_shared<TableRead>(core, native::FrameKind::read_rows, std::move(question), false, std::move(events))
        ->start(core->deadline(timeout));
  });
  return pending;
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
  // A write is not repeated after a lost connection: it could undo a later one of somebody else.
  core->post([core, question, payload = SharedBytes::take(std::move(values)), timeout, done = pending.finisher()] {
    const SteadyTime deadline = core->deadline(timeout);
    core->cluster.connect(NodeId(0), deadline, [question, payload, deadline, done](Result<ConnectionPtr> connection) {
      if (!connection) return done(connection.error());
      if (((*connection)->welcome().features() & native::kFeatureConfig) == 0)
        return done(
            make_error(ErrorCode::unsupported, "this broker is too old to keep configuration; upgrade the broker"));
      (*connection)
          ->ask(native::FrameKind::write_rows, *question, std::span(&payload, 1), deadline,
                [done](const Result<native::Frame>& answer) { done(revision_of(answer)); });
    });
  });
  return pending;
}

Pending<PlatformInfo> Admin::platform(Timeout timeout) const {
  if (!impl_) return kNoConfigAdmin;
  return impl_->ask<PlatformInfo, native::pb::StatusReply>(
      native::FrameKind::status, std::make_shared<native::pb::Status>(), true, timeout,
      [](const native::pb::StatusReply& reply) {
        return Result<PlatformInfo>({reply.environment(), reply.http_address()});
      });
}

}  // namespace sluice
