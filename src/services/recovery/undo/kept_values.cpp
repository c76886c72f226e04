#include "recovery/undo/kept_values.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "os/temporary_file.hpp"
#include "recovery/undo/cluster_checks.hpp"
#include "recovery/undo/dependents.hpp"

namespace etcdmon::recovery {

namespace {

// The last revision that is saved of each key.
using KeptKeys = std::map<std::string_view, std::int64_t>;

Result<KeptKeys> deleted_keys_to_keep(const HistoryReader& reader, const KeyTarget& target,
                                      const DeletedKeys& deleted) {
  const auto held = reader.history();
  const auto& history = *held;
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
        other->log.compact_revision() == reader.history()->newest().compact_revision();
    const auto done = other->log.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& each) {
      is_contained = is_contained && saved.contains({each.revision, each.key, each.value});
    });
    std::error_code ignored;
    if (done && is_contained) std::filesystem::remove(other->name, ignored);
  }
}

void warn_of_unsaved_values(const HistoryReader& reader, const Error& error) {
  reader.options().note(
      fmt::format("Warning: the old values are not saved, so etcd's next compaction removes "
                  "them: {}. --snapshot-dir selects another directory.",
                  error.message));
}

// Returns the path of the file; empty: it could not be written.
Task<std::string> save_keys(HistoryReader& reader, SavedHistory::Kind kind, Result<KeptKeys> kept,
                            etcd::KeyRange whole_range) {
  const auto& cluster = reader.history()->newest().base();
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
    for (const auto& [key, revision] : *kept) {
      saved.keys.push_back(key);
      saved.last_revisions.push_back(revision);
    }
  } else {
    warn_of_unsaved_values(reader, path.error());
  }
  reader.set_saved(std::move(saved));
  co_return path.value_or(std::string());
}

std::string note_on_deleted_values(const std::string& path) {
  return fmt::format("The deleted values are saved in {} until they are restored.",
                     printable_line(path));
}

void note_replaced_values(const HistoryReader& reader, const std::string& path) {
  reader.options().closing_note(
      fmt::format("The replaced values are saved in {} for 7 days.", printable_line(path)));
}

// Returns the path of the file; empty: it could not be written.
Task<std::string> save_record(const HistoryReader& reader, const RevertRecord& record) {
  constexpr auto kKind = SavedHistory::Kind::kReplaced;
  const auto id = record.id();
  if (auto known = reader.saved()->path_of(kKind, id.checksum); !known.empty()) co_return known;
  const auto& cluster = reader.history()->newest().base();
  // Without a whole range, other commands do not mistake it for a state of the cluster.
  snapshot::ExcerptFacts facts{
      .revision = id.last(),
      .compact_revision = std::min(cluster.compact_revision(), id.first() - 1)};
  auto entries = record.entries();
  const auto path = co_await reader.saved()->save(kKind, std::move(entries), std::move(facts),
                                                  cluster.size(), id.checksum);
  if (!path) warn_of_unsaved_values(reader, path.error());
  co_return path.value_or(std::string());
}

// Whether the change log has the replaced values, and is getting the writes.
bool is_record_logged(HistoryReader& reader, const RevertRecord& record) {
  const auto listed = reader.read_files({.kind = Need::Kind::kCoverage, .is_optional = true});
  if (!listed || !reader.is_capturing()) return false;
  std::int64_t newest = 0;
  for (const auto& each : record.writes)
    if (each.before) newest = std::max(newest, each.before->revision);
  return reader.is_logged(newest) || reader.is_logged(reader.history()->newest().revision());
}

struct FileOfValues {
  std::string path{};
  const snapshot::KeyLog* log = nullptr;  ///< has its entries, and maybe more
  KeptKeys keys{};
};

