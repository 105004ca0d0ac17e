// `sluice object get`.
#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "client/cli/base/values.h"
#include "client/cli/objects/bucket_facts.h"
#include "client/cli/objects/download_file.h"
#include "client/cli/objects/objects.h"
#include "client/cli/objects/transfer.h"

namespace sluice::cli {
namespace {

struct GetFlags {
  std::string object, file = "-", from = "0", output = "table";
  std::optional<std::string> length;
  std::optional<std::int64_t> revision;
  bool quiet = false;
};

/// One download. Its steps report their failures, and return the exit status.
class ObjectGet {
 public:
  ObjectGet(Session& session, const GetFlags& given)
      : session_(session), given_(given), path_(given.object), file_(given.file) {}
  int run();

 private:
  int read_flags();
  int choose_file();
  Result<void> copy(const ObjectReader& reader, DownloadFile& target);
  int fail(const Error& error) const;
  int fail_to_write(const Error& error) const;

  Session& session_;
  const GetFlags& given_;
  const ObjectPath path_;
  std::string file_;
  ObjectRange range_;
  std::uint64_t bytes_ = 0;
  bool output_failed_ = false;
};

int ObjectGet::read_flags() {
  if (!names_object(session_, path_) || !is_no_negative(session_, "--if-revision", given_.revision)) return kUsage;
  const auto from = parse_byte_count(given_.from), length = parse_byte_count(given_.length.value_or("0"));
  if (!from || !length)
    return session_.misused(from ? "--length: " + length.error().message : "--from: " + from.error().message,
                            "for example --from 1MiB --length 4096");
  range_ = {*from, given_.length ? std::optional(*length) : std::nullopt, given_.revision};
  return choose_file();
}

int ObjectGet::choose_file() {
  if (file_.empty()) return session_.misused("FILE is empty", "name a file, or leave it out for standard output");
  if (file_ == "-" && given_.output == "json")
    return session_.misused("--json needs a FILE for the content", "`sluice object describe` prints only the JSON");
  std::error_code error;
  if (file_ == "-" || !std::filesystem::is_directory(file_, error)) return kDone;
  // Only the last part counts, so that no name leads out of the directory.
  const std::string last = path_.name.substr(path_.name.rfind('/') + 1);
  if (last.empty() || last == "." || last == "..")
    return session_.misused(fmt::format("{} does not end with the name of a file", path_.text()),
                            "name a file in the place of the directory");
  file_ = std::filesystem::path(file_) / last;
  return kDone;
}

int ObjectGet::run() {
  if (const int status = read_flags(); status != kDone) return status;
  const auto client = session_.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(path_.bucket);
  const auto reader = bucket.read(path_.name, range_).get();
  if (!reader) return fail(reader.error());
  DownloadFile target;
  if (const auto opened = target.open(file_); !opened) return fail_to_write(opened.error());
  if (const auto copied = copy(*reader, target); !copied) return fail(copied.error());
  if (const auto named = target.commit(); !named) return fail_to_write(named.error());
  if (given_.output == "json") return session_.print(config_json(object_json(path_.bucket, reader->info())));
  if (session_.terminal.err && !given_.quiet && file_ != "-")
    session_.note(fmt::format("{} is written: {}", visible(file_), size_text(bytes_)));
  return kDone;
}

Result<void> ObjectGet::copy(const ObjectReader& reader, DownloadFile& target) {
  const bool is_shown = ::isatty(target.fd()) == 1;
  Transfer transfer(session_, path_.text(), given_.quiet || is_shown);
  transfer.expect(std::min(reader.info().size - range_.from, range_.length.value_or(UINT64_MAX)));
  while (true) {
    const auto piece = transfer.wait(reader.next());
    if (!piece) return piece.error();
    auto written = is_shown ? transfer.write(target.fd(), for_output(session_, piece->bytes))
                            : transfer.write(target.fd(), piece->bytes);
    output_failed_ = !written;
    bytes_ += piece->bytes.size();
    transfer.add(piece->bytes.size());
    if (!written || piece->last) return written;
  }
}

int ObjectGet::fail_to_write(const Error& error) const {
  if (error.code == ErrorCode::closed && file_ == "-") return kDone;  // as with `| head`
  return session_.complain(
      fmt::format("cannot write to {}: {}", file_ == "-" ? "standard output" : visible(file_), error.message),
      "check the directory, its permissions and its free space");
}

int ObjectGet::fail(const Error& error) const {
  if (error.code == ErrorCode::cancelled) {
    session_.note("the download was interrupted");
    return kInterrupted;
  }
  if (output_failed_) return fail_to_write(error);
  return complain_of_bucket(session_, "cannot read " + path_.text(), path_.bucket, error);
}

}  // namespace

Command object_get_verb(Session& session) {
  auto given = std::make_shared<GetFlags>();
  return {
      .name = "get",
      .summary = "write an object to a file, or to standard output",
      .details = {"A whole object is checked against its digest. The file gets its name only when it is complete, "
                  "and then replaces an earlier one. The reader of a pipe must check the exit status."},
      .arguments =
          {object_argument("", &given->object),
           {"FILE", "a file or a directory [standard output]", &given->file, false, Completes::files, {}, "--file,-O"}},
      .flags = {known_as("--offset", {"--from", "BYTES", "begin at this byte [0]", &given->from}),
                {"--length", "BYTES", "at most so many bytes [all]", &given->length},
                object_revision_flag(given->revision),
                quiet_transfer_flag(given->quiet),
                output_flag(given->output)},
      .examples = {{"sluice object get scans/17.pdf .", "the file 17.pdf in this directory"},
                   {"sluice object get builds/site.tgz | tar -xz", "a stream"},
                   {"sluice object get scans/17.pdf --length 8", "the first bytes"}},
      .foreign = {{"--output", "the file is an argument: `sluice object get BUCKET/NAME FILE`"},
                  {"--range", "--from and --length choose a part"}},
      .aliases = {{"--force", ""}},
      .also = {"download", "cat"},
      .run = [given, &session] { return ObjectGet(session, *given).run(); }};
}

}  // namespace sluice::cli
