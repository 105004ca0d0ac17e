// The agent's way to the person who runs it. The command line implements it, and the agent knows no more of that.
// Thread safety: any thread. Invariant: the object lasts as long as the process, because late callbacks use it.
#pragma once

#include <sluice/error.h>

#include <string_view>

#include "protocol/base/plain_text.h"

namespace sluice::agent {

/// Exit statuses. `request` has some additional ones.
inline constexpr int kDone = 0, kFailed = 1, kUsage = 2, kInterrupted = 130;
/// They replace kFailed after the errors of these names.
inline constexpr int kUnauthenticated = 77, kUnauthorized = 78;

class Notes {
 public:
  virtual ~Notes() = default;
  virtual void note(std::string_view text) const = 0;
  /// Reports a problem: the attempt, the reason, the broker, and advice. Returns kFailed.
  virtual int complain(std::string_view attempt, const Error& error) const = 0;
  virtual int complain(std::string_view problem, std::string_view advice) const = 0;
  /// The same with a code, by which scripts tell problems apart.
  virtual int complain(ErrorCode code, std::string_view problem, std::string_view advice) const = 0;
  /// The exit status of the program, for the status that its verb has returned.
  virtual int exit_status(int status) const = 0;
};

/// Reports an error of a call for discovery. Returns kFailed.
int complain_of_service(const Notes& notes, std::string_view attempt, const Error& error);

}  // namespace sluice::agent
