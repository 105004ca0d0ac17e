#include "client/gateway/alerts/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "protocol/base/base64.h"
#include "protocol/base/saved_text.h"
#include "protocol/gateway/names.h"
#include "protocol/transport/net/tls.h"

namespace sluice::gateway::alerts {
namespace {

constexpr std::size_t kMostReceivers = 8, kMostUrlBytes = 8'192;
constexpr std::array<std::string_view, 3> kFormatNames = {"slack", "alertmanager", "json"};

base::Result<std::string> read_url(const std::string& path) {
  if (path.find("://") != std::string::npos)
    return fail(Errc::config, "file: takes the path of a file that has the URL");
  const auto refuse = [&](const char* why) {
    return fail(Errc::config, fmt::format("cannot read the URL in {}: {}", quote(path), why));
  };
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "re"), std::fclose);
  if (!file) return refuse(std::strerror(errno));
  std::string text(kMostUrlBytes + 1, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (std::ferror(file.get()) != 0) return refuse(std::strerror(errno));
  if (text.size() > kMostUrlBytes) return refuse("the file has more than 8 KiB");
  return std::string(trim_saved_text(text));
}

/// Removes `USER:PASSWORD@` from the URL, and returns it as the value of Authorization.
std::string take_login(std::string& url) {
  if (url.find("://") == std::string::npos) return {};
  const std::size_t start = url.find("://") + 3, at = url.rfind('@', url.find_first_of("/?#", start));
  if (at == std::string::npos || at < start) return {};
  std::string login = url.substr(start, at - start);
  url.erase(start, at + 1 - start);
  if (login.find(':') == std::string::npos) login += ':';
  return "Basic " + to_base64(web::percent_decoded(login));
}

std::string with_alertmanagers_path(const std::string& target) {
  constexpr std::string_view kPath = "/api/v2/alerts";
  const std::size_t query = std::min(target.find('?'), target.size());
  std::string path = target.substr(0, query);
  if (path.ends_with('/')) path.pop_back();
  if (!path.ends_with(kPath)) path += kPath;
  return path + target.substr(query);
}

}  // namespace

Mark Receiver::mark() const {
  return mark_of(fmt::format("{} {}{} {}", static_cast<int>(format), url.authority(), url.target, url.https)) >> 32;
}

base::Result<void> Settings::add_receiver(std::string_view value) {
  const auto* const name = std::ranges::find(kFormatNames, web::take_item(value, '='));
  if (name == kFormatNames.end() || value.empty())
    return fail(Errc::config, "write FORMAT=URL or FORMAT=file:PATH. The formats are slack, alertmanager and json");
  if (receivers.size() == kMostReceivers) return fail(Errc::config, "a gateway posts to at most 8 receivers");
  Receiver receiver{static_cast<Format>(name - kFormatNames.begin()), std::string(*name)};
  if (const auto before = std::ranges::count(receivers, receiver.format, &Receiver::format))
    receiver.name += fmt::format("-{}", before + 1);
  const auto refuse = [&](std::string_view why) {
    return fail(Errc::config, fmt::format("{}: {}", receiver.name, why));
  };

  base::Result<std::string> text = std::string(value);
  if (value.starts_with("file:")) text = read_url(std::string(value.substr(5)));
  if (!text) return refuse(text.error().message);
  receiver.authorization = take_login(*text);
  const auto url = web::parse_url(*text);
  if (!url) return refuse(url.error().message);
  receiver.url = *url;
  if (receiver.format == Format::alertmanager) receiver.url.target = with_alertmanagers_path(url->target);
  if (std::ranges::count(receivers, receiver.mark(), &Receiver::mark) > 0)
    return refuse("an earlier --alert has the same URL. Remove one of them");
  if (url->https) {
    const auto tls = broker::TlsClient::make({broker::TlsTrust::Kind::system, {}});
    if (!tls) return refuse(tls.error().message);
    receiver.tls = *tls;
  }
  receivers.push_back(std::move(receiver));
  return {};
}

base::Result<void> Settings::mute(std::string_view codes) {
  do {
    const std::string_view code = web::take_item(codes);
    if (code.empty() || code.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string_view::npos)
      return fail(Errc::config, "write the code of a problem, such as clients_denied. Each alert names its code");
    muted_codes.emplace(code);
  } while (!codes.empty());
  return {};
}

base::Result<void> Settings::check() const {
  if (round < Millis(100) || round > std::chrono::seconds(30))
    return fail(Errc::config, "--alert-every: write a duration from 100ms to 30s");
  if (receivers.empty() && (only_tests || !muted_codes.empty() || round != kUsualRound))
    return fail(Errc::config, "--alert-test, --alert-except and --alert-every need --alert FORMAT=URL");
  return {};
}

}  // namespace sluice::gateway::alerts
