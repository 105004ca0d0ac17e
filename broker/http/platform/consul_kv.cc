// Consul's key/value store, /v1/kv/KEY, on the table `_config`.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_locks.h"
#include "protocol/base/base64.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// A stored HTML value must not run as a page of the broker.
constexpr std::string_view kRawHeaders = "Content-Security-Policy: sandbox\r\n";
constexpr std::size_t kPairBytes = 120;  ///< of an entry's JSON, besides its key and value

struct KvRead {
  enum class Shape : std::uint8_t { pair, raw, pairs, keys };
  Shape shape = Shape::pair;
  std::string key;        ///< a prefix, for `pairs` and `keys`
  std::string separator;  ///< for `keys`
  PlatformCall::Sight sight;

  bool by_prefix() const { return shape == Shape::pairs || shape == Shape::keys; }
  template <class Visit>
  void for_each(const TableView& view, Visit visit) const {
    if (by_prefix())
      return view.for_each(key, [&](const RowPtr& row) {
        if (!row->key.starts_with(kOwnKeys) && sight.shows(kConfigTable, row->key)) visit(*row);
      });
    if (const Row* const row = view.find(key)) visit(*row);
  }
  /// A key in the list of keys ends with the first separator behind the prefix.
  std::string_view listed(std::string_view whole) const {
    const std::size_t at = separator.empty() ? std::string_view::npos : whole.find(separator, key.size());
    return at == std::string_view::npos ? whole : whole.substr(0, at + separator.size());
  }
  Query::Measure measure(const TableView& view) const;
  QueryResponse render(const TableView& view) const;
};

Query::Measure KvRead::measure(const TableView& view) const {
  // The index of a single key is its ModifyIndex, which Patroni waits with.
  Query::Measure found{!by_prefix() && view.find(key) != nullptr ? 0 : view.last_removal(key, by_prefix()), 0};
  for_each(view, [&](const Row& row) {
    found.index = std::max(found.index, shape == Shape::keys ? row.created : row.revision);
    found.bytes += row.key.size() + (shape == Shape::keys ? 3 : kPairBytes + row.value.size() / 3 * 4);
  });
  return found;
}

QueryResponse KvRead::render(const TableView& view) const {
  QueryResponse response;
  std::optional<std::string_view> last;
  for_each(view, [&](const Row& row) {
    const std::string_view shown = shape == Shape::keys ? listed(row.key) : row.key;
    if (shown == last) return;
    if (shape == Shape::raw) {
      response.content_type = "text/plain";
      response.headers = kRawHeaders;
      response.add(row.value);
    } else {
      response.add(last ? "," : "[");
      response.add(shape == Shape::keys ? json_string(shown) : pair_json(row));
    }
    last = shown;
  });
  if (last && shape != Shape::raw) response.add("]");
  // Consul lists the keys of an empty store as an empty list.
  if (!last && shape == Shape::keys && key.empty()) response.add("[]");
  // A 404 has no body. Spring Boot 4 would not start otherwise.
  if (!last && response.bytes == 0) response.status = 404;
  return response;
}

/// Refuses a request that names no key, or one of the broker's own keys.
bool refused_key(PlatformCall& call, bool may_be_empty) {
  if (call.rest.empty() && !may_be_empty)
    call.done(http_error(400, "the path names no key; `?recurse` means all keys"));
  else if (call.rest.starts_with(kOwnKeys))
    call.done(http_error(403, fmt::format("keys below {} belong to the broker", kOwnKeys)));
  else
    return false;
  return true;
}

WriteRowsRequest write_for(const PlatformCall& call) {
  return {std::string(kConfigTable), {}, call.request.parameter("comment").value_or("")};
}

/// A lost race is no error in Consul's API.
HttpReply written_reply(const Result<std::uint64_t>& revision) {
  if (!revision && revision.error().code != Errc::conflict) return http_error(revision.error());
  return json_reply(revision ? "true" : "false");
}

void write_one(PlatformCall& call, RowChange row) {
  WriteRowsRequest request = write_for(call);
  request.rows.push_back(std::move(row));
  call.broker.rows().write_rows(
      call.caller, std::move(request),
      [done = std::move(call.done)](const Result<std::uint64_t>& revision) mutable { done(written_reply(revision)); });
}

void write_with_lock(PlatformCall& call, lock_pb::LockStep::Verb verb, const std::string& session,
                     std::uint64_t flags) {
  lock_pb::LockStep step;
  step.set_verb(verb);
  step.set_key(call.rest);
  step.set_value(call.request.body);
  step.set_flags(flags);
  step.set_session(lower_cased(session));
  answer_step(call, std::move(step), [](const Result<LockOutcome>& outcome) {
    if (outcome) return json_reply("true");
    const Error& why = outcome.error();
    if (why.code == Errc::in_use || why.code == Errc::conflict) return json_reply("false");
    return why.code == Errc::not_found ? bare_error(500, why.message) : http_error(why);
  });
}

/// Removes all keys with a prefix, in as many writes as they need. It goes through the keys once, so it ends even if
/// others keep writing.
struct TreeRemoval {
  TableApi& tables;
  const TableView& view;
  CallerPtr caller;
  WriteRowsRequest empty;
  std::string prefix, from;
  HttpDone done;

