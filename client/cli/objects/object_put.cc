// `sluice object put`.
#include <fmt/format.h>
#include <sys/stat.h>

#include <cstring>
#include <nlohmann/json.hpp>
#include <thread>

#include "client/cli/base/values.h"
#include "client/cli/objects/objects.h"
#include "client/cli/objects/transfer.h"
#include "client/cli/records/input_file.h"
#include "client/images/names.h"
#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

struct PutFlags {
  std::string object, file, output = "table";
  std::optional<std::string> digest;
  std::optional<std::int64_t> revision;
  bool create = false, if_absent = false, quiet = false;
};

/// One upload. Its steps report their failures, and return the exit status.
class ObjectPut {
 public:
  ObjectPut(Session& session, const PutFlags& given) : session_(session), given_(given), path_(given.object) {}
  int run();

 private:
  int read_flags();
  int store(const Bucket& bucket, int fd);
  Result<void> check_condition(const Bucket& bucket) const;
  Result<void> send(Transfer& transfer, const Upload& upload, int fd);
  void drop(const Upload& upload) const;
  bool has_changed(int fd) const;
  int fail(const Error& error) const;
  int fail_to_read(std::string_view reason) const;

  Session& session_;
  const PutFlags& given_;
  ObjectPath path_;
  PutOptions options_;
  struct stat file_ = {};  ///< before the upload
  bool input_failed_ = false;
};

int ObjectPut::read_flags() {
  if (given_.file != "-" && (path_.name.empty() || path_.name.ends_with('/')))
    path_.name += given_.file.substr(given_.file.rfind('/') + 1);
  if (!names_object(session_, path_) || !is_no_negative(session_, "--if-revision", given_.revision)) return kUsage;
  if (given_.revision && given_.if_absent)
    return session_.misused("--if-revision and --if-absent exclude each other", "give one of them");
  options_.revision = given_.if_absent ? std::optional(Bucket::kAbsent) : given_.revision;
  if (given_.digest) {
    options_.digest = (given_.digest->starts_with("sha256:") ? "" : "sha256:") + lower_cased(*given_.digest);
    if (!images::check_digest(options_.digest))
      return session_.misused("--digest takes a SHA-256 of 64 hexadecimal digits", "`sha256sum FILE` prints it");
  }
  return may_change_objects(session_, path_.bucket) ? kDone : kFailed;
}

int ObjectPut::run() {
  if (const int status = read_flags(); status != kDone) return status;
  const InputFile input(given_.file);
  if (input.fd() < 0 || ::fstat(input.fd(), &file_) != 0) return fail_to_read(std::strerror(errno));
  if (S_ISDIR(file_.st_mode))
    return session_.complain(fmt::format("{} is a directory", visible(given_.file)),
                             "store an archive: tar -c DIRECTORY | sluice object put BUCKET/NAME -");
  const auto client = session_.connect();
  if (!client) return kFailed;
  const Bucket bucket = client->objects(path_.bucket, {.create = given_.create});
  if (const auto holds = check_condition(bucket); !holds) return fail(holds.error());
  return store(bucket, input.fd());
}

/// finish() decides. This check only saves the upload for a wrong revision.
Result<void> ObjectPut::check_condition(const Bucket& bucket) const {
  if (!options_.revision) return {};
  const auto present = bucket.stat(path_.name).get();
  if (!present) {
    const ErrorCode code = present.error().code;
    if (code == ErrorCode::corrupt) return {};
    if (code != ErrorCode::not_found && code != ErrorCode::unknown_topic) return present.error();
  }
  const std::int64_t revision = present ? present->revision : Bucket::kAbsent;
  if (options_.revision == revision) return {};
  return Error{ErrorCode::conflict,
               present ? fmt::format("it exists, and has revision {}", revision) : "it does not exist"};
}

int ObjectPut::store(const Bucket& bucket, int fd) {
  const off_t rest = S_ISREG(file_.st_mode) ? file_.st_size - ::lseek(fd, 0, SEEK_CUR) : 0;
  const auto size = static_cast<std::uint64_t>(std::max<off_t>(rest, 0));
  Transfer transfer(session_, path_.text(), given_.quiet || ::isatty(fd) == 1);
  transfer.expect(size);
  // Ctrl-C waits for the first and the last call, because their outcomes say what is left in the bucket.
  const auto upload = bucket.upload({.expected_size = size}).get();
  if (!upload) return fail(upload.error());
  const auto sent = send(transfer, *upload, fd);
  const auto stored = sent ? upload->finish(path_.name, options_).get() : sent.error();
  transfer.end_line();
  if (!stored) {
    const int status = fail(stored.error());
    drop(*upload);
    return status;
  }
  if (given_.output == "json") return session_.print(config_json(object_json(path_.bucket, *stored)));
  if (session_.terminal.err && !given_.quiet)
    session_.note(
        fmt::format("{} is stored: {}, revision {}", path_.text(), size_text(stored->size), stored->revision));
  return kDone;
}

