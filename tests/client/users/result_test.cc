// Result has the members of std::expected.
#include <gtest/gtest.h>
#include <sluice/error.h>

#include <memory>

namespace {

const sluice::Error kBusy{sluice::ErrorCode::busy, "busy"};

TEST(ResultTest, GivesAValueOrAnother) {
  const sluice::Result<int> good = 4, bad = kBusy;
  EXPECT_TRUE(good.has_value());
  EXPECT_TRUE(good == 4 && bad != 4);
  EXPECT_EQ(good.value(), 4);
  EXPECT_EQ(good.value_or(7), 4);
  EXPECT_EQ(bad.value_or(7), 7);
  EXPECT_EQ(bad.error_or({}).message, "busy");
  EXPECT_EQ(sluice::Result<std::string>(kBusy).value_or("none"), "none");
}

TEST(ResultTest, ChainsStopAtTheFirstError) {
  const auto half = [](int number) { return number % 2 == 0 ? sluice::Result<int>(number / 2) : kBusy; };
  const sluice::Result<int> six = 6;
  EXPECT_EQ(*six.and_then(half).transform([](int number) { return std::to_string(number); }), "3");
  EXPECT_FALSE(six.and_then(half).and_then(half).transform([](int) { ADD_FAILURE(); }));
  EXPECT_EQ(*half(1).or_else([](const sluice::Error&) { return sluice::Result<int>(0); }), 0);
  EXPECT_EQ(half(1).transform_error([](const sluice::Error&) { return sluice::Error{{}, "odd"}; }).error().message,
            "odd");
  EXPECT_EQ(*sluice::Result<void>().and_then([&] { return half(2); }), 1);
}

TEST(ResultTest, MovesAValueThatCannotBeCopied) {
  sluice::Result<std::unique_ptr<int>> owner = kBusy, other = kBusy;
  other.emplace(std::make_unique<int>(5));
  owner.swap(other);
  EXPECT_EQ(*std::move(owner).transform([](std::unique_ptr<int> taken) { return *taken; }), 5);
}

}  // namespace
