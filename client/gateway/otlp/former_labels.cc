#include "client/gateway/otlp/former_labels.h"

#include <utility>

#include "client/telemetry/topics.h"

namespace sluice::gateway::otlp {

bool may_send_for(const broker::Access& sender, std::string_view label) {
  return sender.allows(kToProduce, std::string(telemetry::kLogTopics).append(label));
}

bool FormerLabels::stays(const broker::AuthView& view, const broker::Access& sender, const std::string& label,
                         const std::string& former) {
  if (label == former) return false;
  if (!may_send_for(sender, label)) {
    // A sender that may write the neighbours has met a deny of this very label.
    return may_send_for(sender, former) && !may_send_for(sender, former + "-");
  }
  if (std::exchange(changes_, view.changes()) != view.changes()) {
    named_.clear();
    for (const auto& [key, rule] : view.rules())
      if (rule.resource == Resource::topic && !rule.prefixed && rule.name.starts_with(telemetry::kLogTopics))
        named_.insert(rule.name.substr(telemetry::kLogTopics.size()));
  }
  return named_.contains(former) && !named_.contains(label);
}

}  // namespace sluice::gateway::otlp
