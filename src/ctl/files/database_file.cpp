#include "ctl/files/database_file.hpp"

#include <future>
#include <utility>

#include "etcd/files/database.hpp"

namespace etcdmon::ctl {

namespace {

BackupSource& backup_source() {
  static BackupSource source = [](const std::string& path) -> Result<etcd::MappedFile> {
    ETCDMON_TRY(auto file, etcd::map_database(path));
    return std::move(file.mapping);
  };
  return source;
}

Result<SharedDatabase> read_database(const std::string& name, etcd::MappedFile mapping) {
  // The SHA-256 takes longer than reading all keys, so both run side by side.
  auto checking = std::async(std::launch::async, &etcd::check_database, mapping.bytes());
  ETCDMON_TRY(const auto log, etcd::KeyLog::read(mapping.bytes()));
  ETCDMON_TRY(const auto kind, checking.get());
  return std::make_shared<const DatabaseFile>(
      DatabaseFile{name, std::move(mapping), log, kind == etcd::DatabaseKind::kSnapshot});
}

}  // namespace

Result<SharedDatabase> open_database(const std::string& name) {
  if (name.empty())
    return Error{ErrorCode::kInvalidArgument, "--file needs a path or the name of a backup"};
  ETCDMON_TRY(auto mapping, backup_source()(name));
  auto file = read_database(name, std::move(mapping));
  if (!file) return with_context(std::move(file).error(), name);
  return file;
}

void set_backup_source(BackupSource source) {
  backup_source() = std::move(source);
}

}  // namespace etcdmon::ctl
