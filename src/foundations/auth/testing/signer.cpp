#include "auth/testing/signer.hpp"

#include <fmt/format.h>
#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "auth/detail/openssl.hpp"
#include "base/assert.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"

namespace etcdmon::auth::test {

namespace {

using namespace auth::detail;

constexpr std::size_t kEd25519Size = 32;

struct JwkCurve {
  const char* name;
  int coordinate;
};

JwkCurve curve_of(const EVP_PKEY* key) {
  switch (EVP_PKEY_get_bits(key)) {
    case 384:
      return {"P-384", 48};
    case 521:
      return {"P-521", 66};
    default:
      return {"P-256", 32};
  }
}

const EVP_MD* digest_of(Algorithm algorithm) {
  if (algorithm == Algorithm::kEdDsa) return nullptr;
  const auto name = name_of(algorithm);
  return name.ends_with("512") ? EVP_sha512() : name.ends_with("384") ? EVP_sha384() : EVP_sha256();
}

std::shared_ptr<const KeyMaterial> held(EVP_PKEY* key) {
  ETCDMON_ASSERT(key != nullptr);
  auto material = std::make_shared<KeyMaterial>();
  material->public_key.reset(key);
  return material;
}

std::string number(const EVP_PKEY* key, const char* name, int size) {
  BIGNUM* raw = nullptr;
  ETCDMON_ASSERT(EVP_PKEY_get_bn_param(key, name, &raw) == 1);
  const BignumPtr value(raw);
  std::string bytes(static_cast<std::size_t>(size > 0 ? size : BN_num_bytes(raw)), '\0');
  ETCDMON_ASSERT(BN_bn2binpad(raw, bytes_of(bytes), static_cast<int>(bytes.size())) >= 0);
  return bytes;
}

std::string text_of(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  return {data, static_cast<std::size_t>(size)};
}

// Both numbers concatenated, as in tokens.
std::string from_der(const std::string& der, int coordinate) {
  const unsigned char* data = bytes_of(std::string_view(der));
  const EcdsaSignaturePtr pair(d2i_ECDSA_SIG(nullptr, &data, static_cast<long>(der.size())));
  std::string bytes(2 * static_cast<std::size_t>(coordinate), '\0');
  BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), bytes_of(bytes), coordinate);
  BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), bytes_of(bytes) + coordinate, coordinate);
  return bytes;
}

}  // namespace

Signer Signer::rsa(unsigned bits) {
  return Signer(held(EVP_RSA_gen(bits)));
}

Signer Signer::ec(const char* curve) {
  return Signer(held(EVP_EC_gen(curve)));
}

Signer Signer::ed25519() {
  return Signer(held(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")));
}

std::string Signer::jwk(std::string_view more) const {
  const auto* key = key_->public_key.get();
  switch (EVP_PKEY_get_base_id(key)) {
    case EVP_PKEY_RSA:
      return fmt::format(R"({{"kty":"RSA","n":"{}","e":"{}"{}}})",
                         encode_base64(number(key, OSSL_PKEY_PARAM_RSA_N, 0)),
                         encode_base64(number(key, OSSL_PKEY_PARAM_RSA_E, 0)), more);
    case EVP_PKEY_EC: {
      const auto [curve, size] = curve_of(key);
      return fmt::format(R"({{"kty":"EC","crv":"{}","x":"{}","y":"{}"{}}})", curve,
                         encode_base64(number(key, OSSL_PKEY_PARAM_EC_PUB_X, size)),
                         encode_base64(number(key, OSSL_PKEY_PARAM_EC_PUB_Y, size)), more);
    }
    default: {
      std::string raw(kEd25519Size, '\0');
      std::size_t size = raw.size();
      ETCDMON_ASSERT(EVP_PKEY_get_raw_public_key(key, bytes_of(raw), &size) == 1);
      return fmt::format(R"({{"kty":"OKP","crv":"Ed25519","x":"{}"{}}})", encode_base64(raw), more);
    }
  }
}

std::string Signer::public_pem() const {
  const BioPtr bio(BIO_new(BIO_s_mem()));
  ETCDMON_ASSERT(PEM_write_bio_PUBKEY(bio.get(), key_->public_key.get()) == 1);
  return text_of(bio.get());
}

std::string Signer::private_pem() const {
  const BioPtr bio(BIO_new(BIO_s_mem()));
  ETCDMON_ASSERT(PEM_write_bio_PrivateKey(bio.get(), key_->public_key.get(), nullptr, nullptr, 0,
                                          nullptr, nullptr) == 1);
  return text_of(bio.get());
}

Key Signer::key(std::string id) const {
  auto keys = Key::from_pem(public_pem());
  ETCDMON_ASSERT(keys && keys->size() == 1);
  return std::move(keys->front()).with_id(std::move(id));
}

std::string Signer::sign(Algorithm algorithm, std::string_view text) const {
  const EvpDigestContextPtr context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* parameters = nullptr;
  ETCDMON_ASSERT(EVP_DigestSignInit(context.get(), &parameters, digest_of(algorithm), nullptr,
                                    key_->public_key.get()) == 1);
  if (name_of(algorithm).starts_with("PS")) {
    EVP_PKEY_CTX_set_rsa_padding(parameters, RSA_PKCS1_PSS_PADDING);
    EVP_PKEY_CTX_set_rsa_pss_saltlen(parameters, RSA_PSS_SALTLEN_DIGEST);
  }
  std::size_t size = 0;
  ETCDMON_ASSERT(EVP_DigestSign(context.get(), nullptr, &size, bytes_of(text), text.size()) == 1);
  std::string signature(size, '\0');
  ETCDMON_ASSERT(
      EVP_DigestSign(context.get(), bytes_of(signature), &size, bytes_of(text), text.size()) == 1);
  signature.resize(size);
  return name_of(algorithm).starts_with("ES")
             ? from_der(signature, curve_of(key_->public_key.get()).coordinate)
             : signature;
}

std::string Signer::token(Algorithm algorithm, std::string_view header,
                          std::string_view payload) const {
  const auto text = fmt::format("{}.{}", encode_base64(header), encode_base64(payload));
  return fmt::format("{}.{}", text, encode_base64(sign(algorithm, text)));
}

const Signer& rsa() {
  static const auto kSigner = Signer::rsa();
  return kSigner;
}

const Signer& ec() {
  static const auto kSigner = Signer::ec();
  return kSigner;
}

std::string hmac_token(std::string_view secret, std::string_view header, std::string_view payload) {
  const auto text = fmt::format("{}.{}", encode_base64(header), encode_base64(payload));
  return fmt::format("{}.{}", text, encode_base64(hmac_sha256(secret, text)));
}

std::string token_of(std::string_view header, std::string_view payload,
                     std::string_view signature) {
  return fmt::format("{}.{}.{}", encode_base64(header), encode_base64(payload),
                     encode_base64(signature));
}

}  // namespace etcdmon::auth::test
