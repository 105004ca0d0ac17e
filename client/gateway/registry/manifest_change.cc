// PUT and DELETE of a manifest or a tag. The store checks the content, and keeps tags from moving.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "client/gateway/registry/call.h"
#include "client/images/manifest.h"
#include "client/images/names.h"
#include "protocol/base/log.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway::registry {
namespace {

class ManifestChange final : public Call {
 public:
  using Call::Call;

  void begin(const broker::Access&) override {
    if (request_.method == "DELETE") return find_running();
    if (request_.length.value_or(0) > images::kMostManifestBytes) return refuse_size();
    await_turn(depot_.transfers, [this] {
      body_.reserve(request_.length.value_or(images::kMostManifestBytes));
      depot_.bucket.index(true).then(step<KeyValue>([this](const KeyValue&) { read(); }));
    });
  }

 private:
  using Versions = std::vector<std::string>;

  void find_running() {
    const auto found = [this](const Result<Versions>& versions) {
      if (!versions && versions.error().code != ErrorCode::unauthorized) return on_error(versions.error());
      // Only a node of release 0.3 refuses a gateway, and deletions must go on during an upgrade.
      if (!versions)
        log_warn("the registry can't spare the running images of {} until the nodes are upgraded",
                 endpoint_.repository);
      remove(versions.value_or(Versions()));
    };
    images::find_running(depot_.context.clients.control.admin(), endpoint_.repository, outcome<Versions>(found));
  }

  void remove(const Versions& versions) {
    if (admit() == nullptr) return;
    depot_.store.delete_manifest(endpoint_.repository, endpoint_.reference,
                                 images::RunningTags(versions.begin(), versions.end()), step([this] { reply(202); }));
  }

  void refuse_size() { refuse({kTooLarge, "A manifest has at most 4 MiB. Put large content into a blob."}); }

  void read() {
    pull([this](const web::Piece& piece) {
      if (body_.size() + piece.bytes.size() > images::kMostManifestBytes) return refuse_size();
      body_ += piece.bytes;
      piece.last ? check_level() : read();
    });
  }

  void check_level() {
    const auto is_movable = [this](const std::string& tag) {
      return images::is_movable(depot_.context.options.registry.movable_tags, tag);
    };
    if (depot_.remembers_tags || (!is_movable(endpoint_.reference) && std::ranges::none_of(more_tags_, is_movable)))
      return store();
    const auto told = [this](const Result<std::uint32_t>& level) {
      // Only a node of an earlier release refuses a gateway.
      if (!level && level.error().code != ErrorCode::unauthorized) return on_error(level.error());
      if (level && (*level == 0 || *level >= images::kLevelOfRememberedTags)) depot_.remembers_tags = true;
      store();
    };
    depot_.context.clients.control.admin().feature_level().then(outcome<std::uint32_t>(told));
  }

  void store() {
    if (admit() == nullptr) return;
    const bool is_small = body_.size() <= kSmallBytes;
    images::ManifestPush push{
        .repository = endpoint_.repository,
        .reference = endpoint_.reference,
        .more_tags = more_tags_,
        .content_type = std::string(request_.fields.get("content-type").value_or("")),
        .bytes = std::move(body_),
        .movable_tags = depot_.context.options.registry.movable_tags,
        .pushed = {visit_.caller ? visit_.caller->principal.substr(broker::kUserPrefix.size()) : "",
                   depot_.context.clock.wall().count()},
        .remembers_tags = depot_.remembers_tags};
    auto done = step<images::StoredManifest>([this](const images::StoredManifest& stored) { confirm(stored); });
    auto job = [images = depot_.store, push = std::move(push), done = std::move(done)]() mutable {
      images.put_manifest(std::move(push), std::move(done));
    };
    if (is_small) return job();
    if (const auto started = depot_.thread.run(std::move(job)); !started)
      refuse(failure_of(refusals::kOverloaded, started.error().message));
  }

  void confirm(const images::StoredManifest& stored) {
    depot_.upkeep.note_push();
    web::Fields fields{{"Location", path_of("manifests", stored.digest)}, {"Docker-Content-Digest", stored.digest}};
    if (!stored.row.subject.empty()) fields.add("OCI-Subject", stored.row.subject);
    if (!more_tags_.empty()) fields.add("OCI-Tag", fmt::format("{}", fmt::join(more_tags_, ", ")));
    reply(201, std::move(fields));
  }

  const std::vector<std::string> more_tags_ = web::query_values(request_.query(), "tag");
  std::string body_;
};

}  // namespace

Call& make_manifest_change(Visit& visit, Depot& depot, Endpoint endpoint) {
  return visit.begin<ManifestChange>(depot, std::move(endpoint));
}

}  // namespace sluice::gateway::registry
