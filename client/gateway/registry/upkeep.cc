#include "client/gateway/registry/upkeep.h"

#include "client/gateway/registry/failure.h"
#include "protocol/base/log.h"
#include "protocol/platform/object_row.h"

namespace sluice::gateway::registry {
namespace {

/// The first collection comes early, or a gateway that restarts often would never collect.
constexpr Millis kEarlyCollection = std::chrono::minutes(5);
constexpr Millis kReviewFailureAfter = std::chrono::minutes(2), kRereadDamageAfter = std::chrono::hours(1);

}  // namespace

Upkeep::Upkeep(const Context& context, Bucket bucket, UniqueFunction<void()> started)
    : context_(context), bucket_(std::move(bucket)), started_(std::move(started)) {
  start_ends_.set(std::chrono::seconds(3));
  next_step_.set({});
}

void Upkeep::open() {
  bucket_.index(true).then(context_.on_loop(life_, [this](const Result<KeyValue>& index) {
    is_open_ = index.ok();
    if (is_open_)
      own_problem_.clear();
    else
      own_problem_.raise("the registry can't open the bucket oci", index.error().with_grant(kBucketRight));
    next_step_.set(is_open_ ? std::min(context_.options.registry.collect_every, kEarlyCollection) : kAskAgainAfter);
    end_start();
  }));
}

void Upkeep::end_start() {
  if (started_) std::exchange(started_, nullptr)();
}

void Upkeep::collect() {
  if (!collector_) collector_.emplace(bucket_, images::CollectorOptions());
  collector_->step(
      context_.clock.wall().count(),
      context_.on_loop(life_, [this](const Result<images::CollectedImages>& done) { on_collected(done); }));
}

void Upkeep::on_collected(const Result<images::CollectedImages>& collected) {
  if (collected && !collected->finished) return next_step_.set(collected->pause);
  collector_.reset();
  const Millis every = context_.options.registry.collect_every;
  next_step_.set(collected ? every : std::min(every, kEarlyCollection));
  if (!collected && collected.error().code != ErrorCode::unknown_topic)
    return own_problem_.raise("the registry can't collect garbage", collected.error().with_grant(kBucketRight));
  own_problem_.clear();
  ++collections_;
  if (collected && collected->bucket.freed_bytes > 0)
    log_info("the registry has collected {} bytes of garbage", collected->bucket.freed_bytes);
}

void Upkeep::report(const Error& error) {
  if (!is_open_ && own_problem_.is_raised()) return;
  has_met_damage_ = is_damage(error);
  if (error.code == ErrorCode::no_space)
    failed_call_.raise({"no_space", "the registry has refused a push: " + error.message,
                        "`sluice bucket describe oci` shows the space, and `sluice image prune` removes old images",
                        true, kRegistryRoute});
  else if (error.code == ErrorCode::unauthorized)
    failed_call_.raise("the registry fails calls", error.with_grant(kBucketRight));
  else
    failed_call_.raise({std::string(error_name(error.code)), "the registry fails calls: " + error.message,
                        "Check `sluice status` and `sluice bucket describe oci`. The access log names the repository"});
  next_review_.set(kReviewFailureAfter);
}

void Upkeep::note_damage(const std::string& digest) {
  constexpr std::size_t kMostDamaged = 10'000;
  if (damaged_.size() < kMostDamaged) damaged_.insert(digest);
}

void Upkeep::note_denied_read(const std::string& digest) {
  if (damaged_.empty()) note_damage(digest);
}

void Upkeep::note_refused_size(std::uint64_t bytes) { refused_bytes_ = std::max(refused_bytes_, bytes); }

/// Clients may not try again for days, so the registry itself finds out whether the cause is gone.
void Upkeep::review_failure() {
  if (damaged_.empty() && !failed_call_.is_raised()) return;
  next_review_.set(kReviewFailureAfter);
  if (is_reading_) return;
  if (damaged_.empty()) return try_upload();
  const std::string digest = *damaged_.begin();
  const auto rows = bucket_.rows({.prefix = object_key(digest), .limit = 1});
  const auto row = rows.empty() ? std::nullopt : decode_object_row(rows.front().value);
  const std::string upload = row ? row->upload : std::string();
  if (row && last_damage_ && last_damage_->upload == upload && context_.clock.steady() < last_damage_->read_again_at)
    return report(last_damage_->error);
  const auto judge = [this, digest, upload](const Result<void>& whole) {
    is_reading_ = false;
    if (!whole && is_damage(whole.error())) {
      last_damage_ = Damage{upload, whole.error(), context_.clock.steady() + kRereadDamageAfter};
      return report(whole.error());
    }
    if (!whole && whole.error().code == ErrorCode::unauthorized) return report(whole.error());
    if (!whole && !is_absence(whole.error())) return;
    damaged_.erase(digest);
    review_failure();
  };
  is_reading_ = true;
  images::read_through(bucket_, digest, context_.on_loop(life_, judge));
}

/// It asks for the usage first, because an upload would create a deleted bucket.
void Upkeep::try_upload() {
  const auto begun = [this](const Result<Upload>& upload) {
    if (!upload) return;
    upload->abort().forget();
    refused_bytes_ = 0;
    if (damaged_.empty()) failed_call_.clear();
  };
  bucket_.usage().then(context_.on_loop(life_, [this, begun](const Result<BucketUsage>& usage) {
    const std::uint64_t bytes = refused_bytes_ + BucketOptions().chunk_bytes;
    if (usage) return bucket_.upload({.expected_size = bytes}).then(context_.on_loop(life_, begun));
    if (is_absence(usage.error())) failed_call_.clear();
  }));
}

void Upkeep::note_push() {
  refused_bytes_ = 0;
  if (!has_met_damage_) failed_call_.clear();
}

}  // namespace sluice::gateway::registry
