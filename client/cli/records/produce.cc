// `sluice produce`: publishes lines, or records as JSON, to a topic. The exit status tells whether all records
// were acknowledged. The verb stops at the first record that was not, so that later records do not overtake it.
#include "client/cli/records/produce.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <thread>

#include "client/cli/base/line_reader.h"
#include "client/cli/base/moment.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/base/typed_input.h"
#include "client/cli/base/whole_file.h"
#include "client/cli/records/due_header.h"
#include "client/cli/records/input_file.h"
#include "client/cli/records/input_warnings.h"
#include "client/cli/records/outcomes.h"
#include "client/cli/records/produce_transaction.h"
#include "client/cli/records/record_format.h"
#include "client/cli/records/record_json.h"
#include "client/telemetry/trace_context.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostValue = std::size_t{64} << 20;      ///< the library's limit for a message
constexpr std::size_t kMostJsonLine = std::size_t{256} << 20;  ///< such a message with escapes
constexpr std::size_t kBatchBytes = std::size_t{256} << 10;
constexpr auto kTurn = std::chrono::milliseconds(100);
constexpr auto kLookAgain = std::chrono::milliseconds(20);

bool is_blank(std::string_view line) { return line.find_first_not_of(" \t\r") == std::string_view::npos; }

struct StoredRecords {
  std::uint64_t records = 0;
  std::optional<Error> gap;  ///< why a partition is left out
};

/// Adds up how far the ends of the partitions have moved.
StoredRecords stored_between(std::vector<PartitionDescription> before, const std::vector<PartitionDescription>& now) {
  StoredRecords came;
  before.resize(now.size());
  for (std::size_t nth = 0; nth < now.size(); ++nth) {
    const PartitionDescription& then = before[nth];
    // A follower may not have had a new partition yet, which was empty.
    if (then.error && then.error->code != ErrorCode::unknown_topic)
      came.gap = then.error;
    else if (now[nth].error)
      came.gap = now[nth].error;
    else
      came.records += static_cast<std::uint64_t>(now[nth].end_offset - then.end_offset);
  }
  return came;
}

/// One run of the verb.
class Producing {
 public:
  Producing(Session& session, const ProduceOptions& given) : session_(session), given_(given) {}
  int run();

 private:
  enum class Step : std::uint8_t { go_on, stop };
  bool goes_on();
  int check_flags();
  int check_delimiters();
  int check_due_time();
  std::int64_t due_ms() const { return delay_ms_ ? wall_ms() + *delay_ms_ : at_ms_; }
  int read_single();
  int look_at_topic(Client& client);
  Step take(const LineReader& reader);
  Step look_at_start(std::string_view& line);
  Step take_line(std::string_view line, std::uint64_t number);
  Step take_json(std::string_view line, std::uint64_t number);
  Step publish(const Message& message, std::uint64_t number);
  Step broken(std::uint64_t number, std::string_view why, std::string_view advice);
  void read(int fd);
  int finish(Client& client);
  std::optional<std::uint64_t> missing(Client& client);
  int report(std::uint64_t lost_notices);

  Session& session_;
  const ProduceOptions& given_;
  std::string key_end_, record_end_ = "\n";
  std::optional<std::string> single_;  ///< the only record, from VALUE or --whole
  std::vector<Header> headers_;        ///< views into given_, and then the inherited trace context
  std::size_t batch_bytes_ = kBatchBytes;
  std::size_t most_message_ = kMostValue;  ///< the topic's limit, uncompressed
  Retention retention_;
  std::optional<std::int64_t> delay_ms_;
  std::int64_t at_ms_ = -1;
  Producer producer_;
  std::optional<ProduceTransaction> transaction_;  ///< takes the records in place of the producer
  const std::shared_ptr<Outcomes> outcomes_ = std::make_shared<Outcomes>();
  std::optional<Interrupt> interrupt_;
  std::optional<Progress> progress_;
  std::optional<InputWarnings> warnings_;
  std::optional<ConnectionNotes> connection_;
  std::chrono::steady_clock::time_point start_;
  bool json_ = false, interrupted_ = false, input_broken_ = false;
  std::uint64_t bytes_ = 0;
  std::uint64_t last_line_ = 0;  ///< number of the last line that was sent
  std::string id_before_;
  std::vector<PartitionDescription> partitions_before_;
};

