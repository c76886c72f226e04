#include "etcd/checksummed_file.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/file_error.hpp"
#include "base/openssl_pointers.hpp"
#include "os/file.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::etcd {

struct TrailingChecksum::Digest {
  EvpDigestContextPtr context{EVP_MD_CTX_new()};
};

TrailingChecksum::TrailingChecksum() : digest_(std::make_unique<Digest>()) {
  ETCDMON_ASSERT(EVP_DigestInit_ex(digest_->context.get(), EVP_sha256(), nullptr) == 1);
}

TrailingChecksum::~TrailingChecksum() = default;

void TrailingChecksum::digest(std::string_view bytes) {
  ETCDMON_ASSERT(EVP_DigestUpdate(digest_->context.get(), bytes.data(), bytes.size()) == 1);
}

void TrailingChecksum::add(std::string_view bytes) {
  if (bytes.size() >= kSize) {
    digest(tail_);
    digest(bytes.substr(0, bytes.size() - kSize));
    tail_ = bytes.substr(bytes.size() - kSize);
    return;
  }
  tail_ += bytes;
  const auto content = tail_.size() - std::min(tail_.size(), kSize);
  digest(std::string_view(tail_).substr(0, content));
  tail_.erase(0, content);
}

bool TrailingChecksum::matches() {
  std::array<unsigned char, EVP_MAX_MD_SIZE> sum{};
  unsigned length = 0;
  ETCDMON_ASSERT(EVP_DigestFinal_ex(digest_->context.get(), sum.data(), &length) == 1);
  return tail_.size() == kSize && length == kSize &&
         std::memcmp(tail_.data(), sum.data(), kSize) == 0;
}

Result<std::shared_ptr<ChecksummedFile>> ChecksummedFile::create(std::string path) {
  std::error_code ignored;
  const auto existing = std::filesystem::status(path, ignored).type();
  // The rename would replace a device or a folder.
  if (existing != std::filesystem::file_type::regular &&
      existing != std::filesystem::file_type::not_found &&
      existing != std::filesystem::file_type::none) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} exists and is not a regular file", path), Cause::kLocal};
  }
  auto draft = os::TemporaryFile::create(path + ".part.");
  if (!draft) return file_error("creating", path, draft.error());
  return std::shared_ptr<ChecksummedFile>(new ChecksummedFile(std::move(path), std::move(*draft)));
}

Result<void> ChecksummedFile::write(std::string_view bytes) {
  if (const auto error = os::append_uncached(draft_.file(), size_, bytes))
    return file_error("writing", path_, error);
  size_ += bytes.size();
  checksum_.add(bytes);
  return {};
}

Result<void> ChecksummedFile::finish() {
  if (!checksum_.matches()) {
    return Error{ErrorCode::kDataLoss,
                 "the received snapshot does not match the SHA-256 that the server sent; nothing "
                 "was saved",
                 Cause::kProtocol};
  }
  if (const auto error = draft_.commit(path_)) return file_error("writing", path_, error);
  const auto error = os::sync_directory(os::Path(path_).parent_path());
  return error ? file_error("syncing the directory of", path_, error) : Result<void>();
}

}  // namespace etcdmon::etcd
