// The way by which calls reach one copy of a program: a plain port, or the mesh. The copy calls it in this order:
//
//   is_open ..., { before_start, program_started, takes_calls ..., drain, has_released_program ..., close_port },
//   has_finished ..., stop
//
// step() comes in each turn before stop(). No function waits for the broker. Owner: the copy, on the main thread.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "client/agent/kept_registration.h"

namespace sluice::agent {

class Ingress {
 public:
  struct Failure {
    std::string problem, advice;
  };

  virtual ~Ingress() = default;

  virtual void step(KeptRegistration& registration) = 0;
  /// The time of the next step. Other threads end the wait for a signal if one is due earlier.
  virtual std::chrono::steady_clock::time_point due_at() const = 0;
  virtual void before_start() {}
  virtual void program_started() = 0;
  virtual bool takes_calls() const = 0;
  /// Why the program is not ready for calls. It is empty during an ordinary start.
  virtual std::string obstacle() const = 0;
  /// The copy takes no calls until the next program_started().
  virtual void drain() = 0;

  // A plain port needs none of the following.

  /// Completes the copy's registration.
  virtual void describe(RegisterOptions& /*instance*/) const {}
  /// Whether the program may start.
  virtual bool is_open() const { return true; }
  virtual std::optional<Failure> start_failure() const { return std::nullopt; }
  virtual void add_variables(std::map<std::string, std::string>& /*variables*/) const {}
  /// Returns true once when the program should read its files again.
  virtual bool take_new_files() { return false; }
  /// As CrashLoop::report(), for a proxy.
  virtual std::string crash_loop() const { return {}; }
  /// Turns new calls away. Returns whether the calls under way have ended, or their time has.
  virtual bool has_released_program() { return true; }
  /// Turns new calls away, and ends that wait.
  virtual void close_port() { drain(); }
  /// Returns whether the last calls in both directions have ended, or their time has.
  virtual bool has_finished() { return true; }
  /// Call it before the client closes.
  virtual void stop() {}
};

}  // namespace sluice::agent