Result<void> ObjectPut::send(Transfer& transfer, const Upload& upload, int fd) {
  const std::size_t piece_bytes = BucketOptions().chunk_bytes;
  for (bool is_last = false; !is_last;) {
    auto piece = transfer.read(fd, piece_bytes);
    if (piece && has_changed(fd)) piece = Error{ErrorCode::io_error, "it has changed during the upload"};
    input_failed_ = !piece;
    if (!piece) return piece.error();
    if (auto written = transfer.wait(upload.write(*piece)); !written) return written;
    transfer.add(piece->size());
    is_last = piece->size() < piece_bytes;
  }
  return {};
}

/// The broker may be gone, so the wait is short.
void ObjectPut::drop(const Upload& upload) const {
  constexpr std::chrono::milliseconds kPatience{10'000}, kLookEvery{10};
  const auto end = std::chrono::steady_clock::now() + std::min(kPatience, session_.timeout());
  const Pending<void> dropped = upload.abort();
  while (!dropped.ready() && std::chrono::steady_clock::now() < end) std::this_thread::sleep_for(kLookEvery);
  if (dropped.ready() && dropped.get()) return;
  session_.note(fmt::format(
      "the unfinished upload may take space for a day; `sluice object collect {} --idle 15m` ends it earlier",
      path_.bucket));
}

bool ObjectPut::has_changed(int fd) const {
  struct stat now = {};
  return S_ISREG(file_.st_mode) && ::fstat(fd, &now) == 0 &&
         (now.st_size != file_.st_size || now.st_mtim.tv_sec != file_.st_mtim.tv_sec ||
          now.st_mtim.tv_nsec != file_.st_mtim.tv_nsec);
}

int ObjectPut::fail_to_read(std::string_view reason) const {
  return session_.complain(
      fmt::format("cannot read {}: {}", given_.file == "-" ? "standard input" : visible(given_.file), reason),
      "nothing was stored. Name a finished file behind BUCKET/NAME, or - for a pipe");
}

int ObjectPut::fail(const Error& error) const {
  if (error.code == ErrorCode::cancelled) {
    session_.note(fmt::format("the upload was interrupted, so {} stays as it was", path_.text()));
    return kInterrupted;
  }
  if (input_failed_) return fail_to_read(error.message);
  const std::string attempt = "cannot store " + path_.text(), problem = attempt + ": " + visible(error.message);
  if (error.code == ErrorCode::unknown_topic && !given_.create)
    return session_.complain(error.code, problem, "--create makes the bucket; `sluice bucket list` shows the buckets");
  if (error.code == ErrorCode::corrupt && given_.digest)
    return session_.complain(error.code, problem, "nothing was stored; check the file and --digest");
  if (error.code == ErrorCode::not_found) return session_.complain(error.code, problem, "run the command again");
  return complain_of_bucket(session_, attempt, path_.bucket, error);
}

}  // namespace

Command object_put_verb(Session& session) {
  auto given = std::make_shared<PutFlags>();
  return {
      .name = "put",
      .summary = "store a file under a name",
      .details =
          {"The object is on disk when the command ends, and replaces an earlier one. Ctrl-C stores nothing. The "
           "end of a pipe counts as the end of the file, also if its writer has failed."},
      .arguments = {object_argument("; the file's name is added behind a last /", &given->object),
                    {"FILE", "the file, or - for standard input", &given->file, true, Completes::files, {}, "--file"}},
      .flags = {{"--create", "", "make the bucket if it is missing, for up to 10 GiB", &given->create},
                {"--if-absent", "", "only if the object does not exist", &given->if_absent},
                object_revision_flag(given->revision),
                {"--digest", "SHA256", "only if the content has this digest", &given->digest},
                quiet_transfer_flag(given->quiet),
                output_flag(given->output)},
      .examples = {{"sluice object put scans/17.pdf scan.pdf --create", "store a file, and make the bucket"},
                   {"tar -cz site | sluice object put builds/site.tgz - --if-absent",
                    "a stream that replaces nothing"}},
      .instead = "it takes one BUCKET/NAME, and then one file",
      .foreign = {{"--name", "the name follows the bucket: `sluice object put BUCKET/NAME FILE`"},
                  {"--ttl", "the bucket has the lifetime: `sluice bucket set BUCKET --ttl 7d`"}},
      .aliases = {{"--force", ""}},
      .also = {"upload"},
      .run = [given, &session] { return ObjectPut(session, *given).run(); }};
}

}  // namespace sluice::cli
