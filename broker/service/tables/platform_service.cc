#include "broker/service/tables/platform_service.h"

#include <fmt/core.h>

#include <utility>

#include "broker/service/tables/row_checks.h"
#include "broker/service/tables/row_service.h"

namespace sluice::broker {

// ---- Writes ----

void PlatformService::write(const Caller& caller, WriteRowsRequest request, Written done) {
  const bool validate_only = request.validate_only;
  auto command = command_of(caller, std::move(request));
  if (!command) return done(fail(command.error()));
  if (validate_only) return done(validate(*command));
  waiting_.push_back({std::move(*command), std::move(done)});
  send_writes();
}

Result<std::uint64_t> PlatformService::validate(const WriteTableCommand& command) const {
  for (const TableWrite& write : command.writes)
    if (auto expected = check_expectation(command.table, write, config_.find(write.key)); !expected)
      return fail(expected.error());
  return config_.revision();
}

void PlatformService::send_writes() {
  for (; !waiting_.empty() && in_flight_.size() < kMostWritesInFlight; waiting_.pop_front()) {
    in_flight_.emplace(++last_number_, std::move(waiting_.front().done));
    context_.post_to<TableHome>(context_.shard_of(kControllerGroup),
                                [number = last_number_, command = std::move(waiting_.front().command)](
                                    TableHome& home) mutable { home.write(number, std::move(command)); });
  }
}

void PlatformService::take(const std::optional<TableChanges>& changes, std::vector<WriteOutcome> outcomes) {
  if (changes) {
    const std::uint64_t before = config_.revision();
    config_.take(*changes);
    tell_change(*changes, before);
  }
  for (WriteOutcome& outcome : outcomes) in_flight_.extract(outcome.number).mapped()(std::move(outcome.revision));
  send_writes();
}

void PlatformService::tell_change(const TableChanges& changes, std::uint64_t revision_before) {
  const auto key_of = [](const RowPtr& row) -> std::string_view { return row->key; };
  for (const ReaderId& id : read_prefixes_.watchers_of(changes.rows, key_of)) {
    Reader& reader = readers_.at(id);
    if (std::exchange(reader.synced, false)) reader.cursor.skip_to(revision_before);
    serve(id, reader);
  }
  for (const std::uint64_t number : watched_prefixes_.watchers_of(changes.rows, key_of))
    if (const auto found = watches_.find(number); found != watches_.end()) {
      const auto changed = found->second;  // it may end its own watch
      (*changed)();
    }
}

// ---- Readers ----

void PlatformService::open(ReaderId id, ReadRowsRequest request) {
  if (auto sound = check_read(request); !sound) return send_page(id, fail(sound.error()));
  RowCursor cursor(std::move(request.prefixes), request.revision);
  if (request.follow) {
    const std::size_t most = context_.options.max_followed_prefixes;
    if (read_prefixes_.size() + cursor.prefixes().size() > most)
      return send_page(id, fail(Errc::limit_reached,
                                fmt::format("the clients of a node may follow {} prefixes, a fixed limit", most)));
    for (const std::string& prefix : cursor.prefixes()) read_prefixes_.add(prefix, id);
  }
  serve(id, readers_.emplace(id, Reader{std::move(cursor), request.page_bytes, request.follow}).first->second);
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
    for (const std::string& prefix : found->second.cursor.prefixes()) read_prefixes_.remove(prefix, id);
  readers_.erase(found);
}

void PlatformService::serve(ReaderId id, Reader& reader) {
  if (!reader.asks || reader.synced) return;
  RowPage page = reader.cursor.next(config_, reader.page_bytes);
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

TableViews::Watch PlatformService::watch_config(const CallerPtr&, std::string prefix, UniqueFunction<void()> changed) {
  const std::uint64_t number = ++last_number_;
  watches_.emplace(number, std::make_shared<UniqueFunction<void()>>(std::move(changed)));
  watched_prefixes_.add(prefix, number);
  return {this, [this, alive = std::weak_ptr(alive_), prefix = std::move(prefix), number](const void*) {
            if (alive.expired()) return;
            watched_prefixes_.remove(prefix, number);
            watches_.erase(number);
          }};
}

}  // namespace sluice::broker
