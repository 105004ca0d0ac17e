// Help and manual pages: they must contain everything that is in the table of verbs.
#include "client/cli/base/manual.h"

#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "client/cli/base/help.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

class Manual : public testing::Test {
 protected:
  void each(const std::function<void(const Command&, const std::string&)>& look) { each(root_, "sluice", look); }
  static void each(const Command& command, const std::string& path,
                   const std::function<void(const Command&, const std::string&)>& look) {
    look(command, path);
    for (const Command& sub : command.commands) each(sub, path + " " + sub.name, look);
  }
  Session session_;
  const Command root_ = whole_table(session_);
};

TEST_F(Manual, EveryVerbExplainsItselfWithAnExample) {
  each([&](const Command& command, const std::string& path) {
    EXPECT_FALSE(command.summary.empty()) << path;
    EXPECT_TRUE(command.run || !command.commands.empty()) << path;
    EXPECT_TRUE(!command.examples.empty() || !command.commands.empty()) << path;
    const std::string text = help(root_, command, path, false);
    for (const Flag& flag : command.flags)
      EXPECT_NE(text.find("  " + names_of(flag)), std::string::npos) << path << flag.name;
    for (const Example& example : command.examples) {
      EXPECT_NE(text.find(example.command), std::string::npos) << path;
      EXPECT_NE(example.command.find(command.name), std::string::npos) << path << ": " << example.command;
    }
    for (const Flag& flag : command.flags) {
      EXPECT_EQ(flag.value.empty(), std::holds_alternative<bool*>(flag.into)) << path << flag.name;
      EXPECT_TRUE(flag.name.starts_with("--") && !flag.help.empty()) << path;
    }
  });
}

TEST_F(Manual, PagesHaveOnlyKnownRequestsAndAllFlags) {
  const std::set<std::string> known = {".TH", ".SH", ".SS", ".PP", ".TP", ".br", ".nf", ".fi", ".RS", ".RE"};
  const auto pages = manual(root_, "1.2.3");
  EXPECT_EQ(pages.size(), root_.commands.size() + 1);
  std::string all;
  for (const ManualPage& page : pages) {
    EXPECT_TRUE(page.text.starts_with(".TH SLUICE")) << page.file;
    std::istringstream lines(page.text);
    for (std::string line; std::getline(lines, line);) {
      EXPECT_FALSE(line.empty()) << page.file;
      if (line.starts_with('.'))
        EXPECT_TRUE(known.contains(line.substr(0, line.find(' ')))) << page.file << ": " << line;
      EXPECT_FALSE(line.starts_with('\'')) << page.file << ": " << line;
    }
    all += page.text;
  }
  each([&](const Command& command, const std::string& path) {
    for (const Flag& flag : command.flags) {
      std::string name = names_of(flag);
      for (std::size_t at = 0; (at = name.find('-', at)) != std::string::npos; at += 2) name.insert(at, "\\");
      EXPECT_NE(all.find("\\fB" + name), std::string::npos) << path << " " << flag.name;
    }
  });
}

}  // namespace
}  // namespace sluice::cli
