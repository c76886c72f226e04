#include "auth/key.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include <fmt/format.h>
#include <openssl/core_names.h>
#include <openssl/rsa.h>

#include "auth/detail/openssl.hpp"
#include "base/digest.hpp"

namespace etcdmon::auth {

namespace {

using namespace detail;

constexpr int kLeastRsaBits = 2048;
constexpr int kMostRsaBits = 8192;
constexpr int kMostExponentBits = 32;
constexpr std::size_t kLeastSecret = 32;
constexpr std::size_t kEd25519Key = 32;
constexpr std::size_t kMostPem = 256U << 10U;

struct Scheme {
  Algorithm algorithm;
  std::string_view name;
  KeyType type;
  const EVP_MD* (*digest)() = nullptr;
  bool pss = false;
};

constexpr std::array kSchemes{
    Scheme{Algorithm::kRs256, "RS256", KeyType::kRsa, EVP_sha256},
    Scheme{Algorithm::kRs384, "RS384", KeyType::kRsa, EVP_sha384},
    Scheme{Algorithm::kRs512, "RS512", KeyType::kRsa, EVP_sha512},
    Scheme{Algorithm::kPs256, "PS256", KeyType::kRsa, EVP_sha256, true},
    Scheme{Algorithm::kPs384, "PS384", KeyType::kRsa, EVP_sha384, true},
    Scheme{Algorithm::kPs512, "PS512", KeyType::kRsa, EVP_sha512, true},
    Scheme{Algorithm::kEs256, "ES256", KeyType::kEcP256, EVP_sha256},
    Scheme{Algorithm::kEs384, "ES384", KeyType::kEcP384, EVP_sha384},
    Scheme{Algorithm::kEs512, "ES512", KeyType::kEcP521, EVP_sha512},
    Scheme{Algorithm::kEdDsa, "EdDSA", KeyType::kEd25519},
    Scheme{Algorithm::kEdDsa, "Ed25519", KeyType::kEd25519},  // its name in RFC 9864
    Scheme{Algorithm::kHs256, "HS256", KeyType::kHmac},
};

const Scheme& scheme_of(Algorithm algorithm) {
  return *std::ranges::find(kSchemes, algorithm, &Scheme::algorithm);
}

struct Curve {
  KeyType type;
  std::string_view name;
  const char* group;       ///< its name in OpenSSL
  std::size_t coordinate;  ///< bytes
};

constexpr std::array kCurves{
    Curve{KeyType::kEcP256, "P-256", "prime256v1", 32},
    Curve{KeyType::kEcP384, "P-384", "secp384r1", 48},
    Curve{KeyType::kEcP521, "P-521", "secp521r1", 66},
};

Error bad_key(std::string message) {
  // Clears OpenSSL's error queue, so that later calls do not report errors of this key.
  ERR_clear_error();
  return Error{ErrorCode::kInvalidArgument, std::move(message), Cause::kLocal};
}

EvpKeyPtr from_parameters(const char* kind, OSSL_PARAM_BLD* builder) {
  const OpensslParamsPtr parameters(OSSL_PARAM_BLD_to_param(builder));
  const EvpKeyContextPtr context(EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr));
  EVP_PKEY* key = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    return nullptr;
  }
  return EvpKeyPtr(key);
}

// Null: an unsupported one.
const Curve* curve_of(const EVP_PKEY* key) {
  std::array<char, 64> group{};
  if (EVP_PKEY_get_utf8_string_param(key, OSSL_PKEY_PARAM_GROUP_NAME, group.data(), group.size(),
                                     nullptr) != 1)
    return nullptr;
  const auto* const found =
      std::ranges::find(kCurves, std::string_view(group.data()), &Curve::group);
  return found == kCurves.end() ? nullptr : &*found;
}

// Null: another kind, or invalid.
std::optional<std::string> weakness_of_rsa(const EVP_PKEY* key) {
  const int bits = EVP_PKEY_get_bits(key);
  if (bits < kLeastRsaBits || bits > kMostRsaBits) {
    return fmt::format("an RSA key of {} bits; the allowed range is {} to {}", bits, kLeastRsaBits,
                       kMostRsaBits);
  }
  BIGNUM* number = nullptr;
  if (EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_RSA_E, &number) != 1) return "not an RSA key";
  const BignumPtr exponent(number);
  if (BN_is_odd(exponent.get()) != 1 || BN_is_one(exponent.get()) == 1 ||
      BN_num_bits(exponent.get()) > kMostExponentBits) {
    return "an RSA key with an invalid exponent";
  }
  return std::nullopt;
}

