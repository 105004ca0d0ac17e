#include "broker/group/checkpoint_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <utility>

#include "broker/group/checkpoint.pb.h"
#include "protocol/base/check.h"
#include "protocol/base/crc32c.h"

namespace sluice::broker {

namespace {

using Section = CheckpointSection;

constexpr std::array<char, 8> kMagic{'S', 'L', 'C', 'K', 'P', 'T', '\0', '\1'};
constexpr std::size_t kFrameHeaderSize = 12;
constexpr std::string_view kNamePrefix = "checkpoint-";
constexpr std::size_t kMaxSectionBytes = 256U << 20;
/// CheckpointPartition.state, length-delimited.
constexpr std::uint8_t kStateTag = (pb::CheckpointPartition::kStateFieldNumber << 3) | 2;

std::string topic_bytes(const TopicId& id) { return {reinterpret_cast<const char*>(id.bytes.data()), id.bytes.size()}; }
bool read_partition_id(const std::string& topic, std::int32_t partition, PartitionId& id) {
  if (topic.size() != id.topic.bytes.size() || partition < 0) return false;
  std::memcpy(id.topic.bytes.data(), topic.data(), topic.size());
  id.index = PartitionIndex(partition);
  return true;
}

pb::CheckpointHeader header_message(const CheckpointHeader& checkpoint) {
  pb::CheckpointHeader header;
  header.set_version(1);
  header.set_group(checkpoint.group.value);
  header.set_cluster_id(checkpoint.cluster_id);
  header.set_last_index(checkpoint.snapshot.last_index.value);
  header.set_last_term(checkpoint.snapshot.last_term.value);
  header.set_configuration(std::string(as_text(encode_configuration(checkpoint.snapshot.configuration))));
  header.set_configuration_index(checkpoint.snapshot.configuration_index.value);
  header.set_group_time_ms(checkpoint.group_time_ms);
  header.set_controller_term(checkpoint.controller_term.value);
  if (const auto& at = checkpoint.journal_position) {
    auto& position = *header.mutable_journal_position();
    position.set_file(at->file);
    position.set_offset(at->offset);
    position.set_flush_bytes(at->flush_bytes);
    position.set_payload_offset(at->payload_offset);
    position.set_payload_bytes(at->payload_bytes);
  }
  if (checkpoint.entries_from != storage::JournalMark{}) {
    header.mutable_entries_from()->set_file(checkpoint.entries_from.file);
    header.mutable_entries_from()->set_offset(checkpoint.entries_from.offset);
  }
  return header;
}

/// Where a file's bytes come from.
class Source {
 public:
  virtual ~Source() = default;
  /// The next `n` bytes, or fewer where the file ends; valid until the next call.
  virtual Result<ByteSpan> next(std::size_t n) = 0;
};

class MemorySource final : public Source {
 public:
  explicit MemorySource(ByteSpan file) : rest_(file) {}
  Result<ByteSpan> next(std::size_t n) override {
    const ByteSpan taken = rest_.first(std::min(n, rest_.size()));
    rest_ = rest_.subspan(taken.size());
    return taken;
  }

 private:
  ByteSpan rest_;
};

class FileSource final : public Source {
 public:
  FileSource(storage::Disk& disk, storage::File& file) : disk_(disk), file_(file) {}
  Result<ByteSpan> next(std::size_t n) override {
    if (end_ - begin_ < n) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
      end_ -= std::exchange(begin_, 0);
      while (end_ < n) {
        auto got = storage::read_blocking(disk_, file_, position_, MutableByteSpan(buffer_).subspan(end_));
        if (!got) return fail(got.error());
        if (*got == 0) break;
        end_ += *got;
        position_ += *got;
      }
    }
    const std::size_t taken = std::min(n, end_ - begin_);
    begin_ += taken;
    return ByteSpan(buffer_).subspan(begin_ - taken, taken);
  }

 private:
  storage::Disk& disk_;
  storage::File& file_;
  std::vector<std::byte> buffer_ = std::vector<std::byte>(256U << 10);
  std::size_t begin_ = 0, end_ = 0;  ///< of what is in `buffer_` and was not taken
  std::uint64_t position_ = 0;
};

/// Reads what follows the magic, section by section.
class SectionReader {
 public:
  explicit SectionReader(Source& source) : source_(source) {}

