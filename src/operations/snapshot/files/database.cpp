#include "snapshot/files/database.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/digest.hpp"
#include "etcd/checksummed_file.hpp"
#include "os/file.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "snapshot/key_log.hpp"
#include "snapshot/revision_scanner.hpp"
#include "snapshot/running_sha256.hpp"

namespace etcdmon::snapshot {

namespace {

Result<os::File> open_unused(const std::string& path) {
  auto file = os::File::open_without_waiting(path);
  const auto status = file ? file->status() : tl::unexpected(file.error());
  if (!status) {
    const bool is_missing = status.error() == std::errc::no_such_file_or_directory;
    return Error{is_missing ? ErrorCode::kNotFound : ErrorCode::kUnavailable,
                 status.error().message()};
  }
  if (!status->is_regular) {
    return Error{ErrorCode::kInvalidArgument,
                 "not a regular file: specify a snapshot, or member/snap/db in a member's data "
                 "directory"};
  }
  // etcd holds this lock while it runs. It reuses pages, so a reader would see a mix of states.
  if (os::is_locked(path)) {
    return Error{ErrorCode::kFailedPrecondition,
                 "it is in use by a running etcd. Stop that member first"};
  }
  return std::move(*file);
}

Result<MappedDatabase> map_copy(const os::File& file, const std::string& path,
                                const UnpackOptions& options) {
  const auto directory =
      options.directory.empty() ? os::large_temporary_directory() : options.directory;
  const auto cannot_write = [&](std::error_code error) {
    return Error{
        ErrorCode::kResourceExhausted,
        fmt::format("cannot write a temporary copy to {}: {}{}", directory, error.message(),
                    options.directory.empty() ? ". Set TMPDIR to another directory" : "")};
  };
  std::shared_ptr<os::TemporaryFile> copy;
  const auto append = [&](std::string_view piece) -> Result<void> {
    if (!copy) {
      auto created = os::TemporaryFile::create(directory + "/.etcd-monitor-");
      if (!created) return cannot_write(created.error());
      copy = std::make_shared<os::TemporaryFile>(std::move(*created));
      copy->hide();
    }
    const auto error = is_nearly_full(directory) ? make_error_code(std::errc::no_space_on_device)
                                                 : copy->file().write(piece);
    return error ? cannot_write(error) : Result<void>();
  };
  if (const auto done = extract_database(file, path, options, append); !done) return done.error();
  ETCDMON_TRY(auto mapping, MappedFile::open(copy->path()));
  return MappedDatabase{std::move(mapping), UnpackedPath(copy, &copy->path())};
}

// Pages are multiples of a sector, and a snapshot adds 32 bytes. etcdutl decides the same way.
bool has_only_pages(std::uint64_t size) {
  constexpr std::uint64_t kSector = 512;
  return size % kSector == 0;
}

Result<DatabaseKind> require_match(bool matches) {
  if (matches) return DatabaseKind::kSnapshot;
  return Error{ErrorCode::kDataLoss,
               "damaged or truncated: the SHA-256 at its end is missing or does not match"};
}

Result<MappedDatabase> map_unnamed(const std::string& path, const UnpackOptions& options) {
  ETCDMON_TRY(const auto file, open_unused(path));
  auto plain = MappedFile::open(path);
  if (plain && begins_like_database(plain->bytes())) return MappedDatabase{*std::move(plain)};
  return map_copy(file, path, options);
}

Result<DatabaseKind> check_unnamed(const std::string& path, const UnpackOptions& options,
                                   RevisionScanner& scanner) {
  ETCDMON_TRY(const auto file, open_unused(path));
  etcd::TrailingChecksum sum;
  std::uint64_t size = 0;
  const auto done = extract_database(file, path, options, [&](std::string_view piece) {
    sum.add(piece);
    scanner.add(piece);
    size += piece.size();
    return Result<void>{};
  });
  // The file is not read again soon, and would evict other files from the page cache.
  os::drop_from_cache(file);
  if (!done) return done.error();
  if (!has_only_pages(size)) return require_match(sum.matches());
  ETCDMON_TRY(const auto copy, map_copy(file, path, options));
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
    etcd::TrailingChecksum sum;
    sum.add(bytes);
    return require_match(sum.matches());
  }
  ETCDMON_TRY(const auto log, KeyLog::read(bytes));
  if (log.missing_revision() == 0) return DatabaseKind::kMember;
  return Error{ErrorCode::kDataLoss,
               fmt::format("damaged: revision {} is missing", log.missing_revision())};
}

Result<HashedDatabase> hash_database(std::string_view bytes) {
  const auto content =
      bytes.substr(0, bytes.size() - std::min(bytes.size(), etcd::TrailingChecksum::kSize));
  const auto trailer = bytes.substr(content.size());
  RunningSha256 sum;
  sum.add(content);
  ETCDMON_TRY(const auto kind, has_only_pages(bytes.size())
                                   ? check_database(bytes)
                                   : require_match(bytes_of(sum.peek()) == trailer));
  sum.add(trailer);
  return HashedDatabase{kind, hex_digits(bytes_of(sum.take()))};
}

Result<ScannedDatabase> scan_database_file(const std::string& path, const UnpackOptions& options) {
  RevisionScanner scanner;
  ETCDMON_TRY(const auto kind, naming(path, check_unnamed(path, options, scanner)));
  return ScannedDatabase{kind, scanner.revision()};
}

Result<DatabaseKind> check_database_file(const std::string& path, const UnpackOptions& options) {
  ETCDMON_TRY(const auto scanned, scan_database_file(path, options));
  return scanned.kind;
}

bool is_nearly_full(const std::string& directory) {
  constexpr std::uint64_t kReserve = 200'000'000;
  std::error_code unknown;
  const auto disk = std::filesystem::space(directory, unknown);
  return !unknown && disk.available < std::min<std::uint64_t>(kReserve, disk.capacity / 20);
}

}  // namespace etcdmon::snapshot
