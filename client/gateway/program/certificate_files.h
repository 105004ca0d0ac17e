// The gateway's certificates. A client gets the one that has the server's name, or else the first.
//
// Invariants: files that can't be used never replace a certificate that works.
// Thread safety: one thread calls read(). Any thread may ask for an identity. Owner: main.cc and the TlsServers.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "client/gateway/definitions/figures.h"
#include "protocol/transport/net/certificates.h"

namespace sluice::gateway {

class CertificateFiles final : public broker::TlsNode {
 public:
  /// The paths come in pairs.
  CertificateFiles(std::vector<std::string> chains, std::vector<std::string> keys)
      : TlsNode(SIZE_MAX), chains_(std::move(chains)), keys_(std::move(keys)) {}

  /// Reads the files, and returns a problem for each pair. Its code is empty if all is well.
  /// Errors: config (a pair has never been usable).
  base::Result<std::vector<Problem>> read(WallTime now);

  base::Result<std::shared_ptr<const broker::TlsIdentity>> identity() override {
    return loaded_.load()->front().identity;
  }
  std::shared_ptr<const broker::TlsIdentity> identity_for(std::string_view server_name) override;

 private:
  struct Loaded {
    std::shared_ptr<const broker::TlsIdentity> identity;
    broker::CertificateFacts facts;
  };
  base::Result<void> read_pair(std::size_t nth, Loaded& into) const;

  const std::vector<std::string> chains_, keys_;
  std::atomic<std::shared_ptr<const std::vector<Loaded>>> loaded_{
      std::make_shared<std::vector<Loaded>>(chains_.size())};
};

}  // namespace sluice::gateway
