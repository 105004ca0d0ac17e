#include "broker/archive/sweep.h"

#include "broker/archive/series.h"

namespace sluice::broker::archive {
namespace {

constexpr std::size_t kMostDoomed = 200'000;

}  // namespace

Result<bool> Sweep::step(Site& site) {
  Result<void> done;
  if (!begun_)
    done = begin(site);
  else if (manifests_read_ < retention_.kept.size())
    done = read_next_manifest(site);
  else if (!unread_.empty())
    done = read_next_part(site);
  else if (report_.may_delete && !doomed_.empty())
    done = site.store.remove(doomed_.front()).map([this] { doomed_.pop_front(); });
  else
    return false;
  return done.map([] { return true; });
}

Result<void> Sweep::begin(Site& site) {
  const auto all = list_manifests(site, last_.series);
  if (!all) return fail(all.error());
  if (all->empty() || all->back() != last_ || std::ranges::count(*all, last_.round, &ManifestName::round) > 1)
    return fail(Errc::conflict, "the newest manifest of the series is not this cluster's last one");
  retention_ = decide_retention(*all, options_);
  for (const ManifestName& name : retention_.dropped) doomed_.push_back(name.text());
  begun_ = true;
  return {};
}

void Sweep::note_loss(const Error& why, const std::vector<std::size_t>& points) {
  report_.damage = why.message;
  for (const std::size_t nth : points)
    if (const ManifestName& name = retention_.kept[nth]; name.kind != PointKind::none)
      report_.broken_points[name.round] = name.id();
}

Result<void> Sweep::read_next_manifest(Site& site) {
  const std::size_t nth = manifests_read_;
  const auto manifest = read_manifest(site, retention_.kept[nth]);
  if (!manifest && !is_loss(manifest.error())) return fail(manifest.error());
  ++manifests_read_;
  if (!manifest) {
    report_.may_delete = false;
    note_loss(manifest.error(), {nth});
    return {};
  }
  for (RaftGroupId group; const auto& parts : manifest->groups()) {
    if (parts.has_finished()) unread_[group][object_of(parts.finished().object())].push_back(nth);
    if (parts.has_last()) unread_[group].try_emplace(object_of(parts.last().object()));
    if (retention_.kept[nth] == last_) last_parts_.insert(object_of(parts.last().object()));
    group = group.next();
  }
  return {};
}

Result<void> Sweep::read_next_part(Site& site) {
  auto& [group, parts] = *unread_.begin();
  const GroupFolder folder{last_.series, group};
  if (!listing_) return site.store.list(folder.path()).map([this](auto listed) { listing_ = std::move(listed); });

  const auto& [object, points] = *parts.begin();
  const auto part = read_part(site, folder, object);
  if (!part && !is_loss(part.error())) return fail(part.error());
  if (!part) note_loss(part.error(), points);
  report_.may_delete &= part.has_value();
  needed_.insert(object);
  for (const ObjectRef& named : part ? part->objects() : std::set<ObjectRef>()) {
    if (options_.without == ArchiveOptions::Without::earlier_objects && named.round < object.round) continue;
    if (!needed_.contains(named) && !is_listed(*listing_, folder, named))
      if (auto checked = check_object(site, folder, named); !checked) return checked;
    needed_.insert(named);
    if (const auto lost = lost_.find(named); lost != lost_.end()) {
      note_loss(lost->second, points);
      if (last_parts_.contains(object)) report_.damaged_groups.insert(group);
    }
  }
  parts.erase(parts.begin());
  if (parts.empty()) end_group(folder);
  return {};
}

/// A listing may be incomplete, so only a read proves a loss.
Result<void> Sweep::check_object(Site& site, const GroupFolder& folder, const ObjectRef& object) {
  std::byte last{};
  const std::string name = folder.name_of(object);
  const auto count = site.store.get(name, storage::SealedObjects::stored_bytes(object.size_bytes) - 1, {&last, 1});
  if (!count && !is_loss(count.error())) return fail(count.error());
  if (count.value_or(0) == 0)
    lost_[object] = {Errc::not_found, "the archive's object " + name + (count ? " is too short" : " is missing")};
  return {};
}

void Sweep::end_group(const GroupFolder& folder) {
  std::set<std::string> names;
  for (const ObjectRef& object : std::exchange(needed_, {})) names.insert(folder.name_of(object));
  for (storage::ListedObject& listed : listing_.value()) {
    if (round_of(listed.name).value_or(UINT64_MAX) > retention_.old_round || names.contains(listed.name)) continue;
    report_.has_more |= doomed_.size() >= kMostDoomed;
    if (!report_.has_more) doomed_.push_back(std::move(listed.name));
  }
  listing_.reset();
  lost_.clear();
  unread_.erase(unread_.begin());
}

}  // namespace sluice::broker::archive
