// net/testing/tls_peer.hpp: certificates created in this process, and a TLS server on loopback.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace etcdmon::net::test {

struct Identity {
  std::string cert_pem;
  std::string key_pem;
};

struct IdentityOptions {
  std::string name = "etcd";
  std::vector<std::string> names = {"DNS:localhost", "IP:127.0.0.1"};
  std::chrono::seconds begins{-3600};  ///< from now
  std::chrono::seconds ends{3600};
  std::string usage = "serverAuth,clientAuth";
};

/// Signs EC P-256 certificates.
class Authority {
 public:
  explicit Authority(const std::string& name);
  ~Authority();
  Authority(const Authority&) = delete;
  Authority& operator=(const Authority&) = delete;

  std::string pem() const;
  /// The same name and key, with another end.
  std::string renewed_pem(std::chrono::seconds ends) const;
  Identity issue(const IdentityOptions& options = {}) const;

 private:
  struct Keys;
  std::unique_ptr<Keys> keys_;
};

/// A folder with files that is removed afterwards.
class TempFolder {
 public:
  TempFolder();
  ~TempFolder();
  TempFolder(const TempFolder&) = delete;
  TempFolder& operator=(const TempFolder&) = delete;

  /// Replaces the file atomically, so that its inode changes; returns its path.
  std::string write(const std::string& name, const std::string& text) const;
  std::string path(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_;
};

/// A blocking TLS server on its own thread: serves one connection after the other, sends "hello"
/// and returns what it receives, until the client closes.
///
/// Threads: the counters may be read from any thread.
class TlsPeer {
 public:
  struct Options {
    Identity identity{};
    std::string client_ca{};  ///< PEM; not empty: a client certificate is required
    bool tls12_only = false;
    bool tls11_only = false;
    std::string alpn{};  ///< the only supported protocol; empty: ignores ALPN
    /// If not empty: no "hello" and no echo; each request that ends with an empty line gets the
    /// next of these texts, in pieces like etcd's.
    std::vector<std::string> replies{};
  };

  explicit TlsPeer(Options options);
  ~TlsPeer();
  TlsPeer(const TlsPeer&) = delete;
  TlsPeer& operator=(const TlsPeer&) = delete;

  std::uint16_t port() const;
  int handshakes() const;
  int resumed() const;

 private:
  struct Server;
  std::unique_ptr<Server> server_;
};

}  // namespace etcdmon::net::test
