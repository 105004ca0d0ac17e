// `sluice diff` and `sluice apply` as functions. Both report their own failures. Owner: these verbs and `sluice sandbox`.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// The checked content of the files of one owner.
struct ApplyFiles;

struct ApplyOptions {
  bool dry_run = false;  ///< it only reads, and prints the plan
  bool quiet = false;    ///< it prints only failures, and leaves signals to its caller
  bool take_over = false;
  std::vector<std::string> allow = {}, deletes = {};  ///< NAME or KIND/NAME; KIND/NAME
  std::string comment = {}, output = "table";
};

/// Reads files, directories and `-`. It needs no broker. Returns null if they have mistakes.
/// `for_sandbox` allows several owners, and ignores `min.insync.replicas`.
std::shared_ptr<const ApplyFiles> read_apply_files(const Session& session, const std::vector<std::string>& paths,
                                                   bool for_sandbox = false);
/// Returns the exit status. New users get no secret.
int apply_files(const Session& session, const Client& client, const ApplyFiles& files, const ApplyOptions& options);

}  // namespace sluice::cli