  Result<bool> at_end() {
    auto more = source_.next(1);
    if (!more) return fail(more.error());
    position_ += more->size();
    return more->empty();
  }
  std::uint64_t position() const { return position_; }

  Result<Section> next(std::string& body) {
    body.clear();
    std::optional<std::uint8_t> kind;
    for (;;) {
      const std::uint64_t start = position_;
      auto head = take(8);
      if (!head) return fail(head.error());
      const auto length = head->size() == 8 ? load_le<std::uint32_t>(head->data()) : 0;
      const auto crc = head->size() == 8 ? load_le<std::uint32_t>(head->data() + 4) : 0;
      if (head->size() < 8 || length > kCheckpointFrameBytes || body.size() + length > kMaxSectionBytes)
        return fail(Errc::corrupt, fmt::format("frame at byte {} is cut short or too long", start));
      auto rest = take(kFrameHeaderSize - 8 + length);
      if (!rest) return fail(rest.error());
      if (rest->size() < kFrameHeaderSize - 8 + length || crc32c(*rest) != crc)
        return fail(Errc::corrupt, fmt::format("the checksum of the frame at byte {} does not hold", start));
      const auto frame_kind = static_cast<std::uint8_t>((*rest)[0]);
      if (kind.value_or(frame_kind) != frame_kind)
        return fail(Errc::corrupt, fmt::format("the frame at byte {} continues a section of another kind", start));
      kind = frame_kind;
      body += as_text(rest->subspan(4));
      if (static_cast<std::uint8_t>((*rest)[1]) == 1) return static_cast<Section>(*kind);
    }
  }

 private:
  Result<ByteSpan> take(std::size_t n) {
    auto taken = source_.next(n);
    if (taken) position_ += taken->size();
    return taken;
  }

  Source& source_;
  std::uint64_t position_ = 0;  ///< behind the magic
};

Result<void> read_header(const std::string& body, Checkpoint& out) {
  pb::CheckpointHeader header;
  if (!header.ParseFromString(body) || header.version() != 1)
    return fail(Errc::malformed, "the header is of another version or no Protobuf message");
  out.group = RaftGroupId(header.group());
  out.cluster_id = header.cluster_id();
  out.snapshot.last_index = LogIndex(header.last_index());
  out.snapshot.last_term = Term(header.last_term());
  auto configuration = decode_configuration(as_bytes(header.configuration()));
  if (!configuration) return fail("configuration", configuration.error());
  out.snapshot.configuration = std::move(*configuration);
  out.snapshot.configuration_index = LogIndex(header.configuration_index());
  out.group_time_ms = header.group_time_ms();
  out.controller_term = Term(header.controller_term());
  out.entries_from = {header.entries_from().file(), header.entries_from().offset()};
  if (header.has_journal_position()) {
    const auto& at = header.journal_position();
    out.journal_position =
        storage::JournalPosition{at.file(), at.offset(), at.flush_bytes(), at.payload_offset(), at.payload_bytes()};
  }
  return {};
}

Result<void> read_partition(const std::string& body, Checkpoint& out) {
  pb::CheckpointPartition message;
  CheckpointedPartition partition;
  if (!message.ParseFromString(body) || !read_partition_id(message.topic_id(), message.partition(), partition.id))
    return fail(Errc::malformed, fmt::format("partition section {} can't be read", out.partitions.size()));
  partition.state = std::move(*message.mutable_state());
  partition.log.start_offset = Offset(message.start_offset());
  partition.log.end_offset = Offset(message.end_offset());
  for (const auto& segment : message.segments())
    partition.log.segments.push_back(
        {Offset(segment.base()), segment.size_bytes(), segment.max_timestamp_ms(),
         segment.has_opened_ms() ? segment.opened_ms() : -1, segment.generation(),
         segment.has_first_aborted() ? std::optional(Offset(segment.first_aborted())) : std::nullopt});
  partition.log.compaction = {Offset(message.clean_end()), Offset(message.purged_below())};
  partition.log.compaction.filled_below = Offset(message.filled_below());
  partition.log.compaction.requested_below = Offset(message.requested_below());
  for (const auto& note : message.notes())
    partition.log.compaction.notes.push_back({Offset(note.end()), note.time_ms(), note.provisional()});
  out.partitions.push_back(std::move(partition));
  return {};
}

Result<void> read_table_chunk(const std::string& body, Checkpoint& out) {
  pb::CheckpointTableChunk chunk;
  if (!chunk.ParseFromString(body)) return fail(Errc::malformed, "a table's section can't be read");
  if (out.tables.empty() || out.tables.back().name != chunk.table()) out.tables.push_back({chunk.table(), {}});
  out.tables.back().chunks.push_back(std::move(*chunk.mutable_rows()));
  return {};
}

Result<void> read_latest_records(const std::string& body, Checkpoint& out) {
  pb::CheckpointLatestRecords message;
  CheckpointedRecords records;
  if (!message.ParseFromString(body) || !read_partition_id(message.topic_id(), message.partition(), records.id))
    return fail(Errc::malformed, "a section of latest records can't be read");
  records.chunk = std::move(*message.mutable_records());
  out.latest.push_back(std::move(records));
  return {};
}

Result<void> read_queue_chunk(const std::string& body, Checkpoint& out) {
  pb::CheckpointQueueChunk message;
  if (!message.ParseFromString(body)) return fail(Errc::malformed, "a queue's section can't be read");
  out.queues.push_back(std::move(*message.mutable_chunk()));
  return {};
}

}  // namespace

