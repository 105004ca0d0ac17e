// The flags of `sluice auth issuer create` and `set`, and the rows that they stand for.
#pragma once

#include "broker/core/access/issuer_rows.h"
#include "client/cli/base/command.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

class IssuerFlags {
 public:
  /// With `changes`, it adds the flags that take something away.
  std::vector<Flag> flags(bool changes);
  /// Parses the flags, and reads their files. If that fails, it reports the reason. Returns the exit status.
  int read(const Session& session);

  // These need read().
  bool is_empty() const;
  /// A flag that may be repeated replaces its whole list. Errors: invalid_argument.
  Result<broker::Issuer> applied_to(broker::Issuer issuer) const;
  /// Those of --keys.
  const std::optional<broker::IssuerKeys>& keys() const { return keys_; }

  std::optional<std::string> url;

 private:
  int read_files(const Session& session);

  std::vector<std::string> audiences_, requirement_texts_, role_texts_, unset_;
  std::optional<std::string> name_claim_, audience_claim_, keys_url_, keys_path_, ca_path_, https_ca_path_;
  bool logins_ = false;
  std::set<broker::ClaimMatch> requirements_, roles_;
  std::vector<std::string> authorities_;
  std::optional<broker::IssuerKeys> keys_;
};

}  // namespace sluice::cli
