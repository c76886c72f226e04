#include "net/detail/tls_files.hpp"

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "async/call_within.hpp"
#include "base/service_copy.hpp"
#include "net/detail/certificate.hpp"
#include "net/tls_server.hpp"
#include "os/file.hpp"
#include "os/machine.hpp"
#include "os/permissions.hpp"

namespace etcdmon::net {

Result<Certificate> read_certificate(const std::string& path) {
  ETCDMON_TRY(const auto chain, detail::read_certificates("certificate", path));
  return detail::to_certificate(chain.front().get());
}

namespace detail {

namespace {

constexpr std::chrono::seconds kLookAgain{1};
constexpr std::uint64_t kMaxFile = 16U << 20U;

Error file_error(std::string_view what, const std::string& path, std::string_view why) {
  return Error{ErrorCode::kInvalidArgument, fmt::format("{} {}: {}", what, path, why)};
}

// Reads a file without leaving copies of a private key in freed memory.
class FileText {
 public:
  explicit FileText(std::size_t capacity) : bytes_(capacity) {}
  ~FileText() { OPENSSL_cleanse(bytes_.data(), bytes_.size()); }
  FileText(FileText&&) = default;
  FileText& operator=(FileText&&) = delete;
  FileText(const FileText&) = delete;
  FileText& operator=(const FileText&) = delete;

  std::span<char> space() { return std::span(bytes_).subspan(used_); }
  void add(std::size_t count) { used_ += count; }
  std::string_view view() const { return {bytes_.data(), used_}; }

