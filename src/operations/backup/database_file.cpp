#include "backup/database_file.hpp"

#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <utility>

#include "backup/distribution/distribution.hpp"
#include "backup/mass_deletion.hpp"
#include "base/digest.hpp"
#include "base/key_prefix.hpp"
#include "snapshot/bolt_file.hpp"
#include "snapshot/snapshot_contents.hpp"

namespace etcdmon::backup {

namespace {

std::int64_t big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8U | static_cast<std::uint8_t>(byte);
  return static_cast<std::int64_t>(number);
}

// A key of the alarms' bucket is an AlarmMember, whose last field is the type.
void read_alarms_and_auth(std::string_view bytes, DatabaseFile& found) {
  constexpr std::string_view kAlarmBucket = "alarm";
  constexpr std::string_view kAuthBucket = "auth";
  const auto file = snapshot::BoltFile::read(bytes);
  if (!file) return;
  // Buckets are sorted, so the error ends the visit before the keys are read.
  (void)file->visit(
      {[&](std::string_view bucket) -> Result<void> {
         if (bucket <= kAuthBucket) return {};
         return Error{ErrorCode::kCancelled, "done"};
       },
       [&](std::string_view bucket, std::string_view key, std::string_view value) -> Result<void> {
         if (bucket == kAuthBucket && key == "authRevision" && value.size() == 8)
           found.record.auth_revision = big_endian(value);
         if (bucket != kAlarmBucket) return {};
         found.has_nospace_alarm = found.has_nospace_alarm || key.ends_with("\x10\x01");
         found.has_corrupt_alarm = found.has_corrupt_alarm || key.ends_with("\x10\x02");
         return {};
       }});
}

}  // namespace

Result<DatabaseFile> read_database_file(const std::string& path, Accept accept,
                                        const snapshot::UnpackOptions& options) {
  ETCDMON_TRY(const auto database, snapshot::map_database(path, options));
  const auto& file = database.mapping;
  DistributionFinder distribution;
  std::map<std::string_view, std::int64_t> by_prefix;
  std::int64_t transient_keys = 0;
  const auto add_key = [&](std::string_view key, bool has_lease) {
    distribution.add(key);
    if (const auto prefix = kubernetes_prefix(key); !prefix.empty()) ++by_prefix[prefix];
    if (has_lease || is_transient_object(key)) ++transient_keys;
  };
  // With many revisions, reading the keys takes about as long as the SHA-256.
  auto hashing = std::async(std::launch::async, &snapshot::hash_database, file.bytes());
  auto contents = snapshot::read_snapshot_keys(file.bytes(), add_key);
  if (!contents) return with_context(std::move(contents).error(), path);
  auto hashed = hashing.get();
  if (!hashed) return with_context(hashed.error(), path);
  const bool has_checksum = hashed->kind == snapshot::DatabaseKind::kSnapshot;
  if (!has_checksum && accept == Accept::kSnapshot)
    return Error{ErrorCode::kDataLoss, path + ": the SHA-256 at its end is missing", Cause::kLocal};
  DatabaseFile found{.record = {.name = std::filesystem::path(path).filename().string(),
                                .cluster_version = std::move(contents->cluster_version),
                                .bytes = file.bytes().size(),
                                .sha256 = std::move(hashed->sha256),
                                .revision = contents->revision(),
                                .newest_entry = contents->newest_entry == contents->revision()
                                                    ? std::nullopt
                                                    : std::optional(contents->newest_entry),
                                .keys = contents->keys,
                                .members = std::move(contents->members),
                                .has_kubernetes_keys = contents->has_kubernetes_keys,
                                .distribution = std::string(distribution.name()),
                                .has_namespaces = distribution.has_namespaces(),
                                .has_authentication = contents->has_authentication,
                                .compact_revision = contents->compact_revision,
                                .transient_keys = transient_keys,
                                .has_encrypted_values = contents->has_encrypted_values},
                     .has_checksum = has_checksum,
                     .unpacked = database.unpacked};
  for (const auto& [prefix, count] : by_prefix) {
    const auto resource = kubernetes_resource(prefix);
    if (!resource.empty()) found.objects[resource] += count;
  }
  read_alarms_and_auth(file.bytes(), found);
  return found;
}

Result<DatabaseFile> read_known_file(const std::string& path, const BackupRecord& record) {
  ETCDMON_TRY(const auto file, snapshot::MappedFile::open(path));
  if (sha256_hex(file.bytes()) != record.sha256) {
    return Error{ErrorCode::kDataLoss,
                 path + " has changed since it was written: its SHA-256 differs"};
  }
  DatabaseFile found{.record = record};
  read_alarms_and_auth(file.bytes(), found);
  return found;
}

bool continues_history(const std::string& later, const std::string& earlier,
                       const snapshot::UnpackOptions& options) {
  const auto new_file = snapshot::map_database(later, options);
  const auto old_file = snapshot::map_database(earlier, options);
  if (!new_file || !old_file) return false;
  const auto now = snapshot::read_snapshot_keys(new_file->mapping.bytes(), {});
  const auto then = snapshot::read_snapshot_keys(old_file->mapping.bytes(), {});
  if (!now || !then || now->compact_revision > then->revision()) return false;
  const auto hash = [&](const snapshot::MappedDatabase& file) {
    return snapshot::kv_hash(file.mapping.bytes(), then->revision(), now->compact_revision);
  };
  const auto new_hash = hash(*new_file);
  const auto old_hash = hash(*old_file);
  return new_hash && old_hash && *new_hash == *old_hash;
}

Result<BackupRecord> read_record_beside(std::string_view path) {
  for (const std::string_view ending : {".age", ".gz", ".zst"})
    if (path.ends_with(ending)) path.remove_suffix(ending.size());
  const auto name = std::string(path) + ".json";
  std::ifstream file(std::filesystem::path(name), std::ios::binary);
  if (!file) {
    std::error_code ignored;
    if (std::filesystem::exists(name, ignored))
      return Error{ErrorCode::kPermissionDenied, "cannot read " + name, Cause::kLocal};
    return Error{ErrorCode::kNotFound, "no file " + name, Cause::kLocal};
  }
  auto record = parse_record(std::string{std::istreambuf_iterator<char>(file), {}});
  if (!record) return with_context(std::move(record).error(), name);
  if (record->name == std::filesystem::path(path).filename()) return record;
  return Error{ErrorCode::kInvalidArgument, name + " is the record of " + record->name,
               Cause::kLocal};
}

}  // namespace etcdmon::backup