bool verify_with(EVP_PKEY* key, const EVP_MD* digest, bool pss, std::string_view text,
                 std::string_view signature) {
  const EvpDigestContextPtr context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* parameters = nullptr;
  const bool ready =
      context && EVP_DigestVerifyInit(context.get(), &parameters, digest, nullptr, key) == 1 &&
      (!pss || (EVP_PKEY_CTX_set_rsa_padding(parameters, RSA_PKCS1_PSS_PADDING) == 1 &&
                EVP_PKEY_CTX_set_rsa_pss_saltlen(parameters, RSA_PSS_SALTLEN_DIGEST) == 1));
  const bool good = ready && EVP_DigestVerify(context.get(), bytes_of(signature), signature.size(),
                                              bytes_of(text), text.size()) == 1;
  ERR_clear_error();
  return good;
}

/// A token contains both numbers concatenated; OpenSSL expects DER.
std::optional<std::string> to_der(std::string_view signature, std::size_t coordinate) {
  if (signature.size() != 2 * coordinate) return std::nullopt;
  const int size_of_one = static_cast<int>(coordinate);
  BignumPtr r(BN_bin2bn(bytes_of(signature), size_of_one, nullptr));
  BignumPtr s(BN_bin2bn(bytes_of(signature) + coordinate, size_of_one, nullptr));
  const EcdsaSignaturePtr pair(ECDSA_SIG_new());
  if (!r || !s || !pair || ECDSA_SIG_set0(pair.get(), r.get(), s.get()) != 1) return std::nullopt;
  std::ignore = r.release();  // the signature owns both now
  std::ignore = s.release();
  unsigned char* der = nullptr;
  const int size = i2d_ECDSA_SIG(pair.get(), &der);
  if (size <= 0) return std::nullopt;
  std::string text(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return text;
}

EvpKeyPtr key_of_block(const std::string& label, const unsigned char* data, long size) {
  if (label == PEM_STRING_PUBLIC) return EvpKeyPtr(d2i_PUBKEY(nullptr, &data, size));
  if (label == PEM_STRING_X509 || label == PEM_STRING_X509_TRUSTED) {
    const X509Ptr certificate(d2i_X509(nullptr, &data, size));
    return certificate ? EvpKeyPtr(X509_get_pubkey(certificate.get())) : nullptr;
  }
  return nullptr;
}

}  // namespace

std::string_view name_of(Algorithm algorithm) {
  return scheme_of(algorithm).name;
}

std::optional<Algorithm> algorithm_of(std::string_view name) {
  const auto* const found = std::ranges::find(kSchemes, name, &Scheme::name);
  return found == kSchemes.end() ? std::nullopt : std::optional(found->algorithm);
}

Result<Key> Key::of(KeyMaterial material) {
  KeyType type = KeyType::kHmac;
  if (auto* key = material.public_key.get(); key != nullptr) {
    const int kind = EVP_PKEY_get_base_id(key);
    if (kind == EVP_PKEY_RSA) {
      type = KeyType::kRsa;
      if (auto weakness = weakness_of_rsa(key)) return bad_key(*std::move(weakness));
    } else if (const auto* curve = kind == EVP_PKEY_EC ? curve_of(key) : nullptr) {
      type = curve->type;
    } else if (kind == EVP_PKEY_ED25519) {
      type = KeyType::kEd25519;
    } else {
      return bad_key("an unsupported key type; use RSA, EC with P-256, P-384 or P-521, or Ed25519");
    }
  }
  return Key(type, std::make_shared<const KeyMaterial>(std::move(material)));
}

Result<Key> Key::rsa(std::string_view modulus, std::string_view exponent) {
  constexpr std::size_t kMostBytes = kMostRsaBits / 8 + 1;
  if (modulus.size() > kMostBytes || exponent.size() > kMostBytes) {
    return bad_key("an RSA key with too many bits");
  }
  const BignumPtr n(BN_bin2bn(bytes_of(modulus), static_cast<int>(modulus.size()), nullptr));
  const BignumPtr e(BN_bin2bn(bytes_of(exponent), static_cast<int>(exponent.size()), nullptr));
  const OpensslParamBuilderPtr builder(OSSL_PARAM_BLD_new());
  if (!n || !e || !builder ||
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, n.get()) != 1 ||
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, e.get()) != 1) {
    return bad_key("not an RSA key");
  }
  KeyMaterial material;
  material.public_key.reset(from_parameters("RSA", builder.get()).release());
  if (!material.public_key) return bad_key("not an RSA key");
  return of(std::move(material));
}

