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

  /// With the port 0, the instance is up as soon as the program runs.
  PlainPort(const Notes& notes, PortSurvey& survey, int port) : notes_(notes), survey_(survey), port_(port) {}

  void step(KeptRegistration& registration) override;
  Time due_at() const override { return look_at_; }
  void program_started() override;
  bool takes_calls() const override { return takes_calls_; }
  std::string obstacle() const override { return obstacle_; }
  void drain() override;

 private:
  const Notes& notes_;
  PortSurvey& survey_;
  const int port_;
  Time started_at_, look_at_ = Time::max();
  bool takes_calls_ = false;
  std::string obstacle_;
};

}  // namespace sluice::agent
