// The reason of a failed job of `sluice work`.
#include "client/cli/queues/failure_reason.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>

#include "protocol/base/utf8.h"

namespace sluice::cli {
namespace {

std::string reason_after(std::string_view errors, int status = W_EXITCODE(3, 0)) {
  FailureReason reason;
  for (std::size_t at = 0; at < errors.size(); at += 7) reason.add(errors.substr(at, 7));
  return reason.text(status);
}

TEST(FailureReasonTest, HasTheLastWholeLinesOrElseTheStatus) {
  EXPECT_EQ(reason_after(" \n\n"), "exit status 3");
  EXPECT_EQ(reason_after("\none\ntwo\r\n"), "one\ntwo");
  EXPECT_EQ(reason_after(std::string(9000, 'x') + "\n  one\ntwo\n"), "one\ntwo");
  EXPECT_EQ(reason_after("one\n", W_EXITCODE(0, SIGSEGV)), "killed by SIGSEGV: one");
}

TEST(FailureReasonTest, IsCutBetweenCharacters) {
  for (const char* piece : {"x", "\xe2\x82\xac", "\xff", "\x80"}) {
    std::string line;
    while (line.size() < 9000) line += piece;
    const std::string reason = reason_after(line + "end", W_EXITCODE(0, SIGKILL));
    EXPECT_TRUE(is_utf8(reason) && reason.ends_with(to_utf8(piece) + "end")) << reason;
    EXPECT_LE(reason.size(), 256U);
    EXPECT_GE(reason.size(), 253U);
  }
}

}  // namespace
}  // namespace sluice::cli