 private:
  std::vector<char> bytes_;
  std::size_t used_ = 0;
};

Result<FileText> read_file(std::string_view what, const std::string& path) {
  // Non-blocking, in case the path is a pipe without a writer.
  const auto file = os::File::open_without_waiting(readable_path(path));
  const auto status = file ? file->status() : tl::unexpected(file.error());
  if (!status) return file_error(what, path, os::read_failure(path, status.error()));
  if (!status->is_regular) return file_error(what, path, "it is not a file");
  if (status->size > kMaxFile) return file_error(what, path, "it is too large");
  FileText content(static_cast<std::size_t>(status->size));
  while (!content.space().empty()) {
    const auto count = file->read(content.space());
    if (!count) return file_error(what, path, count.error().message());
    if (*count == 0) break;
    content.add(*count);
  }
  return content;
}

int no_passphrase(char*, int, int, void*) {
  return -1;
}

// Where OpenSSL finds the system's authorities.
std::string system_authorities() {
  const char* const configured = std::getenv(X509_get_default_cert_file_env());
  return configured == nullptr ? X509_get_default_cert_file() : configured;
}

void add_system_authorities(X509_STORE* store) {
  const auto& pem = os::system_authorities();
  if (!pem || std::getenv(X509_get_default_cert_file_env()) != nullptr) {
    X509_STORE_set_default_paths(store);
  } else if (const auto authorities = parse_certificates(*pem)) {
    for (const auto& authority : *authorities) X509_STORE_add_cert(store, authority.get());
  }
}

FileStamp stamp_of(const std::string& path) {
  return os::file_status(readable_path(path)).value_or(FileStamp{});
}

std::vector<FileStamp> stamps_of(const std::vector<std::string>& paths) {
  std::vector<FileStamp> all(paths.size());
  std::ranges::transform(paths, all.begin(), stamp_of);
  return all;
}

// A share that hangs must not stop the loop. nullopt: this look or an earlier one has not returned.
std::optional<std::vector<FileStamp>> stamps_in_time(const std::vector<std::string>& paths) {
  constexpr std::chrono::milliseconds kLongestLook{500};
  thread_local const auto kIsLooking = std::make_shared<std::atomic<bool>>(false);
  if (kIsLooking->exchange(true)) return std::nullopt;
  return async::call_within(kLongestLook, [paths, is_looking = kIsLooking] {
    auto all = stamps_of(paths);
    *is_looking = false;
    return all;
  });
}

}  // namespace

Result<void> ReloadableFiles::load_first() {
  // Before reading, so that a file that changes during the read is read again next time.
  stamps_ = stamps_of(paths_);
  looked_at_ = std::chrono::steady_clock::now();
  return load_again();
}

void ReloadableFiles::refresh(SteadyTime now) {
  if (now - looked_at_ < kLookAgain) return;
  looked_at_ = now;
  auto current = stamps_in_time(paths_);
  if (!current || (*current == stamps_ && reload_error_.empty())) return;
  if (const auto loaded = load_again(); !loaded) {
    // This may be half of a rotation, with a new certificate and an old key. Retried at the next
    // check.
    reload_error_ = loaded.error().message;
    return;
  }
  stamps_ = *std::move(current);
  reload_error_.clear();
}

Result<std::vector<X509Ptr>> read_certificates(std::string_view what, const std::string& path) {
  ETCDMON_TRY(const auto file, read_file(what, path));
  auto certificates = parse_certificates(file.view());
  if (!certificates) return file_error(what, path, certificates.error().message);
  return certificates;
}

Result<X509StorePtr> shared_authorities(const std::string& path) {
  struct Loaded {
    FileStamp stamp;
    X509StorePtr store;
  };
  thread_local std::map<std::string, Loaded> known;
  // Before reading, so that a file that changes during the read is read again next time.
  const auto stamp = stamp_of(path.empty() ? system_authorities() : path);
  auto& loaded = known[path];
  if (!loaded.store || loaded.stamp != stamp) {
    X509StorePtr store(X509_STORE_new());
    if (path.empty()) {
      add_system_authorities(store.get());
    } else {
      ETCDMON_TRY(const auto authorities, read_certificates("certificate authorities", path));
      for (const auto& authority : authorities) X509_STORE_add_cert(store.get(), authority.get());
    }
    ERR_clear_error();
    loaded = {stamp, std::move(store)};
  }
  X509_STORE_up_ref(loaded.store.get());
  return X509StorePtr(loaded.store.get());
}

Result<Certificate> use_identity(SSL_CTX* context, std::string_view whose,
                                 const std::string& cert_path, const std::string& key_path) {
  const auto certificate_words = fmt::format("{} certificate", whose);
  const auto key_words = fmt::format("{} key", whose);
  ETCDMON_TRY(const auto chain, read_certificates(certificate_words, cert_path));
  ETCDMON_TRY(const auto key_file, read_file(key_words, key_path));
  const BioPtr in(
      BIO_new_mem_buf(key_file.view().data(), static_cast<int>(key_file.view().size())));
  const EvpKeyPtr key(PEM_read_bio_PrivateKey(in.get(), nullptr, no_passphrase, nullptr));
  if (!key) {
    const bool encrypted = key_file.view().find("ENCRYPTED") != std::string_view::npos;
    ERR_clear_error();
    return file_error(key_words, key_path,
                      encrypted ? "it requires a passphrase; use a key without one"
                                : "there is no PEM private key in it");
  }
  if (X509_check_private_key(chain.front().get(), key.get()) != 1) {
    ERR_clear_error();
    return file_error(key_words, key_path,
                      fmt::format("it does not match the certificate {}", cert_path));
  }
  if (SSL_CTX_use_certificate(context, chain.front().get()) != 1 ||
      SSL_CTX_use_PrivateKey(context, key.get()) != 1) {
    const auto* reason = ERR_reason_error_string(ERR_peek_error());
    const std::string why = reason == nullptr ? "it cannot be used" : reason;
    ERR_clear_error();
    return file_error(certificate_words, cert_path, why);
  }
  for (std::size_t index = 1; index < chain.size(); ++index) {
    SSL_CTX_add1_chain_cert(context, chain[index].get());
  }
  return to_certificate(chain.front().get());
}

}  // namespace detail
}  // namespace etcdmon::net
