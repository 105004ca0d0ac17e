// The requests below NAME/blobs/uploads/. An upload is one of the bucket, and its note is the repository. So any gateway
// can take its next request.
//
//   POST: mount, or a new upload -.          .-> without a digest: pause -> 202
//   PATCH, PUT: resume ------------+-> body -+-> with one: compare -> link -> 201
#include <fmt/format.h>

#include "client/gateway/registry/call.h"
#include "client/images/digest.h"
#include "client/images/names.h"

namespace sluice::gateway::registry {
namespace {

Failure unknown_upload() {
  return {kUploadUnknown,
          "This repository has no such upload. It may be finished, cancelled or collected. Push again."};
}

/// Stores the bytes of a PATCH that was cut off, so that its client can go on behind them. An upload takes one call at a
/// time, so the last write shares this.
struct PauseAtEnd {
  ~PauseAtEnd() {
    if (is_wanted) upload.pause().then([kept = upload, held = turn](const Result<void>&) {});
  }
  Upload upload;
  Transfer::Turn turn;
  bool is_wanted = false;
};

class BlobUpload final : public Call {
 public:
  using Call::Call;
  /// A client that was cut off has not learned the id of its POST. It repeats the PUT of a whole blob with a new upload.
  ~BlobUpload() override {
    if (is_unannounced_ || (has_whole_blob_ && !visit_.is_answered())) upload_.abort().forget();
  }

  void begin(const broker::Access& rights) override {
    const std::string& method = request_.method;
    if (method == "GET" || method == "HEAD") return resume([this] { reply(204, progress()); });
    if (method == "DELETE") return resume([this] { upload_.abort().then(step([this] { reply(204); })); });
    if (method == "PUT" || (method == "POST" && parameter("digest"))) {
      digest_ = parameter("digest").value_or("");
      if (digest_.empty()) return refuse({kDigestInvalid, "The last request of an upload needs ?digest=sha256:HEX."});
      if (const auto checked = images::check_digest(digest_); !checked) return on_error(checked.error());
    }
    if (method == "POST") return mount_or_create(rights);
    await_turn(depot_.transfers, [this] { resume([this] { begin_body(); }); });
  }

 private:
  /// A caller without the right on the source does not learn whether that has the blob.
  void mount_or_create(const broker::Access& rights) {
    const std::string digest = parameter("mount").value_or(""), from = parameter("from").value_or("");
    if (!images::check_digest(digest) || !images::check_repository(from) || !may_pull(rights, from)) return create();
    const auto found = [this, digest, from](const Result<images::LinkedBlob>& blob) {
      if (!blob) return is_absence(blob.error()) ? create() : on_error(blob.error());
      check_blob(digest, *blob, [this, digest, from](bool is_usable) { is_usable ? mount(digest, from) : create(); });
    };
    depot_.store.find_blob(from, digest, outcome<images::LinkedBlob>(found));
  }

  void mount(const std::string& digest, const std::string& from) {
    depot_.store.mount(endpoint_.repository, digest, from, outcome<void>([this, digest](const Result<void>& mounted) {
                         if (mounted) return confirm(digest);
                         is_absence(mounted.error()) ? create() : on_error(mounted.error());
                       }));
  }

  void create() {
    if (const auto algorithm = parameter("digest-algorithm");
        algorithm && algorithm != "sha256" && algorithm != "sha512")
      return refuse({kDigestInvalid, "The digest-algorithm must be sha256 or sha512."});
    if (!digest_.empty() && !transfer_.turn()) return await_turn(depot_.transfers, [this] { create(); });
    depot_.bucket
        .upload({.note = endpoint_.repository, .expected_size = digest_.empty() ? 0 : request_.length.value_or(0)})
        .then(step<Upload>([this](Upload upload) {
          upload_ = std::move(upload);
          is_unannounced_ = !digest_.empty();
          is_unannounced_ ? begin_body() : reply(202, progress());
        }));
  }

  void resume(std::function<void()> next) {
    depot_.bucket.resume(endpoint_.reference).then(step<Upload>([this, next = std::move(next)](Upload upload) {
      if (upload.note() != endpoint_.repository) return refuse(unknown_upload());
      upload_ = std::move(upload);
      next();
    }));
  }

  /// The range can't say that there is no byte. Clients expect `0-0` then.
  web::Fields progress() const {
    return {{"Location", path_of("blobs/uploads", upload_.id())},
            {"Range", fmt::format("0-{}", std::max<std::uint64_t>(upload_.size(), 1) - 1)},
            {"Docker-Upload-UUID", upload_.id()},
            {"Cache-Control", "no-store"}};
  }

