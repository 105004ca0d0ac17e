// Error codes: the numbers never change, every Errc has one, and a received code can be converted back.
#include "protocol/native/error_codes.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "protocol/native/session.pb.h"

namespace sluice::native {
namespace {

/// Native clients get these as `invalid_argument`. Most concern only members of Kafka's classic protocol.
constexpr Errc kOfKafka[] = {
    Errc::member_id_required,      Errc::illegal_generation,   Errc::rebalance_in_progress, Errc::inconsistent_protocol,
    Errc::invalid_session_timeout, Errc::unsupported_assignor, Errc::invalid_group,         Errc::subscribed,
    Errc::metadata_too_large,      Errc::invalid_pattern,      Errc::against_policy};

/// Native clients get these as `unauthorized`.
constexpr Errc kOfOneResource[] = {Errc::topic_unauthorized, Errc::group_unauthorized, Errc::transaction_unauthorized};

/// Every other Errc. `internal` is the last one.
std::vector<Errc> all_errors() {
  std::vector<Errc> all;
  for (int i = 0; i <= static_cast<int>(Errc::internal); ++i)
    if (std::ranges::find(kOfKafka, static_cast<Errc>(i)) == std::end(kOfKafka) &&
        std::ranges::count(kOfOneResource, static_cast<Errc>(i)) == 0)
      all.push_back(static_cast<Errc>(i));
  return all;
}

TEST(ErrorCodes, EveryErrcHasACodeThatLeadsBackToIt) {
  std::set<ErrorCode> seen;
  for (const Errc errc : all_errors()) {
    const ErrorCode code = to_native(errc);
    EXPECT_EQ(to_errc(code), errc) << errc_name(errc);
    EXPECT_TRUE(seen.insert(code).second) << errc_name(errc);
    if (errc != Errc::internal) EXPECT_NE(code, ErrorCode::internal) << errc_name(errc);
  }
}

TEST(ErrorCodes, ErrorsOfKafkasMembersAreWrongArguments) {
  for (const Errc errc : kOfKafka) EXPECT_EQ(to_native(errc), ErrorCode::invalid_argument) << errc_name(errc);
}

TEST(ErrorCodes, AllMissingRightsHaveOneCode) {
  for (const Errc errc : kOfOneResource) EXPECT_EQ(to_native(errc), ErrorCode::unauthorized) << errc_name(errc);
}

TEST(ErrorCodes, AscendWithNamesOfTheirOwn) {
  std::set<std::string_view> names;
  std::uint32_t last = 0;
  for (const ErrorInfo& info : error_codes()) {
    EXPECT_GT(static_cast<std::uint32_t>(info.code), last) << info.name;
    last = static_cast<std::uint32_t>(info.code);
    EXPECT_TRUE(names.insert(info.name).second) << info.name;
    EXPECT_EQ(find_error(info.code), &info);
  }
  EXPECT_EQ(find_error(ErrorCode{0}), nullptr);
  EXPECT_EQ(find_error(ErrorCode{1000}), nullptr);
  EXPECT_EQ(error_name(ErrorCode{1000}), "unknown");
}

TEST(ErrorCodes, NumbersAreStable) {
  EXPECT_EQ(static_cast<int>(to_native(Errc::malformed)), 100);
  EXPECT_EQ(static_cast<int>(to_native(Errc::unsupported)), 102);
  EXPECT_EQ(static_cast<int>(to_native(Errc::offset_out_of_range)), 200);
  EXPECT_EQ(static_cast<int>(to_native(Errc::config)), 208);
  EXPECT_EQ(static_cast<int>(to_native(Errc::out_of_order_sequence)), 300);
  EXPECT_EQ(static_cast<int>(to_native(Errc::not_leader)), 400);
  EXPECT_EQ(static_cast<int>(to_native(Errc::busy)), 500);
  EXPECT_EQ(static_cast<int>(to_native(Errc::no_responders)), 600);
  EXPECT_EQ(static_cast<int>(to_native(Errc::io_error)), 900);
  EXPECT_EQ(static_cast<int>(to_native(Errc::internal)), 999);
}

TEST(ErrorCodes, AMessageWithAnyBytesCanBeRead) {
  pb::Error told, heard;
  fill_error(told, {Errc::io_error, "/srv/m\xfcller is gone"});
  ASSERT_TRUE(heard.ParseFromString(told.SerializeAsString()));
  EXPECT_EQ(heard.message(), "/srv/m\xc3\xbcller is gone");
}

TEST(ErrorCodes, WhatIsToldIsUnderstood) {
  pb::Error told;
  fill_error(told, {Errc::not_leader, "ask node 2"});
  EXPECT_EQ(told.code(), 400U);
  EXPECT_TRUE(told.retriable());
  EXPECT_EQ(to_error(told).code, Errc::not_leader);
  EXPECT_EQ(to_error(told).message, "ask node 2");

  fill_error(told, ErrorCode::unsupported_version, "versions 2 to 3 are not spoken here");
  EXPECT_FALSE(told.retriable());
  EXPECT_EQ(to_error(told).code, Errc::unsupported);

  told.set_code(4711);
  EXPECT_EQ(to_error(told).code, Errc::internal);
  EXPECT_NE(to_error(told).message.find("error 4711"), std::string::npos);
}

}  // namespace
}  // namespace sluice::native
