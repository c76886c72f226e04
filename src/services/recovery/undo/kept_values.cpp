#include "recovery/undo/kept_values.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "recovery/undo/cluster_checks.hpp"
#include "recovery/undo/dependents.hpp"

namespace etcdmon::recovery {

namespace {

// The last revision that is saved of each key.
using KeptKeys = std::map<std::string_view, std::int64_t>;

Result<KeptKeys> deleted_keys_to_keep(const HistoryReader& reader, const KeyTarget& target,
                                      const DeletedKeys& deleted) {
  const auto& history = reader.history();
  const auto& cluster = history.newest();
  const auto is_only_in_cluster = [&](const Candidate& key, std::int64_t gone_at) {
    return &history.part_of(key.key) == &history.parts.back() && !reader.is_logged(gone_at);
  };
  KeptKeys kept;
  Selection owners{.roots = target.roots};
  std::set<std::string_view> resources;
  for (const auto& key : deleted.keys) {
    if (deleted.of(key) == nullptr || key.was_restored) continue;
    // A key of a cascade that is still running has no deletion of its own yet.
    const auto last = key.is_last ? cluster.revision() : key.deleted_at;
    const auto resource = target.roots.path_of(key.key).prefix;
    if (!resource.empty()) owners.keys.push_back(key);
    if (!is_only_in_cluster(key, key.deleted_at == key.began ? last : key.deleted_at)) continue;
    kept[key.key] = last;
    resources.insert(resource);
  }
  if (kept.empty() || owners.keys.empty()) return kept;
  ETCDMON_TRY(const auto dependents, find_dependents(history, owners, owners.keys));
  std::map<std::string_view, std::int64_t> deleted_at;
  std::vector<std::string_view> definitions;
  const auto done = cluster.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    if (entry.is_deletion) deleted_at[entry.key] = entry.revision;
    if (entry.key.find("/customresourcedefinitions/") != std::string_view::npos)
      definitions.push_back(entry.key);
  });
  if (!done) return done.error();
  for (const auto* const keys : {&dependents.owned, &dependents.undetermined}) {
    for (const auto& key : *keys) {
      const auto gone = deleted_at.find(key.key);
      if (gone == deleted_at.end() || !is_only_in_cluster(key, gone->second)) continue;
      kept[key.key] = gone->second;
      resources.insert(target.roots.path_of(key.key).prefix);
    }
  }
  std::set<std::string> names;
  for (const auto prefix : resources) names.insert(target.roots.path_of(prefix).resource());
  for (const auto key : definitions) {
    const auto path = target.roots.path_of(key);
    if (path.is_parent() && names.contains(std::string(key.substr(path.prefix.size()))))
      kept[key] = cluster.revision();
  }
  return kept;
}

// Otherwise a command that is repeated would leave one more copy after each new deletion.
void remove_contained_files(const HistoryReader& reader, const std::string& path,
                            const std::vector<snapshot::KeyEntry>& entries) {
  const auto others = reader.saved()->open_deleted_values(path);
  if (others.empty()) return;
  std::set<std::tuple<std::int64_t, std::string_view, std::string_view>> saved;
  for (const auto& each : entries) saved.emplace(each.revision, each.key, each.value);
  for (const auto& other : others) {
    bool is_contained =
        other->log.compact_revision() == reader.history().newest().compact_revision();
    const auto done = other->log.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& each) {
      is_contained = is_contained && saved.contains({each.revision, each.key, each.value});
    });
    std::error_code ignored;
    if (done && is_contained) std::filesystem::remove(other->name, ignored);
  }
}

// Returns the path of the file; empty: it could not be written.
Task<std::string> save_keys(HistoryReader& reader, SavedHistory::Kind kind, Result<KeptKeys> kept,
                            etcd::KeyRange whole_range) {
  const auto& cluster = reader.history().newest().base();
  std::vector<snapshot::KeyEntry> entries;
  const auto collect = [&](const snapshot::KeyEntry& entry) {
    const auto found = kept->find(entry.key);
    if (found != kept->end() && entry.revision <= found->second) entries.push_back(entry);
  };
  const auto collected = kept ? cluster.visit(etcd::KeyRange::all(), collect) : kept.error();
  Result<std::string> path = std::string();
  if (collected) {
    auto facts = facts_of(cluster);
    facts.whole_range = std::move(whole_range);
    path = co_await reader.saved()->save(kind, entries, std::move(facts), cluster.size());
  } else {
    path = collected.error();
  }
  KeyHistory::Saved saved{.has_failed = !path};
  if (path) {
    if (kind == SavedHistory::Kind::kDeleted) remove_contained_files(reader, *path, entries);
    saved.path = *path;
    for (const auto& each : *kept) saved.keys.push_back(each.first);
  } else {
    reader.options().note(
        fmt::format("Warning: the old values are not saved, so etcd's next compaction removes "
                    "them: {}. --snapshot-dir selects another directory.",
                    path.error().message));
  }
  reader.set_saved(std::move(saved));
  co_return path.value_or(std::string());
}