// The keys whose values the user may still want. nullopt: the cluster cannot be read.
Task<std::optional<std::set<std::string_view>>> find_unrestored(etcd::MemberConnections& cluster,
                                                                const FileOfValues& file,
                                                                const Selection& selection,
                                                                const UndeletePlan& plan) {
  std::set<std::string_view> unrestored;
  std::set<std::string_view> decided;
  for (const auto& each : plan.different) unrestored.insert(each.key);
  for (const auto& each : plan.left_out) {
    if (each.kind != LeftOutKey::Kind::kIntended) unrestored.insert(each.key);
    decided.insert(each.key);
  }
  std::erase_if(unrestored, [&file](std::string_view key) { return !file.keys.contains(key); });
  std::vector<Candidate> others;
  for (const auto& each : file.keys)
    if (!decided.contains(each.first)) others.push_back(Candidate{{.key = each.first}});
  const auto missing = co_await find_missing_keys(cluster, selection.roots, others);
  if (!missing) co_return std::nullopt;
  for (const auto& each : *missing) unrestored.insert(each.key);
  // The plan has not compared these, and a client may have created them with other values.
  std::erase_if(others, [&](const Candidate& each) {
    return unrestored.contains(each.key) ||
           std::ranges::binary_search(selection.keys, each.key, {}, &Candidate::key);
  });
  const auto read = file.log->visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    const auto key = std::ranges::lower_bound(others, entry.key, {}, &Candidate::key);
    if (key != others.end() && key->key == entry.key && !entry.is_deletion &&
        entry.revision <= file.keys.at(entry.key))
      key->value = entry.value;
  });
  const auto recreated = co_await find_recreated_keys(cluster, selection.roots, others);
  if (!read || !recreated) co_return std::nullopt;
  unrestored.insert(recreated->begin(), recreated->end());
  co_return unrestored;
}

// The entries of `keys`, and of what a later run finds and checks them by: namespaces, definitions
// and owners.
Result<std::vector<snapshot::KeyEntry>> entries_to_keep(const FileOfValues& file,
                                                        const KubernetesRoots& roots,
                                                        std::set<std::string_view> keys) {
  std::vector<snapshot::KeyEntry> entries;
  std::map<std::string, std::string_view> by_uid;
  std::multimap<std::string_view, std::string> owners;
  const auto done = file.log->visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    const auto saved = file.keys.find(entry.key);
    if (saved == file.keys.end() || entry.revision > saved->second) return;
    entries.push_back(entry);
    const auto path = roots.path_of(entry.key);
    if (path.is_parent()) keys.insert(entry.key);
    const auto object = path.prefix.empty() ? std::nullopt : read_object(entry.value);
    if (!object) return;
    by_uid.emplace(object->uid, entry.key);
    for (const auto& uid : object->owners) owners.emplace(entry.key, uid);
  });
  if (!done) return done.error();
  for (std::size_t known = 0; std::exchange(known, keys.size()) != keys.size();) {
    for (const auto& [key, uid] : owners) {
      const auto owner = by_uid.find(uid);
      if (owner != by_uid.end() && keys.contains(key)) keys.insert(owner->second);
    }
  }
  std::erase_if(entries, [&keys](const auto& entry) { return !keys.contains(entry.key); });
  return entries;
}

// Returns a note about what is left of the file; empty: nothing.
Task<std::string> shrink_or_remove(etcd::MemberConnections& cluster, const SavedHistory& saved,
                                   const FileOfValues& file, const Selection& selection,
                                   const UndeletePlan& plan) {
  const auto name = printable_line(file.path);
  const auto unrestored = co_await find_unrestored(cluster, file, selection, plan);
  Result<void> done = Error{ErrorCode::kUnavailable, "the cluster cannot be read"};
  if (unrestored && unrestored->empty()) {
    std::error_code error;
    std::filesystem::remove(file.path, error);
    if (!error) co_return std::string();
    done = Error{ErrorCode::kUnavailable, error.message()};
  } else if (unrestored && unrestored->size() == file.keys.size()) {
    done = {};
  } else if (unrestored) {
    auto entries = entries_to_keep(file, selection.roots, *unrestored);
    auto facts = facts_of(*file.log);
    if (!entries) done = entries.error();
    if (entries) done = co_await saved.shrink(file.path, *std::move(entries), std::move(facts));
  }
  if (!done) {
    co_return fmt::format(
        "Warning: the restored values were not removed from {}: {}. Delete that file if you do "
        "not need it.",
        name, done.error().message);
  }
  co_return fmt::format("Deleted values that were not restored ({}) stay in {} for up to 7 days.",
                        key_count(unrestored->size()), name);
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
  const auto history = reader.history();
  const auto deleted = DeletedKeys::find(*history, target, reader.times());
  if (deleted) co_await keep_deleted_values(reader, target, *deleted);
}

