// The precompiled header of the tests.
#pragma once

#include <gtest/gtest.h>

#include "cmake/pch/base.h"

namespace sluice::pch {

/// Nothing calls it. See use_templates().
inline void use_assertions(const std::string& text, std::string_view view, const std::vector<std::string>& list) {
  EXPECT_EQ(text, text) << text << 1 << view << "a";
  EXPECT_EQ(list, list);
  EXPECT_EQ(view, view);
  EXPECT_EQ(text.size(), 1U);
  EXPECT_NE(text.size(), text.size());
  EXPECT_EQ(std::int64_t{}, 1);
  EXPECT_EQ(1, 1);
  EXPECT_EQ(Errc::internal, Errc::internal);
  EXPECT_EQ(Offset{}, Offset{});
  EXPECT_TRUE(base::Result<void>{});
}

}  // namespace sluice::pch
