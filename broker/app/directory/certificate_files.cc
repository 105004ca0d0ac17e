#include "broker/app/directory/certificate_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ctime>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

#include "protocol/base/log.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostPemBytes = 1U << 20;

tl::unexpected<Error> pem_file_error(std::string_view doing, const std::string& path, int error) {
  return fail(error == ENOENT ? Errc::not_found : Errc::io_error,
              fmt::format("{} {}: {}", doing, path, std::generic_category().message(error)));
}

/// Errors: not_found, io_error.
Result<std::string> read_pem_file(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);  // a pipe would wait for its writer
  if (fd < 0) return pem_file_error("reading", path, errno);
  std::string text;
  std::array<char, 4096> part{};
  ssize_t got = 0;
  while (text.size() <= kMostPemBytes && (got = ::read(fd, part.data(), part.size())) > 0)
    text.append(part.data(), static_cast<std::size_t>(got));
  const int error = got < 0 ? errno : EFBIG;
  ::close(fd);
  if (got != 0) return pem_file_error("reading", path, error);
  return text;
}

Result<void> sync_names_in(const std::string& directory) {
  const int fd = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int error = fd >= 0 && ::fsync(fd) == 0 ? 0 : errno;
  if (fd >= 0) ::close(fd);
  return error == 0 ? Result<void>() : pem_file_error("syncing", directory, error);
}

/// The node's own files have the key first, then the certificates.
TlsIdentity split_identity(const std::string& text) {
  const std::size_t chain = std::min(text.find("-----BEGIN CERTIFICATE-----"), text.size());
  return {text.substr(chain), text.substr(0, chain)};
}

/// The host's name, its first label, and the longer names of that label in /etc/hosts.
std::vector<std::string> names_of_this_host() {
  std::array<char, 256> text{};
  if (::gethostname(text.data(), text.size() - 1) != 0) return {};
  const std::string host = text.data(), label = host.substr(0, host.find('.'));
  std::vector<std::string> names{host, label};
  std::ifstream hosts("/etc/hosts");
  for (std::string line; std::getline(hosts, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    const std::vector<std::string> all{std::istream_iterator<std::string>(words), {}};
    if (std::ranges::find(all, label) == all.end()) continue;
    std::ranges::copy_if(all, std::back_inserter(names), [&](const auto& one) { return one.starts_with(label + "."); });
  }
  return names;
}

/// The hosts that Node::announce() tells clients.
std::set<std::string> advertised_hosts(const Settings& settings) {
  std::set<std::string> hosts;
  const auto add = [&](const std::string& advertise, const std::string& listen) {
    if (!advertise.empty() && advertise.find(':') == std::string::npos) return void(hosts.insert(advertise));
    const auto address = parse_host_port(advertise.empty() ? listen : advertise);
    if (!address) return;
    const bool every = address->host.empty() || address->host == "0.0.0.0" || address->host == "::";
    hosts.insert(every ? "localhost" : address->host);
  };
  add(settings.kafka_advertise, settings.kafka_listen);
  if (const std::string native = native_listen_address(settings); !native.empty())
    add(settings.native_advertise.empty() ? settings.kafka_advertise : settings.native_advertise, native);
  return hosts;
}

std::string certificate_time_text(WallTime time) {
  const std::time_t seconds = std::chrono::duration_cast<std::chrono::seconds>(time).count();
  std::tm parts{};
  std::array<char, 40> text{};
  if (::gmtime_r(&seconds, &parts) == nullptr) return "an unknown time";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S UTC", &parts)};
}

/// A clock that is behind the beginning of the CA is wrong, and must not replace a good certificate.
bool is_fresh(const Validity& valid, const Validity& authority, WallTime now) {
  return std::max(now, authority.from) >= valid.from && now < valid.until - OwnCertificates::kLifetime / 3;
}

/// The clock may be far ahead, so a certificate begins with its CA. Apple's systems refuse one of more than 825 days.
Validity next_validity(const Validity& authority, WallTime now) {
  constexpr std::chrono::days kMostBackdated{730};
  return {std::clamp<WallTime>(authority.from, now - kMostBackdated, now - OwnCertificates::kBackdated),
          now + OwnCertificates::kLifetime};
}

}  // namespace

Result<void> write_key_file(const std::string& directory, std::string_view name, std::string_view text, unsigned mode) {
  const std::string path = fmt::format("{}/{}", directory, name), temporary = path + ".new";
  ::unlink(temporary.c_str());
  const int fd = ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0) return pem_file_error("writing", path, errno);
  errno = ENOSPC;  // the reason for a short write
  const bool written = ::write(fd, text.data(), text.size()) == std::ssize(text) && ::fsync(fd) == 0 &&
                       ::rename(temporary.c_str(), path.c_str()) == 0;
  const int error = errno;
  ::close(fd);
  return written ? sync_names_in(directory) : pem_file_error("writing", path, error);
}

