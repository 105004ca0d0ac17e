// The section `buckets`. It only describes topics, so `diff` needs no right to read a bucket.
#include "client/cli/apply/kinds/buckets.h"

#include <fmt/format.h>
#include <sluice/objects.h>

#include "client/cli/apply/kinds.h"

namespace sluice::cli::applying {
namespace {

constexpr char kBucket[] = "bucket";

std::vector<std::string> topics_of_bucket(const std::string& name) {
  return {bucket_data_topic(name), bucket_index_topic(name)};
}

/// The topics that have a bucket's names.
struct PresentBucket {
  std::vector<TopicInfo> topics;
  std::uint64_t used_bytes = 0;
};

Result<std::map<std::string, PresentBucket>> read_buckets(const Admin& admin, const Names& names) {
  Names topics;
  for (const std::string& name : names) topics.insert({bucket_data_topic(name), bucket_index_topic(name)});
  const auto described = ask_each<TopicDescription>(
      topics, ErrorCode::unknown_topic, [&](const std::string& name) { return admin.describe_topic(name); });
  if (!described) return described.error();
  std::map<std::string, PresentBucket> buckets;
  for (const auto& [name, told] : *described) {
    const BucketTopic part = *bucket_of_topic(name);
    PresentBucket& bucket = buckets[std::string(part.bucket)];
    bucket.topics.push_back(told.topic);
    if (part.is_index) continue;
    for (const PartitionDescription& partition : told.partitions) bucket.used_bytes += partition.size_bytes;
  }
  return buckets;
}

/// Refuses the change if the bucket's topics serve another purpose.
void check_bucket_topics(Plan& plan, const Change& change, const PresentBucket& present) {
  for (const std::string& topic : topics_of_bucket(change.name))
    if (const std::string id = id_of("topic", topic);
        plan.files.things.contains(id) || !plan.owners.owner_of(id).empty())
      return plan.refuse(change.id(),
                         fmt::format("its topic '{}' is in a section `topics`; keep only one of the two", topic));
  for (const TopicInfo& topic : present.topics)
    if (!suits_bucket(topic))
      return plan.refuse(change.id(), fmt::format("the topic '{}' has other settings than those of a bucket; choose "
                                                  "another name, or repair the topic",
                                                  topic.name));
}

Step limits_step(const Plan& plan, const Change& change, const StoredLimits& wanted, bool can_validate) {
  return {change.id(),
          [buckets = plan.client.buckets(), name = change.name, wanted](const Admin&, bool validate_only) {
            return answer_of(buckets.set(name, {wanted.max_bytes, wanted.ttl}, validate_only));
          },
          can_validate};
}

void plan_new_bucket(Plan& plan, Change& change, const StoredLimits& wanted) {
  change.compare("max-size", "", bucket_size_text(wanted.max_bytes));
  change.compare("ttl", bucket_ttl_text({}), bucket_ttl_text(wanted.ttl));
  plan.steps[Stage::topics].push_back(
      {change.id(), [buckets = plan.client.buckets(), name = change.name, wanted](const Admin&, bool validate_only) {
         return answer_of(
             buckets.create({.name = name, .limits = {wanted.max_bytes, wanted.ttl}, .validate_only = validate_only}),
             name == kImageBucket ? std::optional(ErrorCode::topic_exists) : std::nullopt);
       }});
  // A deployment starts gateways and applies its file at the same time.
  if (change.name == kImageBucket) plan.steps[Stage::partitions].push_back(limits_step(plan, change, wanted, false));
}

void plan_bucket(Plan& plan, const std::string& name, const StoredLimits& wanted, const PresentBucket& present) {
  const auto whole = buckets_among(present.topics);
  Change& change = plan.want(kBucket, name, !whole.empty());
  check_bucket_topics(plan, change, present);
  if (whole.empty()) return plan_new_bucket(plan, change, wanted);
  const StoredLimits& before = whole.at(name);
  if (before.max_bytes == wanted.max_bytes && before.ttl == wanted.ttl) return;
  change.compare("max-size", bucket_size_text(before.max_bytes), bucket_size_text(wanted.max_bytes));
  change.compare("ttl", bucket_ttl_text(before.ttl), bucket_ttl_text(wanted.ttl));
  if (wanted.ttl.count() != 0 && (before.ttl.count() == 0 || wanted.ttl < before.ttl))
    change.risks.push_back("objects that are stored from now on are removed after " + bucket_ttl_text(wanted.ttl));
  if (wanted.max_bytes < before.max_bytes && wanted.max_bytes <= present.used_bytes)
    change.risks.push_back(
        fmt::format("it uses {} already, so it takes no new objects", size_text(present.used_bytes)));
  plan.steps[Stage::topics].push_back(limits_step(plan, change, wanted, true));
}

void plan_left_bucket(Plan& plan, const std::string& name, const PresentBucket& present) {
  Change& change = plan.leave(kBucket, name, true);
  if (change.action != Change::Action::remove) return;
  check_bucket_topics(plan, change, present);
  change.details.push_back(fmt::format("it is deleted with {} of objects", size_text(present.used_bytes)));
  if (name == kImageBucket) change.risks.emplace_back("the registry loses the images of all teams");
  plan.steps[Stage::deleted_topics].push_back({change.id(),
                                               [buckets = plan.client.buckets(), name](const Admin&, bool) {
                                                 return answer_of(buckets.remove(name), ErrorCode::unknown_topic);
                                               },
                                               false});
}

class BucketSection final : public Section {
 public:
  void read(const Entry& entry) override {
    if (!is_bucket_name(entry.key)) return entry.wrong(kBucketNameRule);
    if (!entry.defines(kBucket, entry.key)) return;
    StoredLimits& limits = wanted_[entry.key];
    for (const Entry& field : entry.members()) {
      if (field.key == "max-size") {
        if (const auto bytes = parse_bucket_size(field.word()); field.passes(bytes)) limits.max_bytes = *bytes;
      } else if (field.key == "ttl") {
        if (const auto ttl = parse_bucket_ttl(entry.key, field.word()); field.passes(ttl)) limits.ttl = *ttl;
      } else {
        field.unknown("max-size, ttl");
      }
    }
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kBucket);
    auto present = read_buckets(plan.admin, names_in(wanted_, left));
    if (!present) return present.error();
    for (const auto& [name, wanted] : wanted_) plan_bucket(plan, name, wanted, (*present)[name]);
    for (const std::string& name : left)
      if (const PresentBucket* const bucket = find_in(*present, name)) plan_left_bucket(plan, name, *bucket);
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto topics = out.admin.list_topics({std::string(kBucketTopicPrefix) + ">"}).get();
    if (!topics) return topics.error();
    for (const auto& [name, limits] : exported_buckets(*topics, out.owners)) {
      if (!out.takes(name, topics_of_bucket(name))) continue;
      Fields& fields = out.things[name];
      fields.emplace_back("max-size", bucket_size_text(limits.max_bytes));
      if (limits.ttl.count() != 0 && name != kImageBucket) fields.emplace_back("ttl", bucket_ttl_text(limits.ttl));
    }
    return {};
  }

 private:
  std::map<std::string, StoredLimits> wanted_;
};

}  // namespace

std::map<std::string, StoredLimits> exported_buckets(std::vector<TopicInfo> topics, const Owners& owners) {
  std::erase_if(topics, [&](const TopicInfo& topic) { return !owners.owner_of(id_of("topic", topic.name)).empty(); });
  return buckets_among(topics);
}

std::unique_ptr<Section> bucket_section() { return std::make_unique<BucketSection>(); }

}  // namespace sluice::cli::applying
