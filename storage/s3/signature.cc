#include "storage/s3/signature.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <map>

#include "protocol/sasl/crypto.h"

namespace sluice::storage::s3 {
namespace {

using HeadersByName = std::map<std::string, std::string>;

constexpr const char* kBodyHash = "x-amz-content-sha256";

std::string in_hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

std::string basic_iso_time(std::time_t time) {
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", ::gmtime_r(&time, &parts))};
}

HeadersByName headers_to_sign(const HttpRequest& request, const std::string& time) {
  HeadersByName headers{{"host", request.url.authority()}, {kBodyHash, "UNSIGNED-PAYLOAD"}, {"x-amz-date", time}};
  if (!request.signer.session_token.empty()) headers["x-amz-security-token"] = request.signer.session_token;
  for (const std::string& line : request.headers) {
    const std::size_t colon = line.find(": ");
    headers[line.substr(0, colon)] = line.substr(colon + 2);
  }
  return headers;
}

std::string names_of(const HeadersByName& headers) {
  std::string names;
  for (const auto& [name, value] : headers) names += (names.empty() ? "" : ";") + name;
  return names;
}

std::string canonical_request(const HttpRequest& request, const HeadersByName& headers) {
  const std::string& target = request.url.target;
  const std::size_t mark = target.find('?');
  std::string text = fmt::format("{}\n{}\n{}\n", request.method, target.substr(0, mark),
                                 mark == std::string::npos ? "" : target.substr(mark + 1));
  for (const auto& [name, value] : headers) text += fmt::format("{}:{}\n", name, value);
  return fmt::format("{}\n{}\n{}", text, names_of(headers), headers.at(kBodyHash));
}

}  // namespace

std::vector<std::string> signed_headers(const HttpRequest& request, std::time_t now) {
  const std::string time = basic_iso_time(now);
  const HeadersByName headers = headers_to_sign(request, time);
  const std::vector<std::string> scope{time.substr(0, time.find('T')), request.region, "s3", "aws4_request"};
  const std::string text = fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, fmt::join(scope, "/"),
                                       in_hex(sasl::digest(sasl::Hash::sha256, canonical_request(request, headers))));
  std::string key = "AWS4" + request.signer.secret;
  for (const std::string& part : scope) key = sasl::hmac(sasl::Hash::sha256, key, part);

  std::vector<std::string> lines;
  for (const auto& [name, value] : headers) lines.push_back(fmt::format("{}: {}", name, value));
  lines.push_back(fmt::format("Authorization: AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                              request.signer.key_id, fmt::join(scope, "/"), names_of(headers),
                              in_hex(sasl::hmac(sasl::Hash::sha256, key, text))));
  return lines;
}

}  // namespace sluice::storage::s3
