#include "broker/app/settings/manual_page.h"

#include <fmt/format.h>

#include "broker/app/settings/settings.h"
#include "protocol/base/version.h"

namespace sluice::broker {
namespace {

/// Escapes text for roff: nothing in it is a request or an escape, and hyphens can be copied.
std::string plain(std::string_view text) {
  std::string out = text.starts_with('.') || text.starts_with('\'') ? "\\&" : "";
  for (const char c : text) {
    if (c == '\\')
      out += "\\e";
    else if (c == '-')
      out += "\\-";
    else
      out += c;
  }
  return out;
}

std::string entry(std::string_view name, std::string_view value, std::string_view help) {
  return fmt::format(".TP\n\\fB{}\\fR{}\n{}\n", plain(name), value.empty() ? "" : fmt::format(" \\fI{}\\fR", value),
                     plain(help));
}

}  // namespace

std::string manual_page(const std::vector<FlagHelp>& flags) {
  std::string page = fmt::format(
      ".TH SLUICED 8 \"\" \"sluice {}\" \"Sluice\"\n.SH NAME\nsluiced \\- message broker for Kafka's clients and its "
      "own\n"
      ".SH SYNOPSIS\n\\fBsluiced\\fR [\\fIFLAGS\\fR]\n.br\n\\fBsluiced recover\\fR [\\fB\\-\\-yes\\fR] "
      "[\\fB\\-\\-from\\fR \\fIDIR\\fR]... [\\fB\\-\\-accept\\-lost\\fR \\fIGROUPS\\fR] "
      "[\\fIFLAGS\\fR]\n.SH DESCRIPTION\n",
      kVersion);
  page += plain(
      "It serves until SIGTERM or SIGINT, then makes a checkpoint and ends. SIGHUP ends it only on a terminal; "
      "otherwise it checks its certificate. Once it serves it writes one "
      "line to standard output, which names its addresses; its log goes to standard error.");
  page += "\n.SH COMMANDS\n" + entry("recover", "", kRecoverHelp) + ".SH FLAGS\n";
  for (const FlagHelp& flag : flags) page += entry(flag.name, flag.takes_value ? "VALUE" : "", flag.help);
  page += ".SH SETTINGS\n";
  page += plain(
      "In a TOML file that --config names, or as --set NAME=VALUE. What stands in brackets is what holds without.");
  page += '\n';
  for (const SettingHelp& setting : describe_settings())
    page += entry(setting.name, "", fmt::format("{} [{}]", setting.help, setting.default_value));
  page += ".SH EXIT STATUS\n";
  page += entry("0", "", "a signal ended it") + entry("1", "", "an error of the machine or of the data") +
          entry("2", "", "a wrong setting") + entry("3", "", "another process uses the data directory or the address");
  return page + ".SH SEE ALSO\n\\fBsluice\\fR(1)\n";
}

}  // namespace sluice::broker