int Producing::check_flags() {
  json_ = given_.format == "json";
  if (given_.value && (given_.file != "-" || given_.whole))
    return session_.misused("VALUE excludes --file and --whole", "`--file F --whole` sends a file as one record");
  if (given_.crlf && (given_.value || given_.whole))
    return session_.misused("--crlf is for lines", "a single record is sent as it is");
  if (given_.transaction && given_.acks != "all")
    return session_.misused("a transaction always has --acks all", "leave --acks out");
  if (given_.key_delimiter && given_.key)
    return session_.misused("--key and --key-delimiter exclude each other", "choose one");
  if (json_ && given_.crlf) return session_.misused("--crlf is for --format lines", "JSON needs no such flag");
  if (json_ && (given_.key_delimiter || given_.key))
    return session_.misused("with --format json the key stands in the record", "leave --key and --key-delimiter out");
  if (given_.tombstones && !given_.key && !given_.key_delimiter)
    return session_.misused("--tombstones needs --key or --key-delimiter",
                            R"(with --format json, a tombstone has "value":null)");
  if (const int wrong = check_delimiters(); wrong != kDone) return wrong;
  for (const std::string& text : given_.headers) {
    auto header = header_of(session_, text);
    if (!header) return kUsage;
    headers_.push_back(*header);
  }
  if (std::ranges::count(headers_, kTraceparent, &Header::key) == 0)
    for (const Header& header : telemetry::inherited_trace_headers()) headers_.push_back(header);
  if (given_.partition && (*given_.partition < 0 || *given_.partition > INT32_MAX))
    return session_.misused("--partition is a number from 0 on", "`sluice topic describe TOPIC` shows the partitions");
  return given_.delay || given_.at ? check_due_time() : kDone;
}

int Producing::check_delimiters() {
  if (given_.delimiter && (given_.value || given_.whole || given_.crlf))
    return session_.misused("--delimiter excludes VALUE, --whole and --crlf",
                            "it divides standard input or --file into records");
  for (const auto& [flag, typed, into] : {std::tuple("--key-delimiter", given_.key_delimiter, &key_end_),
                                          std::tuple("--delimiter", given_.delimiter, &record_end_)}) {
    if (!typed) continue;
    const auto bytes = unescaped(*typed);
    if (!bytes) return session_.misused(bytes.error().message, fmt::format("for example {} '\\t'", flag));
    if (bytes->empty())
      return session_.misused(fmt::format("{} is empty", flag), fmt::format("for example {} :", flag));
    *into = *bytes;
  }
  return kDone;
}

int Producing::check_due_time() {
  if ((given_.delay && given_.at) || std::ranges::count(headers_, kDueTimeHeader, &Header::key) != 0)
    return session_.misused("--delay, --at and the header sluice-due exclude each other", "choose one");
  const auto time = given_.delay ? parse_duration(*given_.delay) : parse_moment(*given_.at, wall_ms());
  if (!time) return session_.misused(visible(time.error().message), "for example --delay 3d, or --at 2027-01-15T08:00");
  if (given_.delay) {
    delay_ms_ = *time;
    return kDone;
  }
  at_ms_ = std::max<std::int64_t>(*time, 0);
  if (at_ms_ < wall_ms()) session_.note(fmt::format("{} is over, so the jobs are due at once", moment_text(at_ms_)));
  return kDone;
}

int Producing::read_single() {
  single_ = given_.value;
  if (single_ && (single_ == "-" || access(single_->c_str() + (single_->starts_with('@') ? 1 : 0), F_OK) == 0))
    session_.note(fmt::format("the text '{}' is the record; --file reads a file", visible(*single_)));
  if (!given_.whole) return kDone;
  auto bytes = read_whole_file(given_.file, json_ ? kMostJsonLine : kMostValue);
  if (!bytes)
    return session_.complain(fmt::format("cannot read '{}': {}", visible(given_.file), bytes.error().message),
                             "look at --file");
  single_ = std::move(*bytes);
  return kDone;
}

