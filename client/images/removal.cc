#include "client/images/removal.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/images/fault.h"
#include "client/images/names.h"

namespace sluice::images {

namespace {

using Digests = std::vector<std::string>;
using Entry = Repository::Entry;

/// A damaged row may be a tag or an index that needs the manifest.
Result<void> check_undamaged(const Repository& repository) {
  if (repository.damaged.empty()) return {};
  return Error{
      ErrorCode::corrupt,
      fmt::format("the row {0} can't be read, so nothing is removed from its repository. Use a newer release, or "
                  "remove that key from {1} with `sluice kv`",
                  quoted_name(repository.damaged.front()), bucket_index_topic(kImageBucket))};
}

Writes& write_with_room(Removal& plan) {
  constexpr std::size_t kRowsOfAWrite = 1'000;
  return plan.writes.empty() || plan.writes.back().size() >= kRowsOfAWrite ? plan.writes.emplace_back()
                                                                           : plan.writes.back();
}

void remove_tag(const Repository& repository, const std::string& tag, Removal& plan) {
  plan.tags.push_back(tag);
  write_with_room(plan).push_back({.key = tag_key(repository.name, tag), .revision = repository.tags.at(tag).revision});
}

void remove_manifest(const Repository& repository, const std::string& digest, Removal& plan) {
  const Entry& manifest = repository.manifests.at(digest);
  for (const std::string& tag : manifest.tags) remove_tag(repository, tag, plan);
  plan.manifests.push_back(digest);
  plan.movable_tags.insert(plan.movable_tags.end(), manifest.row.movable_tags.begin(), manifest.row.movable_tags.end());
  Writes& write = write_with_room(plan);
  write.push_back(
      {.key = anchor_key(repository.name, manifest.row.subject, digest), .revision = manifest.anchor_revision});
  write.push_back({.key = manifest_key(repository.name, digest)});
}

std::string running_reason(std::string_view repository, std::string_view tag) {
  return fmt::format("an instance of the service {} runs version {}", service_of(repository), tag);
}

/// Instances report no digest, so any earlier image of their tag may be the one that they run.
std::string once_running_reason(std::string_view repository, std::string_view tag) {
  return running_reason(repository, tag) + ", which once named this image";
}

/// A tag such as `sha256-HEX.sig` belongs to its subject, and keeps nothing by itself.
bool has_own_tag(const Repository& repository, const std::string& digest) {
  return std::ranges::any_of(repository.manifests.at(digest).tags, [&](const std::string& tag) {
    const std::string subject = subject_of_tag(tag);
    return subject == digest || !repository.manifests.contains(subject);
  });
}

/// Removes chosen manifests, with the children and referrers that no remaining manifest or tag needs.
class Cascade {
 public:
  Cascade(const Repository& repository, const Digests& chosen) : repository_(repository), chosen_(chosen.size()) {
    for (const std::string& digest : chosen) reach(digest);
    for (std::size_t next = 0; next < reached_.size();) {
      const Entry& manifest = repository.manifests.at(reached_[next++]);
      for (const std::string& child : manifest.row.children) reach(child);
      for (const std::string& referrer : manifest.referrers) reach(referrer);
    }
  }

  Removal plan(const RunningTags& running) {
    for (const auto& [digest, manifest] : repository_.manifests) {
      if (!places_.contains(digest) || (!is_chosen(digest) && has_own_tag(repository_, digest))) keep(digest, "");
      for (const std::string& tag : manifest.tags)
        if (running.contains(tag)) keep(digest, running_reason(repository_.name, tag), true);
      for (const std::string& tag : manifest.row.movable_tags)
        if (running.contains(tag)) keep(digest, once_running_reason(repository_.name, tag), true);
    }
    keep_what_is_needed();
    remove_the_rest();
    return std::move(plan_);
  }

 private:
  bool is_chosen(const std::string& digest) const { return places_.contains(digest) && places_.at(digest) < chosen_; }

  void reach(const std::string& digest) {
    if (repository_.manifests.contains(digest) && places_.emplace(digest, reached_.size()).second)
      reached_.push_back(digest);
  }

  void keep(const std::string& digest, const std::string& reason, bool is_running = false) {
    if (!repository_.manifests.contains(digest) || !kept_.insert(digest).second) return;
    unfollowed_.push_back(digest);
    if (is_chosen(digest)) plan_.spared.push_back({digest, reason, is_running});
  }

  void keep_what_is_needed() {
    while (!unfollowed_.empty()) {
      const Entry& manifest = repository_.manifests.at(unfollowed_.back());
      const std::string reason = fmt::format("the index {} lists it", unfollowed_.back());
      unfollowed_.pop_back();
      for (const std::string& child : manifest.row.children) keep(child, reason);
      for (const std::string& referrer : manifest.referrers)
        if (!is_chosen(referrer)) keep(referrer, "");
    }
  }

