// GET and HEAD of a blob or a manifest.
//
//   its row in the repository -> conditions and range -> turn -> pieces
//
// The head goes out with the first piece, so that most errors get their status. A later error cuts the answer off.
#include <fmt/format.h>

#include "client/gateway/registry/call.h"
#include "client/images/names.h"
#include "protocol/platform/image_rights.h"

namespace sluice::gateway::registry {
namespace {

class Download final : public Call {
 public:
  using Call::Call;

  void begin(const broker::Access& rights) override {
    may_push_ = rights.allows(broker::kToPush, broker::repository_rule_name(endpoint_.repository));
    is_blob() ? find_blob() : find_manifest();
  }

 private:
  bool is_blob() const { return endpoint_.kind == Endpoint::Kind::blob; }
  bool is_head() const { return request_.method == "HEAD"; }

  void find_blob() {
    const auto found = [this](images::LinkedBlob blob) {
      const auto answer = [this, blob](bool is_usable) {
        if (!is_usable) return refuse({kBlobUnknown, "This blob is damaged, or no manifest refers to it."});
        offer(endpoint_.reference, "application/octet-stream", blob.size_bytes);
      };
      if (!is_head()) return answer(true);
      // Only a pusher can repair a blob, so other callers must not use up the checks.
      may_push_ ? check_blob(endpoint_.reference, blob, answer) : answer(!blob.marked);
    };
    depot_.store.find_blob(endpoint_.repository, endpoint_.reference, step<images::LinkedBlob>(found));
  }

  void find_manifest() {
    if (!images::names_digest(endpoint_.reference))
      if (const auto tag = images::check_tag(endpoint_.reference); !tag)
        return refuse({kManifestUnknown, tag.error().message});
    depot_.store.find_manifest(endpoint_.repository, endpoint_.reference,
                               step<images::StoredManifest>([this](const images::StoredManifest& found) {
                                 offer(found.digest, found.row.media_type, found.row.size_bytes);
                               }));
  }

  void offer(const std::string& digest, std::string_view type, std::uint64_t size) {
    const std::string etag = '"' + digest + '"';
    fields_ = {{"Docker-Content-Digest", digest}, {"ETag", etag}, {"Cache-Control", "no-cache"}};
    for (const std::string& known : {etag, "W/" + etag, std::string("*")})
      if (request_.fields.lists("if-none-match", known)) return reply(304, std::move(fields_));
    fields_.add("Content-Type", type);
    fields_.add("Accept-Ranges", "bytes");
    range_ = {0, size};
    if (is_head()) return send({.last = true});
    if (request_.fields.get("if-range").value_or(etag) == etag && !choose_range(size)) return;
    await_turn(size <= kSmallBytes ? depot_.lookups : depot_.transfers, [this, digest] { open(digest); });
  }

  /// Returns false if it has refused the call.
  bool choose_range(std::uint64_t size) {
    const auto part = download_range(request_.fields.get("range").value_or(""), size);
    if (!part) return true;
    if (part->length == 0) {
      refuse({kBadRange,
              fmt::format("The Range names none of the {} bytes.", size),
              {{"Content-Range", fmt::format("bytes */{}", size)}}});
      return false;
    }
    status_ = 206;
    range_ = *part;
    fields_.add("Content-Range", fmt::format("bytes {}-{}/{}", part->from, part->from + part->length - 1, size));
    return true;
  }

  /// Hashing would be most of a pull's work. Each chunk has a checksum, and clients check the digest of a blob.
  void open(const std::string& digest) {
    opened_ = digest;
    depot_.bucket
        .read(digest, {.from = range_.from, .length = range_.length, .catch_up = false, .check_digest = !is_blob()})
        .then(step<ObjectReader>([this](ObjectReader reader) {
          reader_ = std::move(reader);
          read();
        }));
  }

  void read() {
    transfer_.awaits_client(false);
    reader_.next().then(step<ObjectPiece>([this](const ObjectPiece& piece) { send(piece); }));
  }

  void send(const ObjectPiece& piece) {
    if (!visit_.is_answered()) visit_.answer(status_, with_usual_fields(std::move(fields_)), range_.length);
    visit_.write_shared({piece.owner, as_bytes(piece.bytes), piece.bytes.size()}, piece.last);
    transfer_.count(piece.bytes.size());
    depot_.bytes_out += piece.bytes.size();
    if (piece.last) {
      if (status_ == 200 && is_blob() && !is_head()) depot_.checks.note(endpoint_.reference, true);
      reader_ = {};
      return end_answer(range_.length);
    }
    if (!visit_.exchange.is_full()) return read();
    transfer_.awaits_client(true);
    visit_.exchange.when_drained(life_.guard([this] { read(); }));
  }

  void on_error(const Error& error) override {
    if (is_blob() && is_damage(error) && transfer_.turn()) depot_.checks.note(endpoint_.reference, false);
    if (error.code == ErrorCode::unauthorized && !opened_.empty()) depot_.upkeep.note_denied_read(opened_);
    Call::on_error(error);
  }

  bool may_push_ = false;
  std::string opened_;  ///< a digest
  int status_ = 200;
  web::Fields fields_;
  ByteRange range_;
  ObjectReader reader_;
};

}  // namespace

Call& make_download(Visit& visit, Depot& depot, Endpoint endpoint) {
  return visit.begin<Download>(depot, std::move(endpoint));
}

}  // namespace sluice::gateway::registry
