// The promises to writers of files: a read gives the bytes of one whole version, and not an older one than was
// acknowledged. Only one put replaces a revision that it expects, and a refused put stores nothing.
#include "client/images/digest.h"
#include "tests/sim/client/objects/actor.h"

namespace sluice::images::sim {
namespace {

class Writer final : public Actor {
 public:
  using Actor::Actor;

 private:
  void begin_job() override {
    name_ = one_in(2) ? "lasting" : "passing";
    maybe_lag();
    switch (below(8)) {
      case 0: return remove();
      case 1: return begin_upload();
      case 2:
      case 3: return yard_.paused.empty() ? begin_upload() : resume();
      case 4:
      case 5: return put();
      default: return read();
    }
  }

  std::uint64_t new_content() {
    const std::uint64_t number = yard_.files.size();
    yard_.files[digest_of(content_of(number))] = number;
    return number;
  }

  void note_stored(const ObjectInfo& info, const std::string& bytes) {
    if (info.digest != digest_of(bytes) || info.size != bytes.size())
      yard_.promises.broken("a stored file has another digest or size than its bytes");
    yard_.revisions[info.name] = std::max(yard_.revisions[info.name], info.revision);
  }

  void put() {
    const std::string bytes = content_of(new_content());
    PutOptions options;
    if (yard_.revisions.contains(name_) && one_in(2)) options.revision = yard_.revisions[name_];
    bucket_.put(name_, bytes, options).then(in_life<ObjectInfo>([=, this](const auto& info) {
      if (!info && info.error().code == ErrorCode::conflict && options.revision) {
        yard_.refused.insert(digest_of(bytes));
        return end_job("refused puts");
      }
      if (!info) return fail_job(info.error(), kLostUpload);
      if (options.revision && !yard_.replaced.insert(*options.revision).second)
        yard_.promises.broken("two puts have replaced the same revision");
      note_stored(*info, bytes);
      end_job("puts");
    }));
  }

  void begin_upload() {
    bucket_.upload({.note = std::to_string(new_content())})
        .then(on_success<Upload>(kLostUpload, [this](const auto& upload) {
          yard_.paused.push_back(upload->id());
          go_on(*upload);
        }));
  }

  void resume() {
    bucket_.resume(yard_.paused.back()).then(in_life<Upload>([this](const auto& upload) {
      if (!upload && upload.error().code == ErrorCode::not_found) return begin_upload();
      if (!upload) return fail_job(upload.error(), {});
      yard_.count("resumed uploads");
      go_on(*upload);
    }));
  }

  void go_on(const Upload& upload) {
    Excuses excuses = kLostUpload;
    excuses[ErrorCode::in_use] = "uploads that a rival continued";
    const std::string bytes = content_of(std::stoull(upload.note()));
    if (upload.size() > bytes.size()) return yard_.promises.broken("an upload has more bytes than were written");
    if (one_in(20)) return upload.abort().then(on_success<void>(excuses, [this](const auto&) { end_job("aborts"); }));
    const auto next = on_success<void>(excuses, [=, this](const auto&) { go_on(upload); });
    maybe_lag();
    if (one_in(4))
      return upload.pause().then(one_in(3) ? next
                                           : on_success<void>(excuses, [this](const auto&) { end_job("pauses"); }));
    if (upload.size() < bytes.size()) return upload.write(bytes.substr(upload.size(), 1 + below(400))).then(next);
    upload.finish(name_).then(on_success<ObjectInfo>(excuses, [=, this](const auto& info) {
      note_stored(*info, bytes);
      end_job("finished uploads");
    }));
  }

  void remove() {
    bucket_.remove("passing").then(
        on_success<void>({{ErrorCode::not_found, "absent files"}}, [this](const auto&) { end_job("removed files"); }));
  }

  void read() {
    const std::int64_t least = yard_.revisions.contains(name_) ? yard_.revisions[name_] : Bucket::kAbsent;
    const ObjectRange range = one_in(2) ? ObjectRange() : ObjectRange{below(300), below(500)};
    Excuses excuses;
    if (range.from > 0) excuses[ErrorCode::offset_out_of_range] = "ranges behind the end";
    if (name_ == "passing" || least == Bucket::kAbsent) excuses[ErrorCode::not_found] = "absent files";
    bucket_.read(name_, range).then(on_success<ObjectReader>(excuses, [=, this](const auto& reader) {
      const ObjectInfo info = reader->info();
      if (info.revision < least || !yard_.files.contains(info.digest))
        return yard_.promises.broken("a read finds an outdated or unknown version");
      read_on(*reader, content_of(yard_.files[info.digest]).substr(range.from, range.length.value_or(info.size)));
    }));
  }

  void read_on(const ObjectReader& reader, const std::string& rest) {
    const Excuses excuses = {{ErrorCode::not_found, "files that were collected under their readers"}};
    reader.next().then(on_success<ObjectPiece>(excuses, [=, this](const auto& piece) {
      if (piece->last ? rest != piece->bytes : !rest.starts_with(piece->bytes))
        return yard_.promises.broken("a read gives wrong bytes");
      piece->last ? end_job("reads") : read_on(reader, rest.substr(piece->bytes.size()));
    }));
  }

  std::string name_;
};

}  // namespace

ActorPtr make_writer(Yard& yard) { return std::make_unique<Writer>(yard); }

}  // namespace sluice::images::sim