  /// A child goes after its last index, because the writes may end anywhere.
  void remove_the_rest() {
    std::set<std::size_t> ready;
    std::map<std::string, std::size_t> parents_left;
    for (const auto& [digest, place] : places_) {
      if (kept_.contains(digest)) continue;
      parents_left[digest] = repository_.manifests.at(digest).parents.size();
      if (parents_left[digest] == 0) ready.insert(place);
    }
    while (!ready.empty()) {
      const std::string& digest = reached_[*ready.begin()];
      ready.erase(ready.begin());
      remove_manifest(repository_, digest, plan_);
      for (const std::string& child : repository_.manifests.at(digest).row.children)
        if (parents_left.contains(child) && --parents_left[child] == 0) ready.insert(places_.at(child));
    }
  }

  const Repository& repository_;
  const std::size_t chosen_;
  Digests reached_;                            ///< the chosen ones come first
  std::map<std::string, std::size_t> places_;  ///< in reached_
  std::set<std::string> kept_;
  Digests unfollowed_;  ///< kept ones, whose children and referrers are not kept yet
  Removal plan_{.repository = repository_.name};
};

/// An image is a manifest with a tag of its own, or one that belongs to no other. Its time is that of its newest tag.
std::multimap<std::int64_t, std::string, std::greater<>> images_by_time(const Repository& repository) {
  std::multimap<std::int64_t, std::string, std::greater<>> images;
  for (const auto& [digest, manifest] : repository.manifests) {
    if (!has_own_tag(repository, digest) && (manifest.is_referrer || !manifest.parents.empty())) continue;
    std::int64_t at_ms = manifest.row.pushed.at_ms;
    for (const std::string& tag : manifest.tags) at_ms = std::max(at_ms, repository.tags.at(tag).row.pushed.at_ms);
    images.emplace(at_ms, digest);
  }
  return images;
}

Result<std::string> removable_digest(const Repository& repository, std::string_view reference) {
  if (auto sound = check_undamaged(repository); !sound) return sound.error();
  return repository.resolve(reference);
}

}  // namespace

Result<void> check_not_running(const Removal& plan, const RunningTags& running) {
  for (const std::string& tag : plan.tags)
    if (running.contains(tag)) return fault(Fault::image_running, running_reason(plan.repository, tag));
  for (const std::string& tag : plan.movable_tags)
    if (running.contains(tag)) return fault(Fault::image_running, once_running_reason(plan.repository, tag));
  return {};
}

Result<Removal> plan_delete(const Repository& repository, std::string_view reference) {
  const auto digest = removable_digest(repository, reference);
  if (!digest) return digest.error();
  const Digests& parents = repository.manifests.at(*digest).parents;
  if (names_digest(reference) && !parents.empty())
    return fault(Fault::manifest_in_use, fmt::format("the index {} lists the manifest {}. Delete the index first",
                                                     image_name(repository.name, parents.front()), *digest));
  Removal plan{.repository = repository.name};
  (names_digest(reference) ? remove_manifest : remove_tag)(repository, std::string(reference), plan);
  return plan;
}

Result<Removal> plan_remove(const Repository& repository, std::string_view reference, const RunningTags& running) {
  const auto digest = removable_digest(repository, reference);
  if (!digest) return digest.error();
  Removal plan = Cascade(repository, {*digest}).plan(running);
  if (names_digest(reference) || running.contains(reference)) return plan;
  const std::vector<std::string>& tags = repository.manifests.at(*digest).tags;
  if (tags.size() > 1)
    plan = {.repository = repository.name,
            .spared = {{*digest, "it also has the tag " + (tags.front() == reference ? tags.back() : tags.front())}}};
  if (plan.manifests.empty()) remove_tag(repository, std::string(reference), plan);
  return plan;
}

Result<Removal> plan_prune(const Repository& repository, const PruneRules& rules, const RunningTags& running) {
  if (auto sound = check_undamaged(repository); !sound) return sound.error();
  Digests chosen;
  std::size_t all = 0, tagged = 0;
  for (const auto& [at_ms, digest] : images_by_time(repository)) {
    if (rules.only_untagged && !repository.manifests.at(digest).tags.empty()) continue;
    const bool is_new = all++ < rules.keep;
    const bool has_new_tag = has_own_tag(repository, digest) && tagged++ < rules.keep;
    const bool is_young = rules.older_than.count() > 0 && rules.now_ms - at_ms < rules.older_than.count();
    if (!is_new && !has_new_tag && !is_young) chosen.push_back(digest);
  }
  return Cascade(repository, chosen).plan(running);
}

}  // namespace sluice::images