std::string checkpoint_file_name(LogIndex index) { return fmt::format("{}{:020}", kNamePrefix, index.value); }

std::optional<LogIndex> parse_checkpoint_file_name(std::string_view name) {
  if (!name.starts_with(kNamePrefix)) return std::nullopt;
  name.remove_prefix(kNamePrefix.size());
  std::uint64_t index = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), index);
  if (error != std::errc{} || end != name.data() + name.size() || name.size() != 20) return std::nullopt;
  return LogIndex(index);
}

CheckpointWriter::CheckpointWriter(const CheckpointHeader& header) {
  out_.raw(as_bytes(std::string_view(kMagic.data(), kMagic.size())));
  add_section(Section::header, header_message(header));
}

/// A frame is ended when more comes, so that the section's last one says so even if it is full.
void CheckpointWriter::add(CheckpointSection kind, std::string_view bytes) {
  while (!bytes.empty()) {
    if (frame_.size() == kCheckpointFrameBytes) end_frame(kind, false);
    const std::size_t n = std::min(bytes.size(), kCheckpointFrameBytes - frame_.size());
    frame_ += bytes.substr(0, n);
    bytes.remove_prefix(n);
  }
}

void CheckpointWriter::end_frame(CheckpointSection kind, bool last) {
  const std::size_t start = out_.size();
  out_.le(static_cast<std::uint32_t>(frame_.size()));
  out_.le(std::uint32_t{0});
  out_.le(static_cast<std::uint8_t>(kind));
  out_.le(static_cast<std::uint8_t>(last));
  out_.le(std::uint16_t{0});
  out_.raw(as_bytes(frame_));
  store_le(out_.at(start + 4), crc32c(out_.span().subspan(start + 8)));
  frame_.clear();
}

void CheckpointWriter::add_section(CheckpointSection kind, const ProtoMessage& message) {
  CHECK(state_to_come_ == 0 && frame_.empty(), "a partition is ended before anything else is added");
  add(kind, message.SerializeAsString());
  end_frame(kind, true);
}

/// The message's fields stand in the order of their numbers, as Protobuf would write them.
void CheckpointWriter::begin_partition(const PartitionId& id, std::size_t state_bytes) {
  CHECK(state_to_come_ == 0 && frame_.empty(), "one partition at a time");
  pb::CheckpointPartition message;
  message.set_topic_id(topic_bytes(id.topic));
  message.set_partition(id.index.value);
  add(Section::partition, message.SerializeAsString());
  if (state_bytes == 0) return;
  ByteWriter field;
  field.le(kStateTag);
  field.varint64(state_bytes);
  add(Section::partition, as_text(field.span()));
  state_to_come_ = state_bytes;
}

