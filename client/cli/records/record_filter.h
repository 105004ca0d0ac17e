// Selects the records that `consume` writes: those with a given key, and those with a given text in their value. Pure.
#pragma once

#include <sluice/record.h>

#include <optional>
#include <string>
#include <string_view>

namespace sluice::cli {

struct RecordFilter {
  std::optional<std::string> key = {};   ///< the whole key, byte for byte
  std::optional<std::string> text = {};  ///< somewhere in the value, byte for byte
  bool ignore_case = false;              ///< for `text`, and only for the letters A to Z

  bool takes(const Record& record) const;
};

}  // namespace sluice::cli
