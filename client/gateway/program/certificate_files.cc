#include "client/gateway/program/certificate_files.h"

#include <cstring>
#include <fstream>

#include "client/gateway/definitions/usage.h"
#include "protocol/base/log.h"
#include "protocol/base/saved_text.h"

namespace sluice::gateway {
namespace {

base::Result<std::string> read_pem(const std::string& path) {
  std::string text(256U << 10, '\0');
  std::ifstream file(path, std::ios::binary);
  if (file.read(text.data(), std::ssize(text)))
    return fail(Errc::config, path + " has 256 KiB or more, so it is no certificate and no key");
  if (!file.eof()) return fail(Errc::config, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return std::string(trim_saved_text(text)) + "\n";
}

Problem problem_of_age(const std::string& path, const broker::Validity& valid, WallTime now) {
  const WallTime warn_from = valid.until - std::min<Millis>(std::chrono::days(14), (valid.until - valid.from) / 4);
  if (now < warn_from) return {};
  const bool is_over = now >= valid.until;
  return {is_over ? "certificate_expired" : "certificate_expires",
          fmt::format("the certificate in {} {} on {}", path, is_over ? "expired" : "expires", day_text(valid.until)),
          "Replace the files. The gateway reads them every 30 seconds", is_over};
}

}  // namespace

base::Result<void> CertificateFiles::read_pair(std::size_t nth, Loaded& into) const {
  const auto chain = read_pem(chains_[nth]), key = read_pem(keys_[nth]);
  if (!chain || !key) return fail(chain ? key.error() : chain.error());
  if (into.identity && into.identity->chain_pem == *chain && into.identity->key_pem == *key) return {};
  auto fresh = std::make_shared<const broker::TlsIdentity>(*chain, *key);
  auto facts = broker::inspect_identity(*fresh);
  if (!facts) return fail(fmt::format("--tls-cert {} with --tls-key {}", chains_[nth], keys_[nth]), facts.error());
  log_info("the certificate in {} is in use, and lasts until {}", chains_[nth], day_text(facts->valid.until));
  into = {std::move(fresh), std::move(*facts)};
  return {};
}

base::Result<std::vector<Problem>> CertificateFiles::read(WallTime now) {
  std::vector<Loaded> pairs = *loaded_.load();
  std::vector<Problem> problems;
  for (std::size_t nth = 0; nth < pairs.size(); ++nth) {
    const auto usable = read_pair(nth, pairs[nth]);
    if (!pairs[nth].identity) return fail(usable.error());
    problems.push_back(problem_of_age(chains_[nth], pairs[nth].facts.valid, now));
    if (!usable)
      problems.back() = {"certificate_unusable", usable.error().message,
                         "Correct the files. The gateway keeps the certificate that it had"};
  }
  loaded_ = std::make_shared<const std::vector<Loaded>>(std::move(pairs));
  return problems;
}

std::shared_ptr<const broker::TlsIdentity> CertificateFiles::identity_for(std::string_view server_name) {
  const auto pairs = loaded_.load();
  const std::string exact(server_name), wildcard = "*" + exact.substr(std::min(exact.find('.'), exact.size()));
  for (const std::string& name : {exact, wildcard})
    for (const Loaded& pair : *pairs)
      if (std::ranges::count(pair.facts.names, name) != 0) return pair.identity;
  return nullptr;
}

}  // namespace sluice::gateway