void CheckpointWriter::add_state(std::string_view piece) {
  CHECK(piece.size() <= state_to_come_, "a partition's state is as long as was said");
  state_to_come_ -= piece.size();
  add(Section::partition, piece);
}

void CheckpointWriter::end_partition(const storage::LogState& log) {
  CHECK(state_to_come_ == 0, "a partition's state is as long as was said");
  pb::CheckpointPartition message;
  message.set_start_offset(log.start_offset.value);
  message.set_end_offset(log.end_offset.value);
  for (const storage::SegmentState& segment : log.segments) {
    auto& to = *message.add_segments();
    to.set_base(segment.base.value);
    to.set_size_bytes(segment.size_bytes);
    to.set_max_timestamp_ms(segment.max_timestamp_ms);
    if (segment.opened_ms >= 0) to.set_opened_ms(segment.opened_ms);
    to.set_generation(segment.generation);
    if (segment.first_aborted) to.set_first_aborted(segment.first_aborted->value);
  }
  message.set_clean_end(log.compaction.clean_end.value);
  message.set_filled_below(log.compaction.filled_below.value);
  message.set_requested_below(log.compaction.requested_below.value);
  message.set_purged_below(log.compaction.purged_below.value);
  for (const storage::PassNote& note : log.compaction.notes) {
    auto& to = *message.add_notes();
    to.set_end(note.end.value);
    to.set_time_ms(note.time_ms);
    to.set_provisional(note.provisional);
  }
  add(Section::partition, message.SerializeAsString());
  end_frame(Section::partition, true);
  ++partitions_;
}

void CheckpointWriter::add_table_chunk(const std::string& table, std::string rows) {
  pb::CheckpointTableChunk chunk;
  chunk.set_table(table);
  chunk.set_rows(std::move(rows));
  add_section(Section::table_chunk, chunk);
  ++table_chunks_;
}

void CheckpointWriter::add_latest_records(const PartitionId& id, std::string chunk) {
  pb::CheckpointLatestRecords message;
  message.set_topic_id(topic_bytes(id.topic));
  message.set_partition(id.index.value);
  message.set_records(std::move(chunk));
  add_section(Section::latest_records, message);
  ++latest_chunks_;
}

void CheckpointWriter::add_queue_chunk(std::string chunk) {
  pb::CheckpointQueueChunk message;
  message.set_chunk(std::move(chunk));
  add_section(Section::queue_chunk, message);
  ++queue_chunks_;
}

void CheckpointWriter::add_deleting(const PartitionId& id) {
  pb::CheckpointDeleting message;
  message.set_topic_id(topic_bytes(id.topic));
  message.set_partition(id.index.value);
  add_section(Section::deleting, message);
  ++deleting_;
}

void CheckpointWriter::end() {
  pb::CheckpointEnd end;
  end.set_partitions(partitions_);
  end.set_table_chunks(table_chunks_);
  end.set_deleting(deleting_);
  end.set_latest_chunks(latest_chunks_);
  end.set_queue_chunks(queue_chunks_);
  add_section(Section::end, end);
}

std::optional<CheckpointFrame> check_checkpoint_frame(ByteSpan bytes, bool is_first) {
  const std::string_view magic(kMagic.data(), is_first ? kMagic.size() : 0);
  if (bytes.size() < magic.size() + kFrameHeaderSize || !as_text(bytes).starts_with(magic)) return std::nullopt;
  bytes = bytes.subspan(magic.size());
  const std::size_t size = kFrameHeaderSize + load_le<std::uint32_t>(bytes.data());
  if (size > bytes.size() || crc32c(bytes.subspan(8, size - 8)) != load_le<std::uint32_t>(bytes.data() + 4))
    return std::nullopt;
  return CheckpointFrame{static_cast<Section>(bytes[8]), magic.size() + size};
}

