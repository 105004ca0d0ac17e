#include "client/cli/base/manual.h"

#include <algorithm>
#include <utility>

#include "client/cli/base/help.h"

namespace sluice::cli {
namespace {

std::string upper(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return text;
}

/// Escapes text, so that nothing in it is a request or an escape, and hyphens can be copied.
std::string plain(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\')
      out += "\\e";
    else if (c == '-')
      out += "\\-";
    else if (c == '\'')
      out += "\\(aq";
    else if (c == '`')
      out += "\\(ga";
    else
      out += c;
  }
  return out.starts_with('.') ? "\\&" + out : out;
}

/// Converts `make a topic` to `Make a topic.`
std::string sentence(std::string text) {
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text + ".";
}

std::string bold(const std::string& text) { return "\\fB" + plain(text) + "\\fR"; }
std::string entry(const std::string& left, const std::string& right) {
  return ".TP\n" + left + "\n" + plain(right) + "\n";
}

std::string flags_of(const std::vector<Flag>& flags) {
  std::string text;
  for (const Flag& flag : flags)
    text += entry(bold(names_of(flag)) + (takes_value(flag) ? " \\fI" + plain(flag.value) + "\\fR" : ""), flag.help);
  return text;
}

std::string paragraphs(const std::vector<std::string>& texts) {
  std::string out;
  for (const std::string& text : texts) out += ".PP\n" + plain(text) + "\n";
  return out;
}

std::string examples_of(const std::vector<Example>& examples) {
  std::string text;
  for (const Example& example : examples)
    text += ".PP\n" + plain(example.what) + ":\n.PP\n.RS 4\n.nf\n" + plain(example.command) + "\n.fi\n.RE\n";
  return text;
}

/// The details, arguments and flags of a verb.
std::string body_of(const Command& command) {
  std::string text = paragraphs(command.details);
  for (const Argument& argument : command.arguments)
    text += entry("\\fI" + plain(argument.name) + "\\fR", argument.help);
  return text + flags_of(command.flags);
}

std::string heading(const std::string& name, const Command& command, const std::string& version) {
  return ".TH " + upper(name) + " 1 \"\" \"sluice " + version + "\" \"Sluice\"\n.SH NAME\n" + plain(name) + " \\- " +
         plain(command.summary) + "\n.SH SYNOPSIS\n";
}

ManualPage whole(const Command& root, const std::string& version) {
  std::string text = heading("sluice", root, version) + bold("sluice") +
                     " \\fIVERB\\fR [\\fIFLAGS\\fR]\n.SH DESCRIPTION\n" + paragraphs(root.details);
  text += ".SH VERBS\n";
  for (std::string area; const Command& command : root.commands) {
    if (std::exchange(area, command.area) != command.area) text += ".SS " + area + "\n";
    text += entry(bold(command.name), command.summary + "; see sluice-" + command.name + "(1)");
  }
  text += ".SH FLAGS OF EVERY VERB\n" + flags_of(root.flags);
  text +=
      ".SH ENVIRONMENT\n" +
      entry(bold("SLUICE_BROKER"), "the broker or a connection line, where neither --broker nor --context names one") +
      entry(bold("XDG_CONFIG_HOME"), "where contexts are kept: in sluice/contexts.json below it, or below ~/.config") +
      entry(bold("SLUICE_SANDBOX"), "the directory of a sandbox; contexts and caches are then kept there") +
      entry(bold("NO_COLOR"), "set to something: no colour, on terminals either");
  text += ".SH EXIT STATUS\n" +
          entry("0", "all that was asked for is done; also when the reader of standard output went away") +
          entry("1", "it is not, and standard error says why") + entry("2", "the flags or arguments are wrong") +
          entry("77", "the broker refused the login, or its certificate was not accepted") +
          entry("78", "the user lacks a right") + entry("130", "it was interrupted before it was done");
  text += ".SH EXAMPLES\n" + examples_of(root.examples);
  return {"sluice.1", text};
}

/// Adds the verbs of a family, and those of the families in it.
void add_verbs(const Command& family, const std::string& path, std::string& synopsis, std::string& sections) {
  for (const Command& verb : family.commands) {
    const std::string whole = path + " " + verb.name;
    if (verb.run) synopsis += plain(usage(verb, whole)) + "\n.br\n";
    sections += ".SS " + plain(whole) + "\n" + plain(sentence(verb.summary)) + "\n" + body_of(verb) +
                examples_of(verb.examples);
    add_verbs(verb, whole, synopsis, sections);
  }
}

ManualPage page(const Command& command, const std::string& version) {
  const std::string name = "sluice-" + command.name, path = "sluice " + command.name;
  std::string text = heading(name, command, version);
  if (command.commands.empty()) {
    text += plain(usage(command, path)) + "\n.SH DESCRIPTION\n" + body_of(command) + ".SH EXAMPLES\n" +
            examples_of(command.examples);
  } else {
    std::string synopsis, sections;
    add_verbs(command, path, synopsis, sections);
    text += synopsis + ".SH DESCRIPTION\n" + paragraphs(command.details) + sections;
  }
  return {name + ".1",
          text + ".SH SEE ALSO\n" + bold("sluice") + "(1), for the flags of every verb and the exit status\n"};
}

}  // namespace

std::vector<ManualPage> manual(const Command& root, const std::string& version) {
  std::vector<ManualPage> pages = {whole(root, version)};
  for (const Command& command : root.commands) pages.push_back(page(command, version));
  return pages;
}

}  // namespace sluice::cli
