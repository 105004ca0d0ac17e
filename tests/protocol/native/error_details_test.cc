#include "protocol/native/error_details.h"

#include <gtest/gtest.h>

#include "protocol/native/error_codes.h"
#include "protocol/native/session.pb.h"

namespace sluice::native {
namespace {

std::string details_after_the_wire(const Error& sent) {
  pb::Error told;
  fill_error(told, sent);
  const Error error = to_error(told);
  if (!error.detail) return "none";
  const base::MissingRight& right = error.detail->missing_right;
  return std::to_string(static_cast<unsigned>(error.cause())) + "|" + error.detail->subject + "|" + right.operation +
         "|" + right.resource + "|" + right.grant;
}

TEST(ErrorDetails, CrossTheWireWhateverTheMessageSays) {
  const auto detail = base::shared({base::Cause::user_limit, "a", {"write", "topic", "--produce a"}});
  EXPECT_EQ(details_after_the_wire({Errc::io_error, "row 'b' stopped serving ", detail}),
            "2|a|write|topic|--produce a");
  EXPECT_EQ(details_after_the_wire({Errc::busy, "later"}), "none");
}

TEST(ErrorDetails, ComeFromTheMessagesOfOlderNodes) {
  const auto denied = [](const std::string& what, const std::string& command) {
    return details_after_the_wire(
        {Errc::unauthorized, "User:shop lacks the right " + what + ". An administrator grants it with " + command});
  };
  EXPECT_EQ(denied("'describe' on topic 'a'", "`sluice auth allow shop --consume a`, or with --produce for a producer"),
            "0|a|describe|topic|--consume a");
  EXPECT_EQ(denied("'alter' on the cluster", "`sluice auth role add admin shop`"), "0||alter|cluster|");
  EXPECT_EQ(denied("'read' on config 'it's'", "`sluice auth forget shop --denied --read-keys '>'`"),
            "0|it's|read|config|");
  EXPECT_EQ(details_after_the_wire({Errc::unauthorized, "not allowed"}), "none");
  EXPECT_EQ(details_after_the_wire({Errc::io_error, "partition 1 stopped serving after a disk error"}), "1||||");
  EXPECT_EQ(details_after_the_wire({Errc::conflict, "row 'a/b' of table _config does not exist"}), "0|a/b|||");
}

}  // namespace
}  // namespace sluice::native
