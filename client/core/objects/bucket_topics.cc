#include "client/core/objects/bucket_topics.h"

#include "client/core/key_value/view_call.h"
#include "client/core/platform/admin.h"
#include "protocol/platform/bucket_settings.h"

namespace sluice::objects {

namespace {

constexpr std::uint32_t kDataPartitions = 8;
constexpr Millis kLongestTtl = std::chrono::years(1000);

BucketInfo limits_of(const TopicInfo& data) {
  return {std::string(bucket_of_topic(data.name)->bucket), bucket_max_bytes(data),
          std::min(Millis(bucket_ttl_ms(data)), kLongestTtl)};
}

Result<void> check_limits(const BucketLimits& limits) {
  if (limits.max_bytes && static_cast<std::int64_t>(*limits.max_bytes) <= 0)
    return make_error(ErrorCode::invalid_argument, "a bucket's size must be above 0 and below 8 EiB");
  if (limits.ttl && (*limits.ttl < Millis(0) || *limits.ttl > kLongestTtl))
    return make_error(ErrorCode::invalid_argument, "a bucket's ttl must be between 0 and 1,000 years");
  return {};
}

std::string ttl_setting(Millis ttl) { return std::to_string(ttl.count() > 0 ? ttl.count() : -1); }

/// The settings are explicit, so that the cluster's defaults can't harm a bucket.
TopicSpec topic_of(const BucketSpec& bucket, bool is_index) {
  TopicSpec topic{.name = is_index ? bucket_index_topic(bucket.name) : bucket_data_topic(bucket.name),
                  .partitions = is_index ? 1 : kDataPartitions,
                  .replication = bucket.replication,
                  .settings = {{kBucketLagSetting, "3600000"},  // tombstones are too small for the dirty ratio
                               {"min.compaction.lag.ms", "0"},
                               {"segment.bytes", std::to_string((is_index ? 16 : 128) << 20)},
                               {"max.message.bytes", std::to_string((is_index ? 8 : 1) << 20)}},
                  .validate_only = bucket.validate_only,
                  .compacted = true};
  if (is_index) return topic;
  topic.settings.push_back({kBucketSizeSetting, std::to_string(bucket.limits.max_bytes.value_or(kDefaultBucketBytes))});
  topic.settings.push_back({kBucketTtlSetting, ttl_setting(bucket.limits.ttl.value_or(Millis(0)))});
  return topic;
}

bool has_records(const std::optional<TopicDescription>& topic) {
  return topic && std::ranges::any_of(topic->partitions, [](const auto& one) { return one.size_bytes > 0; });
}

Error existing_bucket(std::string_view name) { return bucket_error(ErrorCode::topic_exists, name, "exists already"); }

/// Both lists are ordered by name.
std::vector<BucketInfo> buckets_among(const std::vector<TopicInfo>& topics, const std::vector<TopicUsage>& usages) {
  const auto suitable = [&](const std::string& name) {
    const auto found = std::ranges::lower_bound(topics, name, {}, &TopicInfo::name);
    return found != topics.end() && found->name == name && suits_bucket(*found) ? &*found : nullptr;
  };
  std::vector<BucketInfo> buckets;
  for (const TopicUsage& usage : usages) {
    const TopicInfo* const data = suitable(usage.name);
    if (data == nullptr || suitable(bucket_index_topic(limits_of(*data).name)) == nullptr) continue;
    buckets.emplace_back(limits_of(*data)).used_bytes = usage.size_bytes;
    buckets.back().complete = !usage.error;
  }
  std::ranges::sort(buckets, {}, &BucketInfo::name);
  return buckets;
}

}  // namespace

Result<void> check_bucket_name(std::string_view name) {
  if (is_bucket_name(name)) return {};
  return make_error(ErrorCode::invalid_argument,
                    fmt::format("{} is no bucket's name: use 1 to {} letters, digits, '-' and '_'", quoted_key(name),
                                kMaxBucketNameBytes));
}

Error no_bucket(std::string_view name) {
  return bucket_error(ErrorCode::unknown_topic, name,
                      fmt::format("does not exist; `sluice bucket create {}` creates it", name));
}

void list_buckets(const CorePtr& core, const Done<std::vector<BucketInfo>>& done) {
  const Admin admin(std::make_shared<Admin::Impl>(core));
  await(core, admin.list_topics({bucket_index_topic("*"), bucket_data_topic("*")}),
        or_fail(done, [core, admin, done](const std::vector<TopicInfo>& topics) {
          if (topics.empty()) return done(std::vector<BucketInfo>());
          await(core, admin.topic_usage({bucket_data_topic("*")}),
                or_fail(done, [topics, done](const auto& usages) { done(buckets_among(topics, usages)); }));
        }));
}

BucketTopics::BucketTopics(CorePtr core, std::string name, Millis timeout)
    : core_(std::move(core)), admin_(std::make_shared<Admin::Impl>(core_)), name_(std::move(name)), timeout_(timeout) {}

// ---- Questions ----

void BucketTopics::find_topic(std::string topic, const Done<Topic>& done) const {
  await(core_, admin_.describe_topic(std::move(topic), timeout_), [done](Result<TopicDescription> told) {
    if (told) return done(Topic(std::move(*told)));
    told.error().code == ErrorCode::unknown_topic ? done(Topic()) : done(told.error());
  });
}

void BucketTopics::find(const Done<Found>& done) const {
  if (const auto valid = check_bucket_name(name_); !valid) return done(valid.error());
  const auto judge = [name = name_, done](Found found) {
    for (const Topic* const one : {&found.index, &found.data}) {
      if (!*one) continue;
      const TopicInfo& topic = (*one)->topic;
      if (suits_bucket(topic) && ((found.index && found.data) || was_made_for_bucket(topic))) continue;
      return done(bucket_error(
          ErrorCode::name_taken, name,
          fmt::format("needs the topic '{}', which exists with other settings or partitions than a "
                      "bucket has; {}",
                      topic.name,
                      was_made_for_bucket(topic) ? "`sluice status` names the remedy" : "choose another name")));
    }
    done(std::move(found));
  };
  find_topic(bucket_index_topic(name_), or_fail(done, [*this, judge, done](Topic index) {
               find_topic(bucket_data_topic(name_),
                          or_fail(done, [judge, index = std::move(index)](Topic data) mutable {
                            judge({std::move(index), std::move(data)});
                          }));
             }));
}

void BucketTopics::describe(const Done<BucketState>& done) const {
  find(or_fail(done, [name = name_, done](Found found) {
    if (!found.index || !found.data || found.data->partitions.empty()) return done(no_bucket(name));
    BucketState state{limits_of(found.data->topic), found.data->topic.id, std::move(found.data->partitions)};
    for (std::size_t at = 0; at < state.partitions.size(); ++at) {
      const PartitionDescription& partition = state.partitions[at];
      state.info.used_bytes += partition.size_bytes;
      if (partition.error) state.info.complete = false;
      if (partition.error && partition.error->code == ErrorCode::io_error)
        state.stopped.insert(static_cast<std::int32_t>(at));
    }
    done(std::move(state));
  }));
}

// ---- Changes ----

void BucketTopics::describe_or_create(const BucketLimits& limits, const Done<BucketState>& done, int attempts) const {
  describe([*this, limits, done, attempts](Result<BucketState> state) {
    if (state || state.error().code != ErrorCode::unknown_topic || attempts == 0) return done(std::move(state));
    create({name_, limits}, [*this, limits, done, attempts](const Result<BucketInfo>& made) {
      if (!made && made.error().code != ErrorCode::topic_exists && made.error().code != ErrorCode::connection_lost)
        return done(made.error());
      describe_or_create(limits, done, attempts - 1);
    });
  });
}

void BucketTopics::create(const BucketSpec& spec, const Done<BucketInfo>& done) const {
  if (const auto valid = check_limits(spec.limits); !valid) return done(valid.error());
  find(or_fail(done, [*this, spec, done](const Found& found) {
    BucketInfo info = found.data ? limits_of(found.data->topic) : BucketInfo{name_, kDefaultBucketBytes};
    info.max_bytes = spec.limits.max_bytes.value_or(info.max_bytes);
    info.ttl = spec.limits.ttl.value_or(info.ttl);
    create_missing(spec, found, or_fail(done, [info, done] { done(info); }));
  }));
}

/// The topic may only be newer than this client's knowledge. A dry run of its creation tells that for certain.
void BucketTopics::refuse_lost_topic(TopicSpec topic, const Done<void>& done) const {
  const Error lost =
      bucket_error(ErrorCode::corrupt, name_,
                   fmt::format("has lost its topic '{}'; run `sluice bucket delete {}`, and then create or restore it",
                               topic.name, name_));
  topic.validate_only = true;
  create_topic(std::move(topic), false, or_fail(done, [name = name_, lost, done](bool is_missing) {
                 done(is_missing ? lost : existing_bucket(name));
               }));
}

/// The creator of the last topic wins a race, and its limits count.
void BucketTopics::create_missing(const BucketSpec& spec, const Found& found, const Done<void>& done) const {
  if (!found.index && has_records(found.data)) return refuse_lost_topic(topic_of(spec, true), done);
  if (!found.data && has_records(found.index)) return refuse_lost_topic(topic_of(spec, false), done);
  const auto create_index = [*this, spec, had_index = found.index.has_value(), done](bool made_data) {
    create_topic(topic_of(spec, true), had_index, or_fail(done, [*this, spec, had_index, made_data, done](bool made) {
                   if (!(had_index ? made_data : made)) return done(existing_bucket(name_));
                   made_data ? done({}) : alter(spec.limits, spec.validate_only, done);
                 }));
  };
  create_topic(topic_of(spec, false), found.data.has_value(), or_fail(done, create_index));
}

void BucketTopics::create_topic(TopicSpec topic, bool exists, const Done<bool>& done) const {
  if (exists) return done(false);
  await(core_, admin_.create_topic(std::move(topic), timeout_), [done](const Result<TopicInfo>& made) {
    made || made.error().code == ErrorCode::topic_exists ? done(made.ok()) : done(made.error());
  });
}

void BucketTopics::set(const BucketLimits& limits, bool validate_only, const Done<void>& done) const {
  if (const auto valid = check_limits(limits); !valid) return done(valid);
  describe(
      or_fail(done, [*this, limits, validate_only, done](const BucketState&) { alter(limits, validate_only, done); }));
}

void BucketTopics::alter(const BucketLimits& limits, bool validate_only, const Done<void>& done) const {
  std::vector<SettingChange> changes;
  if (limits.max_bytes) changes.push_back({.name = kBucketSizeSetting, .value = std::to_string(*limits.max_bytes)});
  if (limits.ttl) changes.push_back({.name = kBucketTtlSetting, .value = ttl_setting(*limits.ttl)});
  if (changes.empty()) return done({});
  await(core_, admin_.alter_topic(bucket_data_topic(name_), std::move(changes), validate_only, timeout_), done);
}

void BucketTopics::remove(const Done<void>& done) const {
  find(or_fail(done, [*this, done](const Found& found) {
    if (!found.index && !found.data) return done(bucket_error(ErrorCode::unknown_topic, name_, "does not exist"));
    delete_topic(bucket_index_topic(name_),
                 or_fail(done, [*this, done] { delete_topic(bucket_data_topic(name_), done); }));
  }));
}

void BucketTopics::delete_topic(std::string topic, const Done<void>& done) const {
  await(core_, admin_.delete_topic(std::move(topic), timeout_), [done](const Result<void>& deleted) {
    done(!deleted && deleted.error().code == ErrorCode::unknown_topic ? Result<void>() : deleted);
  });
}

}  // namespace sluice::objects
