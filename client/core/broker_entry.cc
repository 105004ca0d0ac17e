#include "client/core/broker_entry.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "client/core/broker_address.h"
#include "client/core/errors.h"
#include "protocol/base/saved_text.h"

namespace sluice {
namespace {

constexpr std::size_t kMostLineFileBytes = 64U << 10;

Error wrong_entry(const std::string& why) {
  return make_error(ErrorCode::invalid_argument, native::without_secrets(why));
}

/// The program may change its directory before the next connect.
std::string absolute_path(std::string_view path) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(path, error);
  return error ? std::string(path) : whole.string();
}

Error wrong_file(const std::string& path, std::string_view why) {
  return wrong_entry(fmt::format("the file {}: {}", path, why));
}

/// Only a regular file is read, because a pipe would block the loop, and has its content only once.
Result<std::string> read_small_file(const std::string& path) {
  const auto failed = [&](std::string_view why) { return wrong_file(path, why); };
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
  if (fd < 0) return failed(fmt::format("it can't be opened: {}", std::strerror(errno)));
  struct stat facts{};
  const bool regular = ::fstat(fd, &facts) == 0 && S_ISREG(facts.st_mode);
  std::string content(kMostLineFileBytes, '\0');
  const ssize_t size = regular ? ::read(fd, content.data(), content.size()) : 0;
  const int reason = errno;
  ::close(fd);
  if (!regular) return failed("it is no regular file");
  if (size < 0) return failed(fmt::format("it can't be read: {}", std::strerror(reason)));
  content.resize(static_cast<std::size_t>(size));
  return content;
}

Result<native::ConnectionLine> read_line_file(const std::string& path) {
  const auto content = read_small_file(path);
  if (!content) return content.error();
  auto line = native::first_connection_line(*content);
  if (!line) return wrong_file(path, line.error().message);
  return std::move(*line);
}

broker::TlsTrust trust_of(const native::ConnectionLine& line) {
  using Kind = broker::TlsTrust::Kind;
  using Tls = native::ConnectionLine::Tls;
  return {line.tls == Tls::pin ? Kind::pin : line.tls == Tls::file ? Kind::file : Kind::system, line.ca};
}

Result<std::shared_ptr<broker::TlsClient>> tls_client_of(const native::ConnectionLine& line) {
  std::optional<broker::TlsIdentity> identity;
  if (!line.cert_file.empty()) {
    const auto chain = read_small_file(line.cert_file),
               key = line.key_file.empty() ? chain : read_small_file(line.key_file);
    if (!chain || !key) return chain ? key.error() : chain.error();
    identity = {std::string(trim_saved_text(*chain)), std::string(trim_saved_text(*key))};
  }
  auto made = broker::TlsClient::make(trust_of(line), {}, identity ? &*identity : nullptr);
  if (!made) return wrong_entry(made.error().message);
  return std::move(*made);
}

}  // namespace

Result<std::string> read_token_file(const std::string& path) {
  constexpr std::size_t kMostTokenBytes = 16U << 10;
  const auto content = read_small_file(path);
  if (!content) return content.error();
  const std::string_view token = trim_saved_text(*content);
  if (token.empty() || token.size() > kMostTokenBytes || token.starts_with('{') ||
      !std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }))
    return wrong_file(path, "it must have one token of up to 16 KiB, and nothing else");
  return std::string(token);
}

Result<std::shared_ptr<BrokerEntry>> BrokerEntry::make(const std::string& text) {
  auto entry = std::make_shared<BrokerEntry>();
  entry->form_ = native::form_of_broker(text);
  Result<void> made;
  if (entry->form_ == native::BrokerForm::address) {
    auto address = parse_broker_address(text);
    if (!address) return wrong_entry(fmt::format("{} (without a port it is {})", address.error().message, kNativePort));
    entry->address_ = {address->host.empty() ? "127.0.0.1" : address->host, address->port};
  } else if (entry->form_ == native::BrokerForm::line) {
    auto line = native::parse_connection_line(text);
    made = line ? entry->take_line(std::move(*line)) : wrong_entry(line.error().message);
  } else if (entry->form_ == native::BrokerForm::file) {
    entry->path_ = absolute_path(std::string_view(text).substr(native::kLineFile.size()));
    made = entry->refresh();
  } else {
    entry->path_ = absolute_path(text);
  }
  if (!made) return made.error();
  return entry;
}

Result<void> BrokerEntry::refresh() {
  if (form_ == native::BrokerForm::line) return take_line(line_);
  if (form_ != native::BrokerForm::file) return {};
  auto line = read_line_file(path_);
  return line ? take_line(std::move(*line)) : line.error();
}

Result<void> BrokerEntry::take_line(native::ConnectionLine line) {
  using Tls = native::ConnectionLine::Tls;
  std::vector<broker::HostPort> addresses;
  std::istringstream list(line.address);
  for (std::string one; std::getline(list, one, ',');) {
    auto address = parse_broker_address(one);
    if (!address) return wrong_entry("the connection line has no valid HOST or HOST:PORT");
    addresses.push_back(std::move(*address));
  }
  for (std::string* const path : line.paths()) *path = absolute_path(*path);
  if (!line.token_file.empty()) {
    auto token = read_token_file(line.token_file);
    if (!token) return token.error();
    line.secret = std::move(*token);
  }
  if (line.tls == Tls::off) {
    tls_.reset();
  } else if (line.tls != line_.tls || line.ca != line_.ca || line.tls == Tls::file || !line.cert_file.empty() ||
             !line_.cert_file.empty()) {
    auto made = tls_client_of(line);
    if (!made) return made.error();
    tls_ = std::move(*made);
  }
  address_ = addresses.front();
  other_addresses_.assign(addresses.begin() + 1, addresses.end());
  line_ = std::move(line);
  return {};
}

Result<BrokerEntries> read_broker_entries(const std::vector<std::string>& brokers) {
  if (brokers.empty()) return wrong_entry("no broker is named to connect to");
  BrokerEntries entries;
  for (const std::string& text : brokers) {
    if (const std::size_t comma = text.find(',');
        comma != std::string::npos && text.find_first_of("/@") == std::string::npos && !text.starts_with("file:")) {
      const auto parts = read_broker_entries({text.substr(0, comma), text.substr(comma + 1)});
      if (!parts) return parts.error();
      entries.insert(entries.end(), parts->begin(), parts->end());
      continue;
    }
    auto entry = BrokerEntry::make(text);
    if (!entry) return entry.error();
    if ((*entry)->form() == native::BrokerForm::socket && brokers.size() > 1)
      return wrong_entry(fmt::format("the socket {} has to be the only broker that is named", text));
    entries.push_back(std::move(*entry));
  }
  return entries;
}

}  // namespace sluice
