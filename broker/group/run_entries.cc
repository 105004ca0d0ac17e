#include "broker/group/run_entries.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "storage/log/segment.h"

namespace sluice::broker {
namespace {

template <class Kind>
void for_each_command(ByteSpan entry, const std::function<void(const Kind&)>& visit) {
  auto reader = EntryReader::open(entry);
  while (reader && (reader->next_is(CommandKind::append) || reader->next_is(CommandKind::append_run))) {
    const auto command = reader->next();
    if (!command) return;
    if (const Kind* const found = std::get_if<Kind>(&*command)) visit(*found);
  }
}

std::size_t restored_size(ByteSpan entry) {
  std::size_t size = entry.size();
  for_each_run(entry, [&](const AppendRunCommand& run) {
    size -= kCommandHeaderSize + kRunHeaderSize + run.batches.size() * kBatchHeaderSize;
    for (const BatchHeader& header : run.batches) size += append_command_size(header.size_bytes);
  });
  return size;
}

/// Copies the commands in their order, and reads one run at a time.
struct Restore : std::enable_shared_from_this<Restore> {
  using Done = UniqueFunction<void(tl::expected<SharedBytes, RestoreFailure>)>;
  Restore(storage::Disk& on, std::string below, SharedBytes entry, EntryReader commands, Done callback)
      : disk(on),
        directory(std::move(below)),
        short_entry(std::move(entry)),
        reader(commands),
        done(std::move(callback)) {}

  void go_on() {
    while (!reader.done()) {
      auto command = reader.next();
      if (!command || std::holds_alternative<Command>(*command))
        return failed({Errc::corrupt, "an entry with runs has a command that is no append"});
      if (auto* const found = std::get_if<AppendRunCommand>(&*command)) return read(std::move(*found));
      const AppendCommand& append = std::get<AppendCommand>(*command);
      writer.append(append.partition, append.batch);
    }
    restored.resize(writer.finish(reader.time_ms()));
    done(SharedBytes::take(std::move(restored)));
  }

  void read(AppendRunCommand next) {
    run = std::move(next);
    auto opened = disk.open(storage::segment_path(directory + "/" + run.partition.text(), run.segment), {});
    if (!opened) return failed(std::move(opened.error()));
    file = std::move(*opened);
    bytes.resize(run.size_bytes());
    file->read(run.position, bytes, [self = shared_from_this()](Result<std::size_t> count) {
      count ? self->take(ByteSpan(self->bytes).first(*count)) : self->failed(std::move(count.error()));
    });
  }

  void take(ByteSpan rest) {
    for (const BatchHeader& header : run.batches) {
      const ByteSpan batch = rest.first(std::min<std::size_t>(header.size_bytes, rest.size()));
      const auto found = parse_batch_header(batch);
      if (!found || batch.size() != found->size_bytes || found->base_offset != header.base_offset ||
          found->leader_epoch != header.leader_epoch || !batch_crc_holds(batch))
        return failed({Errc::corrupt, fmt::format("segment {}: the batch of offset {} is damaged", file->path(),
                                                  header.base_offset.value)});
      writer.append(run.partition, batch);
      rest = rest.subspan(batch.size());
    }
    go_on();
  }

  void failed(Error why) { done(tl::unexpected(RestoreFailure{run.partition, std::move(why)})); }

  storage::Disk& disk;
  const std::string directory;
  const SharedBytes short_entry;
  EntryReader reader;
  Done done;
  std::vector<std::byte> restored = std::vector<std::byte>(restored_size(short_entry));
  EntryWriter writer{restored};
  AppendRunCommand run;
  std::unique_ptr<storage::File> file;
  std::vector<std::byte> bytes;
};

}  // namespace

bool has_appends(ByteSpan entry) {
  return entry.size() > kEntryHeaderSize && static_cast<CommandKind>(entry[kEntryHeaderSize]) == CommandKind::append;
}

void for_each_append(ByteSpan entry, const std::function<void(const AppendCommand&)>& visit) {
  for_each_command(entry, visit);
}

void for_each_run(ByteSpan entry, const std::function<void(const AppendRunCommand&)>& visit) {
  if (has_runs(entry)) for_each_command(entry, visit);
}

SharedBytes shorten(ByteSpan entry,
                    const std::function<std::optional<storage::RunPlace>(const AppendCommand&)>& place_of) {
  std::vector<std::pair<AppendCommand, std::optional<storage::RunPlace>>> appends;
  std::size_t size = kEntryHeaderSize;
  for_each_append(entry, [&](const AppendCommand& append) {
    const bool is_run = appends.emplace_back(append, place_of(append)).second.has_value();
    size += is_run ? kRunCommandSize : append_command_size(append.batch.size());
  });
  std::vector<std::byte> bytes(size);
  EntryWriter writer(bytes);
  for (const auto& [append, place] : appends) {
    if (place)
      writer.append_run(append.partition, place->segment, place->position, place->opened_ms, append.batch);
    else
      writer.append(append.partition, append.batch);
  }
  bytes.resize(writer.finish(EntryReader::open(entry)->time_ms()));
  return SharedBytes::take(std::move(bytes));
}

void restore_entry(storage::Disk& disk, std::string directory, SharedBytes entry, std::size_t most_bytes,
                   UniqueFunction<void(tl::expected<SharedBytes, RestoreFailure>)> done) {
  const auto reader = EntryReader::open(entry);
  if (!reader) return done(tl::unexpected(RestoreFailure{{}, reader.error()}));
  // An older release may have written a run that is larger than an entry of its followers may be.
  if (restored_size(entry) > most_bytes)
    return done(tl::unexpected(RestoreFailure{{}, {Errc::not_found, "only a checkpoint can carry this entry"}}));
  std::make_shared<Restore>(disk, std::move(directory), std::move(entry), *reader, std::move(done))->go_on();
}

}  // namespace sluice::broker
