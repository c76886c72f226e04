// auth/testing/signer.hpp: keys made for a test, and tokens signed with them.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "auth/key.hpp"

namespace etcdmon::auth::test {

/// A private key and its public half. Copies share it.
class Signer {
 public:
  static Signer rsa(unsigned bits = 2048);
  static Signer ec(const char* curve = "P-256");
  static Signer ed25519();

  /// The public key as in an issuer's JWK Set; `more` contains further members: `,"kid":"a"`.
  std::string jwk(std::string_view more = {}) const;
  std::string public_pem() const;
  std::string private_pem() const;
  /// The public half. Fails the test if it is refused.
  Key key(std::string id = {}) const;

  std::string sign(Algorithm algorithm, std::string_view text) const;
  /// Header and payload as JSON, signed with `algorithm` whatever the header says.
  std::string token(Algorithm algorithm, std::string_view header, std::string_view payload) const;

 private:
  explicit Signer(std::shared_ptr<const KeyMaterial> key) : key_(std::move(key)) {}
  std::shared_ptr<const KeyMaterial> key_;
};

/// Created once, since creating an RSA key is slow.
const Signer& rsa();
const Signer& ec();

/// A token of HS256.
std::string hmac_token(std::string_view secret, std::string_view header, std::string_view payload);
/// Three segments with any signature.
std::string token_of(std::string_view header, std::string_view payload, std::string_view signature);

}  // namespace etcdmon::auth::test
