// The metrics of consumer groups, and the backlog of groups and queues.
#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

MetricFamily group_lag(const FamilySource& source) {
  MetricFamily family{
      "sluice_group_lag_records", "Records that a consumer group has not processed, by topic.", kGauge, {}};
  for (const TopicLag& lag : source.node.groups.topics)
    add_sample(family, {{"group", lag.group}, {"topic", lag.topic}}, static_cast<double>(lag.records));
  return family;
}

MetricFamily with_group_signs(MetricFamily family, const FamilySource& source, std::size_t GroupSigns::* figure) {
  for (const GroupSigns& signs : source.node.groups.signs)
    if (signs.*figure > 0) add_sample(family, {{"group", signs.group}}, static_cast<double>(signs.*figure));
  return family;
}

MetricFamily group_missed(const FamilySource& source) {
  return with_group_signs({"sluice_group_missed_records",
                           "Records that were deleted before a consumer group read them, until it commits again.",
                           kGauge,
                           {}},
                          source, &GroupSigns::missed);
}

MetricFamily group_muted(const FamilySource& source) {
  return with_group_signs({"sluice_group_muted", "1 for each consumer group that an operator has muted.", kGauge, {}},
                          source, &GroupSigns::muted);
}

MetricFamily group_restarts(const FamilySource& source) {
  return with_group_signs({"sluice_group_recent_restarts",
                           "Restarts of a consumer group's members within the last 15 minutes.",
                           kGauge,
                           {}},
                          source, &GroupSigns::restarts);
}

MetricFamily group_skipped(const FamilySource& source) {
  return with_group_signs({"sluice_group_skipped_records_total",
                           "Deleted records that the commits of a consumer group have passed.",
                           kCounter,
                           {}},
                          source, &GroupSigns::missed_total);
}

MetricFamily group_unknown_lags(const FamilySource& source) {
  return with_group_signs({"sluice_group_unknown_lag_partitions",
                           "Partitions whose end is unknown, or with records of which a member has committed none.",
                           kGauge,
                           {}},
                          source, &GroupSigns::unknown_lags);
}

MetricFamily group_unmoved(const FamilySource& source) {
  MetricFamily family{
      "sluice_group_unmoved_seconds",
      "Longest time that a partition with unprocessed records has kept its position, by group and topic.",
      kGauge,
      {}};
  for (const TopicLag& lag : source.node.groups.topics)
    add_sample(family, {{"group", lag.group}, {"topic", lag.topic}}, static_cast<double>(lag.unmoved_ms) / 1000);
  return family;
}

MetricFamily backlogs(const FamilySource& source) {
  MetricFamily family{"sluice_backlog",
                      "Jobs of a queue or records of a group that need a worker. An unknown backlog is absent.",
                      kGauge,
                      {}};
  for (const ReportedBacklog& one : source.node.backlogs)
    add_sample(family, {{"kind", one.is_queue ? "queue" : "group"}, {"name", one.name}},
               static_cast<double>(one.backlog));
  return family;
}

}  // namespace

void list_group_families(Families& all) {
  all.insert(all.end(), {group_lag, group_missed, group_muted, group_restarts, group_skipped, group_unknown_lags,
                         group_unmoved, backlogs});
}

}  // namespace sluice::broker::metrics