std::vector<std::string> certificate_names(const Settings& settings) {
  std::vector<std::string> names;
  const auto add = [&](std::string_view host) {
    const std::string name = certificate_name(host.substr(0, host.find('%')));
    if (!name.empty() && name != "0.0.0.0" && name != "::" && std::ranges::find(names, name) == names.end())
      names.push_back(name);
    return !name.empty();
  };
  for (const char* host : {"localhost", "127.0.0.1", "::1"}) add(host);
  for (const std::string& host : names_of_this_host()) add(host);
  for (const std::string& host : host_names(settings))
    if (!add(host)) log_warn("the node's certificate can't have the name '{}': use ASCII letters and digits", host);
  for (const std::string* listen :
       {&settings.kafka_listen, &settings.native_listen, &settings.http_listen, &settings.metrics_listen})
    if (const auto address = parse_host_port(*listen)) add(address->host);
  return names;
}

Result<LoadedCertificate> read_operator_files(const Settings& settings) {
  if (settings.tls_cert.empty() && !settings.tls_key.empty())
    return fail(Errc::config, "tls.key needs tls.cert: name the certificate's file, too", {.subject = "tls.key"});
  if (settings.tls_cert.empty() || settings.tls_cert == kNoTls) return LoadedCertificate{};
  if (settings.tls_key.empty()) return fail(Errc::config, "tls.cert needs tls.key: name the private key's file, too");
  auto chain = read_pem_file(settings.tls_cert), key = read_pem_file(settings.tls_key);
  if (!chain || !key)
    return fail(Errc::config,
                fmt::format("{}: {}; name a file that the broker's user can read", chain ? "tls.key" : "tls.cert",
                            (chain ? key : chain).error().message),
                {.subject = chain ? "tls.key" : "tls.cert"});
  auto identity = std::make_shared<const TlsIdentity>(std::move(*chain), std::move(*key));
  const auto facts = inspect_identity(*identity);
  if (!facts)
    return fail(Errc::config, fmt::format("tls.cert = {} and tls.key = {}: {}; put a certificate and its key there",
                                          settings.tls_cert, settings.tls_key, facts.error().message));
  std::set<std::string> missing = advertised_hosts(settings);
  std::erase_if(missing, [&](const std::string& host) { return certificate_covers(*identity, host); });
  return LoadedCertificate{std::move(identity),
                           {.ca_pem = {}, .ca_pin = {}, .expires = facts->chain_valid.until},
                           facts->chain_valid.from,
                           fmt::format("{}", fmt::join(missing, ", ")),
                           facts->for_servers};
}

std::string why_untimely(const Settings& settings, const LoadedCertificate& loaded, WallTime now) {
  if (loaded.info.expires <= now)
    return fmt::format("a certificate in {} has expired at {}; replace it", settings.tls_cert,
                       certificate_time_text(loaded.info.expires));
  if (loaded.valid_from > now)
    return fmt::format("a certificate in {} is not valid before {}; wait until then, or correct the clock",
                       settings.tls_cert, certificate_time_text(loaded.valid_from));
  return "";
}

std::string why_unfit(const Settings& settings, const LoadedCertificate& loaded) {
  if (!loaded.for_servers)
    return fmt::format(
        "the certificate in {} is not for servers, so clients will refuse it. Get one with the extended key usage "
        "serverAuth and the key usage digitalSignature",
        settings.tls_cert);
  if (loaded.missing_names.empty()) return "";
  return fmt::format(
      "the certificate in {} does not name {}, which the node advertises, so clients will refuse it. Get a certificate "
      "with "
      "the advertised names, or change kafka.advertise and native.advertise",
      settings.tls_cert, loaded.missing_names);
}

WallTime certificate_time() {
  return std::chrono::duration_cast<WallTime>(std::chrono::system_clock::now().time_since_epoch());
}

/// The result is empty if the node has never had a CA.
Result<TlsIdentity> OwnCertificates::read_authority() const {
  const auto lost = [this](std::string_view why) {
    return fail(Errc::corrupt,
                fmt::format("the node's CA can't be used: {}. Restore {}/ca.key, or remove {} to get a "
                            "new CA, which every client then needs. A member gets the CA of its cluster instead",
                            why, directory_, directory_));
  };
  const auto text = read_pem_file(directory_ + "/ca.key");
  if (!text && text.error().code != Errc::not_found) return fail(text.error());
  if (!text && ::access((directory_ + "/ca.pem").c_str(), F_OK) == 0) return lost("its key is missing");
  if (!text) return TlsIdentity{};
  TlsIdentity authority = split_identity(*text);
  if (const auto facts = inspect_identity(authority); !facts) return lost(facts.error().message);
  return authority;
}

Result<void> OwnCertificates::check() const {
  return read_authority().map([](const TlsIdentity&) {});
}

