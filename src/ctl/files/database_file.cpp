#include "ctl/files/database_file.hpp"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <future>
#include <sys/file.h>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "etcd/snapshot_contents.hpp"

namespace etcdmon::ctl {

namespace {

BackupSource& backup_source() {
  static BackupSource source = &etcd::MappedFile::open;
  return source;
}

// etcd holds this lock while it runs. It reuses pages, so a reader would see a mix of states.
bool is_locked_by_member(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  const bool is_locked = ::flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  ::close(descriptor);
  return is_locked;
}

Result<void> check_database_path(const std::string& name) {
  if (name.empty())
    return Error{ErrorCode::kInvalidArgument, "--file needs a path or the name of a backup"};
  std::error_code ignored;
  const auto status = std::filesystem::status(name, ignored);
  if (exists(status) && !is_regular_file(status)) {
    return Error{ErrorCode::kInvalidArgument,
                 name +
                     " is not a regular file: --file needs a snapshot, or member/snap/db in "
                     "a member's data directory"};
  }
  if (!is_locked_by_member(name)) return {};
  return Error{ErrorCode::kFailedPrecondition,
               name + " is in use by a running member: stop the member, or use --endpoints"};
}

Result<SharedDatabase> read_database(const std::string& name, etcd::MappedFile mapping) {
  const auto bytes = mapping.bytes();
  ETCDMON_TRY(const auto bolt, etcd::BoltFile::read(bytes));
  // The SHA-256 takes longer than reading all keys, so both run side by side.
  auto summing = std::async(std::launch::async, &etcd::checksum_of, bytes,
                            static_cast<std::int64_t>(bolt.size()));
  auto log = etcd::KeyLog::read(bytes);
  const auto sum = summing.get();
  if (!log) return std::move(log).error();
  // After a restore, a member's database may have the size of a snapshot that lost its checksum.
  const bool is_restored =
      bytes.size() == bolt.size() && std::filesystem::path(name).filename() == "db";
  if (sum == etcd::Checksum::kInvalid && !is_restored) {
    return Error{ErrorCode::kDataLoss,
                 "damaged or truncated: the SHA-256 at its end is missing or does not match"};
  }
  const bool has_checksum = sum == etcd::Checksum::kValid;
  if (!has_checksum && log->missing_revision() != 0) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("damaged: revision {} is missing", log->missing_revision())};
  }
  return std::make_shared<const DatabaseFile>(
      DatabaseFile{name, std::move(mapping), *log, has_checksum});
}

}  // namespace

Result<SharedDatabase> open_database(const std::string& name) {
  if (auto usable = check_database_path(name); !usable) return std::move(usable).error();
  ETCDMON_TRY(auto mapping, backup_source()(name));
  auto file = read_database(name, std::move(mapping));
  if (!file) return with_context(std::move(file).error(), name);
  return file;
}

void set_backup_source(BackupSource source) {
  backup_source() = std::move(source);
}

}  // namespace etcdmon::ctl
