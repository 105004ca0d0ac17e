#include "broker/native/reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/registry/check_headers.h"
#include "broker/core/registry/instance_json.h"
#include "broker/native/session.h"
#include "broker/native/verifiers.h"
#include "protocol/native/rows.pb.h"
#include "protocol/native/session.pb.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

void fill_row(const Row& row, native::pb::Row& into) {
  into.set_key(row.key);
  into.set_value(row.value);
  into.set_removed(row.removed);
  into.set_revision(row.revision);
  into.set_created(row.created);
  into.set_changed_time_ms(row.changed_ms);
  into.set_flags(flags_of(row));
  into.set_ephemeral(!attribute_of(row.attributes, attribute::kEphemeral).empty());
  into.set_by(std::string(attribute_of(row.attributes, attribute::kBy)));
  into.set_from(std::string(attribute_of(row.attributes, attribute::kFrom)));
  into.set_comment(std::string(attribute_of(row.attributes, attribute::kComment)));
}

template <class Message>
std::unique_ptr<Message> message_for(const RowPage& page) {
  auto message = std::make_unique<Message>();
  message->set_whole(page.whole);
  message->set_synced(page.synced);
  message->set_revision(page.revision);
  return message;
}

void fill_split_part(const SplitPart& part, native::pb::Route::Part& into) {
  into.set_versions(part.versions);
  into.set_weight(part.weight);
}

void fill_route(const Row& row, native::pb::Row& into) {
  for (const SplitPart& one : decode_split(row.value).value_or(Split()))
    fill_split_part(one, *into.mutable_route()->add_split());
  const auto rollout = decode_rollout(row.value).value_or(std::nullopt);
  if (!rollout) return;
  native::pb::Route::Rollout& told = *into.mutable_route()->mutable_rollout();
  told.set_version(rollout->version);
  told.set_percent(rollout->percent);
  told.set_run(rollout->run);
  told.set_beat(rollout->beat);
  for (const SplitPart& one : rollout->before) fill_split_part(one, *told.add_before());
}

void fill_call_policy(const PolicyRow& policy, native::pb::CallPolicy& into) {
  into.set_mesh(static_cast<std::uint32_t>(policy.mesh));
  into.set_deadline_ms(policy.deadline_ms);
  into.set_retry(policy.retry);
}

std::unique_ptr<ProtoMessage> rows_message(const RowPage& page) {
  auto message = message_for<native::pb::Rows>(page);
  for (std::size_t nth = 0; nth < page.rows.size(); ++nth) {
    const Row& row = *page.rows[nth];
    native::pb::Row& into = *message->add_rows();
    fill_row(row, into);
    if (page.instances.empty() || row.removed) continue;
    into.set_value(without_check_headers(row.value));
    if (page.instances[nth]) fill_instance(*page.instances[nth], *into.mutable_instance());
    if (row.key.starts_with(kRouteKeys)) fill_route(row, into);
    if (row.key.starts_with(kPolicyKeys)) fill_call_policy(decode_stored_policy(row.value), *into.mutable_policy());
  }
  return message;
}

std::unique_ptr<ProtoMessage> config_message(const RowPage& page, const ConfigLayers& layers,
                                             const std::string& profile) {
  auto message = message_for<native::pb::Config>(page);
  message->set_profile(profile);
  for (const RowPtr& row : page.rows) {
    auto setting = layers.name_of(row->key);
    if (!setting) continue;
    native::pb::Config::Entry& entry = *message->add_entries();
    std::ranges::replace(setting->name, '/', '.');  // released libraries look it up so, also between brackets
    entry.set_name(std::move(setting->name));
    entry.set_layer(static_cast<std::uint32_t>(setting->layer));
    fill_row(*row, *entry.mutable_row());
  }
  return message;
}

}  // namespace

void NativeReads::read_rows(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ReadRows>();
  if (!asked) return;
  begin(*call,
        {.table = asked->table(),
         .prefixes = {asked->prefixes().begin(), asked->prefixes().end()},
         .revision = asked->revision(),
         .follow = asked->follow(),
         .names = {asked->names().begin(), asked->names().end()},
         .with_hashes = asked->with_hashes(),
         .only_current = asked->only_current(),
         .only_versions = asked->only_versions()},
        {.follow = asked->follow()}, asked->with_verifiers() && asked->table() == kAuthTable);
}

