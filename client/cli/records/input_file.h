// The file that `sluice produce` reads; `-` is standard input.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <string>

namespace sluice::cli {

/// The destructor closes a file that this object opened.
class InputFile {
 public:
  explicit InputFile(const std::string& path)
      : own_(path != "-"), fd_(own_ ? open(path.c_str(), O_RDONLY | O_CLOEXEC) : STDIN_FILENO) {}
  ~InputFile() {
    if (own_ && fd_ >= 0) close(fd_);
  }
  int fd() const { return fd_; }

 private:
  const bool own_;
  const int fd_;
};

}  // namespace sluice::cli