  static void go_on(std::unique_ptr<TreeRemoval> removal) {
    constexpr std::size_t kAttributesBytes = 512;  // at most, without the comment
    WriteRowsRequest request = removal->empty;
    const TableView::Rows& rows = removal->view.rows();
    std::size_t bytes = 0;
    for (auto at = rows.lower_bound(removal->from); at != rows.end() && at->first.starts_with(removal->prefix); ++at) {
      if (at->first.starts_with(kOwnKeys)) continue;
      bytes += at->first.size() + request.comment.size() + kAttributesBytes;
      if (!request.rows.empty() && (request.rows.size() == kMostRowsAWrite || bytes > kMostBytesAWrite)) break;
      request.rows.push_back({std::string(at->first), std::nullopt});
    }
    if (request.rows.empty()) return removal->done(json_reply("true"));
    removal->from = request.rows.back().key + '\0';
    TableApi& api = removal->tables;
    const CallerPtr remover = removal->caller;
    api.write_rows(remover, std::move(request),
                   [removal = std::move(removal)](const Result<std::uint64_t>& revision) mutable {
                     if (!revision) return removal->done(written_reply(revision));
                     go_on(std::move(removal));
                   });
  }
};

/// The error does not name the key, which the caller may not see. The gate checks the keys of each write again.
bool refuses_tree_removal(PlatformCall& call, std::string_view prefix) {
  bool may_remove_all = true;
  if (const Access& rights = call.broker.access().of(*call.caller); !rights.administrator())
    call.views.table(call.caller, kConfigTable).for_each(prefix, [&](const RowPtr& row) {
      may_remove_all &= row->key.starts_with(kOwnKeys) || right_to_write(kConfigTable, row->key).is_held_by(rights);
    });
  if (!may_remove_all)
    call.done(http_error(403,
                         "the caller may not change every key with this prefix, so nothing was deleted; "
                         "`sluice auth list` shows the rights"));
  return !may_remove_all;
}

}  // namespace

std::string pair_json(const Row& row) {
  const std::string_view holder = holder_of(&row);
  return fmt::format(
      R"({{"LockIndex":{},"Key":{},"Flags":{},"Value":{},{}"CreateIndex":{},"ModifyIndex":{}}})", lock_index_of(row),
      json_string(row.key), flags_of(row), row.value.empty() ? "null" : '"' + to_base64(row.value) + '"',
      holder.empty() ? "" : fmt::format(R"("Session":{},)", json_string(holder)), row.created, row.revision);
}

void get_kv(PlatformCall& call) {
  using Shape = KvRead::Shape;
  const auto has = [&](std::string_view name) { return call.request.parameter(name).has_value(); };
  KvRead read{has("keys")      ? Shape::keys
              : has("recurse") ? Shape::pairs
              : has("raw")     ? Shape::raw
                               : Shape::pair,
              call.rest,
              {},
              call.sight()};
  if (refused_key(call, read.by_prefix())) return;
  if (read.by_prefix()
          ? call.refuses_to_list(kConfigTable, std::span(&read.key, 1))
          : call.refuses(call.broker.access().require(*call.caller, {Resource::config, Operation::read}, read.key)))
    return;
  // Consul also takes the spelling of its first versions.
  if (read.shape == Shape::keys)
    read.separator = call.request.parameter(has("separator") ? "separator" : "seperator").value_or("");
  call.answer_blocking({.id = fmt::format("{}kv {} {} {}{}", read.sight.id, static_cast<int>(read.shape),
                                          read.key.size(), read.key, read.separator),
                        .prefix = read.key,
                        .measure = [read](const TableView& view) { return read.measure(view); },
                        .render = [read](const TableView& view) { return read.render(view); }});
}

void put_kv(PlatformCall& call) {
  if (refused_key(call, false)) return;
  const auto cas = number_parameter(call.request, "cas"), flags = number_parameter(call.request, "flags");
  if (!cas || !flags) return call.done(http_error(cas ? flags.error() : cas.error()));
  if (const auto acquire = call.request.parameter("acquire"), release = call.request.parameter("release");
      acquire || release) {
    if (*cas || (acquire && release))
      return call.done(http_error(400, "Conflicting flags: give one of `cas`, `acquire` and `release`"));
    const std::string& session = acquire ? *acquire : *release;
    // An unset variable in a script must not look like a lock that was taken.
    if (session.empty()) return call.done(bare_error(500, "missing session: `acquire` and `release` need its id"));
    return write_with_lock(call, acquire ? lock_pb::LockStep::LOCK : lock_pb::LockStep::UNLOCK, session,
                           flags->value_or(0));
  }
  write_one(call, {call.rest, call.request.body, *cas, flags->value_or(0)});
}

void delete_kv(PlatformCall& call) {
  const bool recurse = call.request.parameter("recurse").has_value();
  if (refused_key(call, recurse)) return;
  const auto cas = number_parameter(call.request, "cas");
  if (!cas) return call.done(http_error(cas.error()));
  AccessApi& access = call.broker.access();
  if (constexpr Right kAlter{Resource::config, Operation::alter}; !access.allows(*call.caller, kAlter, call.rest))
    return call.done(http_error(access.deny(*call.caller, kAlter, call.rest, recurse)));
  const TableView& view = call.views.table(call.caller, kConfigTable);
  if (recurse) {
    if (*cas) return call.done(http_error(400, "`cas` applies to one key, so it does not go with `recurse`"));
    if (refuses_tree_removal(call, call.rest)) return;
    return TreeRemoval::go_on(std::make_unique<TreeRemoval>(TreeRemoval{
        call.broker.rows(), view, call.caller, write_for(call), call.rest, call.rest, std::move(call.done)}));
  }
  // A key that is gone already counts as deleted, whatever `cas` says.
  if (view.find(call.rest) == nullptr) return call.done(json_reply("true"));
  write_one(call, {call.rest, std::nullopt, *cas});
}

}  // namespace sluice::broker
