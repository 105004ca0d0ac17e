// Pushers draw from few blobs and images. So they often refer to something that a remover or a collector is removing.
#include "tests/client/images/samples.h"
#include "tests/sim/client/objects/actor.h"

namespace sluice::images::sim {
namespace {

class Pusher final : public Actor {
 public:
  using Actor::Actor;

 private:
  void begin_job() override {
    repository_ = any_repository();
    const std::uint64_t kind = below(4);
    const Texts blobs = {content_of(kind), content_of(kind + 1)};
    const bool is_unique = one_in(6);
    const std::string image = image_of(blobs, is_unique ? fmt::format(R"(,"n":{})", yard_.random.next()) : "");
    const Step done = [this] { end_job("pushes"); };
    const Step then = [=, this] {
      if (one_in(3)) return push_manifest(index_of({image}), done);
      if (one_in(4)) return push_manifest(index_of({}, with_subject(image)), done);
      one_in(3) ? push_manifest(image, done) : done();
    };
    push_blob(blobs[0],
              [=, this] { push_blob(blobs[1], [=, this] { one_in(8) ? done() : push_manifest(image, then); }); });
  }

  void push_blob(const std::string& bytes, const Step& next) {
    store().find_blob(repository_, digest_of(bytes), in_life<LinkedBlob>([=, this](const auto& blob) {
                        if (blob && blob->size_bytes != bytes.size()) yard_.promises.broken("a blob has a wrong size");
                        if (blob && !blob->marked) return next();
                        one_in(2) ? mount(bytes, next) : upload(bytes, next);
                      }));
  }

  void mount(const std::string& bytes, const Step& next) {
    maybe_lag();
    store().mount(repository_, digest_of(bytes), any_repository(), in_life<void>([=, this](const auto& mounted) {
                    if (!mounted) return upload(bytes, next);
                    yard_.count("mounts");
                    next();
                  }));
  }

  void upload(const std::string& bytes, const Step& next) {
    bucket_.upload({.note = repository_}).then(on_success<Upload>(kLostUpload, [=, this](const auto& opened) {
      opened->write(bytes).then(on_success<void>(kLostUpload, [=, this](const auto&) {
        maybe_lag();
        store().link(repository_, digest_of(bytes), *opened,
                     on_success<void>(kLostUpload, [=](const auto&) { next(); }));
      }));
    }));
  }

  void push_manifest(const std::string& bytes, const Step& next) {
    const std::string digest = digest_of(bytes);
    const std::string reference = one_in(3) ? digest : one_in(3) ? "latest" : fmt::format("v{}", below(12));
    Excuses excuses = kLostUpload;
    excuses[ErrorCode::invalid_argument] = "pushes that lost a reference";
    excuses[ErrorCode::name_taken] = "tags that did not move";
    maybe_lag();
    store().put_manifest({repository_, reference, {}, "", bytes, {"latest"}, {"ci", runtime_->wall_ms()}},
                         on_success<StoredManifest>(excuses, [=, this](const auto& stored) {
                           yard_.count(stored->row.children.empty() ? "manifests" : "indexes");
                           acknowledge(manifest_key(repository_, digest), digest);
                           if (reference.starts_with('v')) acknowledge(tag_key(repository_, reference), digest);
                           next();
                         }));
  }

  void acknowledge(const std::string& key, const std::string& digest) {
    if (yard_.acknowledged.emplace(key, digest).first->second != digest && !yard_.doomed.contains(key))
      yard_.promises.broken(key + " has moved");
  }

  std::string repository_;
};

}  // namespace

ActorPtr make_pusher(Yard& yard) { return std::make_unique<Pusher>(yard); }

}  // namespace sluice::images::sim