std::vector<std::byte> encode_checkpoint(const Checkpoint& checkpoint) {
  CheckpointWriter out(checkpoint);
  for (const CheckpointedRecords& records : checkpoint.latest) out.add_latest_records(records.id, records.chunk);
  for (const std::string& chunk : checkpoint.queues) out.add_queue_chunk(chunk);
  for (const CheckpointedPartition& partition : checkpoint.partitions) {
    out.begin_partition(partition.id, partition.state.size());
    out.add_state(partition.state);
    out.end_partition(partition.log);
  }
  for (const CheckpointedTable& table : checkpoint.tables)
    for (const std::string& rows : table.chunks) out.add_table_chunk(table.name, rows);
  for (const PartitionId& id : checkpoint.deleting) out.add_deleting(id);
  out.end();
  return out.take();
}

namespace {

Result<Checkpoint> read_checkpoint(Source& source) {
  auto magic = source.next(kMagic.size());
  if (!magic) return fail(magic.error());
  if (magic->size() < kMagic.size() || std::memcmp(magic->data(), kMagic.data(), kMagic.size()) != 0)
    return fail(Errc::malformed, "not a checkpoint of a version known here");
  SectionReader sections(source);
  Checkpoint out;
  std::string body;
  std::uint64_t chunks = 0;
  for (bool first = true;; first = false) {
    auto kind = sections.next(body);
    if (!kind) return fail(kind.error());
    if (first != (*kind == Section::header)) return fail(Errc::malformed, "the header is not the first section");
    Result<void> read;
    switch (*kind) {
      case Section::header: read = read_header(body, out); break;
      case Section::partition: read = read_partition(body, out); break;
      case Section::table_chunk:
        read = read_table_chunk(body, out);
        ++chunks;
        break;
      case Section::latest_records: read = read_latest_records(body, out); break;
      case Section::queue_chunk: read = read_queue_chunk(body, out); break;
      case Section::deleting: {
        pb::CheckpointDeleting message;
        PartitionId id;
        if (!message.ParseFromString(body) || !read_partition_id(message.topic_id(), message.partition(), id))
          return fail(Errc::malformed, "a deleted partition's section can't be read");
        out.deleting.push_back(id);
        break;
      }
      case Section::end: {
        pb::CheckpointEnd end;
        out.file_bytes = kMagic.size() + sections.position();
        const auto at_end = sections.at_end();
        if (!at_end) return fail(at_end.error());
        if (!end.ParseFromString(body) || end.partitions() != out.partitions.size() || end.table_chunks() != chunks ||
            end.deleting() != out.deleting.size() || end.latest_chunks() != out.latest.size() ||
            end.queue_chunks() != out.queues.size() || !*at_end)
          return fail(Errc::corrupt, "the end does not count what stands before it");
        return out;
      }
      default: return fail(Errc::malformed, fmt::format("a section of unknown kind {}", int(*kind)));
    }
    if (!read) return fail(read.error());
  }
}

}  // namespace

Result<Checkpoint> decode_checkpoint(ByteSpan file) {
  MemorySource source(file);
  return read_checkpoint(source);
}

Result<Checkpoint> read_checkpoint(storage::Disk& disk, const std::string& path) {
  auto file = disk.open(path, {.create = false, .exclusive = false, .writable = false, .direct = false});
  if (!file) return fail(file.error());
  FileSource source(disk, **file);
  return read_checkpoint(source);
}

Result<CheckpointHeader> visit_checkpoint(storage::Disk& disk, const std::string& path, const PartitionVisitor& visit) {
  const auto file = disk.open(path, {});
  if (!file) return fail(file.error());
  FileSource source(disk, **file);
  if (const auto magic = source.next(kMagic.size()); !magic) return fail(magic.error());
  SectionReader sections(source);
  Checkpoint out;
  for (std::string body;; out.partitions.clear()) {
    const auto kind = sections.next(body);
    if (!kind) return fail(kind.error());
    if (*kind == Section::end) return static_cast<const CheckpointHeader&>(out);
    Result<void> read;
    if (*kind == Section::header) read = read_header(body, out);
    if (*kind == Section::partition)
      read = read_partition(body, out).and_then([&] { return visit(out.partitions[0]); });
    if (!read) return fail(read.error());
  }
}

}  // namespace sluice::broker
