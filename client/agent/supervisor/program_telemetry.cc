#include "client/agent/supervisor/program_telemetry.h"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cctype>
#include <cstdlib>

#include "client/agent/capture/output_capture.h"
#include "client/agent/process/kept_program.h"
#include "client/telemetry/topics.h"
#include "protocol/base/words.h"

namespace sluice::agent {
namespace {

constexpr char kResourceVariable[] = "OTEL_RESOURCE_ATTRIBUTES";

/// `attributes` has the form KEY=VALUE,KEY=VALUE, with optional blanks.
bool has_resource_attribute(std::string attributes, std::string_view key) {
  std::erase(attributes, ' ');
  return ("," + attributes).find(fmt::format(",{}=", key)) != std::string::npos;
}

void add_resource_attribute(std::string& attributes, std::string_view key, std::string_view value) {
  if (value.empty() || has_resource_attribute(attributes, key)) return;
  attributes += fmt::format("{}{}=", attributes.empty() || attributes.ends_with(',') ? "" : ",", key);
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    attributes +=
        std::isalnum(byte) != 0 || c == '.' || c == '-' || c == '_' ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
}

std::optional<std::string> program_variable(const std::map<std::string, std::string>& settings, const char* name) {
  if (const char* const set = std::getenv(name)) return set;
  return settings.contains(name) ? std::optional(settings.at(name)) : std::nullopt;
}

}  // namespace

void warn_of_refused_spans(const Notes& notes, const Client& client, const std::string& service,
                           const std::map<std::string, std::string>& settings) {
  if (const std::string user = client.principal(); user.empty() || user == "User:ANONYMOUS") return;
  std::string headers = program_variable(settings, "OTEL_EXPORTER_OTLP_TRACES_HEADERS").value_or("");
  if (headers.empty()) headers = program_variable(settings, "OTEL_EXPORTER_OTLP_HEADERS").value_or("");
  if (!has_resource_attribute(lower_cased(headers), "authorization"))
    notes.note(
        fmt::format("warning: --traces has no login, so a gateway with authentication refuses the program's spans; set "
                    "OTEL_EXPORTER_OTLP_HEADERS=authorization=Bearer%20SECRET, for a user with --produce {}",
                    telemetry::log_topic(service)));
}

ProgramTelemetry::ProgramTelemetry(const Client& client, Options options) : options_(std::move(options)) {
  if (!options_.logs) return;
  std::array<char, 65> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host = {};
  capture_ = std::make_unique<OutputCapture>(
      client, otlp::Origin{options_.service, options_.version, options_.instance, host.data()});
}

ProgramTelemetry::~ProgramTelemetry() = default;

Result<void> ProgramTelemetry::start() { return capture_ ? capture_->start() : Result<void>(); }

ChildProcess::Additions ProgramTelemetry::additions(const std::map<std::string, std::string>& settings) const {
  const auto given = [&](const char* name) { return program_variable(settings, name); };
  ChildProcess::Additions added;
  if (capture_) {
    added.prepare = [this] { capture_->redirect(); };
    if (!given("PYTHONUNBUFFERED")) added.variables["PYTHONUNBUFFERED"] = "1";
  }
  if (!options_.traces) return added;
  std::string& attributes = added.variables[kResourceVariable] = given(kResourceVariable).value_or("");
  if (given("OTEL_SERVICE_NAME").value_or("").empty() && !has_resource_attribute(attributes, "service.name"))
    added.variables["OTEL_SERVICE_NAME"] = options_.service;
  add_resource_attribute(attributes, "service.version", options_.version);
  add_resource_attribute(attributes, "service.instance.id", options_.instance);
  return added;
}

void ProgramTelemetry::program_ended(int status) {
  // Java and shells turn a signal into an exit status.
  const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) - 128;
  if (capture_)
    capture_->add_last_line("the program has ended: " + ending_text(status),
                            status != 0 && signal != SIGTERM && signal != SIGINT);
}

void ProgramTelemetry::program_failed(const std::string& problem) {
  if (capture_) capture_->add_last_line(problem, true);
}

std::string ProgramTelemetry::refusal() const { return capture_ ? capture_->refusal() : ""; }

void ProgramTelemetry::flush(std::chrono::milliseconds limit) {
  if (capture_) capture_->flush(limit);
}

}  // namespace sluice::agent
