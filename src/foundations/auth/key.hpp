// auth/key.hpp: keys that verify the signatures of tokens.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

/// The supported algorithms. "none" is not one of them.
enum class Algorithm : std::uint8_t {
  kRs256,
  kRs384,
  kRs512,
  kPs256,
  kPs384,
  kPs512,
  kEs256,
  kEs384,
  kEs512,
  kEdDsa,  ///< with Ed25519
  kHs256,
};

/// "RS256", exactly as in the header of a token.
std::string_view name_of(Algorithm algorithm);
std::optional<Algorithm> algorithm_of(std::string_view name);

/// Restricts a key to algorithms of its kind, so that a public key can never be used as the secret
/// of an HMAC, whatever the token's header says.
enum class KeyType : std::uint8_t { kRsa, kEcP256, kEcP384, kEcP521, kEd25519, kHmac };

struct KeyMaterial;

/// A key for verification. Weak keys are refused.
///
/// Threads: immutable, may be shared.
class Key {
 public:
  /// Big-endian numbers. Errors: kInvalidArgument: fewer than 2048 bits or more than 8192, or an
  /// exponent that is even, 1, or longer than 32 bits.
  static Result<Key> rsa(std::string_view modulus, std::string_view exponent);
  /// `curve` as in a JWK: "P-256". Errors: kInvalidArgument: another curve, coordinates of another
  /// size, not on the curve.
  static Result<Key> ec(std::string_view curve, std::string_view x, std::string_view y);
  /// Errors: kInvalidArgument: not 32 bytes.
  static Result<Key> ed25519(std::string_view x);
  /// Errors: kInvalidArgument: fewer than 32 bytes, or a PEM key or certificate, which may be
  /// public.
  static Result<Key> hmac(const Secret& secret);
  /// Every public key and certificate of a PEM text. Issuer and expiry of certificates are ignored.
  /// Errors: kInvalidArgument: no key, a private key, an unknown kind, a weak key, more than 256
  /// KiB.
  static Result<std::vector<Key>> from_pem(std::string_view text);

  KeyType type() const { return type_; }
  /// The name used in tokens (`kid`). May be empty.
  const std::string& id() const { return id_; }
  Key with_id(std::string id) &&;
  /// Restricts the key to this algorithm.
  Key only_for(Algorithm algorithm) &&;

  /// Whether the key supports this algorithm and is allowed to use it.
  bool fits(Algorithm algorithm) const;
  /// Also false if the algorithm does not match.
  bool verify(Algorithm algorithm, std::string_view text, std::string_view signature) const;

 private:
  Key(KeyType type, std::shared_ptr<const KeyMaterial> material)
      : type_(type), material_(std::move(material)) {}
  static Result<Key> of(KeyMaterial material);

  KeyType type_;
  std::string id_;
  std::optional<Algorithm> only_;
  std::shared_ptr<const KeyMaterial> material_;
};

}  // namespace etcdmon::auth