  void begin_body() {
    if (const auto field = request_.fields.get("content-range")) {
      const auto range = upload_range(*field);
      if (!range || range->from != upload_.size())
        return refuse({kOutOfOrder,
                       fmt::format("The upload has {0} bytes, so the next Content-Range is {0}-LAST.", upload_.size()),
                       progress()});
      if (request_.length.value_or(range->length) != range->length) return refuse_size();
      missing_bytes_ = range->length;
    }
    if (digest_.empty()) pause_ = std::make_shared<PauseAtEnd>(upload_, transfer_.turn());
    has_whole_blob_ = !digest_.empty() && upload_.size() == 0;
    visit_.exchange.expect_long_body();
    read();
  }

  void refuse_size() { refuse({kSizeInvalid, "The body does not have the size that its Content-Range names."}); }

  void read() {
    pull([this](const web::Piece& piece) { take(piece); });
  }

  void take(const web::Piece& piece) {
    if (pause_) pause_->is_wanted = false;
    if (missing_bytes_) {
      if (piece.last ? piece.bytes.size() != *missing_bytes_ : piece.bytes.size() > *missing_bytes_)
        return refuse_size();
      *missing_bytes_ -= piece.bytes.size();
    }
    if (pause_) pause_->is_wanted = !piece.last;
    const auto go_on = [this, pause = pause_, last = piece.last] { last ? end_body() : read(); };
    if (piece.bytes.empty()) return go_on();
    const Pending<void> writing = upload_.write(piece.bytes);
    if (!writing.ready()) return writing.then(step(go_on));
    const Result<void> written = writing.get();  // most pieces find room, and need no change of threads
    written ? go_on() : on_error(written.error());
  }

  void end_body() {
    if (digest_.empty()) return upload_.pause().then(step([this] { reply(202, progress()); }));
    if (digest_.starts_with("sha256:"))
      return upload_.digest().then(step<std::string>([this](const std::string& actual) { link(actual); }));
    digester_.emplace(digest_);
    upload_.read().then(step<ObjectReader>([this](const ObjectReader& reader) { hash(reader); }));
  }

  void hash(const ObjectReader& reader) {
    reader.next().then(step<ObjectPiece>([this, reader](const ObjectPiece& piece) {
      digester_->add(piece.bytes);
      piece.last ? link(digester_->finish()) : hash(reader);
    }));
  }

  void link(const std::string& actual) {
    if (admit() == nullptr) return upload_.abort().forget();
    if (actual != digest_)
      return drop(images::fault(images::Fault::digest_invalid,
                                fmt::format("The {} bytes have the digest {}, and not {}. Nothing is stored.",
                                            upload_.size(), actual, digest_)));
    depot_.store.link(endpoint_.repository, digest_, upload_, step([this] {
                        is_unannounced_ = false;
                        depot_.checks.note(digest_, true);
                        confirm(digest_);
                      }));
  }

  void confirm(const std::string& digest) {
    reply(201, {{"Location", path_of("blobs", digest)}, {"Docker-Content-Digest", digest}});
  }

  /// No client goes on after such an error, and the upload would keep its space for a day.
  void drop(const Error& why) {
    is_unannounced_ = false;
    upload_.abort().then(outcome<void>([this, why](const Result<void>&) { Call::on_error(why); }));
  }

  void on_error(const Error& error) override {
    if (is_absence(error)) return refuse(unknown_upload());
    if (error.code == ErrorCode::in_use)
      return refuse({kOutOfOrder, "Another request has continued this upload. A GET of it tells its size."});
    if (error.code == ErrorCode::no_space)
      depot_.upkeep.note_refused_size(
          std::max<std::uint64_t>(upload_.id().empty() ? 0 : upload_.size(), request_.length.value_or(0)));
    const bool is_final = error.code == ErrorCode::no_space || error.code == ErrorCode::too_large ||
                          error.code == ErrorCode::limit_reached;
    is_final && !upload_.id().empty() ? drop(error) : Call::on_error(error);
  }

  Upload upload_;
  std::string digest_;                          ///< empty: this request does not end the upload
  std::optional<std::uint64_t> missing_bytes_;  ///< of the Content-Range
  std::optional<images::Digester> digester_;
  bool is_unannounced_ = false, has_whole_blob_ = false;
  std::shared_ptr<PauseAtEnd> pause_;
};

}  // namespace

Call& make_blob_upload(Visit& visit, Depot& depot, Endpoint endpoint) {
  return visit.begin<BlobUpload>(depot, std::move(endpoint));
}

}  // namespace sluice::gateway::registry
