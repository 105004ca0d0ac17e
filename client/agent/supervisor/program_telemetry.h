// The flags `--logs` and `--traces` of `sluice service run`. Without them, this class does nothing.
// Owner: a copy. Its supervisor closes the client before it destroys this object.
#pragma once

#include <sluice/client.h>

#include <map>
#include <memory>
#include <string>

#include "client/agent/notes.h"
#include "client/agent/process/child_process.h"

namespace sluice::agent {

class OutputCapture;

/// Warns if the client has a login, and the program's SDK has none, because most SDKs drop refused spans in silence. The
/// SDK does not get our secret, since its endpoint may belong to somebody else.
void warn_of_refused_spans(const Notes& notes, const Client& client, const std::string& service,
                           const std::map<std::string, std::string>& settings);

class ProgramTelemetry {
 public:
  struct Options {
    bool logs = false, traces = false;
    std::string service = {}, version = {}, instance = {};
  };
  ProgramTelemetry(const Client& client, Options options);
  ~ProgramTelemetry();
  ProgramTelemetry(const ProgramTelemetry&) = delete;
  ProgramTelemetry& operator=(const ProgramTelemetry&) = delete;

  /// After a success, further calls do nothing. Errors: those of cannot_run().
  Result<void> start();
  /// Returns the additions for a program that gets these settings as variables. Values that are set already win.
  ChildProcess::Additions additions(const std::map<std::string, std::string>& settings) const;
  /// These add a line to the log. `status` is as waitpid() gives it.
  void program_ended(int status);
  void program_failed(const std::string& problem);
  void flush(std::chrono::milliseconds limit);
  /// Why the broker refuses the lines; empty: it does not.
  std::string refusal() const;

 private:
  const Options options_;
  std::unique_ptr<OutputCapture> capture_;
};

}  // namespace sluice::agent
