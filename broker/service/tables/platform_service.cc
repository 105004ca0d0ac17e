#include "broker/service/tables/platform_service.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/access/auth_write.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/tables/row_checks.h"
#include "broker/service/tables/row_service.h"
#include "broker/service/tables/shared_key_writes.h"

namespace sluice::broker {
namespace {

struct NamedFormats {
  StoredFormats formats;
  std::string_view name;
};

/// Keys and links need an issuer, so they never come first.
std::optional<NamedFormats> issuer_formats_of(const WriteTableCommand& command) {
  std::optional<NamedFormats> needed;
  for (const TableWrite& one : command.writes) {
    if (!one.value) continue;
    if (is_wide_issuer_row(one.key, *one.value))
      return NamedFormats{kWideIssuerFormats, "issuers with --keys-url, --audience-claim, tenants or large key sets"};
    if (one.key.starts_with(auth_key::kIssuers)) needed = NamedFormats{kIssuerFormats, "outside issuers"};
  }
  return needed;
}

/// Only for the check. Older releases read these rows, but their nodes would not keep a user within the amounts.
constexpr StoredFormats kAmountLimitFormats{StoredKind::auth, kLevelOfUserLimits};

bool stores_amount_limit(const WriteTableCommand& command) {
  return std::ranges::any_of(command.writes, [](const TableWrite& one) {
    return one.value && one.key.starts_with(auth_key::kLimits) &&
           decode_limits(*one.value).value_or(UserLimits()).has_amounts();
  });
}

bool names_policy(const WriteTableCommand& command) {
  return command.table == kDiscoveryTable &&
         std::ranges::any_of(command.writes, [](const TableWrite& one) { return one.key.starts_with(kPolicyKeys); });
}

}  // namespace

PlatformService::PlatformService(ServiceContext& context)
    : context_(context),
      shared_key_writes_(std::make_unique<SharedKeyWrites>(context, *this, named(kConfigTable).view)) {
  context.offer(*this);
}

PlatformService::~PlatformService() = default;

// ---- Other nodes ----

void PlatformService::catch_up(UniqueFunction<void(Result<void>)> done) {
  if (!may_lag()) return done({});
  catching_up_next_.push_back(std::move(done));
  ask_for_newest();
}

void PlatformService::ask_for_newest() {
  if (!catching_up_.empty() || catching_up_next_.empty()) return;
  catching_up_.swap(catching_up_next_);
  context_.post_to<TableHome>(context_.shard_of(kControllerGroup), [](TableHome& home) { home.catch_up(); });
}

void PlatformService::caught_up(const Result<void>& newest) {
  for (auto& done : std::exchange(catching_up_, {})) done(newest);
  ask_for_newest();
}

// ---- Writes ----

void PlatformService::write(const Caller& caller, WriteRowsRequest request, Written done) {
  const bool validate_only = request.validate_only;
  SharedKeyWrite shared{caller.login, validate_only};
  for (const RowChange& row : request.rows)
    if (request.table == kConfigTable && is_shared_key(row.key))
      shared.changes[row.key] = {row.value, row.flags, row.expected_revision.has_value()};
  auto command = command_of(caller, std::move(request));
  if (!command) return done(fail(command.error()));
  if (auto room = check_route_count(*command); !room) return done(fail(room.error()));
  if (!shared.changes.empty())
    return write_shared_keys(std::move(shared), {std::move(*command), std::move(done), validate_only});
  if (command->table != kAuthTable && !validate_only && !names_policy(*command))
    return submit(std::move(*command), std::move(done));
  // These writes are judged by the view.
  catch_up(
      [this, write = Write{std::move(*command), std::move(done), validate_only}](const Result<void>& newest) mutable {
        if (!newest) return write.done(fail(newest.error()));
        if (names_policy(write.command)) return write_policies(std::move(write));
        if (write.command.table != kAuthTable) return write.done(validate(write.command));
        waiting_auth_.push_back(std::move(write));
        send_auth_writes();
      });
}

void PlatformService::write_shared_keys(SharedKeyWrite shared, Write write) {
  auto attempt = [this, kept = std::make_shared<Write>(std::move(write))](const Result<SharedKeyWrites::Turn>& turn) {
    const auto finish = [this, kept](Result<std::uint64_t> result) {
      kept->done(std::move(result));
      shared_key_writes_->end();
    };
    // A conflict comes before an overlap, which may be its consequence.
    if (!turn && turn.error().code != Errc::invalid_argument) return finish(fail(turn.error()));
    const Result<std::uint64_t> revision = validate(kept->command);
    if (revision && !turn) return finish(fail(turn.error()));
    if (!revision || kept->validate_only) return finish(revision);
    WriteTableCommand command = kept->command;
    if (const SharedKeyWrites::Turn& row = *turn) command.writes.push_back(*row);
    submit(std::move(command), [this, finish, has_turn = turn->has_value()](Result<std::uint64_t> written) {
      if (has_turn && !written && written.error().code == Errc::conflict) return shared_key_writes_->repeat();
      finish(std::move(written));
    });
  };
  shared_key_writes_->add(std::move(shared), std::move(attempt));
}

void PlatformService::write_policies(Write write) {
  constexpr std::string_view kWhat = "policies of services";
  const Result<std::uint64_t> revision = validate(write.command);
  if (!revision) return write.done(revision);
  Result<void> sound = settle_mesh(write.command, registry_);
  if (sound) sound = keep_mesh_on(write.command, registry_.table());
  if (sound) sound = check_formats(context_, kPolicyFormats, Errc::unsupported, kWhat);
  if (!sound) return write.done(fail(sound.error()));
  if (write.validate_only) return write.done(revision);
  const bool only_removes =
      std::ranges::none_of(write.command.writes, [](const TableWrite& one) { return one.value.has_value(); });
  if (only_removes || has_formats(context_, kPolicyFormats))
    return submit(std::move(write.command), std::move(write.done));
  allow_formats(context_, kPolicyFormats, Errc::unsupported, kWhat,
                [this, write = std::move(write)](const Result<void>& allowed) mutable {
                  allowed ? submit(std::move(write.command), std::move(write.done)) : write.done(fail(allowed.error()));
                });
}

void PlatformService::send_auth_writes() {
  while (!writes_auth_ && !waiting_auth_.empty()) {
    Write write = std::move(waiting_auth_.front());
    waiting_auth_.pop_front();
    // A conflict comes first. Other errors may be its consequence, and the writer tries again after a conflict.
    Result<std::uint64_t> revision = validate(write.command);
    if (revision)
      if (auto sound = complete_auth_write(write.command, context_.auth, context_.cluster_time().count()); !sound)
        revision = fail(sound.error());
    if (const auto needed = issuer_formats_of(write.command); revision && needed)
      if (auto allowed = check_formats(context_, needed->formats, Errc::unsupported, needed->name); !allowed)
        revision = fail(allowed.error());
    if (revision && stores_amount_limit(write.command))
      if (auto allowed =
              check_formats(context_, kAmountLimitFormats, Errc::unsupported, "limits of users other than rates");
          !allowed)
        revision = fail(allowed.error());
    if (!revision || write.validate_only) {
      write.done(std::move(revision));
      continue;
    }
    writes_auth_ = true;
    submit_auth(std::move(write.command), [this, done = std::move(write.done)](Result<std::uint64_t> written) mutable {
      writes_auth_ = false;
      done(std::move(written));
      send_auth_writes();
    });
  }
}

void PlatformService::submit_auth(WriteTableCommand command, Written done) {
  const auto needed = issuer_formats_of(command);
  if (!needed || has_formats(context_, needed->formats)) return submit(std::move(command), std::move(done));
  allow_formats(context_, needed->formats, Errc::unsupported, needed->name,
                [this, command = std::move(command), done = std::move(done)](const Result<void>& allowed) mutable {
                  allowed ? submit(std::move(command), std::move(done)) : done(fail(allowed.error()));
                });
}

void PlatformService::submit(WriteTableCommand command, Written done) {
  waiting_.push_back({std::move(command), std::move(done)});
  send_writes();
}

Result<void> PlatformService::check_route_count(const WriteTableCommand& command) const {
  if (command.table != kDiscoveryTable) return {};
  const auto added = static_cast<std::size_t>(std::ranges::count_if(command.writes, [this](const TableWrite& write) {
    return write.value && registry_.table().find(write.key) == nullptr;
  }));
  if (added == 0 || registry_.route_count() + registry_.policy_count() + added <= kMostRoutes) return {};
  return fail(Errc::limit_reached,
              fmt::format("services may have {} routes and policies in all: clear some first", kMostRoutes));
}

Result<std::uint64_t> PlatformService::validate(const WriteTableCommand& command) const {
  const TableView& view = named(command.table).view;
  for (const TableWrite& write : command.writes)
    if (auto expected = check_expectation(command.table, write, view.find(write.key)); !expected)
      return fail(expected.error());
  return view.revision();
}

void PlatformService::send_writes() {
  for (; !waiting_.empty() && in_flight_.size() < kMostWritesInFlight; waiting_.pop_front()) {
    in_flight_.emplace(++last_number_, std::move(waiting_.front().done));
    context_.post_to<TableHome>(context_.shard_of(kControllerGroup),
                                [number = last_number_, command = std::move(waiting_.front().command)](
                                    TableHome& home) mutable { home.write(number, std::move(command)); });
  }
}

void PlatformService::take(TableNews news) {
  for (std::size_t table = 0; table < tables_.size(); ++table)
    if (const auto& changes = news.changes[table]) take_changes(tables_[table], *changes, news.committed_at);
  if (const auto& config = news.changes[platform_table_number(kConfigTable)]; config && own_keys_follower_)
    for (const RowPtr& row : config->rows)
      if (row->key.starts_with(kOwnKeys)) own_keys_follower_(*row);
  for (WriteOutcome& outcome : news.outcomes) in_flight_.extract(outcome.number).mapped()(std::move(outcome.revision));
  send_writes();
}

void PlatformService::take_changes(Table& table, const TableChanges& changes, SteadyTime committed_at) {
  if (&table == &named(kDiscoveryTable)) {
    keeper_->take_moves(changes);
    registry_.take(changes, [&](const Row& row, const Instance* instance) { keeper_->take_instance(row, instance); });
    keeper_->take_routes(changes);
  }
  const std::uint64_t revision_before = table.view.revision();
  // The renewal of a session wakes nobody.
  std::vector<RowPtr> news = changes.rows;
  std::erase_if(news, [&](const RowPtr& row) {
    return row->key.starts_with(kSessionKeys) && !row->removed && table.view.find(row->key) != nullptr;
  });
  table.view.take(changes);
  const auto key_of = [](const RowPtr& row) -> std::string_view { return row->key; };
  for (const ReaderId& id : table.read_prefixes.watchers_of(news, key_of)) {
    Reader& reader = readers_.at(id);
    if (std::exchange(reader.synced, false)) reader.cursor.skip_to(revision_before);
    serve(id, reader, committed_at);
  }
  for (const std::uint64_t number : table.watched_prefixes.watchers_of(news, key_of))
    if (const auto found = watches_.find(number); found != watches_.end()) {
      const auto changed = found->second;  // it may end its own watch
      (*changed)();
    }
}

// ---- Readers ----

void PlatformService::open(ReaderId id, ReadRowsRequest request) {
  if (auto sound = check_read(request); !sound) return send_page(id, fail(sound.error()));
  RowCursor cursor(std::move(request.prefixes), request.revision, request.names);
  Table& table = named(request.table);
  if (request.follow) {
    std::size_t followed = cursor.prefixes().size();
    for (const Table& one : tables_) followed += one.read_prefixes.size();
    const std::size_t most = context_.options.max_followed_prefixes;
    if (followed > most)
      return send_page(id, fail(Errc::limit_reached,
                                fmt::format("the clients of a node may follow {} prefixes, a fixed limit", most)));
    for (const std::string& prefix : cursor.prefixes()) table.read_prefixes.add(prefix, id);
  }
  readers_.emplace(id, Reader{&table, std::move(cursor), request.page_bytes, request.follow, false});
  // Old rows are better than none: a program that starts needs its settings. But a sidelined node knows better ones.
  catch_up([this, id, only_current = request.only_current](const Result<void>& newest) {
    if (newest || (!only_current && !context_.view.is_sidelined(context_.options.node))) return more(id);
    close(id);
    send_page(id, fail(only_current ? newest.error() : sidelined_error()));
  });
}

void PlatformService::more(ReaderId id) {
  const auto found = readers_.find(id);
  if (found == readers_.end()) return;
  found->second.asks = true;
  serve(id, found->second);
}

void PlatformService::close(ReaderId id) {
  const auto found = readers_.find(id);
  if (found == readers_.end()) return;
  if (found->second.follow)
    for (const std::string& prefix : found->second.cursor.prefixes())
      found->second.table->read_prefixes.remove(prefix, id);
  readers_.erase(found);
}

void PlatformService::serve(ReaderId id, Reader& reader, std::optional<SteadyTime> committed_at) {
  if (!reader.asks || reader.synced) return;
  RowPage page = reader.cursor.next(reader.table->view, reader.page_bytes);
  page.committed_at = committed_at;
  if (reader.table == &named(kDiscoveryTable))
    for (const RowPtr& row : page.rows) page.instances.push_back(registry_.instance(*row));
  reader.asks = false;
  reader.synced = page.synced;
  send_page(id, std::move(page));
}

void PlatformService::send_page(ReaderId id, Result<RowPage> page) {
  context_.post_to<RowService>(
      ShardId(id.first),
      [number = id.second, page = std::move(page)](RowService& rows) mutable { rows.take(number, std::move(page)); });
}

// ---- Watches ----

TableViews::Watch PlatformService::watch(const CallerPtr&, std::string_view table, std::string prefix,
                                         UniqueFunction<void()> changed) {
  const std::uint64_t number = ++last_number_;
  watches_.emplace(number, std::make_shared<UniqueFunction<void()>>(std::move(changed)));
  PrefixIndex<std::uint64_t>& watched = named(table).watched_prefixes;
  watched.add(prefix, number);
  return {this, [this, &watched, alive = std::weak_ptr(alive_), prefix = std::move(prefix), number](const void*) {
            if (alive.expired()) return;
            watched.remove(prefix, number);
            watches_.erase(number);
          }};
}

std::string_view PlatformService::check_output(const Row& instance, std::size_t nth) const {
  return keeper_->check_output(instance, nth);
}

}  // namespace sluice::broker
