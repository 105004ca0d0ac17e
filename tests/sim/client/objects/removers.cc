// The programs that take things away: people who remove images, and collectors with short waits or none.
#include "client/images/digest.h"
#include "tests/sim/client/objects/actor.h"

namespace sluice::images::sim {
namespace {

class Remover final : public Actor {
 public:
  using Actor::Actor;

 private:
  void begin_job() override {
    store().repository(any_repository(), on_success<Repository>(kAbsent, [this](const auto& repository) {
                         const auto& [digest, manifest] =
                             *std::next(repository->manifests.begin(), below(repository->manifests.size()));
                         const std::string reference =
                             manifest.tags.empty() || one_in(2) ? digest : manifest.tags.front();
                         switch (below(6)) {
                           case 0:
                             return pull(manifest_key(repository->name, digest),
                                         manifest.row.blobs.empty() ? digest : manifest.row.blobs[0]);
                           case 1: return carry_out(plan_delete(*repository, reference));
                           case 2:
                           case 3: return carry_out(plan_prune(*repository, {.keep = below(2)}, {"v0"}));
                           default: return carry_out(plan_remove(*repository, reference, {"v0"}));
                         }
                       }));
  }

  void pull(const std::string& manifest, const std::string& digest) {
    bucket_.get(digest).then(in_life<std::string>([=, this](const auto& bytes) {
      if (!bytes) return fail_job(bytes.error(), yard_.doomed.contains(manifest) ? kAbsent : Excuses());
      if (digest_of(*bytes) != digest) yard_.promises.broken("a pull gives wrong bytes");
      end_job("pulls");
    }));
  }

  /// A person reads the plan first.
  void carry_out(const Result<Removal>& plan) {
    if (!plan) return fail_job(plan.error(), {{ErrorCode::in_use, "spared images"}});
    if (plan->writes.empty()) return end_job("spared images");
    for (const std::string& tag : plan->tags) yard_.doomed.insert(tag_key(plan->repository, tag));
    for (const std::string& digest : plan->manifests) yard_.doomed.insert(manifest_key(plan->repository, digest));
    const auto confirmed = in_life<void>([=, this](const auto&) {
      store().remove(*plan, {},
                     on_success<void>({{ErrorCode::conflict, "removals that met a change"}},
                                      [this](const auto&) { end_job("removals"); }));
    });
    runtime_->clock().call_after(yard_.millis(0, 80), [confirmed] { confirmed({}); });
  }

  static inline const Excuses kAbsent = {{ErrorCode::not_found, "absent images"}};
};

class Sweeper final : public Actor {
 public:
  using Actor::Actor;

 private:
  void begin_job() override {
    const auto wait = [this] { return one_in(2) ? 0ms : yard_.millis(1, 300); };
    const CollectOptions rest{.upload_idle = one_in(10) ? wait() : 2s, .trash_wait = wait(), .all = one_in(6)};
    go_on(Collector(bucket_, {one_in(5), wait() / 4, {wait(), wait(), wait()}, rest}));
  }

  void go_on(const Collector& collector) {
    maybe_lag();
    collector.step(runtime_->wall_ms(), on_success<CollectedImages>({}, [=, this](const auto& report) {
                     if (report->finished) return count(*report);
                     const auto next = in_life<void>([=, this](const auto&) { go_on(collector); });
                     runtime_->clock().call_after(report->pause, [next] { next({}); });
                   }));
  }

  void count(const CollectedImages& report) {
    yard_.count("removed links", report.removed_links);
    yard_.count("trashed objects", report.trashed_objects);
    yard_.count("spared repositories", report.spared.size());
    yard_.count("abandoned uploads", report.bucket.abandoned_uploads);
    yard_.count("stray chunks", report.bucket.stray_chunks);
    end_job("collections");
  }
};

}  // namespace

ActorPtr make_remover(Yard& yard) { return std::make_unique<Remover>(yard); }
ActorPtr make_collector(Yard& yard) { return std::make_unique<Sweeper>(yard); }

}  // namespace sluice::images::sim
