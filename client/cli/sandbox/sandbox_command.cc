#include "client/cli/sandbox/sandbox_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "client/agent/process/child_process.h"

namespace sluice::cli {
namespace {

constexpr std::chrono::milliseconds kSandboxKillAfter{5'000}, kSandboxTurn{200};

std::string inherited_value(const char* name, const std::string& otherwise = {}) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value != 0 ? value : otherwise;
}

/// The shell skips its start files, because these often export the real SLUICE_BROKER.
std::vector<std::string> sandbox_shell(SandboxVariables& variables) {
  const std::string shell = inherited_value("SHELL", "/bin/sh"), name = shell.substr(shell.rfind('/') + 1);
  variables.insert({{"PS1", "sandbox$ "}, {"ENV", ""}, {"BASH_ENV", ""}, {"PROMPT_COMMAND", ""}});
  // Without its settings, a shell would cut the user's history down to the default length.
  variables["HISTFILE"] = variables.at("SLUICE_SANDBOX") + "/history";
  if (name == "bash") return {shell, "--norc"};
  if (name == "fish") return {shell, "--no-config"};
  if (name == "zsh" || name.ends_with("csh")) return {shell, "-f"};
  return {shell};
}

}  // namespace

void forget_other_brokers() {
  constexpr std::array kBeginnings = {"SLUICE_USER=", "SLUICE_SECRET=", "SLUICE_ADMIN_", "CONSUL_",
                                      "OTEL_EXPORTER_OTLP_"};
  std::vector<std::string> names;
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string_view variable = *one;
    if (std::ranges::any_of(kBeginnings, [&](const char* beginning) { return variable.starts_with(beginning); }))
      names.emplace_back(variable.substr(0, variable.find('=')));
  }
  for (const std::string& name : names) ::unsetenv(name.c_str());
}

SandboxVariables sandbox_variables(const SandboxServer& broker) {
  SandboxVariables variables = {{"SLUICE_SANDBOX", broker.directory()},
                                {"SLUICE_BROKER", broker.address("native")},
                                {"SLUICE_ADMIN_BROKER", broker.data_directory()},
                                {"SLUICE_DNS", broker.address("dns")},
                                {"KAFKA_BOOTSTRAP_SERVERS", broker.address("kafka")},
                                {"CONSUL_HTTP_ADDR", broker.address("http")}};
  const std::string path = inherited_value("PATH", "/usr/local/bin:/usr/bin:/bin"), own = own_program_directory();
  if (!own.empty() && (":" + path + ":").find(":" + own + ":") == std::string::npos)
    variables["PATH"] = path + ":" + own;
  // A proxy would take the calls of Consul's clients to its own machine.
  constexpr std::array kProxies = {"http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"};
  if (std::ranges::all_of(kProxies, [](const char* name) { return inherited_value(name).empty(); })) return variables;
  for (const auto& [name, other] : {std::pair("no_proxy", "NO_PROXY"), std::pair("NO_PROXY", "no_proxy")})
    if (const std::string hosts = inherited_value(name, inherited_value(other)); hosts != "*")
      variables[name] = hosts.empty() ? "127.0.0.1" : hosts + ",127.0.0.1";
  return variables;
}

int run_in_sandbox(const Session& session, const SandboxServer& broker, std::vector<std::string> command,
                   SandboxVariables variables) {
  const bool is_shell = command.empty();
  if (is_shell) command = sandbox_shell(variables);
  if (is_shell && session.terminal.in)
    session.note(
        fmt::format("this shell has a broker of its own at {}. `sluice console` shows it, and `exit` removes it",
                    broker.address("native")));
  // The search for the command uses the PATH of its process, and not that of its new environment.
  const auto prepare = [&] {
    if (variables.contains("PATH")) ::setenv("PATH", variables.at("PATH").c_str(), 1);
  };
  agent::ChildProcess child;
  if (const auto started = child.start(command, {}, kSandboxKillAfter, nullptr, {variables, prepare}); !started) {
    session.misused(
        fmt::format("cannot start '{}': {}", visible(command.front()), started.error().message),
        is_shell ? "set SHELL to a shell" : "name a program behind --; a line for a shell needs sh -c 'LINE'");
    return started.error().service_code;
  }
  const int ending_signal = is_shell ? SIGHUP : SIGTERM;  // an interactive shell ignores SIGTERM
  std::optional<std::chrono::steady_clock::time_point> kill_at;
  while (!child.exit_status()) {
    if (const auto signal = child.next_signal(kSandboxTurn); signal && !signal->from_terminal)
      child.send(signal->number == SIGTERM ? ending_signal : signal->number);
    const auto now = std::chrono::steady_clock::now();
    if (kill_at && now >= *kill_at) child.kill_program();
    if (!kill_at && broker.ending()) {
      child.send(ending_signal);
      kill_at = now + kSandboxKillAfter;
    }
  }
  child.finish();
  return child.exit_status().value_or(kFailed);
}

}  // namespace sluice::cli
