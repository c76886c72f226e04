#include "recovery/history/cascades.hpp"

#include <algorithm>
#include <span>
#include <tuple>

#include <fmt/format.h>

#include "recovery/history/helm_records.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

std::string name_of_parent(const ObjectPath& path, std::string_view key) {
  return fmt::format("{}/{}", path.resource() == "namespaces" ? "namespace" : "crd",
                     key.substr(path.prefix.size()));
}

// Kubernetes creates these again at once, unless their namespace is terminating.
bool is_default_object(const ObjectPath& path, std::string_view key) {
  return (path.prefix.ends_with("/serviceaccounts/") && key.ends_with("/default")) ||
         (path.prefix.ends_with("/configmaps/") && key.ends_with("/kube-root-ca.crt"));
}

// Encryption does not hide the size of a value. Whether the second of these versions of a namespace
// has grown as by its deletionTimestamp, and a later one as by its controller's conditions.
bool has_size_of_mark(std::span<const snapshot::KeyEntry> versions) {
  // The timestamp and the phase add 15 bytes, and a cipher may round to blocks of 16.
  constexpr std::ptrdiff_t kMostForMark = 32;
  // There are five, and each has a message.
  constexpr std::ptrdiff_t kLeastForConditions = 500;
  const auto size = std::ssize(versions[1].value);
  const auto growth = size - std::ssize(versions[0].value);
  return growth >= 0 && growth <= kMostForMark &&
         std::ranges::any_of(versions.subspan(2), [size](const snapshot::KeyEntry& later) {
           return std::ssize(later.value) - size >= kLeastForConditions;
         });
}

bool is_deleted_by(const Cascade& cascade, const KeyGeneration& generation) {
  const auto began = generation.deletion_began();
  if (cascade.is_release)
    return !generation.exists() && began >= cascade.began && began <= cascade.ended_by;
  if (generation.versions.front().revision >= cascade.began) return false;
  if (began == 0 && generation.exists()) return cascade.recreated_at == 0;
  const auto end = began != 0 ? began : generation.last_seen + 1;
  return end >= cascade.began && (cascade.recreated_at == 0 || end <= cascade.recreated_at);
}

}  // namespace

Result<Cascades> Cascades::find(const KeyHistory& history, const KeyTarget& target) {
  Cascades cascades(history, target);
  const KeySet keys{.filter = [&target](std::string_view key) {
    const auto path = target.roots.path_of(key);
    return path.is_parent() || (!path.name_space.empty() && is_helm_record(key));
  }};
  std::multimap<std::string_view, KeyGeneration> records;
  const auto done = trace_keys(history, keys, 0, [&](std::span<const KeyGeneration> all) {
    for (const auto& each : all) {
      if (!is_helm_record(each.key)) {
        cascades.add_parent(each, &each == &all.back() ? nullptr : &each + 1);
      } else if (!each.versions.empty()) {
        records.emplace(without_helm_revision(each.key), each);
      }
    }
  });
  if (!done) return done.error();
  for (const auto& each : records) {
    const auto& record = each.second;
    if (record.deleted_at == 0) continue;
    const auto release = records.equal_range(each.first);
    const bool is_newest = std::none_of(release.first, release.second, [&](const auto& other) {
      const auto created = other.second.versions[0].create_revision;
      return created > record.versions[0].create_revision && created < record.deleted_at;
    });
    cascades.add_release(record, is_newest);
  }
  return cascades;
}

// The deletionTimestamp cannot be read. But it was set after the last object was created, and
// before the default objects were deleted. The namespace may have other writes in between: earlier
// ones of users, and later ones in which its controller reports the pods that remain. 0: unknown.
std::int64_t Cascades::start_of_encrypted(const KeyGeneration& name_space) {
  if (!traces_) {
    auto& all = traces_.emplace();
    const auto done = history_->visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
      const auto path = target_->roots.path_of(entry.key);
      if (path.name_space.empty() || entry.lease != 0) return;
      auto& traces = all[{path.root, path.name_space}];
      if (!entry.is_deletion) traces.creations.insert(entry.create_revision);
      if (entry.is_deletion && is_default_object(path, entry.key))
        traces.deleted_defaults.insert(entry.revision);
    });
    if (!done) all.clear();
  }
  const auto path = target_->roots.path_of(name_space.key);
  const auto& traces = (*traces_)[{path.root, name_space.key.substr(path.prefix.size())}];
  const auto after_emptied = traces.deleted_defaults.lower_bound(name_space.deleted_at);
  if (after_emptied == traces.deleted_defaults.begin()) return 0;
  const auto& versions = name_space.versions;
  const auto end = std::ranges::lower_bound(versions, *std::prev(after_emptied), {},
                                            &snapshot::KeyEntry::revision);
  const auto after_created = traces.creations.lower_bound(name_space.deleted_at);
  const auto last_creation =
      after_created == traces.creations.begin() ? 0 : *std::prev(after_created);
  const auto could_be_mark = [last_creation](const snapshot::KeyEntry& write) {
    return write.revision >= last_creation && write.revision != write.create_revision;
  };
  std::int64_t began = 0;
  // The version before the mark is the one to restore.
  for (auto i = name_space.outdated + 1; i < versions.size(); ++i) {
    const auto write = versions.begin() + static_cast<std::ptrdiff_t>(i);
    if (write >= end || !could_be_mark(*write)) continue;
    const bool is_only_write = std::next(write) == end && !could_be_mark(versions[i - 1]);
    if (!is_only_write && !has_size_of_mark(std::span(versions).subspan(i - 1))) continue;
    if (std::exchange(began, write->revision) != 0) return 0;
  }
  return began;
}

