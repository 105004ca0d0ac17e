// Selects the records that `consume` writes: by key, by a text in the value, and as the console's search does.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

struct RecordFilter {
  std::optional<std::string> key = {};                   ///< the whole key, byte for byte
  std::optional<std::string> text = {};                  ///< somewhere in the value, byte for byte
  bool ignore_case = false;                              ///< in `text`, only for the letters A to Z
  std::optional<std::string> anywhere = {}, where = {};  ///< the console's fields Text and Where

  struct Search;
  std::shared_ptr<Search> search = {};  ///< made by prepare()

  /// Checks the flags, and parses `anywhere` and `where`. Errors: invalid_argument.
  Result<void> prepare();
  bool takes_all() const { return !key && !text && !search; }
  bool takes(const Record& record) const;
  /// Sentences about the records that the search could not look into.
  std::vector<std::string> left_out() const;
};

}  // namespace sluice::cli
