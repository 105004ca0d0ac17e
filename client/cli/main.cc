// sluice: the command line. Parses the words, and runs one verb.
// Two words are not in the table, since other programs use them:
//   sluice __complete WORD...    the completions that a shell offers for the last word (completion.h)
//   sluice __files DIRECTORY     writes the manual pages and completion scripts, at build time
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "client/cli/base/help.h"
#include "client/cli/base/manual.h"
#include "client/cli/base/parse.h"
#include "client/cli/completion/completion.h"
#include "client/cli/verbs.h"

namespace {

using namespace sluice::cli;

/// Keeps closed standard streams unusable. Otherwise the next opened file
/// would get the stream's number, and would be read or written in its place.
void hold_closed_streams() {
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (fcntl(fd, F_GETFD) < 0) (void)open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

int write_files(const Session& session, const Command& root, const std::filesystem::path& directory) {
  std::vector<ManualPage> files = manual(root, SLUICE_VERSION);
  for (ManualPage& page : files) page.file = "man1/" + page.file;
  for (const auto& [shell, file] :
       {std::pair("bash", "bash/sluice"), std::pair("zsh", "zsh/_sluice"), std::pair("fish", "fish/sluice.fish")})
    files.push_back({file, std::string(completion_script(shell))});
  for (const ManualPage& page : files) {
    const std::filesystem::path path = directory / page.file;
    std::error_code error;
    std::filesystem::create_directories(path.parent_path(), error);
    std::ofstream file(path, std::ios::binary);
    file << page.text;
    if (!file.flush()) return session.complain(fmt::format("cannot write {}", path.string()), "look at the directory");
  }
  return kDone;
}

int run_verb(Session& session, const Command& verb) {
  session.lacks_json = output_flag_of(verb) == nullptr && !runs_program(verb);
  if (const int status = verb.run(); status != kDone) return status;
  if (session.lacks_json) session.done();
  return session.print_outcome();
}

}  // namespace

int main(int argc, char** argv) {
  hold_closed_streams();
  std::signal(SIGPIPE, SIG_IGN);  // Output reports the closed pipe
  Session session;
  const Command root = whole_table(session);
  const std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  if (!words.empty() && words[0] == "__complete") return print_completion(root, {words.begin() + 1, words.end()});
  if (words.size() == 2 && words[0] == "__files") return write_files(session, root, words[1]);
  const Parsed parsed = parse(root, argc, argv);
  session.verb_path = parsed.path;
  if (session.options.version) {
    const int status = session.done(fmt::format("sluice {}\n", SLUICE_VERSION));
    return status == kDone ? session.print_outcome() : status;
  }
  if (!parsed.error.empty())
    return session.misused(parsed.error,
                           parsed.advice.empty() ? fmt::format("`{} --help` explains it", parsed.path) : parsed.advice);
  if (!session.timeout_is_sound())
    return session.misused("--timeout is above 0 and at most a day", "for example --timeout 10");
  if (parsed.help) return session.print(help(root, *parsed.command, parsed.path, session.terminal.colour_out));
  if (session.options.broker && holds_secret(*session.options.broker)) return refuse_secret_argument(session);
  return session.exit_status(run_verb(session, *parsed.command));
}