Task<> keep_reverted_keys(HistoryReader& reader, const KeyTarget& target, const RevertPlan& plan) {
  if (reader.saved() == nullptr || plan.writes.empty()) co_return;
  const auto& cluster = reader.history()->newest();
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
  if (!path.empty()) note_replaced_values(reader, path);
}

Task<> keep_undone_record(HistoryReader& reader, const RevertRecord& record) {
  if (reader.saved() == nullptr) co_return;
  const auto path = co_await save_record(reader, record);
  reader.set_saved({.path = path, .has_failed = path.empty()});
  if (!path.empty()) note_replaced_values(reader, path);
}

Task<> keep_only_record(HistoryReader& reader, const RevertRecord& record, bool is_complete) {
  const auto earlier = reader.history()->saved;
  if (reader.saved() == nullptr || earlier.has_failed) co_return;
  std::string path;
  if (!record.writes.empty() && !is_record_logged(reader, record)) {
    path = co_await save_record(reader, record);
    if (path.empty()) co_return;
  }
  std::error_code error;
  if (is_complete) std::filesystem::remove(earlier.path, error);
  if (!is_complete || error) co_return;
  reader.options().closing_note("");
  if (!path.empty()) note_replaced_values(reader, path);
}

Result<void> save_patches(const RevertPlan& plan) {
  for (const auto& object : plan.objects) {
    for (const auto& [path, text] : object.files) {
      if (const auto made = make_saved_directory(path.parent_path()); !made)
        return with_context(made.error(), "cannot save a patch without --snapshot-dir");
      if (const auto error = os::write_atomically(path, text)) {
        return Error{ErrorCode::kUnavailable,
                     fmt::format("cannot write {}: {}; --snapshot-dir selects another directory",
                                 path.string(), error.message())};
      }
    }
  }
  return {};
}

Task<> remove_restored_values(etcd::MemberConnections& cluster, const HistoryReader& reader,
                              const Selection& selection, const UndeletePlan& plan) {
  if (reader.saved() == nullptr) co_return;
  // Without the secret key, this run's own file cannot be opened.
  const auto history = reader.history();
  const auto& own = history->saved;
  std::vector<FileOfValues> files{{own.path, &reader.history()->newest().base()}};
  for (std::size_t i = 0; i < own.keys.size(); ++i)
    files[0].keys.emplace(own.keys[i], own.last_revisions[i]);
  const auto others = reader.saved()->open_deleted_values(own.path);
  for (const auto& other : others) {
    FileOfValues file{other->name, &other->log.base()};
    const auto add = [&file](const snapshot::KeyEntry& entry) {
      file.keys[entry.key] = entry.revision;
    };
    if (other->log.visit(etcd::KeyRange::all(), add)) files.push_back(std::move(file));
  }
  std::string notes;
  for (const auto& file : files) {
    const auto has = [&file](std::string_view key) { return file.keys.contains(key); };
    const bool is_selected = std::ranges::any_of(selection.keys, has, &Candidate::key);
    if (file.path.empty() || (!is_selected && file.path != own.path)) continue;
    auto note = note_on_deleted_values(file.path);
    if (is_selected)
      note = co_await shrink_or_remove(cluster, *reader.saved(), file, selection, plan);
    if (!note.empty()) notes += (notes.empty() ? "" : "\n") + note;
  }
  reader.options().closing_note(notes);
}

}  // namespace etcdmon::recovery
