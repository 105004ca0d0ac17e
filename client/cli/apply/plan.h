// The difference between the files and the broker, and the writes that end it. Each kind adds its part.
// Invariants: making a plan only reads. Its texts have no secret, and no value of a setting. Owner: one run.
#pragma once

#include <sluice/auth.h>

#include "client/cli/apply/apply.h"
#include "client/cli/apply/calls.h"
#include "client/cli/apply/document.h"

namespace sluice::cli::applying {

/// The broker's state of one thing, against the files.
struct Change {
  enum class Action : std::uint8_t { none, add, change, remove, adopt, keep };
  std::string kind, name;
  Action action = Action::none;
  std::vector<std::string> details = {};
  std::vector<std::string> risks = {};  ///< they need --allow
  std::string by = {}, comment = {};    ///< of the thing's last change
  std::uint64_t revision = 0;           ///< likewise
  std::string next = {};                ///< the command that gives its secret

  std::string id() const { return id_of(kind, name); }
  bool changes_broker() const { return action == Action::add || action == Action::remove || !details.empty(); }
  /// Adds a detail if the values differ. An empty one is `absent`.
  void compare(std::string_view key, std::string_view before, std::string_view after, std::string_view absent = "none");
  void credit(const ConfigEntry& entry);
};

/// The stages run in this order, so that a thing exists before another refers to it.
enum class Stage : std::uint8_t {
  topics,
  partitions,
  replaced_queues,
  queues,
  queue_topics,
  access,
  settings,
  policies,
  gateways,
  deleted_queues,
  deleted_topics
};

/// The steps of a stage run at the same time.
struct Step {
  std::string id;
  std::function<Answer(const Admin&, bool validate_only)> begin;
  bool can_validate = true;
};

/// The rows of a stage change in one write if they fit, and otherwise by rising rank.
struct Row {
  std::string id;
  ConfigWrite write;
};
using Rows = std::multimap<int, Row>;

/// A topic as the plan leaves it.
struct TopicState {
  bool exists = false, changes = false, memory = false, has_size = false;
  std::size_t partitions = 0;
  bool is_new = false;
};

class Plan {
 public:
  Plan(Client broker, const ApplyFiles& wanted, const ApplyOptions& given, Owners lists, AuthStatus status);

  /// The names that the owner has applied, and that have left the files.
  Names left(std::string_view kind) const;
  /// Begins the change of a thing in the files.
  Change& want(std::string_view kind, const std::string& name, bool exists);
  /// The same for a thing of left() that still exists. If it is `precious`, it is kept until --delete names it.
  Change& leave(std::string_view kind, const std::string& name, bool precious);
  /// Adds a mistake at the thing's line.
  void refuse(const std::string& id, std::string_view why);
  /// Adds a row that expects the present revision. `old` is null for a new key. Removals come last.
  void write_key(Stage stage, const Change& change, const std::string& key, const ConfigEntry* old,
                 std::optional<std::string> value);
  /// Returns a topic that the change depends on. If that is missing, the change is refused.
  TopicState need_topic(const Change& change, const std::string& name, bool on_disk);

  bool allows(const Change& change) const;
  bool changes_broker() const;
  bool has_work() const { return changes_broker() || !claims.empty() || !given_up.empty(); }

  Client client;
  Admin admin;
  const ApplyFiles& files;
  const ApplyOptions& options;
  Owners owners;
  AuthStatus caller;

  std::deque<Change> changes;
  Findings findings;
  bool lacks_right = false;  ///< that is one of the mistakes
  std::map<Stage, std::vector<Step>> steps;
  std::map<Stage, Rows> rows;
  Names claims, given_up;  ///< the list gains them first, and loses them last
  std::map<std::string, TopicState> topics;
  /// They warn of things that can't work yet. They run after the last write, and only the first ones.
  std::vector<std::function<void(const Session&, const Client&)>> hints;

 private:
  Names allowed_, deleted_;
};

Result<Plan> make_plan(const Client& client, const ApplyFiles& files, const ApplyOptions& options);

}  // namespace sluice::cli::applying
