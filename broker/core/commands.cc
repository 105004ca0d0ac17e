// The frame of an entry and of its commands. commands.h shows the format.
#include "broker/core/commands.h"

#include <fmt/format.h>

#include <cstring>
#include <limits>

#include "broker/core/command_bodies.h"
#include "protocol/base/check.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

constexpr std::uint8_t kEntryVersion = 1;

void store_header(std::byte* at, std::uint32_t count, std::int64_t time_ms) {
  store_le(at, std::uint32_t{kEntryVersion});
  store_le(at + 4, count);
  store_le(at + 8, time_ms);
}
void store_command_header(std::byte* at, CommandKind kind, std::size_t length) {
  CHECK(length <= std::numeric_limits<std::uint32_t>::max());
  store_le(at, std::uint32_t{static_cast<std::uint8_t>(kind)});
  store_le(at + 4, static_cast<std::uint32_t>(length));
}

/// Reads one byte and three that must be zero.
std::optional<std::uint8_t> load_tag(ByteReader& in) {
  const auto word = in.le<std::uint32_t>();
  if (word > 0xff) return std::nullopt;
  return static_cast<std::uint8_t>(word);
}

void store_partition(std::byte* at, const PartitionId& partition) {
  std::memcpy(at, partition.topic.bytes.data(), 16);
  store_le(at + 16, partition.index.value);
  store_le(at + 20, std::uint32_t{0});
}

/// Reads the first kAppendHeaderSize bytes of an append's body.
Result<PartitionId> load_partition(const std::byte* at) {
  PartitionId partition;
  std::memcpy(partition.topic.bytes.data(), at, 16);
  partition.index = PartitionIndex(load_le<std::int32_t>(at + 16));
  if (partition.topic.is_zero() || partition.index.value < 0 || load_le<std::uint32_t>(at + 20) != 0) {
    return fail(Errc::malformed, fmt::format("an append names no partition: '{}'", partition.text()));
  }
  return partition;
}

Result<AppendRunCommand> read_run(ByteSpan body) {
  if (body.size() < kRunHeaderSize + kBatchHeaderSize || (body.size() - kRunHeaderSize) % kBatchHeaderSize != 0)
    return fail(Errc::malformed, fmt::format("a run of {} bytes does not hold whole headers", body.size()));
  auto partition = load_partition(body.data());
  if (!partition) return fail(std::move(partition.error()));
  AppendRunCommand run;
  run.partition = *partition;
  run.segment = Offset(load_le<std::int64_t>(body.data() + 24));
  run.position = load_le<std::uint64_t>(body.data() + 32);
  run.opened_ms = load_le<std::int64_t>(body.data() + 40);
  constexpr std::uint64_t kLargest = std::uint64_t{1} << 62;
  if (run.segment < Offset(0) || run.position > kLargest)
    return fail(Errc::malformed, fmt::format("a run lies at {} of segment {}", run.position, run.segment.value));
  for (ByteSpan rest = body.subspan(kRunHeaderSize); !rest.empty(); rest = rest.subspan(kBatchHeaderSize)) {
    auto header = parse_batch_header(rest);
    if (!header) return fail("a run's batch header", std::move(header.error()));
    run.batches.push_back(*header);
  }
  return run;
}

Result<AppendCommand> read_append(ByteSpan body, std::size_t body_offset) {
  if (body.size() < kAppendHeaderSize + kBatchHeaderSize) {
    return fail(Errc::malformed, fmt::format("an append of {} bytes is too short for a batch", body.size()));
  }
  auto partition = load_partition(body.data());
  if (!partition) return fail(std::move(partition.error()));
  AppendCommand command;
  command.partition = *partition;
  command.batch = body.subspan(kAppendHeaderSize);
  command.batch_offset = body_offset + kAppendHeaderSize;
  const std::uint64_t claimed = std::uint64_t{load_be<std::uint32_t>(command.batch.data() + 8)} + kBatchLengthEnd;
  if (claimed != command.batch.size()) {
    return fail(Errc::malformed, fmt::format("an append to {} holds {} bytes, and its batch says {}",
                                             command.partition.text(), command.batch.size(), claimed));
  }
  return command;
}

}  // namespace

EntryWriter::EntryWriter(MutableByteSpan into) : into_(into) { CHECK(into.size() >= kEntryHeaderSize); }

std::size_t EntryWriter::room() const { return into_.size() - used_; }

MutableByteSpan EntryWriter::append(const PartitionId& partition, ByteSpan batch) {
  CHECK(append_command_size(batch.size()) <= room());
  std::byte* at = into_.data() + used_;
  store_command_header(at, CommandKind::append, kAppendHeaderSize + batch.size());
  at += kCommandHeaderSize;
  store_partition(at, partition);
  at += kAppendHeaderSize;
  if (!batch.empty()) std::memcpy(at, batch.data(), batch.size());
  used_ += append_command_size(batch.size());
  ++count_;
  run_at_ = 0;
  return {at, batch.size()};
}