std::string note_on_deleted_values(const std::string& path) {
  return fmt::format("The deleted values are saved in {} until they are restored.",
                     printable_line(path));
}

struct FileOfValues {
  std::string path{};
  std::vector<std::string_view> keys{};  ///< sorted
};

// nullopt: the file has no key of the selection.
Task<std::optional<bool>> is_restored(etcd::MemberConnections& cluster, const FileOfValues& file,
                                      const Selection& selection, const UndeletePlan& plan) {
  const auto has = [&file](std::string_view key) {
    return std::ranges::binary_search(file.keys, key);
  };
  if (std::ranges::none_of(selection.keys, has, &Candidate::key)) co_return std::nullopt;
  if (std::ranges::any_of(plan.different, has, &DifferentKey::key)) co_return false;
  std::set<std::string_view> unwanted;
  for (const auto& each : plan.left_out) {
    if (each.kind != LeftOutKey::Kind::kIntended && has(each.key)) co_return false;
    unwanted.insert(each.key);
  }
  std::vector<Candidate> wanted;
  for (const auto key : file.keys)
    if (!unwanted.contains(key)) wanted.push_back(Candidate{{.key = key}});
  const auto missing = co_await find_missing_keys(cluster, selection.roots, wanted);
  co_return missing && missing->empty();
}

}  // namespace

Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target,
                           const DeletedKeys& deleted) {
  if (reader.saved() == nullptr) co_return;
  auto kept = deleted_keys_to_keep(reader, target, deleted);
  if (kept && kept->empty()) co_return;
  etcd::KeyRange none;
  const auto path =
      co_await save_keys(reader, SavedHistory::Kind::kDeleted, std::move(kept), std::move(none));
  if (!path.empty()) reader.options().closing_note(note_on_deleted_values(path));
}

Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target) {
  if (reader.saved() == nullptr) co_return;
  const auto deleted = DeletedKeys::find(reader.history(), target, reader.times());
  if (deleted) co_await keep_deleted_values(reader, target, *deleted);
}

Task<> keep_reverted_keys(HistoryReader& reader, const KeyTarget& target, const RevertPlan& plan) {
  if (reader.saved() == nullptr || plan.writes.empty()) co_return;
  const auto& cluster = reader.history().newest();
  const auto keys = target.keys();
  Result<KeptKeys> kept = KeptKeys();
  bool is_whole = !keys.filter;
  const auto done = cluster.visit(keys.range, [&](const snapshot::KeyEntry& entry) {
    // `revert` never writes Kubernetes objects, and they include every Secret.
    if (has_kubernetes_mark(entry.value) || !target.roots.path_of(entry.key).prefix.empty()) {
      is_whole = false;
    } else if (keys.has(entry.key)) {
      kept->emplace(entry.key, cluster.revision());
    }
  });
  for (const auto& write : plan.writes) kept->emplace(write.entry.key, cluster.revision());
  if (!done) kept = done.error();
  auto range = is_whole ? keys.range : etcd::KeyRange();
  const auto path =
      co_await save_keys(reader, SavedHistory::Kind::kReplaced, std::move(kept), std::move(range));
  if (path.empty()) co_return;
  reader.options().closing_note(
      fmt::format("The values from before the revert are saved in {}. Delete that file when you no "
                  "longer need to undo the revert.",
                  printable_line(path)));
}

Task<> remove_restored_values(etcd::MemberConnections& cluster, const HistoryReader& reader,
                              const Selection& selection, const UndeletePlan& plan) {
  if (reader.saved() == nullptr) co_return;
  // Without the secret key, this run's own file cannot be opened.
  const auto& own = reader.history().saved;
  std::vector<FileOfValues> files{{own.path, own.keys}};
  const auto others = reader.saved()->open_deleted_values(own.path);
  for (const auto& other : others) {
    std::set<std::string_view> keys;
    const auto add = [&keys](const snapshot::KeyEntry& entry) { keys.insert(entry.key); };
    if (other->log.visit(etcd::KeyRange::all(), add))
      files.push_back({other->name, {keys.begin(), keys.end()}});
  }
  std::string note;
  for (const auto& file : files) {
    const auto is_done = co_await is_restored(cluster, file, selection, plan);
    if (file.path.empty() || (!is_done && file.path != own.path)) continue;
    std::error_code error;
    if (is_done.value_or(false)) std::filesystem::remove(file.path, error);
    if (is_done.value_or(false) && !error) continue;
    note += fmt::format(
        "{}{} has deleted values that were not restored. Delete that file if you "
        "do not need them.",
        note.empty() ? "" : "\n", printable_line(file.path));
  }
  reader.options().closing_note(note);
}

}  // namespace etcdmon::recovery
