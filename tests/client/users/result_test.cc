// Result has the members of std::expected.
#include <gtest/gtest.h>
#include <sluice/callback.h>
#include <sluice/error.h>

#include <memory>
#include <stdexcept>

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

TEST(ResultTest, EachAssignmentEndsTheOldValueOnce) {
  using Shared = sluice::Result<std::shared_ptr<int>>;
  const auto counted = std::make_shared<int>(1);
  for (const bool had_value : {false, true})
    for (const bool gets_value : {false, true}) {
      const Shared source = gets_value ? Shared(counted) : Shared(kBusy);
      Shared copied = had_value ? Shared(counted) : Shared(sluice::Error{}), moved = copied;
      copied = source;
      moved = Shared(source);
      EXPECT_EQ(counted.use_count(), gets_value ? 4 : 1);
      for (const Shared* result : {&copied, &moved})
        EXPECT_TRUE(gets_value ? *result == counted : result->error().message == "busy");
    }
  EXPECT_EQ(counted.use_count(), 1);
  static_assert(std::is_nothrow_move_constructible_v<Shared> && std::is_nothrow_move_assignable_v<Shared>);
  static_assert(!std::is_copy_constructible_v<sluice::Result<std::unique_ptr<int>>>);
}

TEST(ResultTest, HasAnErrorAfterAConstructorHasThrown) {
  sluice::Result<std::string> text = std::string(100, 'a');
  EXPECT_THROW(text.emplace(std::string("short"), 9, 1), std::out_of_range);
  EXPECT_EQ(text.error().code, sluice::ErrorCode::internal);
}

TEST(CallbackTest, CopiesShareOneFunctionUntilTheLastOneEnds) {
  const auto counted = std::make_shared<int>(0);
  sluice::Callback<int()> first = [counted, calls = 0]() mutable { return ++calls; }, second = first, third;
  EXPECT_EQ(first() + second(), 3);
  third = std::move(first);
  second = nullptr;
  EXPECT_EQ(third(), 3);
  EXPECT_EQ(counted.use_count(), 2);
  third = second;
  EXPECT_EQ(counted.use_count(), 1);
  EXPECT_EQ(third(), 0);
}

}  // namespace
