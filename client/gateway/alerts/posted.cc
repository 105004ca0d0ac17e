#include "client/gateway/alerts/posted.h"

#include <fmt/format.h>

#include "client/gateway/definitions/kept_problems.h"

namespace sluice::gateway::alerts {
namespace {

std::string posted_key(Mark receiver, const Alert& alert) { return fmt::format("{:x}/{:x}", receiver, alert.mark()); }

}  // namespace

void Posted::note(Mark receiver, const std::vector<Alert>& alerts) {
  for (const Alert& alert : alerts) {
    const std::string key = posted_key(receiver, alert), severity(name_of(alert.severity));
    const auto row = board_.rows().find(key);
    if (alert.ended)
      board_.set(key, {});
    else if (row == board_.rows().end() ||
             decode_posted_alert(row->second).value_or(PostedAlert()).severity != severity)
      board_.set(key, encode_kept(PostedAlert{alert.code, alert.subject, severity, alert.text, alert.advice,
                                              alert.cluster_id, alert.about, alert.started.count(), alert.node}));
  }
}

std::vector<Alert> Posted::open_at(Mark receiver) const {
  std::vector<Alert> open;
  for (const auto& [key, row] : board_.rows()) {
    const std::optional<PostedAlert> kept = decode_posted_alert(row);
    if (!kept || kept->started_ms < 0) continue;
    Alert alert{kept->code,   kept->subject,    severity_named(kept->severity), kept->text,
                kept->advice, kept->cluster_id, WallTime(kept->started_ms)};
    alert.about = kept->about;
    alert.node = kept->node;
    if (key == posted_key(receiver, alert)) open.push_back(std::move(alert));
  }
  return open;
}

}  // namespace sluice::gateway::alerts
