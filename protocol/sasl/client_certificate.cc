#include "protocol/sasl/client_certificate.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>

#include "protocol/base/base64.h"
#include "protocol/base/check.h"
#include "protocol/base/saved_text.h"

namespace sluice::sasl {
namespace {

/// RSA-2048 at least, and no SHA-1.
constexpr int kLeastSecurityLevel = 2;

/// It also empties the thread's queue of errors, which TLS would take for its own.
struct Release {
  static void release(BIO* it) { BIO_free(it); }
  static void release(GENERAL_NAMES* it) { GENERAL_NAMES_free(it); }
  static void release(STACK_OF(X509) * it) { sk_X509_pop_free(it, X509_free); }
  static void release(X509_STORE_CTX* it) { X509_STORE_CTX_free(it); }
  void operator()(auto* it) const {
    release(it);
    ERR_clear_error();
  }
};
template <class T>
using Held = std::unique_ptr<T, Release>;

/// Returns the added certificate; nullptr: the bytes are none.
X509* add_certificate(std::string_view der, STACK_OF(X509) * into) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  X509* const read = d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
  if (read != nullptr) {
    const int count = sk_X509_push(into, read);
    CHECK(count > 0);
  }
  return read;
}

std::string text_of(const unsigned char* bytes, long size) {
  return size > 0 ? std::string(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)) : "";
}

std::int64_t expiry_ms_of(const X509* certificate) {
  std::tm parts{};
  return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &parts) == 1 ? std::int64_t{::timegm(&parts)} * 1000 : 0;
}

std::string subject_of(const X509* certificate) {
  const Held<BIO> output(BIO_new(BIO_s_mem()));
  if (!output || X509_NAME_print_ex(output.get(), X509_get_subject_name(certificate), 0, XN_FLAG_RFC2253) < 0)
    return "";
  unsigned char* text = nullptr;
  const long size = BIO_ctrl(output.get(), BIO_CTRL_INFO, 0, static_cast<void*>(&text));
  return text_of(text, size);
}

std::vector<std::string> subject_parts(const X509* certificate, int id) {
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  std::vector<std::string> parts;
  for (int at = -1; (at = X509_NAME_get_index_by_NID(subject, id, at)) >= 0;) {
    unsigned char* text = nullptr;
    const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
    parts.push_back(text_of(text, size));
    OPENSSL_free(text);
  }
  return parts;
}

std::vector<std::string> other_names(const X509* certificate, int wanted) {
  const Held<GENERAL_NAMES> all(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int nth = 0; nth < sk_GENERAL_NAME_num(all.get()); ++nth) {
    int type = 0;
    const auto* const name =
        static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all.get(), nth), &type));
    if (type == wanted) names.push_back(text_of(ASN1_STRING_get0_data(name), ASN1_STRING_length(name)));
  }
  return names;
}

}  // namespace

