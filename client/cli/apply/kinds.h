// The kinds of things that a file describes. A new kind is one file in kinds/, and one row of kKinds. Owner: client/cli/apply.
#pragma once

#include "client/cli/apply/plan.h"
#include "client/cli/apply/yaml_text.h"

namespace sluice::cli::applying {

/// One section of `sluice export`.
struct Export {
  const Session& session;
  Admin admin;
  const Owners& owners;
  /// Whether the export takes the thing of this name, which depends on these topics.
  std::function<bool(const std::string& name, const std::vector<std::string>& topics)> takes;
  std::map<std::string, Fields> things = {};
};

/// The things of one kind, as all files have them.
class Section {
 public:
  virtual ~Section() = default;
  /// Takes one key of the section. It needs no broker.
  virtual void read(const Entry& entry) = 0;
  /// Calls want() for each of its things, and leave() for those of left(). Without such things, it needs no right.
  virtual Result<void> plan(Plan& plan) const = 0;
  /// Adds the things that the broker has.
  virtual Result<void> write(Export& out) const = 0;
};

using MakeSection = std::unique_ptr<Section>();
MakeSection topic_section, queue_section, role_section, user_section, setting_section, policy_section, route_section,
    webhook_section, bucket_section;

struct Kind {
  const char *word, *section;
  MakeSection* make;
};
/// A kind's plan may depend on those before it.
inline constexpr Kind kKinds[] = {
    {"topic", "topics", topic_section},       {"queue", "queues", queue_section},
    {"role", "roles", role_section},          {"user", "users", user_section},
    {"setting", "settings", setting_section}, {"route", "routes", route_section},
    {"webhook", "webhooks", webhook_section}, {"policy", "policies", policy_section},
    {"bucket", "buckets", bucket_section},
};

/// The section `settings` also has the name of its verb.
inline std::string section_called(const std::string& word) { return word == "config" ? "settings" : word; }

/// Takes KIND/NAME. Returns null for other text.
inline const Kind* kind_of(std::string_view id) {
  for (const Kind& kind : kKinds)
    if (const std::string prefix = id_of(kind.word, ""); id.starts_with(prefix) && id != prefix) return &kind;
  return nullptr;
}

}  // namespace sluice::cli::applying

namespace sluice::cli {

struct ApplyFiles {
  std::string owner;
  std::map<std::string, applying::Place> things;  ///< by KIND/NAME
  std::map<std::string, std::unique_ptr<applying::Section>> sections;
  std::map<std::string, std::string> owner_by_thing;  ///< only for a sandbox, whose files may have several owners
};

}  // namespace sluice::cli
