// The target of a download.
// Invariant: a regular file gets its name only when it is whole and on disk. Pipes and devices are written directly.
// Owner: `sluice object get`.
#pragma once

#include <sluice/error.h>

#include <string>

#include "client/agent/process/descriptor.h"

namespace sluice::cli {

class DownloadFile {
 public:
  /// It removes a file that was not committed.
  ~DownloadFile();

  /// `-` is standard output. Errors: io_error, with the reason and without the path.
  Result<void> open(const std::string& path);
  int fd() const { return file_.fd(); }
  /// Replaces the earlier file, whose permissions stay.
  Result<void> commit();

 private:
  Result<void> open_directly(int fd);
  Result<void> open_draft(mode_t mode);

  agent::Descriptor file_;
  std::string path_;        ///< empty: the target is written directly
  std::string draft_path_;  ///< in the same directory
  bool has_draft_name_ = false;
};

}  // namespace sluice::cli
