#include "protocol/transport/net/certificate_draft.h"

#include <fmt/format.h>
#include <openssl/pem.h>

namespace sluice::broker::openssl {
namespace {

template <class Write>
std::string written_text(Write write) {
  const Owned<BIO> output(BIO_new(BIO_s_mem()));
  if (!output || write(output.get()) != 1) return "";
  char* text = nullptr;
  const long size = BIO_ctrl(output.get(), BIO_CTRL_INFO, 0, static_cast<void*>(&text));
  return {text, static_cast<std::size_t>(size)};
}

}  // namespace

Owned<EVP_PKEY> make_key() {
  initialise();
  return Owned<EVP_PKEY>(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
}

std::string pem_of(const X509* certificate) {
  return written_text([&](BIO* to) { return PEM_write_bio_X509(to, certificate); });
}

std::string pem_of(const EVP_PKEY* private_key) {
  return written_text(
      [&](BIO* to) { return PEM_write_bio_PrivateKey(to, private_key, nullptr, nullptr, 0, nullptr, nullptr); });
}

Result<std::string> sign_draft(const CertificateDraft& draft, EVP_PKEY* key, X509* issuer, EVP_PKEY* issuer_key) {
  const Owned<X509> owned(X509_new());
  const Owned<BIGNUM> serial(BN_new());
  X509* const made = owned.get();
  if (issuer == nullptr) issuer = made;
  const auto seconds = [](WallTime time) { return std::chrono::duration_cast<std::chrono::seconds>(time).count(); };
  bool good = key != nullptr && owned && serial && BN_rand(serial.get(), 127, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1;
  std::string name = draft.common_name;
  if (good && draft.is_numbered) name += fmt::format(" {:08x}", BN_mod_word(serial.get(), 0xfffffffbU));
  const Owned<X509_NAME> subject(X509_NAME_new());
  good = good && subject && X509_set_version(made, X509_VERSION_3) == 1 &&
         BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(made)) != nullptr &&
         ASN1_TIME_set(X509_getm_notBefore(made), seconds(draft.valid.from)) != nullptr &&
         ASN1_TIME_set(X509_getm_notAfter(made), seconds(draft.valid.until)) != nullptr &&
         X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
         X509_set_subject_name(made, subject.get()) == 1 &&
         X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1 && X509_set_pubkey(made, key) == 1;
  X509V3_CTX context{};
  if (good) X509V3_set_ctx(&context, issuer, made, nullptr, nullptr, 0);
  for (const CertificateDraft::Extension& wanted : draft.extensions) {
    if (!good) break;
    const Owned<X509_EXTENSION> extension(X509V3_EXT_nconf_nid(nullptr, &context, wanted.id, wanted.value.c_str()));
    good = extension && X509_add_ext(made, extension.get(), -1) == 1;
  }
  good = good && X509_sign(made, issuer_key != nullptr ? issuer_key : key, EVP_sha256()) > 0;
  std::string pem = good ? pem_of(made) : "";
  if (pem.empty()) return fail(Errc::internal, "making a certificate: " + take_error());
  return pem;
}

Result<TlsIdentity> sign_new_key(const CertificateDraft& draft, X509* issuer, EVP_PKEY* issuer_key) {
  const Owned<EVP_PKEY> key = make_key();
  const auto certificate = sign_draft(draft, key.get(), issuer, issuer_key);
  if (!certificate) return fail(certificate.error());
  TlsIdentity identity;
  identity.chain_pem = *certificate + (issuer != nullptr ? pem_of(issuer) : "");
  identity.key_pem = pem_of(key.get());
  if (identity.key_pem.empty()) return fail(Errc::internal, "writing a key: " + take_error());
  return identity;
}

std::vector<CertificateDraft::Extension> authority_extensions() {
  return {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
          {NID_key_usage, "critical,keyCertSign,cRLSign"},
          {NID_subject_key_identifier, "hash"},
          {NID_authority_key_identifier, "keyid:always"}};
}

}  // namespace sluice::broker::openssl
