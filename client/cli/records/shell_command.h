// Runs a shell command that reads and writes bytes. `sluice reply --command` uses it for its answers.
#pragma once

#include <sluice/error.h>

#include <chrono>
#include <string>
#include <string_view>

namespace sluice::cli {

/// Runs `/bin/sh -c COMMAND` with `input` as its standard input, and returns its standard
/// output. The command shares our standard error, and has SLUICE_SUBJECT and SLUICE_CALLER in its
/// environment. Its SLUICE_BROKER has no login, because its output goes to callers.
/// It has its own process group, so that Ctrl-C does not reach it. The group is killed after
/// `limit`. Errors: service_error with the exit status, timed_out, too_large, io_error.
Result<std::string> run_command(const std::string& command, const std::string& subject, std::string_view caller,
                                std::string_view input, std::chrono::milliseconds limit, std::size_t most_output);

}  // namespace sluice::cli