void EntryWriter::append_run(const PartitionId& partition, Offset segment, std::uint64_t position,
                             std::int64_t opened_ms, ByteSpan batch) {
  CHECK(kRunCommandSize <= room() && batch.size() >= kBatchHeaderSize);
  const std::byte* const last = into_.data() + run_at_ + kCommandHeaderSize;
  if (run_at_ == 0 || position != run_end_ || load_le<std::int64_t>(last + 24) != segment.value ||
      load_partition(last) != partition) {
    run_at_ = used_;
    std::byte* const body = into_.data() + used_ + kCommandHeaderSize;
    store_partition(body, partition);
    store_le(body + 24, segment.value);
    store_le(body + 32, position);
    store_le(body + 40, opened_ms);
    used_ += kCommandHeaderSize + kRunHeaderSize;
    ++count_;
  }
  std::memcpy(into_.data() + used_, batch.data(), kBatchHeaderSize);
  used_ += kBatchHeaderSize;
  run_end_ = position + batch.size();
  store_command_header(into_.data() + run_at_, CommandKind::append_run, used_ - run_at_ - kCommandHeaderSize);
}

std::size_t EntryWriter::finish(std::int64_t time_ms) {
  CHECK(count_ > 0, "an entry holds at least one command");
  store_header(into_.data(), count_, time_ms);
  return used_;
}

std::vector<std::byte> encode_entry(const Command& command, std::int64_t time_ms) {
  const std::string body = encode_body(command);
  std::vector<std::byte> entry(kEntryHeaderSize + kCommandHeaderSize + body.size());
  store_header(entry.data(), 1, time_ms);
  store_command_header(entry.data() + kEntryHeaderSize, kind_of(command), body.size());
  if (!body.empty()) std::memcpy(entry.data() + kEntryHeaderSize + kCommandHeaderSize, body.data(), body.size());
  return entry;
}

std::uint64_t AppendRunCommand::size_bytes() const {
  std::uint64_t bytes = 0;
  for (const BatchHeader& batch : batches) bytes += batch.size_bytes;
  return bytes;
}

bool has_runs(ByteSpan entry) {
  for (std::size_t at = kEntryHeaderSize; at + kCommandHeaderSize <= entry.size();
       at += kCommandHeaderSize + load_le<std::uint32_t>(entry.data() + at + 4))
    if (static_cast<CommandKind>(entry[at]) == CommandKind::append_run) return true;
  return false;
}

bool EntryReader::next_is(CommandKind kind) const {
  return !done() && position_ < payload_.size() && static_cast<CommandKind>(payload_[position_]) == kind;
}

Result<EntryReader> EntryReader::open(ByteSpan payload) {
  ByteReader in(payload);
  const std::optional<std::uint8_t> version = load_tag(in);
  EntryReader reader;
  reader.payload_ = payload;
  reader.left_ = in.le<std::uint32_t>();
  reader.time_ms_ = in.le<std::int64_t>();
  if (in.failed())
    return fail(Errc::malformed, fmt::format("an entry of {} bytes is shorter than its header", payload.size()));
  if (version && *version != kEntryVersion) {
    return fail(Errc::unsupported,
                fmt::format("an entry has version {}, and this build reads version {}: run a newer one", *version,
                            kEntryVersion));
  }
  if (!version) return fail(Errc::malformed, "an entry's reserved bytes are not zero");
  if (reader.left_ == 0 || reader.left_ > in.remaining() / kCommandHeaderSize) {
    return fail(Errc::malformed,
                fmt::format("an entry of {} bytes can't hold {} commands", payload.size(), reader.left_));
  }
  return reader;
}

Result<std::variant<AppendCommand, AppendRunCommand, Command>> EntryReader::next() {
  CHECK(!done());
  ByteReader in(payload_.subspan(position_));
  const std::optional<std::uint8_t> kind = load_tag(in);
  const auto length = in.le<std::uint32_t>();
  const ByteSpan body = in.take(length);
  if (in.failed() || !kind) {
    return fail(Errc::malformed, fmt::format("the command at byte {} of an entry of {} is cut off or has no kind",
                                             position_, payload_.size()));
  }
  const std::size_t body_offset = position_ + kCommandHeaderSize;
  if (left_ == 1 && in.remaining() != 0) {
    return fail(Errc::malformed, fmt::format("{} bytes follow the last command of an entry", in.remaining()));
  }
  if (*kind == static_cast<std::uint8_t>(CommandKind::append)) {
    Result<AppendCommand> append = read_append(body, body_offset);
    if (!append) return fail(std::move(append.error()));
    position_ = body_offset + length;
    --left_;
    return *append;
  }
  if (*kind == static_cast<std::uint8_t>(CommandKind::append_run)) {
    Result<AppendRunCommand> run = read_run(body);
    if (!run) return fail(std::move(run.error()));
    position_ = body_offset + length;
    --left_;
    return std::move(*run);
  }
  Result<Command> command = decode_body(static_cast<CommandKind>(*kind), body);
  if (!command) return fail(fmt::format("the command at byte {} of an entry", position_), std::move(command.error()));
  position_ = body_offset + length;
  --left_;
  return std::move(*command);
}

}  // namespace sluice::broker
