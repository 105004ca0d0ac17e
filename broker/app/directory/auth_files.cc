#include "broker/app/directory/auth_files.h"

#include <fmt/format.h>
#include <sys/random.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "broker/app/directory/certificate_files.h"
#include "broker/service/access/node_access.h"
#include "protocol/base/log.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/sasl/scram.h"
#include "protocol/sasl/secret.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostAuthFileBytes = 4096, kFirstSaltBytes = 16;

}  // namespace

Result<std::string> read_secret_file(const std::string& path) {
  std::string text(kMostAuthFileBytes + 1, 0);
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad())
    return fail(errno == ENOENT ? Errc::not_found : Errc::io_error,
                fmt::format("{} can't be read: {}", path, std::strerror(errno)));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

/// The key comes from the system, so that a node without logins never initialises OpenSSL.
Result<std::string> load_auth_key(const std::string& data_directory) {
  auto key = read_secret_file(data_directory + "/auth.key");
  if (key && key->size() != NodeAccess::kKeyBytes)
    return fail(Errc::corrupt,
                fmt::format("{}/auth.key is damaged: restore it, or remove it. Users and their secrets do not "
                            "depend on it",
                            data_directory));
  if (key || key.error().code != Errc::not_found) return key;
  std::string made(NodeAccess::kKeyBytes, 0);
  if (::getrandom(made.data(), made.size(), 0) != std::ssize(made))
    return fail(Errc::io_error, fmt::format("the system gives no random bytes: {}", std::strerror(errno)));
  if (auto kept = write_key_file(data_directory, "auth.key", made, 0600); !kept)
    log_warn("{}; the next start tries again", kept.error().message);
  return made;
}

Result<std::vector<RowChange>> first_admin_rows(const std::string& path) {
  const auto wrong_file = [&](std::string_view why) {
    return fail(Errc::config, fmt::format("auth.first_admin: {}", why));
  };
  const auto file = read_secret_file(path);
  if (!file) return wrong_file(file.error().message);
  const std::string_view text = trim_saved_text(*file);
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || file->size() > kMostAuthFileBytes || !is_printable(text))
    return wrong_file(fmt::format("{} must have one line, NAME:SECRET", path));
  const std::string_view name = text.substr(0, colon), secret = text.substr(colon + 1);
  if (auto legal = check_user_name(name); !legal) return wrong_file(fmt::format("{}: {}", path, legal.error().message));
  if (secret.size() < sasl::kLeastSecretBytes)
    return wrong_file(fmt::format("the secret in {} needs at least {} characters; `openssl rand -hex 32` makes one",
                                  path, sasl::kLeastSecretBytes));
  User user{.comment = "from auth.first_admin"};
  Secret verifiers{.sha256 = sasl::digest(sasl::Hash::sha256, secret)};
  sasl::SecureRandom random;
  for (const std::size_t nth : {kScram256, kScram512}) {
    user.scram[nth].salt = sasl::random_bytes(random, kFirstSaltBytes);
    auto keys = sasl::scram_keys(nth == kScram256 ? sasl::Hash::sha256 : sasl::Hash::sha512, secret,
                                 user.scram[nth].salt, user.scram[nth].iterations);
    verifiers.scram[nth] = {std::move(keys.stored_key), std::move(keys.server_key)};
  }
  return std::vector<RowChange>{{user_key(name), encode_row(user)},
                                {secret_key(name, 0), encode_row(verifiers)},
                                {role_key(kAdminRole, name), std::string(kRoleValue)}};
}

}  // namespace sluice::broker
