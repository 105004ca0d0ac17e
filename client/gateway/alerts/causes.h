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

inline constexpr std::array kCauses = {
    Cause{"broker_unreachable", "gateway_missing_right gateway_unauthenticated"},
    Cause{"groups_without_leader",
          "moves_stuck moves_blocked "
          "nodes_down nodes_silent link_broken replicas_behind journal_nearly_full group_stuck group_without_members "
          "group_member_gone lag_grows queue_no_workers queue_stuck transaction_stuck instances_silent "
          "service_without_instances"},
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
    Cause{"certificate_expired", "certificate_expires", true},
    Cause{"gateway_certificate_expired", "gateway_certificate_expires"},
    Cause{"gateway_missing_right", "clients_denied"},
    Cause{"telemetry_budget_used_up", "gateway_otlp_topic_limit"},
};

}  // namespace sluice::gateway::alerts
