#include "backup/database_file.hpp"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <unistd.h>
#include <utility>

#include "backup/distribution/distribution.hpp"
#include "base/digest.hpp"
#include "base/key_prefix.hpp"
#include "etcd/bolt_file.hpp"
#include "etcd/snapshot_contents.hpp"

namespace etcdmon::backup {

namespace {

// etcd holds a lock on its database until its process ends.
bool is_in_use(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0) return false;
  const bool is_locked = ::flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  ::close(descriptor);
  return is_locked;
}

// A key of the bucket is an AlarmMember, whose last field is the type.
void read_alarms(std::string_view bytes, DatabaseFile& found) {
  constexpr std::string_view kAlarmBucket = "alarm";
  const auto file = etcd::BoltFile::read(bytes);
  if (!file) return;
  // Buckets are sorted, so the error ends the visit before the keys are read.
  (void)file->visit(
      {[&](std::string_view bucket) -> Result<void> {
         if (bucket <= kAlarmBucket) return {};
         return Error{ErrorCode::kCancelled, "done"};
       },
       [&](std::string_view bucket, std::string_view key, std::string_view) -> Result<void> {
         if (bucket != kAlarmBucket) return {};
         found.has_nospace_alarm = found.has_nospace_alarm || key.ends_with("\x10\x01");
         found.has_corrupt_alarm = found.has_corrupt_alarm || key.ends_with("\x10\x02");
         return {};
       }});
}

}  // namespace

Result<DatabaseFile> read_database_file(const std::string& path, Accept accept) {
  if (is_in_use(path)) {
    return Error{ErrorCode::kFailedPrecondition,
                 path + " is in use by a running etcd. Stop that member first", Cause::kLocal};
  }
  ETCDMON_TRY(const auto file, etcd::MappedFile::open(path));
  DistributionFinder distribution;
  std::map<std::string_view, std::int64_t> by_prefix;
  auto contents = etcd::read_snapshot(file.bytes(), [&](std::string_view key) {
    distribution.add(key);
    if (const auto prefix = kubernetes_prefix(key); !prefix.empty()) ++by_prefix[prefix];
  });
  if (!contents) return with_context(std::move(contents).error(), path);
  const auto checksum = etcd::checksum_of(file.bytes(), contents->size);
  // A member's file does not always have free space after its pages.
  const bool is_bare =
      checksum == etcd::Checksum::kMissing || std::cmp_equal(file.bytes().size(), contents->size);
  if (checksum != etcd::Checksum::kValid && !(is_bare && accept == Accept::kAnyDatabase)) {
    return Error{ErrorCode::kDataLoss,
                 path + ": the SHA-256 at its end is missing or does not match the content",
                 Cause::kLocal};
  }
  DatabaseFile found{.record = {.name = std::filesystem::path(path).filename().string(),
                                .cluster_version = std::move(contents->cluster_version),
                                .bytes = file.bytes().size(),
                                .sha256 = sha256_hex(file.bytes()),
                                .revision = contents->revision(),
                                .newest_entry = contents->newest_entry == contents->revision()
                                                    ? std::nullopt
                                                    : std::optional(contents->newest_entry),
                                .keys = contents->keys,
                                .members = std::move(contents->members),
                                .has_kubernetes_keys = contents->has_kubernetes_keys,
                                .distribution = std::string(distribution.name()),
                                .has_namespaces = distribution.has_namespaces(),
                                .has_authentication = contents->has_authentication},
                     .has_checksum = checksum == etcd::Checksum::kValid};
  for (const auto& [prefix, count] : by_prefix) {
    const auto resource = kubernetes_resource(prefix);
    if (!resource.empty()) found.objects[resource] += count;
  }
  read_alarms(file.bytes(), found);
  return found;
}

}  // namespace etcdmon::backup
