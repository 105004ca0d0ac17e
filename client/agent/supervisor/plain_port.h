// The ingress of a program outside the mesh. Its instance is up when its port is open.
//
// The port of a sound program may never show here, for example behind a NAT. So the wait has a limit, which is short if
// no other instance can take the calls. Owner: the copy.
#pragma once

#include "client/agent/ingress.h"
#include "client/agent/supervisor/port_survey.h"

namespace sluice::agent {

class PlainPort final : public Ingress {
 public:
  using Time = PortSurvey::Time;

  /// Without a port, the instance is up as soon as the program runs. With a check, the broker waits for the port.
  PlainPort(const Notes& notes, PortSurvey& survey, const RegisterOptions& instance)
      : notes_(notes), survey_(survey), port_(instance.port), is_checked_(!instance.check_path.empty()) {}

  void step(KeptRegistration& registration) override;
  Time due_at() const override { return look_at_; }
  void before_start() override;
  void program_started() override;
  bool takes_calls() const override { return takes_calls_; }
  std::string obstacle() const override { return obstacle_; }
  void drain() override;

 private:
  const Notes& notes_;
  PortSurvey& survey_;
  const int port_;
  const bool is_checked_;
  bool is_taken_ = false;  ///< another process has had the port since before this run
  Time started_at_, look_at_ = Time::max();
  bool takes_calls_ = false;
  std::string obstacle_;
};

}  // namespace sluice::agent
