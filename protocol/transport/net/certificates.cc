#include "protocol/transport/net/certificates.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>

#include "protocol/transport/net/certificate_draft.h"

namespace sluice::broker {
namespace {

using openssl::Owned;

std::string address_text(int family, const void* address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(family, address, text.data(), text.size()) != nullptr ? text.data() : "";
}

/// Empty if `host` is no address.
std::string shortest_address(const std::string& host) {
  in6_addr address{};
  for (const int family : {AF_INET, AF_INET6})
    if (::inet_pton(family, host.c_str(), &address) == 1) return address_text(family, &address);
  return "";
}

WallTime wall_time_of(const ASN1_TIME* time) {
  std::tm parts{};
  return std::chrono::seconds(ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0);
}

std::vector<std::string> alternative_names(const X509* certificate) {
  const Owned<GENERAL_NAMES> all(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    int type = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all.get(), i), &type);
    if (type != GEN_DNS && type != GEN_IPADD) continue;
    const unsigned char* bytes = ASN1_STRING_get0_data(static_cast<const ASN1_STRING*>(value));
    const auto size = static_cast<std::size_t>(ASN1_STRING_length(static_cast<const ASN1_STRING*>(value)));
    std::string name;
    if (type == GEN_DNS) name = certificate_name({reinterpret_cast<const char*>(bytes), size});
    if (type == GEN_IPADD && (size == 4 || size == 16)) name = address_text(size == 4 ? AF_INET : AF_INET6, bytes);
    if (!name.empty()) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace

std::string certificate_name(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.ends_with('.')) host.remove_suffix(1);
  if (host.size() > 253 || host.find('\0') != std::string_view::npos) return "";
  std::string name(host);
  if (std::string address = shortest_address(name); !address.empty()) return address;
  std::size_t label = 0;
  for (std::size_t i = name.starts_with("*.") ? 2 : 0; i < name.size(); ++i) {
    char& c = name[i];
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    const bool inside = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
    if (inside ? label == 63 : c != '.' || label == 0) return "";
    label = inside ? label + 1 : 0;
  }
  return label > 0 ? name : "";
}

Result<TlsIdentity> make_authority(Validity valid) {
  // A trust store finds a CA by its name, so the CAs of two nodes need different names.
  return openssl::sign_new_key({"Sluice CA", valid, openssl::authority_extensions(), true}, nullptr, nullptr);
}

Result<TlsIdentity> issue_certificate(const TlsIdentity& authority, const std::vector<std::string>& names,
                                      Validity valid) {
  const auto issuer = openssl::read_certificates(authority.chain_pem, nullptr);
  if (!issuer) return fail(issuer.error());
  const auto key = openssl::read_key(authority.key_pem, nullptr);
  if (!key) return fail(key.error());
  std::string list;
  for (const std::string& name : names) {
    CHECK(!name.empty() && name == certificate_name(name));
    list += fmt::format("{}{}:{}", list.empty() ? "" : ",", shortest_address(name).empty() ? "DNS" : "IP", name);
  }
  return openssl::sign_new_key({std::string(openssl::kNodeSubject),
                                valid,
                                {{NID_basic_constraints, "critical,CA:FALSE"},
                                 {NID_key_usage, "critical,digitalSignature"},
                                 {NID_ext_key_usage, "serverAuth"},
                                 {NID_subject_key_identifier, "hash"},
                                 {NID_authority_key_identifier, "keyid,issuer"},
                                 {NID_subject_alt_name, list}},
                                true},
                               issuer->front().get(), key->get());
}

Result<CertificateFacts> inspect_identity(const TlsIdentity& identity) {
  const auto context = openssl::make_server_context(nullptr, identity.chain_pem, identity.key_pem);
  if (!context) return fail(context.error());
  const auto chain = openssl::read_certificates(identity.chain_pem, nullptr);
  if (!chain) return fail(chain.error());
  const X509* first = chain->front().get();
  const Validity valid{wall_time_of(X509_get0_notBefore(first)), wall_time_of(X509_get0_notAfter(first))};
  Validity all = valid;
  for (const auto& one : *chain)
    all = {std::max(all.from, wall_time_of(X509_get0_notBefore(one.get()))),
           std::min(all.until, wall_time_of(X509_get0_notAfter(one.get())))};
  const bool for_servers = X509_check_purpose(chain->front().get(), X509_PURPOSE_SSL_SERVER, 0) == 1 &&
                           std::ranges::all_of(*chain, [](const auto& one) {
                             return (X509_get_extended_key_usage(one.get()) & XKU_SSL_SERVER) != 0;
                           });
  return CertificateFacts{
      valid, all, alternative_names(first), openssl::pin_of(first), openssl::pin_of(chain->back().get()), for_servers};
}

bool certificate_covers(const TlsIdentity& identity, const std::string& host) {
  const auto chain = openssl::read_certificates(identity.chain_pem, nullptr);
  const std::string name = certificate_name(host);
  if (!chain || name.empty()) return false;
  X509* const first = chain->front().get();
  if (!shortest_address(name).empty()) return X509_check_ip_asc(first, name.c_str(), 0) == 1;
  return X509_check_host(first, name.data(), name.size(), X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, nullptr) == 1;
}

}  // namespace sluice::broker
