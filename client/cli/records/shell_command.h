// Runs a shell command that reads and writes bytes. `sluice reply --command` uses it for its answers.
#pragma once

#include <sluice/requests.h>

#include <chrono>
#include <string>
#include <string_view>

namespace sluice::cli {

/// Runs `/bin/sh -c COMMAND` with the request's body as its standard input, and returns its standard output. The command
/// shares our standard error, and has SLUICE_SUBJECT, SLUICE_CALLER and the caller's TRACEPARENT in its
/// environment. Its SLUICE_BROKER has no login, because its output goes to callers.
/// It has its own process group, so that Ctrl-C does not reach it. The group is killed after
/// `limit`, or with this process. Errors: service_error with the exit status, timed_out, too_large, io_error.
Result<std::string> run_command(const std::string& command, const std::string& subject, const Invocation& request,
                                std::chrono::milliseconds limit, std::size_t most_output);

}  // namespace sluice::cli
