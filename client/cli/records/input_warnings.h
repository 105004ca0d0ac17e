// Warns once of each kind of input that `sluice produce` publishes, but that the user may not have meant.
#pragma once

#include <set>

#include "client/cli/base/topic_facts.h"
#include "client/cli/records/produce.h"

namespace sluice::cli {

class InputWarnings {
 public:
  InputWarnings(const Session& session, const ProduceOptions& given, Retention retention, Progress& progress)
      : session_(session), given_(given), retention_(retention), progress_(progress) {}

  void look_at_first_line(std::string_view line) const;
  void look_at_returns(std::string_view line, std::uint64_t number);
  void look_at_unknown(std::vector<std::string> fields, std::uint64_t number);
  void look_at_time(std::int64_t time_ms, std::uint64_t number);
  void look_at_due_time(const Header& header);
  /// The records that retention will delete soon.
  std::uint64_t too_old() const { return too_old_; }

 private:
  const Session& session_;
  const ProduceOptions& given_;
  const Retention retention_;
  Progress& progress_;
  std::uint64_t too_old_ = 0;
  std::set<std::string> told_unknown_;
  bool told_returns_ = false, told_due_time_ = false;
};

}  // namespace sluice::cli
