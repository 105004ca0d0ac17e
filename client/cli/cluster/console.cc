// `sluice console`: opens the broker's console in a browser, logged in.
#include <fcntl.h>
#include <fmt/format.h>
#include <sluice/auth.h>
#include <spawn.h>
#include <unistd.h>

#include <cstring>

#include "client/cli/base/output.h"
#include "client/cli/verbs.h"
#include "protocol/base/shell_word.h"
#include "protocol/native/connection_line.h"

namespace sluice::cli {
namespace {

bool is_own_machine(std::string_view host) {
  return host.starts_with("127.") || host == "[::1]" || host == "localhost";
}
std::string host_in(const std::string& address) {
  return address.ends_with(']') ? address : address.substr(0, address.rfind(':'));
}

/// The host that the command has reached. A file with a connection line hides it, and the advertised one stands in.
std::string host_of(const BrokerChoice& broker, const std::string& advertised) {
  const native::BrokerForm form = native::form_of_broker(broker.addresses.front());
  if (form == native::BrokerForm::socket) return "127.0.0.1";
  const std::string all =
      form == native::BrokerForm::file ? advertised : broker.text.substr(broker.text.rfind('@') + 1);
  return host_in(all.substr(0, all.find(',')));
}

bool has_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value != 0;
}

/// `ps` shows a browser's arguments, so the token is in a file. That lies visibly in the home folder, because browsers from
/// snaps read neither hidden files nor /tmp. Returns its path; empty: it could not be written.
std::string write_redirect(const std::string& address) {
  if (!has_variable("HOME") || address.find_first_of("\"<>& ") != std::string::npos) return {};
  const std::string path = fmt::format("{}/sluice-console.html", std::getenv("HOME"));
  ::unlink(path.c_str());
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return {};
  const int failure =
      write_whole(file, fmt::format("<!doctype html>\n<title>Sluice</title>\n<meta http-equiv=\"refresh\" content=\"0; "
                                    "url={0}\">\n<a href=\"{0}\">Open the console</a>\n",
                                    address));
  ::close(file);
  return failure == 0 ? path : std::string();
}

bool open_in_browser(std::string what) {
  const char* const browser = std::getenv("BROWSER");
  std::string program = browser != nullptr && *browser != 0 ? browser : "xdg-open";
  char* const words[] = {program.data(), what.data(), nullptr};
  pid_t child = 0;
  return !what.empty() && ::posix_spawnp(&child, program.c_str(), nullptr, nullptr, words, environ) == 0;
}

int open_console(Session& session, bool only_prints) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto platform = client->admin().platform(session.timeout()).get();
  const auto access = client->admin().auth_status(false, session.timeout()).get();
  if (!platform || !access)
    return session.complain("cannot find the console", platform ? access.error() : platform.error());
  const std::string& listen = platform->http_address;
  if (listen.empty())
    return session.complain("the broker serves no HTTP", "start it with --http-listen 127.0.0.1:8500");
  if (platform->console_is_off)
    return session.complain("the broker's console is turned off", "set http.console to true, and restart the broker");

  const auto chosen = session.choose_broker();
  const std::string node = chosen ? host_of(*chosen, access->kafka_address) : std::string();
  const std::string bound = host_in(listen), port = listen.substr(bound.size() + 1);
  const std::string host = bound == "0.0.0.0" || bound == "[::]" ? node : bound;
  const std::string address =
      fmt::format("{}://{}:{}/ui/", access->requires_login && !is_own_machine(host) ? "https" : "http", host, port);
  // Whatever has that port on this machine must not get the token.
  const bool needs_tunnel = is_own_machine(host) && !is_own_machine(node);
  if (needs_tunnel)
    session.note(fmt::format(
        "the console listens only on the broker's machine. From another one, first run: ssh -L {0}:{1}:{0} {2}", port,
        host, shell_word(node)));

  std::string token;
  if (access->principal != "User:ANONYMOUS" && access->principal != "User:local") {
    auto issued = client->token({}, session.timeout()).get();
    if (!issued) return session.complain("cannot get a token", issued.error());
    token = std::move(*issued);
  } else if (access->requires_login) {
    session.note(
        "the admin socket has no token for the console; `sudo sluice auth user create NAME --admin | sluice login` "
        "gives "
        "you a login");
  }
  const bool has_display = !only_prints && !needs_tunnel &&
                           (has_variable("DISPLAY") || has_variable("WAYLAND_DISPLAY") || has_variable("BROWSER"));
  if (has_display && open_in_browser(token.empty() ? address : write_redirect(address + "#login=" + token)))
    return session.print(address + "\n");
  if (!token.empty()) session.note("open the address, and log in with the token below it");
  return session.print(address + "\n" + (token.empty() ? "" : token + "\n"));
}

}  // namespace

Command console_verb(Session& session) {
  auto only_prints = std::make_shared<bool>(false);
  Command verb;
  verb.name = "console";
  verb.also = {"ui"};
  verb.summary = "open the console in a browser, logged in";
  verb.details = {
      "The token is passed in the file sluice-console.html in your home folder, which only you can read. It logs in "
      "for 15 minutes. "
      "Without a display, the command prints the address and the token."};
  verb.flags = {{"--print", "", "print the address and the token, and open no browser", only_prints.get()}};
  verb.examples = {{"sluice console", "see what is going on"}};
  verb.run = [only_prints, &session] { return open_console(session, *only_prints); };
  return verb;
}

}  // namespace sluice::cli