Result<void> OwnCertificates::mark_authority(const TlsIdentity& authority, bool is_new) {
  is_new_ = is_new;
  if (is_new) return write_key_file(directory_, "ca.unconfirmed", authority.chain_pem, 0644);
  return ::unlink((directory_ + "/ca.unconfirmed").c_str()) == 0 ? sync_names_in(directory_) : Result<void>();
}

Result<void> OwnCertificates::open_authority(WallTime now) {
  auto authority = read_authority();
  if (authority && authority->key_pem.empty()) {
    authority = make_authority({now - kBackdated, now + kAuthorityLifetime});
    if (!authority) return fail(authority.error());
    if (::mkdir(directory_.c_str(), 0755) != 0 && errno != EEXIST) return pem_file_error("making", directory_, errno);
    if (auto named = sync_names_in(directory_ + "/.."); !named) return named;
    const bool is_member = ::access((directory_ + "/../cluster.key").c_str(), F_OK) == 0;
    if (auto marked = mark_authority(*authority, is_member); !marked) return marked;
    if (auto kept = write_key_file(directory_, "ca.key", authority->key_pem + authority->chain_pem, 0600); !kept)
      return kept;
    log_info("the node has made a CA for TLS; clients need its certificate, {}/ca.pem", directory_);
  }
  if (!authority) return fail(authority.error());
  auto facts = inspect_identity(*authority);
  if (!facts) return fail(facts.error());
  if (read_pem_file(directory_ + "/ca.pem").value_or("") != authority->chain_pem)
    if (auto copied = write_key_file(directory_, "ca.pem", authority->chain_pem, 0644); !copied)
      log_warn("{}; the next start tries again", copied.error().message);
  is_new_ = read_pem_file(directory_ + "/ca.unconfirmed").value_or("") == authority->chain_pem;
  authority_ = std::move(*authority);
  authority_facts_ = std::move(*facts);
  return {};
}

Result<void> OwnCertificates::replace_authority(const HeldCa& ca) {
  TlsIdentity authority = split_identity(ca.text);
  auto facts = inspect_identity(authority);
  if (!facts) return fail("the CA of the other nodes", facts.error());
  const bool was_new = is_new_;
  if (const auto marked = mark_authority(authority, ca.is_new); !marked) log_warn("{}", marked.error().message);
  if (facts->pin == authority_facts_.pin) return {};
  const auto saved = write_key_file(directory_, "ca.key.replaced", authority_.key_pem + authority_.chain_pem, 0600);
  if (!was_new) {
    log_warn("clients that know only this node's former CA need that of the cluster; {}",
             saved ? fmt::format("{}/ca.key.replaced has the former one", directory_) : saved.error().message);
  }
  // A full disk is no reason to keep a CA that clients refuse.
  const auto kept = write_key_file(directory_, "ca.key", ca.text, 0600).and_then([&] {
    return write_key_file(directory_, "ca.pem", authority.chain_pem, 0644);
  });
  if (!kept) log_warn("{}; the next start tries again", kept.error().message);
  log_info("the node takes the CA of its cluster, {}, in place of {}", facts->pin, authority_facts_.pin);
  authority_ = std::move(authority);
  authority_facts_ = std::move(*facts);
  loaded_ = {};
  return {};
}

bool OwnCertificates::adopt(TlsIdentity identity, WallTime now) {
  const auto facts = inspect_identity(identity);
  if (!facts || facts->last_pin != authority_facts_.pin || !is_fresh(facts->valid, authority_facts_.valid, now))
    return false;
  for (const std::string& name : names_)
    if (std::ranges::find(facts->names, name) == facts->names.end()) return false;
  valid_ = facts->valid;
  loaded_ = {std::make_shared<const TlsIdentity>(std::move(identity)),
             {authority_.chain_pem, authority_facts_.pin, std::min(valid_.until, authority_facts_.valid.until)}};
  return true;
}

Result<LoadedCertificate> OwnCertificates::refresh(WallTime now) {
  if (authority_.key_pem.empty()) {
    if (auto opened = open_authority(now); !opened) return fail(opened.error());
    adopt(split_identity(read_pem_file(directory_ + "/node.pem").value_or("")), now);
  }
  if (loaded_.identity && is_fresh(valid_, authority_facts_.valid, now)) return loaded_;
  const auto made = issue_certificate(authority_, names_, next_validity(authority_facts_.valid, now));
  if (!made) return fail(made.error());
  if (!adopt(*made, now)) return fail(Errc::internal, "the node's new certificate can't be used");
  // A full disk is no reason to let the old certificate expire.
  if (auto kept = write_key_file(directory_, "node.pem", made->key_pem + made->chain_pem, 0600); !kept)
    log_warn("{}; the node uses the certificate nevertheless", kept.error().message);
  log_info("the node has a new certificate for {}", fmt::join(names_, ", "));
  return loaded_;
}

}  // namespace sluice::broker
