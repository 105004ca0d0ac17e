#include "client/cli/auth/auth_handout.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/cli/base/errors.h"
#include "client/cli/config/config_text.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/utf8.h"
#include "protocol/native/connection_line.h"
#include "protocol/sasl/secret.h"

namespace sluice::cli {
namespace {

/// The broker checks a secret with one hash, so it must be too long to guess. kcat reads only short lines.
constexpr std::size_t kMostSecretBytes = 256;

std::string with_backslashes(std::string_view text, std::string_view before) {
  std::string escaped;
  for (const char c : text) {
    if (c == '\n' || before.find(c) != std::string_view::npos) escaped += '\\';
    escaped += c == '\n' ? 'n' : c;
  }
  return escaped;
}

std::string common_settings(const Handout& handout) {
  return fmt::format("bootstrap.servers={}\nsecurity.protocol={}\nsasl.mechanism=SCRAM-SHA-512\n",
                     handout.kafka_address, handout.certificate.offered ? "SASL_SSL" : "SASL_PLAINTEXT");
}

}  // namespace

std::string handout_line(const Handout& handout) {
  using Tls = native::ConnectionLine::Tls;
  const auto& certificate = handout.certificate;
  native::ConnectionLine line{handout.user, handout.secret, handout.native_address};
  if (certificate.offered) {
    line.tls = !certificate.ca_pin.empty() ? Tls::pin : handout.ca_file.empty() ? Tls::system : Tls::file;
    line.ca = line.tls == Tls::pin ? certificate.ca_pin : handout.ca_file;
  }
  return native::line_text(line);
}

std::string java_settings(const Handout& handout) {
  const auto property = [](std::string_view name, std::string_view value) {
    return fmt::format("{}={}\n", name, with_backslashes(value, "\\"));
  };
  std::string text = common_settings(handout);
  text += property(
      "sasl.jaas.config",
      fmt::format(R"(org.apache.kafka.common.security.scram.ScramLoginModule required username="{}" password="{}";)",
                  handout.user, with_backslashes(handout.secret, "\\\"")));
  if (!handout.certificate.ca_pem.empty())
    text += "ssl.truststore.type=PEM\n" + property("ssl.truststore.certificates", handout.certificate.ca_pem);
  else if (!handout.ca_file.empty())
    text += "ssl.truststore.type=PEM\n" + property("ssl.truststore.location", handout.ca_file);
  if (!handout.group.empty()) text += property("group.id", handout.group);
  return text;
}

std::string librdkafka_settings(const Handout& handout) {
  std::string text = common_settings(handout);
  text += fmt::format("sasl.username={}\nsasl.password={}\n", handout.user, handout.secret);
  if (!handout.ca_file.empty()) text += fmt::format("ssl.ca.location={}\n", handout.ca_file);
  // Versions before 2.0 do not check the broker's name by themselves.
  if (handout.certificate.offered) text += "ssl.endpoint.identification.algorithm=https\n";
  if (!handout.group.empty()) text += fmt::format("group.id={}\n", handout.group);
  return text;
}

Result<std::string> foreign_password(std::string_view content) {
  std::string password = without_byte_order_mark(content);
  password.erase(password.find_last_not_of("\r\n") + 1);
  if (password.empty() || password.size() > kMostSecretBytes || !is_printable(password))
    return invalid_argument(fmt::format("a password is one line of UTF-8 with 1 to {} bytes", kMostSecretBytes));
  return password;
}

Result<std::string> foreign_secret(std::string_view content) {
  content = trim_saved_text(content);
  if (content.size() < sasl::kLeastSecretBytes || content.size() > kMostSecretBytes)
    return invalid_argument(fmt::format("a secret has {} to {} characters", sasl::kLeastSecretBytes, kMostSecretBytes));
  if (!std::ranges::all_of(content, [](char c) { return c > ' ' && c <= '~'; }))
    return invalid_argument("a secret is one line of ASCII without spaces");
  if (sasl::looks_like_token(content)) return invalid_argument("this is a token, and no secret");
  return std::string(content);
}

}  // namespace sluice::cli
