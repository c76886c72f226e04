#include "recovery/history/live_versions.hpp"

namespace etcdmon::recovery {

Result<LiveVersions> LiveVersions::of(const JoinedLog& log, const std::string& key) {
  LiveVersions live{.compact_revision = log.compact_revision()};
  const auto done = log.visit(etcd::KeyRange::one(key), [&live](const snapshot::KeyEntry& entry) {
    // A snapshot may have versions that a compaction is still removing.
    if (entry.revision <= live.compact_revision) {
      live.versions.clear();
      if (entry.is_deletion) return;
    }
    live.versions.push_back({std::string(entry.value), entry.revision, entry.create_revision,
                             entry.version, entry.lease});
  });
  if (!done) return done.error();
  return live;
}

}  // namespace etcdmon::recovery