base::Result<std::vector<std::string>> certificates_of_pem(std::string_view pem) {
  const std::string text(trim_saved_text(pem));
  const Held<BIO> input(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };
  std::vector<std::string> all;
  unsigned char* bytes = nullptr;
  bool is_sound = true;
  for (long size = 0; is_sound && PEM_bytes_read_bio(&bytes, &size, nullptr, PEM_STRING_X509, input.get(),
                                                     no_passphrase, nullptr) == 1;) {
    std::string der = text_of(bytes, size);
    OPENSSL_free(bytes);
    is_sound = inspect_authority(der).has_value();
    if (is_sound) all.push_back(std::move(der));
  }
  if (!is_sound || ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
    return fail(Errc::invalid_argument, fmt::format("certificate {} is damaged", all.size() + 1));
  if (all.empty())
    return fail(Errc::invalid_argument, "there is no certificate; expected PEM with 'BEGIN CERTIFICATE'");
  return all;
}

std::string pem_of_certificates(std::span<const std::string> certificates) {
  constexpr std::size_t kBytesALine = 48;
  std::string pem;
  for (const std::string& der : certificates) {
    pem += "-----BEGIN CERTIFICATE-----\n";
    for (std::size_t at = 0; at < der.size(); at += kBytesALine) pem += to_base64(der.substr(at, kBytesALine)) + "\n";
    pem += "-----END CERTIFICATE-----\n";
  }
  return pem;
}

base::Result<AuthorityFacts> inspect_authority(std::string_view certificate) {
  const Held<STACK_OF(X509)> holder(sk_X509_new_null());
  X509* const read = add_certificate(certificate, holder.get());
  if (read == nullptr) return fail(Errc::invalid_argument, "the certificate of a CA is damaged");
  return AuthorityFacts{subject_of(read), expiry_ms_of(read), X509_check_ca(read) != 0};
}

struct ClientChain::Parsed {
  Held<STACK_OF(X509)> certificates{sk_X509_new_null()};
  std::vector<std::string> issuer_names;  ///< DER
};

base::Result<ClientChain> ClientChain::read(std::span<const std::string> certificates) {
  if (certificates.empty() || certificates.size() > kMostCertificates)
    return fail(Errc::unauthenticated, fmt::format("a client shows 1 to {} certificates", kMostCertificates));
  ClientChain chain;
  chain.parsed_ = std::make_shared<Parsed>();
  for (const std::string& der : certificates) {
    const X509* const one = add_certificate(der, chain.parsed_->certificates.get());
    const unsigned char* name = nullptr;
    std::size_t size = 0;
    if (one == nullptr || X509_NAME_get0_der(X509_get_issuer_name(one), &name, &size) != 1)
      return fail(Errc::unauthenticated, "a certificate of the client is damaged");
    chain.parsed_->issuer_names.push_back(text_of(name, static_cast<long>(size)));
  }
  return chain;
}

ClientChain::Verdict ClientChain::verify(std::span<const std::string> authorities, std::int64_t now_ms) const {
  const Held<STACK_OF(X509)> trusted(sk_X509_new_null());
  // Parsing a CA takes longer than the check. A CA writes its name as its own certificate does (RFC 5280, 4.1.2.6).
  for (const std::string& der : authorities)
    if (std::ranges::any_of(parsed_->issuer_names, [&](const std::string& name) { return der.find(name) != der.npos; }))
      add_certificate(der, trusted.get());
  const Held<X509_STORE_CTX> check(X509_STORE_CTX_new());
  STACK_OF(X509)* const shown = parsed_->certificates.get();
  if (sk_X509_num(trusted.get()) <= 0 || !check ||
      X509_STORE_CTX_init(check.get(), nullptr, sk_X509_value(shown, 0), shown) != 1 ||
      X509_STORE_CTX_set_purpose(check.get(), X509_PURPOSE_SSL_CLIENT) != 1)
    return {};
  X509_STORE_CTX_set0_trusted_stack(check.get(), trusted.get());
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_CTX_set_time(check.get(), 0, now_ms / 1000);
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check.get()), kLeastSecurityLevel);
  const bool is_valid = X509_verify_cert(check.get()) == 1;
  const int error = X509_STORE_CTX_get_error(check.get());
  const STACK_OF(X509)* const way = X509_STORE_CTX_get0_chain(check.get());
  // Two CAs may have the same name. OpenSSL refuses a small key before it looks for the CA.
  const bool reaches_ca =
      X509_STORE_CTX_get_num_untrusted(check.get()) < sk_X509_num(way) && error != X509_V_ERR_CERT_SIGNATURE_FAILURE;
  if (!is_valid && !reaches_ca && error != X509_V_ERR_EE_KEY_TOO_SMALL) return {};
  Verdict verdict{static_cast<std::size_t>(sk_X509_num(way)), is_valid ? "" : X509_verify_cert_error_string(error),
                  INT64_MAX};
  for (int nth = 0; nth < sk_X509_num(way); ++nth)
    verdict.expires_ms = std::min(verdict.expires_ms, expiry_ms_of(sk_X509_value(way, nth)));
  return verdict;
}

ClaimSet ClientChain::claims() const {
  const X509* const own = sk_X509_value(parsed_->certificates.get(), 0);
  ClaimSet claims;
  claims.add("dn", {subject_of(own)});
  claims.add("cn", subject_parts(own, NID_commonName));
  claims.add("o", subject_parts(own, NID_organizationName));
  claims.add("ou", subject_parts(own, NID_organizationalUnitName));
  claims.add("uri", other_names(own, GEN_URI));
  claims.add("dns", other_names(own, GEN_DNS));
  return claims;
}

}  // namespace sluice::sasl
