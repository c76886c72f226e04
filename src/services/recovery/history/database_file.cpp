#include "recovery/history/database_file.hpp"

#include <future>
#include <utility>

#include "recovery/history/monitor_data.hpp"
#include "snapshot/files/database.hpp"

namespace etcdmon::recovery {

Result<SharedDatabase> read_database(const std::string& name, snapshot::MappedFile mapping) {
  // The SHA-256 takes longer than reading all keys, so both run side by side.
  auto checking = std::async(std::launch::async, &snapshot::check_database, mapping.bytes());
  ETCDMON_TRY(const auto log, snapshot::KeyLog::read(mapping.bytes()));
  ETCDMON_TRY(const auto kind, checking.get());
  return std::make_shared<const DatabaseFile>(DatabaseFile{
      name, std::move(mapping), JoinedLog(log), kind == snapshot::DatabaseKind::kSnapshot});
}

Result<SharedDatabase> open_database(const MonitorData& monitor, const std::string& name) {
  if (name.empty())
    return Error{ErrorCode::kInvalidArgument, "--file needs a path or the name of a backup"};
  ETCDMON_TRY(auto mapping, monitor.map(name));
  auto file = read_database(name, std::move(mapping));
  if (!file) return with_context(std::move(file).error(), name);
  return file;
}

}  // namespace etcdmon::recovery
