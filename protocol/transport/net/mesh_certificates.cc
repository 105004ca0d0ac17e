#include "protocol/transport/net/mesh_certificates.h"

#include <fmt/format.h>

#include "protocol/platform/mesh_names.h"
#include "protocol/transport/net/certificate_draft.h"

namespace sluice::broker {

Result<void> check_mesh_public_key(std::string_view public_key) {
  using namespace std::string_view_literals;
  // RFC 5480: id-ecPublicKey, the named curve secp256r1, and the mark of an uncompressed point. Go takes no other form.
  constexpr auto kBeforePoint =
      "\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00\x04"sv;
  constexpr std::size_t kPointBytes = 64;
  if (public_key.starts_with(kBeforePoint) && public_key.size() == kBeforePoint.size() + kPointBytes) return {};
  return fail(Errc::invalid_argument, "a key of the mesh must be on the named curve P-256, with an uncompressed point");
}

Result<MeshKey> mesh_key_of(std::string_view key_pem) {
  const Result<openssl::Owned<EVP_PKEY>> key =
      key_pem.empty() ? Result<openssl::Owned<EVP_PKEY>>(openssl::make_key()) : openssl::read_key(key_pem, nullptr);
  if (!key) return fail(Errc::invalid_argument, key.error().message);
  unsigned char* der = nullptr;
  const int size = *key ? i2d_PUBKEY(key->get(), &der) : 0;
  MeshKey made;
  if (size > 0)
    made = {openssl::pem_of(key->get()), {reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)}};
  OPENSSL_free(der);
  if (made.key_pem.empty()) return fail(Errc::internal, "making a key: " + openssl::take_error());
  if (auto fits = check_mesh_public_key(made.public_key); !fits) return fail(fits.error());
  return made;
}

Result<TlsIdentity> make_mesh_authority(std::string_view domain, std::string_view id, Validity valid) {
  openssl::CertificateDraft draft{fmt::format("Sluice mesh CA {}", id), valid, openssl::authority_extensions()};
  draft.extensions.push_back({NID_subject_alt_name, fmt::format("URI:spiffe://{}", domain)});
  return openssl::sign_new_key(draft, nullptr, nullptr);
}

struct MeshSigner::Parsed {
  openssl::Owned<X509> certificate;
  openssl::Owned<EVP_PKEY> key;
};

Result<MeshSigner> MeshSigner::read(std::string_view certificate_pem, std::string_view key_pem) {
  auto chain = openssl::read_certificates(certificate_pem, nullptr);
  if (!chain) return fail(chain.error());
  auto key = openssl::read_key(key_pem, nullptr);
  if (!key) return fail(key.error());
  MeshSigner signer;
  signer.parsed_ = std::make_shared<Parsed>(Parsed{std::move(chain->front()), std::move(*key)});
  return signer;
}

Result<std::string> MeshSigner::sign(std::string_view public_key, std::string_view spiffe_id,
                                     std::span<const std::string> services, Validity valid) const {
  if (auto fits = check_mesh_public_key(public_key); !fits) return fail(fits.error());
  const auto* der = reinterpret_cast<const unsigned char*>(public_key.data());
  const openssl::Owned<EVP_PKEY> key(d2i_PUBKEY(nullptr, &der, static_cast<long>(public_key.size())));
  if (!key) return fail(Errc::invalid_argument, "the public key is no point on P-256: " + openssl::take_error());
  std::string names = fmt::format("URI:{}", spiffe_id);
  for (const std::string& service : services) names.append(",DNS:").append(mesh_host_of(service));
  return openssl::sign_draft({std::string(kMeshUserSubject),
                              valid,
                              {{NID_basic_constraints, "critical,CA:FALSE"},
                               {NID_key_usage, "critical,digitalSignature"},
                               {NID_ext_key_usage, "serverAuth,clientAuth"},
                               {NID_subject_key_identifier, "hash"},
                               {NID_authority_key_identifier, "keyid:always"},
                               {NID_subject_alt_name, names}}},
                             key.get(), parsed_->certificate.get(), parsed_->key.get());
}

}  // namespace sluice::broker