/// Checks that the topic exists and has the partition, and limits the size of batches to the topic's limit.
int Producing::look_at_topic(Client& client) {
  Admin admin = client.admin();
  auto told = admin.describe_topic(given_.topic, session_.timeout()).get();
  if (!told && told.error().code == ErrorCode::unknown_topic && given_.create) {
    auto made = admin.create_topic({.name = given_.topic}, session_.timeout()).get();
    if (!made && made.error().code != ErrorCode::topic_exists)
      return session_.complain(fmt::format("cannot create the topic '{}'", given_.topic), made.error());
    told = admin.describe_topic(given_.topic, session_.timeout()).get();
  }
  if (!told && told.error().code == ErrorCode::unauthorized) {
    // A denied description recommends --consume. The denial of this dry run names the option of a producer.
    const auto tried = admin.create_topic({.name = given_.topic, .validate_only = true}, session_.timeout()).get();
    if (!tried && tried.error().code == ErrorCode::unauthorized) told = tried.error();
  }
  if (!told) {
    if (told.error().code == ErrorCode::unknown_topic)
      return session_.complain(ErrorCode::unknown_topic, fmt::format("there is no topic '{}'", given_.topic),
                               fmt::format("`sluice topic create {}` makes it, or give --create", given_.topic));
    return session_.complain(fmt::format("cannot produce to '{}'", given_.topic), told.error());
  }
  if (given_.partition && *given_.partition >= static_cast<std::int64_t>(told->partitions.size()))
    return session_.complain(fmt::format("'{}' has no partition {}", given_.topic, *given_.partition),
                             fmt::format("its partitions are 0 to {}", told->partitions.size() - 1));
  id_before_ = told->topic.id;
  partitions_before_ = told->partitions;
  retention_ = retention_of(*told);
  for (const SettingInfo& setting : told->settings)
    if (setting.name == "max.message.bytes") {
      const std::size_t most = std::strtoull(setting.value.c_str(), nullptr, 10);
      batch_bytes_ = std::min(kBatchBytes, most);
      if (given_.compression == "none") most_message_ = most;
    }
  return kDone;
}

Producing::Step Producing::broken(std::uint64_t number, std::string_view why, std::string_view advice) {
  progress_->clear();
  session_.complain(single_ ? fmt::format("the record was not sent: {}", why)
                            : fmt::format("line {} was not sent, and nothing behind it: {}", number, why),
                    advice);
  input_broken_ = true;
  return Step::stop;
}

/// Shows the progress. Returns false after a record has failed.
bool Producing::goes_on() {
  connection_->look(*progress_);
  progress_->update(transaction_ ? transaction_->records() : producer_.statistics().delivered, bytes_);
  return transaction_ ? !transaction_->has_failed() : !outcomes_->any();
}

Producing::Step Producing::publish(const Message& message, std::uint64_t number) {
  const std::size_t size = (message.value ? message.value->size() : 0) + (message.key ? message.key->size() : 0);
  if (size > most_message_)
    return broken(
        number,
        fmt::format("it has {}, and '{}' takes {} at once", size_text(size), given_.topic, size_text(most_message_)),
        fmt::format("split it, or `sluice topic set {} max.message.bytes=BYTES`; `sluice object put` stores a "
                    "file of any size",
                    given_.topic));
  for (const Header& header : message.headers) warnings_->look_at_due_time(header);
  if (transaction_) transaction_->send(given_.topic, message);
  while (!transaction_) {
    auto taken = producer_.try_send(given_.topic, message, number);
    if (taken) break;
    if (taken.error().code != ErrorCode::buffer_full)
      return broken(number, taken.error().message, taken.error().advice());
    (void)producer_.room(kTurn).get();
    if (!goes_on()) return Step::stop;
    if (interrupt_->raised()) {
      interrupted_ = true;
      return Step::stop;
    }
  }
  last_line_ = number;
  bytes_ += message.value ? message.value->size() : 0;
  return Step::go_on;
}

Producing::Step Producing::take_line(std::string_view line, std::uint64_t number) {
  Message message{.value = line, .headers = headers_, .due_ms = due_ms()};
  if (given_.key) message.key = *given_.key;
  if (!key_end_.empty()) {
    const std::size_t at = line.find(key_end_);
    if (at == std::string_view::npos && is_blank(line)) return Step::go_on;
    if (at == std::string_view::npos)
      return broken(number, fmt::format("the key delimiter '{}' is not in it", visible(key_end_)),
                    "put it behind the key, which may be empty, or leave --key-delimiter out");
    message.key = line.substr(0, at);
    message.value = line.substr(at + key_end_.size());
  }
  if (given_.tombstones && message.value == "") message.value.reset();
  if (given_.partition) message.partition = static_cast<std::int32_t>(*given_.partition);
  return publish(message, number);
}

