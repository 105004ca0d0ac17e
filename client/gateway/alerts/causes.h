// One fault raises several problems. This table says which ones follow from which, so that people get one alert.
// Invariant: no problem explains itself, not even through others. Pure. Owner: client/gateway/alerts.
#pragma once

#include <array>
#include <string_view>

namespace sluice::gateway::alerts {

struct Cause {
  std::string_view code;
  std::string_view effects;  ///< codes, with spaces between them
  bool needs_same_subject = false;
};

// The outages of one service, topic or webhook share one alert, which lasts until all are over. They are these problems of
// the broker, and those of gateways that have Problem::about.
inline constexpr std::string_view kOutagesOfAService = "service_without_instances policy_without_instances";
/// The service may still answer during these.
inline constexpr std::string_view kPartialOutages =
    "service_crash_loop split_without_instances instance_unreachable gateway_instance_refuses";
/// These open only if no other outage of their culprit is known.
inline constexpr std::string_view kSymptoms = "gateway_route_failing gateway_webhook_failing";
// An outage explains these problems of a consumer group or a queue with the culprit's name.
inline constexpr std::string_view kStallsOfAGroup =
    "group_crash_loop group_stuck group_without_members group_member_gone lag_grows";
inline constexpr std::string_view kStallsOfAQueue =
    "queue_no_workers queue_stuck queue_failing queue_paused queue_dead";

/// These outlast the repair of their cause. They are news only if their text changes.
inline constexpr std::string_view kLingering = "clients_denied gateway_no_space";

/// These need no figures of other nodes, so a list with gaps has them, too.
inline constexpr std::string_view kKnownToEachNode =
    "groups_without_leader nodes_down node_replaced zones_broken zones_alike zones_unequal partitions_nearly_used_up "
    "archive_behind archive_damaged archive_grows archive_not_restored archive_chunks_nearly_used_up";

inline constexpr std::array kCauses = {
    Cause{"broker_unreachable", "gateway_missing_right gateway_unauthenticated gateway_route_failing"},
    Cause{"groups_without_leader",
          "moves_stuck moves_blocked "
          "nodes_down nodes_silent link_broken replicas_behind journal_nearly_full group_stuck group_without_members "
          "group_member_gone lag_grows queue_no_workers queue_stuck transaction_stuck instances_silent "
          "service_without_instances gateway_route_failing gateway_silent"},
    Cause{"nodes_down", "nodes_silent link_broken replicas_behind"},
    Cause{"moves_blocked", "zones_broken"},
    Cause{"shard_stuck", "nodes_silent replicas_behind"},
    Cause{"shard_stuck", "disk_slow writes_slow", true},
    Cause{"disk_full", "disk_nearly_full journal_nearly_full compaction_fails log_lines_lost", true},
    Cause{"disk_full", "disk_fills replicas_behind moves_stuck gateway_otlp_paused"},
    Cause{"disk_nearly_full", "disk_fills gateway_otlp_paused"},
    Cause{"disk_slow", "writes_slow journal_nearly_full", true},
    Cause{"disk_slow", "replicas_behind moves_stuck"},
    Cause{"partitions_stopped", "queue_unreadable replicas_behind"},
    Cause{"group_crash_loop", "group_stuck group_without_members group_member_gone lag_grows", true},
    Cause{"group_stuck", "group_without_members group_member_gone lag_grows", true},
    Cause{"group_without_members", "group_member_gone lag_grows", true},
    Cause{"instance_unreachable", "mesh_off", true},
    Cause{"disk_full", "logs_refused gateway_no_space"},
    Cause{"logs_refused", "clients_denied"},
    Cause{"queue_failing", "queue_dead queue_blocked", true},
    Cause{"queue_stuck", "queue_long_running queue_retention", true},
    Cause{"queue_no_workers", "queue_stuck queue_retention", true},
    Cause{"bucket_nearly_full", "gateway_no_space"},
    Cause{"certificate_expired", "certificate_expires", true},
    Cause{"gateway_certificate_expired", "gateway_certificate_expires"},
    Cause{"gateway_missing_right", "clients_denied"},
    Cause{"telemetry_budget_used_up", "gateway_otlp_topic_limit gateway_otlp_refused logs_refused"},
    Cause{"gateway_otlp_topic_limit", "gateway_otlp_refused"},
    Cause{"gateway_otlp_topic_name", "gateway_otlp_refused"},
};

}  // namespace sluice::gateway::alerts
