#include "cli/detail/ctl_backups.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/subprocess.hpp"
#include "backup/database_file.hpp"
#include "backup/encryption.hpp"
#include "backup/work_directory.hpp"
#include "base/units.hpp"
#include "cli/detail/backup.hpp"
#include "cli/detail/interruptible.hpp"
#include "cli/interrupt.hpp"
#include "ctl/files/database_file.hpp"
#include "launcher/scratch_dir.hpp"

namespace etcdmon::cli {

namespace {

struct BackupLookup {
  std::string config{};   // empty: as for other commands
  std::string cluster{};  // empty: any
};

std::string last_value_of(const std::vector<std::string>& arguments, const std::string& flag) {
  std::string value;
  for (std::size_t i = 0; i < arguments.size() && arguments[i] != "--"; ++i) {
    if (arguments[i] == flag && i + 1 < arguments.size()) value = arguments[i + 1];
    if (arguments[i].starts_with(flag + '=')) value = arguments[i].substr(flag.size() + 1);
  }
  return value;
}

Task<Result<void>> decrypt_for_ctl(const backup::BackupRecord& record, std::string from,
                                   std::string to) {
  const char* const identity = std::getenv("AGE_KEY_FILE");
  if (identity == nullptr || *identity == '\0') {
    std::vector<std::string> keys;
    for (const auto& key : record.encryption->recipients)
      keys.push_back(backup::short_name_of(key));
    co_return Error{ErrorCode::kInvalidArgument,
                    fmt::format("it is encrypted: set AGE_KEY_FILE to the file with the secret key "
                                "for {}",
                                fmt::join(keys, " or "))};
  }
  async::Subprocess::Options age{
      .argv = {"age", "--decrypt", "--identity", identity, "--output", to, "--", from}};
  const auto done = co_await async::capture(std::move(age), {}, Deadline::max());
  if (!done) co_return with_context(done.error(), "decrypting it with age");
  if (done->status.ok()) co_return Result<void>{};
  co_return Error{ErrorCode::kInvalidArgument, done->err.substr(0, done->err.find('\n'))};
}

Result<etcd::MappedFile> map_file(const std::string& path,
                                  const etcd::UnpackOptions& options = {}) {
  ETCDMON_TRY(auto file, etcd::map_database(path, options));
  return std::move(file.mapping);
}

// The caller deletes `scratch` on return. The mapping keeps the file readable, so no decrypted data
// is left on the disk, however the command ends.
Task<Result<etcd::MappedFile>> map_decrypted(const backup::BackupRecord& record, std::string file,
                                             std::string scratch) {
  const auto plain = scratch + "/" + record.name;
  const auto decrypted = co_await decrypt_for_ctl(record, std::move(file), plain);
  if (!decrypted) co_return with_context(decrypted.error(), record.file_name());
  const etcd::UnpackOptions options{.directory = std::move(scratch), .max_bytes = record.bytes};
  co_return map_file(plain, options);
}

Task<Result<etcd::MappedFile>> map_encrypted_file(std::string path) {
  const auto record = backup::read_record_beside(path);
  if (!record || !record->encryption) co_return require_decrypted(path).error();
  const auto scratch = launcher::ScratchDir::make({}, launcher::ScratchDir::Fate::kRemove);
  if (!scratch) co_return scratch.error();
  co_return co_await map_decrypted(*record, std::move(path), scratch->path().string());
}

Result<launcher::ScratchDir> scratch_for_ctl(const BackupRequest& request,
                                             const std::string& cluster,
                                             const backup::BackupStorage& storage) {
  using launcher::ScratchDir;
  auto scratch =
      ScratchDir::make(request.settings.backup.scratch_directory, ScratchDir::Fate::kRemove);
  if (scratch) return scratch;
  // The root file system of a container is often read-only.
  const auto other = receiving_directory(request, cluster, storage);
  if (!backup::make_private_directory(other)) return scratch;
  return ScratchDir::make(other, ScratchDir::Fate::kRemove);
}

Task<Result<etcd::MappedFile>> map_from_storage(const BackupRequest& request,
                                                backup::BackupStorage& storage,
                                                backup::BackupRecord record) {
  if (record.is_bad())
    fmt::print(stderr, "Warning: {}: verification {}\n", record.name,
               to_string(record.verification));
  const auto scratch = scratch_for_ctl(request, record.cluster, storage);
  if (!scratch) co_return scratch.error();
  if (!storage.download_command(record, record.name).empty()) {
    fmt::print(stderr, "Fetching {} ({}) from {}\n", record.name, human_bytes(record.file_bytes()),
               storage.location());
  }
  auto file = co_await storage.fetch(record, scratch->path().string());
  if (!file) co_return with_context(file.error(), record.name);
  if (!record.encryption) co_return map_file(*file);
  co_return co_await map_decrypted(record, *file, scratch->path().string());
}

Task<Result<etcd::MappedFile>> map_named_backup(Loop& loop, BackupLookup lookup, std::string name) {
  app::LoadRequest load{.arguments = {}, .environment = config::process_environment()};
  if (!lookup.config.empty()) load.arguments.push_back("--config=" + lookup.config);
  const auto loaded = app::load_settings(load);
  const auto missing = [&name](const std::string& reason) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("the file {} does not exist, and {}", name, reason)};
  };
  if (!loaded.issues.empty())
    co_return missing("the configuration is invalid: " + config::to_string(loaded.issues.front()));
  if (!loaded.settings.backup.is_configured())
    co_return missing(
        "no backups are configured: specify the monitor's configuration with --config");
  const BackupRequest request{.loop = loop, .settings = loaded.settings};
  for (const auto& cluster : loaded.settings.clusters) {
    if (!name.starts_with(cluster.name)) continue;
    if (!lookup.cluster.empty() && cluster.name != lookup.cluster) continue;
    const auto storage = open_backup_storage(request, cluster.name);
    if (!storage) co_return storage.error();
    const auto backups = co_await (*storage)->list();
    if (!backups) co_return backups.error();
    const auto found = std::ranges::find(*backups, name, &backup::BackupRecord::name);
    if (found != backups->end()) co_return co_await map_from_storage(request, **storage, *found);
  }
  co_return missing("no backup has this name: `etcd-monitor backup list` prints the names");
}

Result<etcd::MappedFile> map_for_ctl(const BackupLookup& lookup, const std::string& name) {
  std::error_code ignored;
  const bool exists = std::filesystem::exists(name, ignored);
  const bool is_name = !exists && name.find('/') == std::string::npos;
  if (!is_name && (!exists || require_decrypted(name))) return map_file(name);
  Interrupt interrupt;
  Loop loop{1};
  auto file = run_interruptible(
      loop, is_name ? map_named_backup(loop, lookup, name) : map_encrypted_file(name),
      interrupt.stop(), Deadline::max());
  if (!file || interrupt.stop()) return Error{ErrorCode::kCancelled, "interrupted"};
  return *std::move(file);
}

}  // namespace

void let_ctl_read_backups(const std::vector<std::string>& arguments) {
  const BackupLookup lookup{.config = last_value_of(arguments, "--config"),
                            .cluster = last_value_of(arguments, "--cluster-name")};
  ctl::set_backup_source([lookup](const std::string& name) { return map_for_ctl(lookup, name); });
}

}  // namespace etcdmon::cli
