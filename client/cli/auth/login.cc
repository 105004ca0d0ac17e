// `sluice login`: reads a connection line, tries it, and stores it as the context in use.
#include <fmt/format.h>

#include <filesystem>
#include <optional>

#include "client/cli/base/contexts.h"
#include "client/cli/base/errors.h"
#include "client/cli/verbs.h"
#include "protocol/native/connection_line.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostNamePartBytes = 45;

std::string name_part(const std::string& text) {
  std::string name = text.substr(0, kMostNamePartBytes);
  std::ranges::replace_if(name, [](char c) { return !is_context_name(std::string(1, c)); }, '-');
  return name;
}

/// The user's name. The address is added if that name belongs to another login, whose secret would be lost otherwise.
std::string context_name_for(const Contexts& contexts, const native::ConnectionLine& line) {
  const std::string first = name_part(line.user.empty() ? line.address : line.user);
  const std::string second = first + "-" + name_part(line.address);
  for (std::size_t nth = 0;; ++nth) {
    std::string name = nth == 0 ? first : nth == 1 ? second : fmt::format("{}-{}", second, nth);
    const auto found = contexts.brokers.find(name);
    if (found == contexts.brokers.end()) return name;
    const auto stored = native::parse_connection_line(found->second);
    if (stored && stored->user == line.user && stored->address == line.address) return name;
  }
}

int log_in(Session& session) {
  const std::optional<std::string> chosen_name = session.options.context;
  if (session.options.broker)
    return session.misused("the connection line names the broker", "leave --broker out, and give the line as input");
  if (chosen_name && !is_context_name(*chosen_name))
    return session.misused("--context is no name for a context", "use letters, digits, '.', '_' and '-'");
  const auto input = read_secret_input(session.terminal, "Connection line");
  if (!input) return kInterrupted;
  auto line = native::first_connection_line(*input);
  if (!line)
    return session.complain("cannot log in: " + line.error().message,
                            "`sluice auth user create NAME` prints such a line");
  std::error_code ignored;
  for (std::string* const path : line->paths()) *path = std::filesystem::absolute(*path, ignored).string();
  const std::string text = native::line_text(*line);
  // The line is printed only once. So it is also stored if the broker can't be reached at the moment.
  const auto client = session.connect_to(broker_choice(text, ""), "sluice", {}, true);
  if (!client && client.error().code != ErrorCode::not_connected)
    return session.complain("cannot log in; the line is not stored", client.error());
  std::string name;
  const auto stored = change_contexts([&](Contexts& contexts) {
    name = chosen_name ? *chosen_name : context_name_for(contexts, *line);
    contexts.current = name;
    return contexts.set(name, text);
  });
  if (!stored)
    return session.complain("cannot store the line: " + stored.error().message,
                            "mend that; `sluice auth user rotate NAME` prints a new line");
  if (client)
    session.note(
        fmt::format("you are {} at {}; the context '{}' is in use", visible(client->principal()), line->address, name));
  else
    session.note(fmt::format("warning: the context '{}' is stored and in use, but it could not be tried: {}", name,
                             visible(client.error().message)));
  if (const char* const broker = std::getenv("SLUICE_BROKER"); broker != nullptr && *broker != 0)
    session.note("SLUICE_BROKER is set, and goes before the context; `unset SLUICE_BROKER`, or use --context");
  return kDone;
}

}  // namespace

Command login_verb(Session& session) {
  Command verb;
  verb.name = "login";
  verb.summary = "store a connection line, and use it from now on";
  verb.details = {
      "It reads the line from its input, or asks for it. It tries the line, and stores it as a context in a file that "
      "only "
      "you can read. The context has the user's name, unless --context gives another. `sluice context delete` logs "
      "out.",
      "A line that the broker refuses is not stored. If the broker can't be reached within 5 seconds, the line is "
      "stored "
      "with a warning."};
  verb.instead = "give the line as input, because other users of the machine can see arguments";
  verb.examples = {{"sudo sluice auth user create anna --admin | sluice login", "the first administrator"},
                   {"sluice login --context prod", "paste a line that you were given"}};
  verb.run = [&session] { return log_in(session); };
  return verb;
}

}  // namespace sluice::cli
