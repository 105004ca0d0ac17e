// The files of access that a start reads: DATA/auth.key, and the file of `auth.first_admin`. All functions block.
#pragma once

#include <string>
#include <vector>

#include "broker/api/table_api.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// Reads a small file. Returns more than 4,096 bytes if it is too large. Errors: not_found, io_error.
Result<std::string> read_secret_file(const std::string& path);

/// Returns the node's key, and makes it if there is none. It encrypts the signing keys of tokens, and makes the SCRAM salts
/// of unknown names. A key that cannot be stored serves until the process ends. Errors: corrupt, io_error.
Result<std::string> load_auth_key(const std::string& data_directory);

/// Reads `NAME:SECRET`, and returns the rows of that administrator. Errors: config; no message has the secret.
Result<std::vector<RowChange>> first_admin_rows(const std::string& path);

}  // namespace sluice::broker