void NativeReads::read_config(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::ReadConfig>();
  if (!asked) return;
  const std::string& profile = asked->profile().empty() ? call->broker().rows().environment() : asked->profile();
  if (auto legal = check_label("a profile", profile); !legal) return call->fail(legal.error());
  if (!asked->service().empty())
    if (auto legal = check_service_labels(asked->service()); !legal) return call->fail(legal.error());
  const ConfigLayers layers(asked->service(), {profile});
  begin(*call, {std::string(kConfigTable), layers.prefixes(), asked->revision(), asked->follow()},
        {.follow = asked->follow(), .layers = layers, .profile = profile});
}

void NativeReads::begin(NativeCall& call, ReadRowsRequest request, Read read, bool with_verifiers) {
  const std::uint32_t id = call.frame().id;
  if (reads_.contains(id)) {
    call.finish();
    return session_.give_up(id, native::ErrorCode::protocol_violation, fmt::format("{} is the id of another read", id));
  }
  const std::size_t most = call.context().settings.max_reads;
  if (reads_.size() >= most)
    return call.fail(Errc::limit_reached,
                     fmt::format("a connection has at most {} reads of tables, a fixed limit: connect again", most));
  request.page_bytes = std::min(request.page_bytes, session_.max_frame_bytes() / 2);
  if (request.table == kDiscoveryTable) request.page_bytes /= 4;       // each value is sent in two forms
  if (with_verifiers || request.with_hashes) request.page_bytes /= 4;  // the cursor counts their rows as empty
  read.reader =
      call.broker().rows().read_rows(call.caller(), std::move(request),
                                     [this, id, &access = call.broker().access(),
                                      caller = with_verifiers ? call.caller() : nullptr](Result<RowPage> page) {
                                       if (page && caller) page = add_verifiers(access, *caller, std::move(*page));
                                       take(id, std::move(page));
                                     });
  reads_.emplace(id, std::move(read));
  call.finish();
}

Result<void> NativeReads::unfollow(const native::Frame& frame) {
  reads_.erase(frame.id);
  session_.mesh_follows().unfollow(frame.id);
  return {};
}

void NativeReads::take(std::uint32_t id, Result<RowPage> page) {
  const auto alive = session_.shared_from_this();
  if (page) {
    Read& read = reads_.at(id);
    read.page = std::move(*page);
    if (session_.delivery_room() > 0) send_page(id, read);
  } else {
    end_with(id, page.error());
  }
  session_.output_changed();
}

void NativeReads::send_waiting_pages() {
  std::vector<std::uint32_t> waiting;
  for (const auto& [id, read] : reads_)
    if (read.page) waiting.push_back(id);
  if (waiting.empty()) return;
  const auto alive = session_.shared_from_this();
  for (const std::uint32_t id : waiting)
    if (session_.delivery_room() > 0) send_page(id, reads_.at(id));
  session_.output_changed();
}

void NativeReads::send_page(std::uint32_t id, Read& read) {
  const RowPage page = *std::exchange(read.page, std::nullopt);
  const auto message = read.layers ? config_message(page, *read.layers, read.profile) : rows_message(page);
  if (native::kCountedPrefixBytes + message->ByteSizeLong() > session_.max_frame_bytes())
    return end_with(id, {Errc::too_large, "a row is larger than the frames that you take: raise max_frame_bytes"});
  session_.send(read.layers ? native::FrameKind::config : native::FrameKind::rows, id, *message);
  if (NativeContext& context = session_.context(); page.committed_at && *page.committed_at <= context.clock.steady())
    context.stats.follow_delay_ns.record(
        static_cast<std::uint64_t>((context.clock.steady() - *page.committed_at).count()));
  if (page.synced && !read.follow)
    reads_.erase(id);
  else
    read.reader->more();
}

void NativeReads::end_with(std::uint32_t id, const Error& error) {
  native::pb::Error told;
  native::fill_error(told, error);
  session_.send(native::FrameKind::error, id, told);
  reads_.erase(id);
}

}  // namespace sluice::broker
