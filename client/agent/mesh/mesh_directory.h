// The directory with a program's key, certificates and sockets.
//
// Invariants: a lock keeps a second agent out. A file appears only by a rename, so a reader never sees a part of it. The
// agent replaces no files in a directory that lacks its mark. Only the owner can use the key and the socket; the setgid
// bit of the directory adds its group. Owner: the agent, on the main thread.
#pragma once

#include <sluice/error.h>

#include <string>
#include <vector>

#include "client/agent/process/descriptor.h"

namespace sluice::agent {

class MeshDirectory {
 public:
  static constexpr char kKey[] = "key.pem", kBundle[] = "ca.pem", kCertificate[] = "cert.pem", kCallers[] = "callers";
  static constexpr char kBootstrap[] = "bootstrap.json", kReady[] = "ready";
  static constexpr char kCertificateSds[] = "cert-sds.json", kBundleSds[] = "ca-sds.json";
  static constexpr char kXdsSocket[] = "xds.sock", kAdminSocket[] = "admin.sock";
  /// The path of a Unix socket has at most 107 bytes.
  static constexpr std::size_t kLongestPath = 107 - sizeof kAdminSocket;

  struct File {
    std::string name, text;
  };

  /// With `leaves_files` they outlast this object, for a program that goes on running.
  MeshDirectory(std::string service, bool leaves_files) : service_(std::move(service)), leaves_files_(leaves_files) {}
  ~MeshDirectory();

  /// An empty path stands for a new temporary directory.
  Result<void> open(const std::string& path);
  /// The key that an earlier agent of this service has left, or an empty text.
  std::string earlier_key() const;
  /// Writes the files that differ, in their order, and stops at the first failure. Returns whether it has written one.
  /// It makes a removed directory again.
  Result<bool> keep(const std::vector<File>& files);
  bool has(const std::string& name) const;
  void touch(const std::string& name) const;
  void remove(const std::string& name) const;
  /// Lets those who can read the key use this socket.
  void share_socket(const std::string& name) const;
  bool is_open_to_all() const;

  const std::string& path() const { return path_; }
  std::string path_of(const std::string& name) const { return path_ + "/" + name; }

 private:
  Result<void> lock();
  Result<void> write(const File& file) const;
  bool shares_with_group() const;

  const std::string service_;
  const bool leaves_files_;
  std::string path_;
  Descriptor locked_;
  bool was_made_ = false, is_temporary_ = false;
};

}  // namespace sluice::agent
