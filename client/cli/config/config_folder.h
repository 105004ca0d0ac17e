// The layers of the files in a folder, by the names that Spring and .NET give them:
//
//   application[-PROFILE].yml   appsettings[.PROFILE].json   all services, or the service that owns the folder
//   SERVICE[-PROFILE].yml                                    one service
//   config/                                                  more files, which win over those beside it
//   SERVICE/                                                 a folder that this service owns
//   .../SERVICE/src/main/resources/                          a project; if there is one, only projects count
#pragma once

#include <sluice/error.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sluice::cli {

struct ConfigSource {
  std::string path, service = {}, profile = {};
  std::string named_by = {};  ///< the folder whose name was taken as the service; empty: none
  bool of_project = false;
};
struct ConfigFolder {
  std::vector<ConfigSource> sources;  ///< a later one wins
  std::vector<std::string> left_out;
  std::vector<std::string> unplaced = {};  ///< files that may have settings, and are left out, too
};

/// The profile in the name of one of the service's files; empty: none. nullopt: the file has another kind of name.
std::optional<std::string> profile_of_file(const std::string& path, const std::string& service);
/// `service` owns the folder, or is empty. `profiles` are all words behind a dash that are profiles; nullopt: the usual ones.
/// Errors: invalid_argument, also if a name has two readings.
Result<ConfigFolder> list_config_folder(const std::string& path, const std::string& service,
                                        const std::optional<std::set<std::string>>& profiles);

}  // namespace sluice::cli
