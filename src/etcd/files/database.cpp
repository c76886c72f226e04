#include "etcd/files/database.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "etcd/detail/checksummed_file.hpp"
#include "etcd/key_log.hpp"

namespace etcdmon::etcd {

namespace {

struct OpenFile {
  OpenFile() = default;
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() {
    if (descriptor >= 0) ::close(descriptor);
  }

  int descriptor = -1;
  std::string path;
};

Result<std::unique_ptr<OpenFile>> open_unused(const std::string& path) {
  auto file = std::make_unique<OpenFile>();
  file->path = path;
  file->descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  struct stat status{};
  if (file->descriptor < 0 || ::fstat(file->descriptor, &status) != 0) {
    return Error{errno == ENOENT ? ErrorCode::kNotFound : ErrorCode::kUnavailable,
                 std::generic_category().message(errno)};
  }
  if (!S_ISREG(status.st_mode)) {
    return Error{ErrorCode::kInvalidArgument,
                 "not a regular file: specify a snapshot, or member/snap/db in a member's data "
                 "directory"};
  }
  // etcd holds this lock while it runs. It reuses pages, so a reader would see a mix of states.
  if (::flock(file->descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    return Error{ErrorCode::kFailedPrecondition,
                 "it is in use by a running etcd. Stop that member first"};
  }
  ::flock(file->descriptor, LOCK_UN);
  return file;
}

std::string unpack_directory(const UnpackOptions& options) {
  if (!options.directory.empty()) return options.directory;
  const char* const chosen = std::getenv("TMPDIR");
  if (chosen != nullptr && *chosen != '\0') return chosen;
  // /tmp is often held in memory.
  return ::access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp";
}

// A member on the same disk would stop if the disk were full even for a moment.
bool is_nearly_full(int descriptor) {
  constexpr std::uint64_t kReserve = 200'000'000;
  struct statvfs disk{};
  return ::fstatvfs(descriptor, &disk) == 0 &&
         disk.f_bavail * disk.f_frsize <
             std::min<std::uint64_t>(kReserve, disk.f_blocks * disk.f_frsize / 20);
}

Result<MappedDatabase> map_copy(const OpenFile& file, const UnpackOptions& options) {
  const auto directory = unpack_directory(options);
  const auto cannot_write = [&](int number) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot write a temporary copy to {}: {}{}", directory,
                             std::generic_category().message(number),
                             options.directory.empty() ? ". Set TMPDIR to another directory" : "")};
  };
  const auto copy = std::make_shared<OpenFile>();
  const auto append = [&](std::string_view piece) -> Result<void> {
    if (copy->descriptor < 0) {
      auto name = directory + "/.etcd-monitor-XXXXXX";
      copy->descriptor = ::mkostemp(name.data(), O_CLOEXEC);
      if (copy->descriptor < 0) return cannot_write(errno);
      ::unlink(name.c_str());
    }
    if (is_nearly_full(copy->descriptor)) return cannot_write(ENOSPC);
    while (!piece.empty()) {
      const auto written = ::write(copy->descriptor, piece.data(), piece.size());
      if (written < 0) return cannot_write(errno);
      piece.remove_prefix(static_cast<std::size_t>(written));
    }
    return {};
  };
  if (const auto done = extract_database(file.descriptor, file.path, options, append); !done)
    return done.error();
  // Not getpid(): /proc may belong to another PID namespace.
  std::error_code ignored;
  copy->path =
      fmt::format("/proc/{}/fd/{}", std::filesystem::read_symlink("/proc/self", ignored).string(),
                  copy->descriptor);
  ETCDMON_TRY(auto mapping, MappedFile::open(copy->path));
  return MappedDatabase{std::move(mapping), UnpackedPath(copy, &copy->path)};
}

// Pages are multiples of a sector, and a snapshot adds 32 bytes. etcdutl decides the same way.
bool has_only_pages(std::uint64_t size) {
  constexpr std::uint64_t kSector = 512;
  return size % kSector == 0;
}

Result<DatabaseKind> require_match(TrailingChecksum& sum) {
  if (sum.matches()) return DatabaseKind::kSnapshot;
  return Error{ErrorCode::kDataLoss,
               "damaged or truncated: the SHA-256 at its end is missing or does not match"};
}

Result<MappedDatabase> map_unnamed(const std::string& path, const UnpackOptions& options) {
  ETCDMON_TRY(const auto file, open_unused(path));
  auto plain = MappedFile::open(path);
  if (plain && begins_like_database(plain->bytes())) return MappedDatabase{*std::move(plain)};
  return map_copy(*file, options);
}

Result<DatabaseKind> check_unnamed(const std::string& path, const UnpackOptions& options) {
  ETCDMON_TRY(const auto file, open_unused(path));
  TrailingChecksum sum;
  std::uint64_t size = 0;
  const auto done = extract_database(file->descriptor, path, options, [&](std::string_view piece) {
    sum.add(piece);
    size += piece.size();
    return Result<void>{};
  });
  // The file is not read again soon, and would evict other files from the page cache.
  ::posix_fadvise(file->descriptor, 0, 0, POSIX_FADV_DONTNEED);
  if (!done) return done.error();
  if (!has_only_pages(size)) return require_match(sum);
  ETCDMON_TRY(const auto copy, map_copy(*file, options));
  auto kind = check_database(copy.mapping.bytes());
  // It begins like a database, so a search must not ignore it.
  if (!kind) kind.error().code = ErrorCode::kDataLoss;
  return kind;
}

template <class T>
Result<T> naming(const std::string& path, Result<T> result) {
  if (result) return result;
  result.error().cause = Cause::kLocal;
  return with_context(std::move(result).error(), path);
}

}  // namespace

Result<MappedDatabase> map_database(const std::string& path, const UnpackOptions& options) {
  return naming(path, map_unnamed(path, options));
}

Result<DatabaseKind> check_database(std::string_view bytes) {
  if (!has_only_pages(bytes.size())) {
    TrailingChecksum sum;
    sum.add(bytes);
    return require_match(sum);
  }
  ETCDMON_TRY(const auto log, KeyLog::read(bytes));
  if (log.missing_revision() == 0) return DatabaseKind::kMember;
  return Error{ErrorCode::kDataLoss,
               fmt::format("damaged: revision {} is missing", log.missing_revision())};
}

Result<DatabaseKind> check_database_file(const std::string& path, const UnpackOptions& options) {
  return naming(path, check_unnamed(path, options));
}

}  // namespace etcdmon::etcd