Producing::Step Producing::take_json(std::string_view line, std::uint64_t number) {
  if (is_blank(line)) return Step::go_on;
  auto read = read_json(line);
  if (read) warnings_->look_at_unknown(std::move(read->unknown), number);
  if (read) warnings_->look_at_time(read->timestamp_ms, number);
  if (!read) return broken(number, read.error().message, "`sluice consume TOPIC --json` writes such lines");
  std::vector<Header> headers = headers_;
  if (std::ranges::count(read->headers, kTraceparent, &RecordToPublish::Field::name) != 0)
    headers.resize(given_.headers.size());  // the record stays in its own trace
  for (const RecordToPublish::Field& field : read->headers)
    if (field.name != kDueTimeHeader || due_ms() < 0)
      headers.push_back({field.name, field.value ? std::optional<std::string_view>(*field.value) : std::nullopt});
  Message message{.headers = headers, .timestamp_ms = read->timestamp_ms, .due_ms = due_ms()};
  if (read->key) message.key = *read->key;
  if (read->value) message.value = *read->value;
  if (given_.partition) message.partition = static_cast<std::int32_t>(*given_.partition);
  return publish(message, number);
}

/// Handles a byte-order mark or another encoding at the beginning of a text file.
Producing::Step Producing::look_at_start(std::string_view& line) {
  constexpr std::string_view kMark = "\xef\xbb\xbf";
  if (line.starts_with(kMark)) {
    line.remove_prefix(kMark.size());
    session_.note("the input begins with a byte-order mark, which is left out");
  }
  const bool utf16 = (line.starts_with("\xff\xfe") || line.starts_with("\xfe\xff")) && line.find('\0') < line.size();
  if (utf16 && (json_ || !key_end_.empty()))
    return broken(1, "the input is UTF-16, and UTF-8 is expected", "`iconv -f UTF-16 -t UTF-8 FILE` converts it");
  warnings_->look_at_first_line(line);
  if (utf16) session_.note("the input looks like UTF-16; its bytes are sent as they are");
  return Step::go_on;
}

Producing::Step Producing::take(const LineReader& reader) {
  std::string_view line = reader.line();
  if (reader.number() == 1 && look_at_start(line) == Step::stop) return Step::stop;
  if (given_.crlf && line.ends_with('\r')) line.remove_suffix(1);
  if (json_) return take_json(line, reader.number());
  if (!given_.delimiter) warnings_->look_at_returns(line, reader.number());
  return take_line(line, reader.number());
}

void Producing::read(int fd) {
  LineReader reader(
      fd, interrupt_->fd(), json_ ? kMostJsonLine : kMostValue, [this] { return goes_on(); }, record_end_);
  while (!outcomes_->any()) {
    const LineReader::Got got = reader.next();
    if (got == LineReader::Got::end || got == LineReader::Got::stopped) return;
    if (got == LineReader::Got::interrupted) {
      progress_->clear();
      if (reader.has_unfinished_line())
        session_.note(fmt::format("line {} was not sent, because the signal came before its end", reader.number() + 1));
      interrupted_ = true;
      return;
    }
    if (got == LineReader::Got::failed) {
      broken(reader.number() + 1, fmt::format("the input cannot be read: {}", std::strerror(reader.failure())),
             "look at the input");
      return;
    }
    if (got == LineReader::Got::cut) {
      broken(reader.number() + 1, kCutLine, "save the text in a file, and give --file FILE");
      return;
    }
    if (got == LineReader::Got::too_long) {
      broken(reader.number(),
             fmt::format("it is longer than {}, the most that a message may have", size_text(kMostValue)), "split it");
      return;
    }
    if (take(reader) == Step::stop) return;
    if (reader.number() % 256 == 0 && !goes_on()) return;
  }
}

int Producing::report(std::uint64_t lost_notices) {
  const ProducerStatistics counts = producer_.statistics();
  const bool waits = given_.acks != "none";
  const std::uint64_t delivered = counts.delivered - std::min(lost_notices, counts.delivered);
  const std::uint64_t lost = counts.sent - delivered;
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
  if (warnings_->too_old() != 0)
    session_.note(fmt::format("{} of {} were older than '{}' keeps them", count_text(warnings_->too_old()),
                              count_of(counts.sent, "record"), given_.topic));
  if (lost != 0) {
    std::string problem = fmt::format("{} of {} {} not acknowledged by '{}'", count_text(lost),
                                      count_of(counts.sent, "record"), lost == 1 ? "was" : "were", given_.topic);
    if (!waits) problem = fmt::format("{} of {} did not come in", count_text(lost), count_of(counts.sent, "record"));
    if (const std::uint64_t unknown = outcomes_->unknown())
      problem += fmt::format(" ({} may have been taken all the same)", count_text(unknown));
    const std::optional<Error> first = outcomes_->first();
    if (first)
      return session_.complain(fmt::format("{}; the first is line {}, and nothing behind line {} was sent", problem,
                                           outcomes_->first_line(), last_line_),
                               *first);
    return session_.complain(problem,
                             waits ? "send them again" : "the broker's log and `--acks all` tell what is wrong");
  }
  if (const auto [partition, offset] = outcomes_->place(); delivered == 1 && offset >= 0 && due_ms() >= 0)
    session_.note(fmt::format("the job's id is {}/{}/{}", given_.topic, partition, offset));
  if (session_.terminal.err || interrupted_)
    session_.note(fmt::format("{} ({}) {} in {:.2f} s{}", count_of(delivered, "record"), size_text(bytes_),
                              !waits                ? "sent without acknowledgement"
                              : outcomes_->memory() ? "acknowledged, in memory and not on disk,"
                                                    : "acknowledged",
                              seconds, interrupted_ ? ", then interrupted" : ""));
  if (interrupted_) return kInterrupted;
  return input_broken_ ? kFailed : kDone;
}