Result<Key> Key::ec(std::string_view curve, std::string_view x, std::string_view y) {
  const auto* const known = std::ranges::find(kCurves, curve, &Curve::name);
  if (known == kCurves.end())
    return bad_key(fmt::format("an EC key with the unsupported curve {}", curve));
  if (x.size() != known->coordinate || y.size() != known->coordinate) {
    return bad_key(
        fmt::format("an EC key whose coordinates are not {} bytes long", known->coordinate));
  }
  const std::string point = fmt::format("\x04{}{}", x, y);
  const OpensslParamBuilderPtr builder(OSSL_PARAM_BLD_new());
  if (!builder ||
      OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, known->group, 0) !=
          1 ||
      OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                       point.size()) != 1) {
    return bad_key("not an EC key");
  }
  KeyMaterial material;
  material.public_key.reset(from_parameters("EC", builder.get()).release());
  if (!material.public_key) return bad_key("an EC key that is not on the curve");
  return of(std::move(material));
}

Result<Key> Key::ed25519(std::string_view x) {
  if (x.size() != kEd25519Key) return bad_key("an Ed25519 key must be 32 bytes long");
  KeyMaterial material;
  material.public_key.reset(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, bytes_of(x), x.size()));
  if (!material.public_key) return bad_key("not an Ed25519 key");
  return of(std::move(material));
}

Result<Key> Key::hmac(const Secret& secret) {
  if (secret.reveal().size() < kLeastSecret) {
    return bad_key(fmt::format("an HMAC key must be at least {} bytes long", kLeastSecret));
  }
  if (secret.reveal().find("-----BEGIN ") != std::string::npos) {
    return bad_key(
        "a PEM file cannot be an HMAC key: anyone with the public key could sign tokens");
  }
  KeyMaterial material;
  material.secret = secret;
  return of(std::move(material));
}

Result<std::vector<Key>> Key::from_pem(std::string_view text) {
  if (text.size() > kMostPem) return bad_key("the PEM file is larger than 256 KiB");
  const BioPtr source(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  std::vector<Key> keys;
  char* name = nullptr;
  char* header = nullptr;
  unsigned char* data = nullptr;
  long size = 0;
  while (source && PEM_read_bio(source.get(), &name, &header, &data, &size) == 1) {
    const std::string label(name);
    KeyMaterial material;
    material.public_key.reset(key_of_block(label, data, size).release());
    OPENSSL_free(name);
    OPENSSL_free(header);
    OPENSSL_clear_free(data, static_cast<std::size_t>(size));
    if (label.ends_with("PRIVATE KEY")) {
      return bad_key("this is a private key; use the public key");
    }
    if (!material.public_key) return bad_key(fmt::format("\"{}\" is not a public key", label));
    ETCDMON_TRY(auto key, of(std::move(material)));
    keys.push_back(std::move(key));
  }
  ERR_clear_error();
  if (keys.empty()) return bad_key("no PEM public key or certificate found");
  return keys;
}

Key Key::with_id(std::string id) && {
  id_ = std::move(id);
  return std::move(*this);
}

Key Key::only_for(Algorithm algorithm) && {
  only_ = algorithm;
  return std::move(*this);
}

bool Key::fits(Algorithm algorithm) const {
  return (!only_ || *only_ == algorithm) && scheme_of(algorithm).type == type_;
}

bool Key::verify(Algorithm algorithm, std::string_view text, std::string_view signature) const {
  if (!fits(algorithm)) return false;
  if (type_ == KeyType::kHmac)
    return equal_in_constant_time(hmac_sha256(material_->secret.reveal(), text), signature);
  const auto& scheme = scheme_of(algorithm);
  const auto* const digest = scheme.digest == nullptr ? nullptr : scheme.digest();
  auto* key = material_->public_key.get();
  const auto* const curve = std::ranges::find(kCurves, type_, &Curve::type);
  if (curve == kCurves.end()) return verify_with(key, digest, scheme.pss, text, signature);
  const auto der = to_der(signature, curve->coordinate);
  return der && verify_with(key, digest, false, text, *der);
}

}  // namespace etcdmon::auth
