#include "storage/journal/journal_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"

namespace sluice::storage {
namespace {

/// Enough for a header and for the records that the shard's groups write until they serve.
constexpr std::uint64_t kStartFileBytes = 64U << 10;

std::uint64_t space_ahead_in(const JournalFile& file) {
  return std::max({file.allocated_bytes, file.written_bytes, file.end}) - file.end;
}

}  // namespace

JournalFiles::JournalFiles(Disk& disk, Random& random, const JournalOptions& options, JournalIndex& index)
    : disk_(disk), random_(random), options_(options), index_(index) {}

void JournalFiles::bind(std::weak_ptr<void> life, Events events) {
  life_ = std::move(life);
  events_ = std::move(events);
}

void JournalFiles::adopt(RecoveredJournal recovered) {
  live_ = std::move(recovered.live);
  for (SpareFile& spare : recovered.spare) {
    if (spare.bytes == kStartFileBytes && for_starts_.size() < options_.start_files)
      for_starts_.push_back(std::move(spare.name));
    else
      spare_.push_back(std::move(spare));
  }
  superseded_ = std::move(recovered.superseded);
  highest_number_ = recovered.highest_number;
  journal_id_ = recovered.journal_id;
  first_accepted_ = recovered.last_sequence;
}

std::uint64_t JournalFiles::capacity_bytes() const {
  const std::uint64_t least = 4 * options_.file_bytes;
  return small_ ? least : std::max(options_.capacity_bytes, least);
}

std::uint64_t JournalFiles::allocated_bytes() const {
  std::uint64_t sum = 0;
  for (const SpareFile& spare : spare_) sum += size_of(spare);
  for (const SpareFile& spare : superseded_) sum += size_of(spare);
  for (const JournalFilePtr& file : live_) sum += std::max({options_.file_bytes, file->end, file->written_bytes});
  if (next_) sum += options_.file_bytes;
  return sum;
}

bool JournalFiles::needed(const JournalFile& file, std::uint64_t table_through) const {
  return index_.oldest_file() <= file.number || file.last_vote > table_through || file.flushes_pending != 0;
}

/// True if the votes in the oldest file are in the durable header of a later file. Its own header does not count.
bool JournalFiles::may_recycle_oldest() const {
  return live_.size() > 1 && newest_ready_ > live_.front()->number && !needed(*live_.front(), durable_table_);
}

/// The oldest file that is still needed once a header with such a table is durable.
std::uint64_t JournalFiles::keep_from(std::uint64_t table_through) const {
  for (const JournalFilePtr& file : live_) {
    if (file == live_.back() || needed(*file, table_through)) return file->number;
  }
  return 0;
}

/// A start ignores the capacity: otherwise the replayed entries could never be
/// checkpointed and released. On a full disk it uses a file that already has disk space.
std::string JournalFiles::source_of_first() {
  const auto space = disk_.space(options_.directory);
  const bool room = !space || (space->free_bytes >= options_.file_bytes && space->free_files > 0);
  if (!room && !for_starts_.empty()) {
    std::string name = std::move(for_starts_.back());
    for_starts_.pop_back();
    return name;
  }
  if (spare_.empty()) return {};
  const auto largest = std::ranges::max_element(spare_, {}, &SpareFile::bytes);
  std::string name = std::move(largest->name);
  spare_.erase(largest);
  return name;
}

/// Readable spares stand at the front, the newest first. So they are taken last.
SpareFile JournalFiles::take_spare() {
  SpareFile spare = std::move(spare_.back());
  spare_.pop_back();
  spare.readable.reset();
  return spare;
}

Result<std::string> JournalFiles::source_of_next() {
  if (!started_) return source_of_first();
  if (!spare_.empty()) return take_spare().name;
  if (may_recycle_oldest()) {
    std::string name = journal_file_name(live_.front()->number);
    live_.pop_front();
    return name;
  }
  constexpr std::uint64_t kMostOverdrawn = 4;
  if (allocated_bytes() + options_.file_bytes > capacity_bytes() * (overdraft_ ? kMostOverdrawn : 1)) {
    return fail(Errc::busy, fmt::format("{}: the journal's capacity of {} bytes is in use; checkpoints release it",
                                        options_.directory, capacity_bytes()));
  }
  // Room for a part of the file is enough. It may take only the commands that free more space.
  const std::uint64_t least = std::min<std::uint64_t>(options_.file_bytes, 2ULL * options_.flush_bytes);
  if (const auto space = disk_.space(options_.directory); space && space->free_bytes < least) {
    return fail(Errc::no_space, fmt::format("{}: {} bytes are free, and a new journal file needs {}",
                                            options_.directory, space->free_bytes, least));
  }
  return std::string();
}

void JournalFiles::begin(std::string source, std::uint64_t sequence) {
  const JournalFilePtr predecessor = live_.empty() ? nullptr : live_.back();
  auto work = std::make_shared<Preparation>();
  work->file = std::make_shared<JournalFile>();
  work->source = std::move(source);
  work->table_through = sequence;
  JournalFileHeader header;
  header.number = ++highest_number_;
  header.salt = random_.next();
  if (journal_id_ == 0) journal_id_ = random_.next() | 1;
  header.journal_id = journal_id_;
  if (predecessor) {
    header.predecessor = predecessor->number;
    header.predecessor_salt = predecessor->salt;
  }
  header.accepted = started_ ? kOpenEnd : first_accepted_;
  work->oldest = keep_from(sequence);
  header.oldest = work->oldest != 0 ? work->oldest : header.number;
  header.groups = index_.table();
  work->header = AlignedBuffer(file_header_span(header.groups.size()));
  encode_file_header(header, work->header.span());
  work->file->number = header.number;
  work->file->salt = header.salt;
  work->file->header_bytes = work->header.size();
  work->file->end = work->header.size();
  next_ = work->file;
  preparing_ = work;
  run(work);
}

Result<void> JournalFiles::prepare_next(std::uint64_t sequence) {
  if (next_ || preparing_) return {};
  auto source = source_of_next();
  if (!source) return fail(std::move(source.error()));
  begin(std::move(*source), sequence);
  return {};
}

Result<void> JournalFiles::advance(std::uint64_t sequence) {
  if (!live_.back()->ready) return fail(Errc::busy, "the journal's next file is being prepared");
  auto prepared = prepare_next(sequence);
  if (prepared && preparing_ && preparing_->again) prepared = fail(Errc::no_space, preparing_->why);
  if (!prepared) {
    if (prepared.error().code == Errc::no_space) space_error_ = prepared.error().message;
    return prepared;
  }
  space_error_.clear();
  live_.push_back(std::exchange(next_, nullptr));
  return {};
}

bool JournalFiles::blocked() const { return preparing_ && preparing_->again && preparing_->file != next_; }

void JournalFiles::retry(std::uint64_t sequence) {
  if (preparing_ && !preparing_->running) return run(preparing_);
  if (space_error_.empty() || next_) return;
  if (auto prepared = prepare_next(sequence); prepared || prepared.error().code != Errc::no_space) space_error_.clear();
}

Result<void> JournalFiles::open(Preparation& work) {
  const std::string path = path_of(journal_file_name(work.file->number));
  if (!work.source.empty() && !work.renamed) {
    if (auto renamed = disk_.rename(path_of(work.source), path); !renamed) return renamed;
    work.renamed = true;
  }
  auto file = disk_.open(path, {.create = work.source.empty(), .writable = true, .direct = options_.direct});
  if (!file) return fail(std::move(file.error()));
  auto size = (*file)->size();
  if (!size) return fail(std::move(size.error()));
  work.file->written_bytes = *size;
  work.file->file = std::move(*file);
  return {};
}

void JournalFiles::run(const PreparationPtr& work) {
  work->running = true;
  if (auto opened = open(*work); !opened) {
    if (opened.error().code == Errc::no_space) return no_space(*work, opened.error());
    // Report the error from poll(), as for all failures, whatever the result of this operation.
    disk_.sync_dir(options_.directory, [this, life = life_, work, error = opened.error()](Result<void>) {
      if (auto alive = life.lock()) failed(work, error);
    });
    return;
  }
  disk_.sync_dir(options_.directory, [this, life = life_, work](Result<void> synced) {
    auto alive = life.lock();
    if (!alive) return;
    if (!synced) return failed(work, failed_sync(std::move(synced.error())));
    // Overwrite the file only after the sync: until its new name is durable,
    // a crash may bring it back under the old name, to be replayed.
    const std::uint64_t when_small = std::max(kStartFileBytes, std::min(options_.ahead_bytes, options_.file_bytes));
    const std::uint64_t most = std::max<std::uint64_t>(small_ ? when_small : options_.file_bytes, work->header.size());
    if (work->file->written_bytes > most) {  // it held one giant entry
      if (auto cut = work->file->file->truncate(most); !cut) return failed(work, cut.error());
      work->file->written_bytes = most;
    }
    write_header(work);
  });
}

void JournalFiles::write_header(const PreparationPtr& work) {
  work->file->file->write(0, work->header.span(), WriteSync::none, [this, life = life_, work](Result<void> written) {
    auto alive = life.lock();
    if (!alive) return;
    if (!written) return failed(work, written.error());
    work->file->file->sync([this, life = life_, work](Result<void> synced) {
      auto still_alive = life.lock();
      if (!still_alive) return;
      if (!synced) return failed(work, synced.error());
      finish(work);
    });
  });
}

void JournalFiles::failed(const PreparationPtr& work, const Error& error) {
  if (!started_) start_error_ = error;
  if (error.code == Errc::no_space) return no_space(*work, error);
  work->running = false;
  if (started_) events_.failed(error);
}

void JournalFiles::no_space(Preparation& work, const Error& error) {
  work.running = false;
  work.again = true;
  work.why = error.message;
  if (blocked()) space_error_ = error.message;
}

void JournalFiles::finish(const PreparationPtr& work) {
  work->running = false;
  work->file->ready = true;
  work->file->written_bytes = std::max(work->file->written_bytes, work->file->header_bytes);
  newest_ready_ = work->file->number;
  durable_table_ = work->table_through;
  preparing_ = nullptr;
  space_error_.clear();
  retire(work->oldest);
  allocate_ahead();
  if (started_) events_.ready();
}

/// A durable header says that no file below `below` is needed.
void JournalFiles::retire(std::uint64_t below) {
  while (live_.size() > 1 && live_.front()->number < below) {
    const JournalFile& file = *live_.front();
    SpareFile spare{journal_file_name(file.number), std::max(file.end, file.written_bytes)};
    if (readable_spares_) spare.readable = live_.front();
    spare_.insert(readable_spares_ ? spare_.begin() : spare_.end(), std::move(spare));
    live_.pop_front();
  }
  spare_.insert(spare_.end(), superseded_.begin(), superseded_.end());
  superseded_.clear();
  drop_spares();
}

void JournalFiles::drop_spares() {
  while (!spare_.empty() && (small_ || allocated_bytes() > capacity_bytes())) {
    const SpareFile spare = take_spare();
    if (cut_for_start(spare)) continue;
    const std::string path = path_of(spare.name);
    disk_.remove(path, [path](Result<void> removed) {
      if (!removed) log_warn("journal: {} is not needed but can't be removed: {}", path, removed.error().message);
    });
  }
}

/// Keeps the beginning of an unneeded file for a start, if one is missing.
bool JournalFiles::cut_for_start(const SpareFile& spare) {
  if (for_starts_.size() >= options_.start_files || spare.bytes < kStartFileBytes) return false;
  auto file = disk_.open(path_of(spare.name), {.writable = true, .direct = options_.direct});
  if (!file || !(*file)->truncate(kStartFileBytes)) return false;
  for_starts_.push_back(spare.name);
  return true;
}

void JournalFiles::make_start_file() {
  if (making_start_file_ || for_starts_.size() >= options_.start_files || small_ || start_number_ == 0) return;
  const std::string name = journal_file_name(start_number_);
  auto opened = disk_.open(path_of(name), {.create = true, .writable = true, .direct = options_.direct});
  if (!opened) return;  // the next call tries again
  making_start_file_ = true;
  const std::shared_ptr<File> file = std::move(*opened);
  const auto zeros = std::make_shared<const AlignedBuffer>(kStartFileBytes);
  file->write(0, zeros->span(), WriteSync::dsync, [this, life = life_, file, zeros, name](const Result<void>& written) {
    const auto alive = life.lock();
    if (!alive) return;
    making_start_file_ = false;
    if (!written) return;
    --start_number_;
    for_starts_.push_back(name);
  });
}

void JournalFiles::allocate_ahead() {
  for (const JournalFilePtr& file : {started_ ? live_.back() : nullptr, next_}) {
    if (!file || !file->ready || 4 * space_ahead_in(*file) >= 3 * options_.ahead_bytes) continue;
    const auto space = disk_.space(options_.directory);
    if (space && space->free_bytes >= 8 * options_.ahead_bytes) allocate(*file, options_.ahead_bytes);
  }
}

/// A failure is harmless, because a flush also gets its space when it is written.
void JournalFiles::allocate(JournalFile& file, std::uint64_t ahead_bytes) {
  const std::uint64_t size = std::min(journal_round_up(file.end + ahead_bytes, kJournalBlock), options_.file_bytes);
  if (size > file.end + space_ahead_in(file) && file.file->allocate(size)) file.allocated_bytes = size;
}

/// A file that ends early loses its space ahead, which a full disk would not give again.
bool JournalFiles::next_has_as_much_space() const {
  return space_ahead_in(*next_) >= std::min(space_ahead_in(*live_.back()), options_.ahead_bytes / 2);
}

/// The disk space of the live files that no group needs.
std::uint64_t JournalFiles::unneeded_bytes() const {
  std::uint64_t bytes = 0;
  for (const JournalFilePtr& file : live_) {
    if (index_.oldest_file() <= file->number) break;
    bytes += std::max(file->end, file->written_bytes);
  }
  return bytes;
}

void JournalFiles::set_small(bool small) {
  small_ = small;
  tight_ = false;
  if (!small) return;
  const auto space = disk_.space(options_.directory);
  tight_ = space && space->free_bytes < 2 * options_.file_bytes;
  allocate_ahead();
}

void JournalFiles::end_early(std::uint64_t sequence) {
  const JournalFile& file = *live_.back();
  // Half of the capacity starts checkpoints. The other half must remain for the time that they take.
  if (!tight_ || preparing_ || file.end <= file.header_bytes + options_.file_bytes / 16 ||
      2 * used_bytes() >= capacity_bytes() || (next_ && !next_has_as_much_space()))
    return;
  static_cast<void>(next_ ? advance(sequence) : prepare_next(sequence));
}

bool JournalFiles::shrink(std::uint64_t sequence) {
  if (!small_ || preparing_) return false;
  drop_spares();
  if (unneeded_bytes() < options_.file_bytes / 2) return false;
  // Prepare another file: its header says that nobody needs the files
  // before it. The header of the file that was prepared earlier does not.
  const bool advanced = next_ && next_has_as_much_space() && advance(sequence);
  static_cast<void>(prepare_next(sequence));
  return advanced;
}

/// Makes the directory and its missing parents, and makes their names durable.
Result<void> JournalFiles::make_directory() {
  std::vector<std::string> made_in;
  std::string path = options_.directory;
  while (!path.empty()) {
    auto there = disk_.exists(path);
    if (!there) return fail(std::move(there.error()));
    if (*there) break;
    const auto slash = path.rfind('/');
    if (slash == std::string::npos) {
      made_in.push_back(".");
      break;
    }
    path.resize(slash);
    made_in.push_back(path.empty() ? "/" : path);
  }
  if (auto made = disk_.make_dirs(options_.directory); !made) return made;
  for (const std::string& parent : made_in) {
    if (auto synced = sync_dir_blocking(disk_, parent); !synced) return synced;
  }
  return {};
}

Result<void> JournalFiles::start(std::uint64_t sequence) {
  CHECK(!started_);
  if (auto made = make_directory(); !made) return fail("making the journal's directory", std::move(made.error()));
  if (options_.start_files > 0) start_number_ = highest_number_ += options_.start_files;
  auto source = source_of_next();
  if (!source) return fail(std::move(source.error()));
  begin(std::move(*source), sequence);
  const PreparationPtr work = preparing_;
  while (work->running && !start_error_) disk_.wait();
  if (start_error_) {
    if (start_error_->code == Errc::no_space) start_error_->message += "; make room on this disk and start again";
    return fail("preparing the first journal file", *start_error_);
  }
  if (!work->file->ready) return fail(Errc::no_space, options_.directory + ": no space for a journal file");
  live_.push_back(std::exchange(next_, nullptr));
  started_ = true;
  return {};
}

JournalFilePtr JournalFiles::find(std::uint64_t number) const {
  for (const JournalFilePtr& file : live_) {
    if (file->number == number) return file;
  }
  for (const SpareFile& spare : spare_) {
    if (spare.readable && spare.readable->number == number) return spare.readable;
  }
  return nullptr;
}

std::uint64_t JournalFiles::oldest_readable() const {
  std::uint64_t oldest = live_.empty() ? 0 : live_.front()->number;
  for (const SpareFile& spare : spare_) {
    if (spare.readable) oldest = std::min(oldest, spare.readable->number);
  }
  return oldest;
}

std::uint64_t JournalFiles::used_bytes() const {
  std::uint64_t sum = 0;
  bool free_so_far = newest_ready_ != 0;
  for (const JournalFilePtr& file : live_) {
    const bool is_current = file == live_.back();
    free_so_far = free_so_far && !is_current && newest_ready_ > file->number && !needed(*file, durable_table_);
    if (!free_so_far) sum += is_current ? file->end : std::max(options_.file_bytes, file->end);
  }
  return sum;
}

std::vector<RaftGroupId> JournalFiles::oldest_pinned_by() const {
  for (const JournalFilePtr& file : live_)
    if (auto groups = index_.groups_in(file->number); !groups.empty()) return groups;
  return {};
}

}  // namespace sluice::storage
