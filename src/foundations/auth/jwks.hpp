// auth/jwks.hpp: an issuer's keys, and how long they are valid.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "auth/key.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::auth {

struct KeySet {
  std::vector<Key> keys;
  /// Why keys were skipped: one line each, for the log.
  std::vector<std::string> skipped;
};

/// Parses a JWK Set (RFC 7517) of RSA, EC and Ed25519 keys. Skips keys for encryption,
/// unknown kinds, weak and invalid keys, since a set may contain keys for other purposes, and
/// secrets (`oct`), which are never published. Errors: kInvalidArgument: not a JWK Set, more than
/// 256 KiB, more than 64 keys.
Result<KeySet> parse_jwks(std::string_view text);
/// Returns the set. Errors: kInvalidArgument: it has no key, so that every token would be refused.
Result<KeySet> require_key(KeySet set);

/// URLs from an issuer's discovery document. Empty: not supported by the issuer.
struct Discovery {
  std::string jwks;
  std::string authorization;
  std::string token;
  std::string userinfo;
  std::vector<std::string> scopes;  ///< supported scopes, if it lists them
  bool secret_in_body = false;      ///< it does not accept the client's secret as HTTP Basic
  bool names_itself = false;        ///< its responses to browsers have `iss` (RFC 9207)
};

/// Errors: kInvalidArgument: not a discovery document, one of another issuer, or a URL without
/// https.
Result<Discovery> parse_discovery(std::string_view document, std::string_view issuer);

/// The keys of one issuer over time. Decides only when to fetch them; its owner fetches and reports
/// the result.
///
/// An issuer starts to use new keys without notice. So a token with an unknown key triggers a
/// fetch, but not every such token, since any client can send invented key names. Until a fetch has
/// succeeded that began after the token was issued, the token may be valid.
class IssuerKeys {
 public:
  struct Options {
    std::chrono::seconds refresh{600};  ///< between two fetches
    std::chrono::seconds retry{30};     ///< after a failure, and the minimum between any two
    std::chrono::seconds keep{86'400};  ///< how long old keys remain valid while fetches fail
  };

  /// Keys that are fetched.
  explicit IssuerKeys(Options options) : options_(options) {}
  /// Keys from a file, which are never fetched.
  explicit IssuerKeys(KeySet keys) : keys_(std::move(keys.keys)), fixed_(true) {}

  /// Whether the keys are fetched.
  bool published() const { return !fixed_; }
  /// Empty if the keys are too old.
  std::span<const Key> keys(SteadyTime now) const;
  /// Whether a fetch is due. True until fetch_started().
  bool wants_fetch(SteadyTime now) const;

  /// The issuer may have published new keys since the last fetch that succeeded, before it issued
  /// the token. Always false for keys from a file.
  bool may_lack_key_of(WallTime token_issued, Now now) const;
  /// Until the next fetch has probably ended.
  Duration next_fetch_in(SteadyTime now) const;

  void fetch_started(SteadyTime now);
  /// Replaces all keys, so that revoked ones become invalid. An empty set counts as a failure.
  void fetched(KeySet keys, SteadyTime now);
  void fetch_failed();
  /// Reports a token with an unknown key.
  void missed_key();

 private:
  Options options_;
  std::vector<Key> keys_;
  bool fixed_ = false;
  bool fetching_ = false;
  bool missed_ = false;
  bool failed_ = false;
  std::optional<SteadyTime> started_;
  std::optional<SteadyTime> fetched_;
};

}  // namespace etcdmon::auth
