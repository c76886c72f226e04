#include "etcd/detail/checksummed_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/openssl_pointers.hpp"

namespace etcdmon::etcd {

namespace {

bool is_page_aligned(std::string_view bytes) {
  return reinterpret_cast<std::uintptr_t>(bytes.data()) % ChecksummedFile::kPage == 0 &&
         bytes.size() % ChecksummedFile::kPage == 0;
}

}  // namespace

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

ChecksummedFile::ChecksummedFile(std::string path)
    : path_(std::move(path)), temporary_path_(path_ + ".part.XXXXXX") {}

ChecksummedFile::~ChecksummedFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
  if (!temporary_path_.empty()) ::unlink(temporary_path_.c_str());
}

Error ChecksummedFile::system_error(std::string_view action) const {
  const int number = errno;
  auto code = ErrorCode::kInternal;
  if (number == ENOSPC || number == EDQUOT || number == EFBIG) code = ErrorCode::kResourceExhausted;
  if (number == ENOENT || number == ENOTDIR) code = ErrorCode::kNotFound;
  if (number == EACCES || number == EROFS || number == EPERM) code = ErrorCode::kPermissionDenied;
  return {code, fmt::format("{} {}: {}", action, path_, std::strerror(number)), Cause::kLocal};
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
  std::shared_ptr<ChecksummedFile> file(new ChecksummedFile(std::move(path)));
  // mkostemp() creates the file with mode 0600.
  file->descriptor_ = ::mkostemp(file->temporary_path_.data(), O_CLOEXEC);
  if (file->descriptor_ >= 0) {
    file->set_direct_io(true);
    return file;
  }
  auto error = file->system_error("creating");
  file->temporary_path_.clear();
  return error;
}

void ChecksummedFile::set_direct_io(bool on) {
  direct_ = ::fcntl(descriptor_, F_SETFL, on ? O_DIRECT : 0) == 0 && on;
}

Result<void> ChecksummedFile::write(std::string_view bytes) {
  for (auto rest = bytes; !rest.empty();) {
    if (direct_ && !is_page_aligned(rest)) set_direct_io(false);
    const auto written = ::write(descriptor_, rest.data(), rest.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0 && errno == EINVAL && direct_) {  // the disk requires another alignment
      set_direct_io(false);
      continue;
    }
    if (written < 0) return system_error("writing");
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  // Starts writing to the disk now, so that fsync() at the end is short.
  ::sync_file_range(descriptor_, static_cast<off64_t>(size_), static_cast<off64_t>(bytes.size()),
                    SYNC_FILE_RANGE_WRITE);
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
  if (::fsync(descriptor_) != 0) return system_error("syncing");
  if (::close(std::exchange(descriptor_, -1)) != 0) return system_error("closing");
  if (::rename(temporary_path_.c_str(), path_.c_str()) != 0) return system_error("renaming to");
  temporary_path_.clear();
  const auto folder = std::filesystem::path(path_).parent_path();
  const int descriptor =
      ::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return system_error("syncing the directory of");
  const bool synced = ::fsync(descriptor) == 0 || errno == EINVAL;
  ::close(descriptor);
  if (!synced) return system_error("syncing the directory of");
  return {};
}

}  // namespace etcdmon::etcd