/// Returns the number of missing records after publishing without acknowledgement. Notices report
/// failures. The ends of the topic's partitions tell how many records arrived; others may write too, so
/// that is an upper limit. If the number is unknown, this function reports that and returns nothing.
std::optional<std::uint64_t> Producing::missing(Client& client) {
  const std::uint64_t sent = producer_.statistics().delivered;
  const auto deadline = std::chrono::steady_clock::now() + session_.timeout();
  while (true) {
    const std::uint64_t notices = client.statistics().notices;
    auto told = client.admin().describe_topic(given_.topic, session_.timeout()).get();
    if (told && told->topic.id != id_before_)
      told = Error{ErrorCode::unknown_topic, "the topic was deleted and created again meanwhile", false, 0};
    const StoredRecords came =
        told ? stored_between(partitions_before_, told->partitions) : StoredRecords{0, told.error()};
    if (told && came.records + notices >= sent) return notices;
    if (!told || std::chrono::steady_clock::now() >= deadline) {
      if (!came.gap) return sent - came.records;
      session_.complain(fmt::format("it is not known whether all {} came in", count_of(sent, "record")), *came.gap);
      return std::nullopt;
    }
    std::this_thread::sleep_for(kLookAgain);
  }
}

int Producing::finish(Client& client) {
  // Every record has an outcome by the delivery timeout at the latest.
  while (true) {
    auto flushed = producer_.flush(kTurn).get();
    if (flushed || flushed.error().code != ErrorCode::timed_out) break;
    goes_on();
  }
  progress_->clear();
  if (transaction_)
    return transaction_->end(interrupted_ || interrupt_->raised() ? kInterrupted : input_broken_ ? kFailed : kDone);
  if (given_.acks != "none") return report(0);
  const auto lost = missing(client);
  return lost ? report(*lost) : kFailed;
}

int Producing::run() {
  if (const int wrong = check_flags(); wrong != kDone) return wrong;
  if (const int wrong = read_single(); wrong != kDone) return wrong;
  const InputFile input(single_ ? "-" : given_.file);
  if (input.fd() < 0)
    return session_.complain(fmt::format("cannot open '{}': {}", given_.file, std::strerror(errno)), "look at --file");
  auto client = session_.connect();
  if (!client) return kFailed;
  if (const int wrong = look_at_topic(*client); wrong != kDone) return wrong;
  ProducerOptions options;
  options.acks = given_.acks == "none" ? Acks::none : given_.acks == "leader" ? Acks::leader : Acks::all;
  options.compression = given_.compression == "lz4"    ? Compression::lz4
                        : given_.compression == "zstd" ? Compression::zstd
                                                       : Compression::none;
  options.batch_bytes = batch_bytes_;
  options.delivery_timeout = session_.timeout();
  options.create_topics = false;
  options.on_delivery = [told = outcomes_](const DeliveryReport& report) { told->tell(report); };
  if (given_.transaction && !transaction_.emplace(session_).begin(*client, *given_.transaction, options.compression))
    return kFailed;
  interrupt_.emplace();
  progress_.emplace(session_.terminal.err && !(given_.file == "-" && session_.terminal.in),
                    transaction_ ? "sent" : "acknowledged");
  warnings_.emplace(session_, given_, retention_, *progress_);
  connection_.emplace(session_, *client);
  start_ = std::chrono::steady_clock::now();
  producer_ = client->producer(std::move(options));
  if (single_)
    json_ ? take_json(*single_, 1) : take_line(*single_, 1);
  else
    read(input.fd());
  return finish(*client);
}

}  // namespace

int produce_records(Session& session, const ProduceOptions& given) { return Producing(session, given).run(); }

}  // namespace sluice::cli
