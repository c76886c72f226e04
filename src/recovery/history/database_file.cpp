#include "recovery/history/database_file.hpp"

#include <future>
#include <utility>

#include "snapshot/files/database.hpp"

namespace etcdmon::recovery {

namespace {

BackupSource& backup_source() {
  static BackupSource source = [](const std::string& path) -> Result<snapshot::MappedFile> {
    ETCDMON_TRY(auto file, snapshot::map_database(path));
    return std::move(file.mapping);
  };
  return source;
}

Result<SharedDatabase> read_database(const std::string& name, snapshot::MappedFile mapping) {
  // The SHA-256 takes longer than reading all keys, so both run side by side.
  auto checking = std::async(std::launch::async, &snapshot::check_database, mapping.bytes());
  ETCDMON_TRY(const auto log, snapshot::KeyLog::read(mapping.bytes()));
  ETCDMON_TRY(const auto kind, checking.get());
  return std::make_shared<const DatabaseFile>(
      DatabaseFile{name, std::move(mapping), log, kind == snapshot::DatabaseKind::kSnapshot});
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

}  // namespace etcdmon::recovery
