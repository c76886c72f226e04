// net/detail/tls_context.hpp: the TlsContext of streams: OpenSSL's context and the session cache.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/openssl_pointers.hpp"
#include "net/detail/tls_files.hpp"
#include "net/tls.hpp"

namespace etcdmon::net::detail {

/// Threads: the loop only.
class OpensslClientContext final : public TlsContext, private ReloadableFiles {
 public:
  static Result<std::shared_ptr<OpensslClientContext>> make(TlsOptions options);

  const TlsOptions& options() const override { return options_; }
  const Certificate* own_certificate() const override {
    return loaded_.own ? &*loaded_.own : nullptr;
  }
  const std::string& reload_error() const override { return ReloadableFiles::reload_error(); }

  using ReloadableFiles::refresh;
  /// Never nullptr. Without files it is created at the first call, since the system's authorities
  /// take 0.8 MB that plain connections do not need.
  SSL_CTX* native();

  /// Number of contexts so far. A session is only valid with the context that created it, since its
  /// certificate was verified with the authorities of that time.
  std::uint64_t generation() const { return generation_; }
  /// A resumed handshake verifies nothing, so the CA of the full one is kept with its session.
  struct Session {
    SslSessionPtr native;
    std::shared_ptr<const Certificate> authority;
  };
  /// The session to resume with this server; nullptr: none.
  const Session* session(const std::string& server) const;
  void keep_session(const std::string& server, Session session, std::uint64_t generation);
  void forget_session(const std::string& server) { sessions_.erase(server); }

 private:
  struct Loaded {
    SslContextPtr context;
    std::optional<Certificate> own;
  };

  explicit OpensslClientContext(TlsOptions options)
      : ReloadableFiles({options.ca_file, options.cert_file, options.key_file}),
        options_(std::move(options)) {}
  bool has_files() const { return !options_.ca_file.empty() || !options_.cert_file.empty(); }
  Result<void> load_again() override;
  Result<Loaded> load() const;
  Result<void> load_authorities(SSL_CTX* context) const;

  TlsOptions options_;
  Loaded loaded_;
  std::uint64_t generation_ = 0;
  std::unordered_map<std::string, Session> sessions_;
};

}  // namespace etcdmon::net::detail
