// net/detail/tls_files.hpp: certificates and keys in files that may be replaced while in use.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/openssl_pointers.hpp"
#include "base/result.hpp"
#include "net/tls.hpp"
#include "os/file.hpp"

namespace etcdmon::net::detail {

/// Identifies an unchanged file.
using FileStamp = os::FileStatus;

/// Loads something from files, and again when they change.
///
/// Threads: the loop only.
class ReloadableFiles {
 public:
  virtual ~ReloadableFiles() = default;

  /// Checks the files at most once a second and loads new versions. Invalid ones are ignored.
  void refresh(SteadyTime now);
  /// Why the newest files are not in use; empty if they are.
  const std::string& reload_error() const { return reload_error_; }

 protected:
  explicit ReloadableFiles(std::vector<std::string> paths)
      : paths_(std::move(paths)), stamps_(paths_.size()) {}

  Result<void> load_first();
  /// Loads all files, or changes nothing after an error.
  virtual Result<void> load_again() = 0;

 private:
  std::vector<std::string> paths_;
  std::vector<FileStamp> stamps_;
  SteadyTime looked_at_;
  std::string reload_error_;
};

using X509StorePtr = std::unique_ptr<X509_STORE, FunctionDeleter<X509_STORE_free>>;

/// Errors of all: kInvalidArgument with the file's name.
Result<std::vector<X509Ptr>> read_certificates(std::string_view what, const std::string& path);
/// The authorities in the file; empty path: the system's. All contexts of a thread share them until
/// the file changes, because the system's take 0.8 MB and 25 ms.
Result<X509StorePtr> shared_authorities(const std::string& path);
/// Uses this certificate with the chain in the same file. `whose`: "client".
Result<Certificate> use_identity(SSL_CTX* context, std::string_view whose,
                                 const std::string& cert_path, const std::string& key_path);

}  // namespace etcdmon::net::detail