void Cascades::add_parent(const KeyGeneration& generation, const KeyGeneration* next) {
  auto began = generation.deletion_began();
  if (began == 0) return;
  const auto path = target_->roots.path_of(generation.key);
  const bool is_target = generation.key == target_->parent;
  const auto* const terminating = generation.first_terminating();
  const bool is_encrypted =
      !generation.versions.empty() && !encryption_of(generation.versions.back().value).empty();
  const auto inferred =
      is_encrypted && path.resource() == "namespaces" ? start_of_encrypted(generation) : 0;
  if (terminating == nullptr && inferred == 0 && !is_target) return;
  if (inferred != 0) began = inferred;
  const bool is_unknown = is_encrypted && inferred == 0;
  const auto& part = history_->part_at(began - 1);
  const bool has_earlier = !generation.versions.empty() && generation.versions[0].revision < began;
  const bool is_compacted =
      began <= part.file->log.compact_revision() || (part.is_partial && !has_earlier);
  // A deletion that was undone days ago must not hide today's accident.
  const bool is_past = next != nullptr && began <= history_->newest().compact_revision();
  if (is_target) obstacle_.reset();
  if (is_target && !is_past && is_unknown && target_->is_namespace()) {
    obstacle_ =
        Error{ErrorCode::kFailedPrecondition,
              fmt::format("{} is encrypted, so it is unknown when its deletion began: set --rev to "
                          "an earlier revision. `history {}` lists its changes",
                          target_->word, generation.key)};
  } else if (is_target && !is_past && is_compacted) {
    obstacle_ = Error{ErrorCode::kOutOfRange,
                      fmt::format("the history from before the deletion of {} has been compacted: "
                                  "specify an earlier backup with --file",
                                  target_->word)};
  }
  if (is_unknown || is_compacted) return;
  Cascade cascade{.key = generation.key,
                  .name = name_of_parent(path, generation.key),
                  .began = began,
                  .ended_by = generation.deleted_at};
  if (generation.exists()) cascade.ended_by = history_->newest().revision();
  if (generation.last_seen != 0)
    cascade.ended_by = history_->part_at(generation.last_seen + 1).file->log.compact_revision();
  if (next != nullptr) {
    cascade.recreated_at =
        next->versions.empty() ? next->deleted_at : next->versions[0].create_revision;
    cascade.ended_by = std::min(cascade.ended_by, cascade.recreated_at - 1);
  }
  if (terminating != nullptr) cascade.time = deletion_time_of(terminating->value);
  by_name_.emplace(std::pair(path.root, cascade.name), cascade);
}

// Helm marks the newest record as "uninstalling", deletes the objects, and then all records.
void Cascades::add_release(const KeyGeneration& record, bool is_newest) {
  // An installation or upgrade writes its record twice, so the last write may be that mark. This is
  // a guess, since each hook adds a write: see doubtful_releases().
  constexpr std::int64_t kDeployedVersion = 2;
  const auto& versions = record.versions;
  auto first = versions.size();
  while (first > 0 &&
         read_object(versions[first - 1].value).value_or(StoredObject()).is_uninstalling)
    --first;
  if (!encryption_of(versions.back().value).empty() && is_newest &&
      versions.back().version > kDeployedVersion)
    --first;
  if (first == versions.size() || first <= record.outdated) return;
  const auto path = target_->roots.path_of(record.key);
  const Cascade cascade{.key = record.key,
                        .name = helm_release_title(record.key, path),
                        .is_release = true,
                        .began = versions[first].revision,
                        .ended_by = record.deleted_at};
  by_name_.emplace(std::pair(path.root, cascade.name), cascade);
  by_name_.emplace(std::pair(path.root, fmt::format("namespace/{}", path.name_space)), cascade);
}

const Cascade* Cascades::of(const KeyGeneration& generation) const {
  if (by_name_.empty() || generation.versions.empty()) return nullptr;
  const auto path = target_->roots.path_of(generation.key);
  if (path.prefix.empty()) return nullptr;
  std::vector<std::string> names{fmt::format("namespace/{}", path.name_space),
                                 "crd/" + path.resource()};
  if (path.is_parent()) names.push_back(name_of_parent(path, generation.key));
  std::string release;
  if (!generation.exists()) {
    const auto& last = generation.versions.back();
    const auto& object = history_->objects.of(last.value, last.revision);
    if (object) release = names.emplace_back("Helm release " + object->release);
  }
  const auto rank = [&](const Cascade& each) {
    const bool is_own_release =
        each.is_release && (each.name == release || without_helm_revision(each.key) ==
                                                        without_helm_revision(generation.key));
    return std::tuple(each.key != target_->parent, each.is_release, !is_own_release, each.began);
  };
  const Cascade* best = nullptr;
  for (const auto& name : names) {
    for (auto [each, end] = by_name_.equal_range({path.root, name}); each != end; ++each) {
      const auto& cascade = each->second;
      if ((best == nullptr || rank(cascade) < rank(*best)) && is_deleted_by(cascade, generation))
        best = &cascade;
    }
  }
  return best;
}

}  // namespace etcdmon::recovery
