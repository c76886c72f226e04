#include "ctl/undelete/selection.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/key_prefix.hpp"
#include "ctl/text/go_text.hpp"
#include "ctl/undelete/stored_object.hpp"

namespace etcdmon::ctl {

namespace {

using KeyFilter = std::function<bool(std::string_view key)>;

// Whether a gap hides an intact version between the two.
bool is_outdated(const etcd::KeyEntry& known, const etcd::KeyEntry& next) {
  return known.create_revision != next.create_revision ||
         (next.version > known.version + 1 && !is_terminating_object(known.value));
}

struct KeyTrace {
  Candidate current{};
  Candidate previous{};  // up to the deletion before that; its key is empty if there is none
  // It was deleted in a gap, after the snapshot with this revision; 0: it was not.
  std::int64_t last_seen = 0;

  void add(const etcd::KeyEntry& entry) {
    if (current.deleted_at != 0) previous = std::exchange(current, {});
    current.key = entry.key;
    if (entry.is_deletion) {
      current.deleted_at = entry.revision;
      return;
    }
    auto& versions = current.versions;
    if (!versions.empty() && is_outdated(versions.back(), entry)) versions.clear();
    versions.push_back(entry);
  }
  bool exists() const { return current.deleted_at == 0 && last_seen == 0; }
};
using KeyTraces = std::map<std::string_view, KeyTrace>;

Result<KeyTraces> trace_keys(const KeyHistory& history, const etcd::KeyRange& range,
                             std::int64_t revision, const KeyFilter& wanted = {}) {
  const auto& last_part = history.part_at(revision);
  ETCDMON_TRY(const auto last, last_part.file->log.readable_revision(revision));
  KeyTraces traces;
  std::int64_t visited = 0;
  for (const auto& part : history.parts) {
    for (auto& [key, trace] : traces)
      if (trace.exists()) trace.last_seen = visited;
    const auto done = part.file->log.visit(range, [&](const etcd::KeyEntry& entry) {
      if (entry.revision > last || (wanted && !wanted(entry.key))) return;
      auto& trace = traces[entry.key];
      // A compaction can keep a deletion without the value before it.
      if (trace.last_seen != 0 && entry.is_deletion && entry.revision > trace.last_seen + 1) return;
      trace.last_seen = 0;
      if (entry.revision > visited || trace.current.key.empty()) return trace.add(entry);
      // An older snapshot is not needed for a value that this one has too.
      auto& versions = trace.current.versions;
      if (trace.exists() && versions.back().revision == entry.revision && !entry.is_deletion)
        versions.back() = entry;
    });
    if (!done) return done.error();
    if (&part == &last_part) break;
    visited = part.file->log.revision();
  }
  return traces;
}

Result<bool> has_entries(const KeyHistory& history, const etcd::KeyRange& range) {
  bool found = false;
  const auto done = history.visit(range, [&found](const etcd::KeyEntry&) { found = true; });
  if (!done) return done.error();
  return found;
}

// The key for "namespace/shop" or "node/a". Empty: `word` does not name an object in the history.
Result<std::string> find_named_key(const KeyHistory& history, const KubernetesRoots& roots,
                                   const std::string& word) {
  const auto slash = word.find('/');
  const auto resource = word.substr(0, slash);
  if (slash == std::string::npos || resource_prefixes(resource).empty()) return std::string();
  const bool is_namespace = resource == "namespace" || resource == "namespaces" || resource == "ns";
  ETCDMON_TRY(const bool is_prefix, has_entries(history, etcd::KeyRange::prefix(word)));
  if (is_prefix && !is_namespace) return std::string();
  ETCDMON_TRY(const auto root, roots.root_of_names());
  ETCDMON_TRY(auto key, resource_prefix_in(history, root, resource));
  if (key.empty()) return key;
  key += word.substr(slash + 1);
  ETCDMON_TRY(const bool is_found, has_entries(history, etcd::KeyRange::one(key)));
  return is_found ? key : std::string();
}

struct NamespaceDeletion {
  std::int64_t began = 0;      // the revision of the first deletionTimestamp; 0: never deleted
  std::int64_t earlier = 0;    // the same for the deletion before it
  std::int64_t undone_at = 0;  // when the namespace was created again; 0: it was not
  bool is_encrypted = false;
};

Result<NamespaceDeletion> last_deletion_of(const KeyHistory& history, const std::string& key) {
  NamespaceDeletion deletion;
  std::int64_t terminating = 0;  // the creation of the namespace that is terminating
  const auto done = history.visit(etcd::KeyRange::one(key), [&](const etcd::KeyEntry& entry) {
    const bool is_deleting = entry.is_deletion || is_terminating_object(entry.value);
    const bool goes_on =
        terminating != 0 && (entry.is_deletion || entry.create_revision == terminating);
    if (is_deleting && !goes_on) deletion.earlier = std::exchange(deletion.began, entry.revision);
    terminating = is_deleting ? entry.create_revision : 0;
    deletion.undone_at = is_deleting ? 0 : entry.create_revision;
    deletion.is_encrypted = deletion.is_encrypted || !encryption_of(entry.value).empty();
  });
  if (!done) return done.error();
  return deletion;
}

// Later versions have a deletionTimestamp, with which Kubernetes would delete everything again.
// Returns the revision after which deleted objects are selected too; 0: none are.
Result<std::int64_t> go_before_deletion(const KeyHistory& history, const UndeleteTarget& target,
                                        Selection& selection) {
  ETCDMON_TRY(const auto deletion, last_deletion_of(history, selection.namespace_key));
  if (deletion.began == 0 || (deletion.undone_at != 0 && !target.from_history)) return 0;
  const auto is_readable_before = [&history](std::int64_t revision) {
    return revision > history.part_at(revision - 1).file->log.compact_revision();
  };
  // A deletion that only a saved snapshot has may be days old, and must not hide today's accident.
  const bool is_past =
      deletion.undone_at != 0 && deletion.began <= history.newest().compact_revision();
  if (is_past && history.parts.size() > 1 &&
      (deletion.is_encrypted || !is_readable_before(deletion.began)))
    return 0;
  if (deletion.is_encrypted) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is encrypted, so it is unknown when its deletion began: set --rev "
                             "to an earlier revision. `history {}` lists its changes",
                             target.word, selection.namespace_key)};
  }
  if (!is_readable_before(deletion.began)) {
    return Error{ErrorCode::kOutOfRange,
                 fmt::format("the history from before the deletion of {} has been compacted: "
                             "specify an earlier backup with --file",
                             target.word)};
  }
  selection.revision = deletion.began - 1;
  if (is_readable_before(deletion.earlier)) {
    selection.notes.push_back(fmt::format(
        "The namespace was deleted more than once. --rev={} selects the previous deletion.",
        deletion.earlier - 1));
  }
  return is_past ? deletion.undone_at : 0;
}

void keep_exact_key(const std::string& word, KeyTraces& traces, Selection& selection) {
  if (traces.size() < 2 || traces.begin()->first != word || word.ends_with('/')) return;
  selection.notes.push_back(fmt::format(
      "{} is a key. Add --prefix to include the other keys that begin with it.", go_quoted(word)));
  traces.erase(std::next(traces.begin()), traces.end());
}

void select_deleted_keys(KeyTraces& traces, Selection& selection) {
  std::set<std::int64_t> deletions;
  std::map<std::int64_t, std::size_t> vanished;
  for (auto& [key, trace] : traces) {
    auto& current = trace.current;
    if (trace.last_seen != 0 && is_terminating_object(current.versions.back().value))
      current.deleted_at = current.versions.back().revision;
    if (current.deleted_at != 0) {
      deletions.insert(current.deleted_at);
      selection.keys.push_back(std::move(current));
    } else if (trace.last_seen != 0) {
      if (current.versions.back().lease == 0) ++vanished[trace.last_seen];
    } else if (!trace.previous.key.empty()) {
      trace.previous.was_recreated = true;
      selection.keys.push_back(std::move(trace.previous));
    }
  }
  for (const auto& [revision, count] : vanished) {
    selection.notes.push_back(
        fmt::format("Not included: deleted keys whose last values were compacted ({}). --rev={} "
                    "selects the values that they have in a saved snapshot.",
                    count, revision));
  }
  if (deletions.size() < 2) return;
  selection.notes.push_back(
      fmt::format("The keys were deleted at different revisions, from {} to {}. --rev={} selects "
                  "only the last deletion.",
                  *deletions.begin(), *deletions.rbegin(), *deletions.rbegin() - 1));
}

void select_existing_keys(KeyTraces& traces, Selection& selection) {
  for (auto& [key, trace] : traces)
    if (trace.exists()) selection.keys.push_back(std::move(trace.current));
  if (selection.keys.size() == traces.size()) return;
  selection.notes.push_back(
      fmt::format("Not included: keys that were deleted up to revision {} ({}). An earlier --rev "
                  "selects them.",
                  selection.revision, traces.size() - selection.keys.size()));
}

// They replace the older versions of the same keys.
void add_later_deletions(KeyTraces traces, std::int64_t after, Selection& selection) {
  std::erase_if(traces,
                [after](const auto& each) { return each.second.current.deleted_at <= after; });
  if (traces.empty()) return;
  std::erase_if(selection.keys, [&](const Candidate& each) { return traces.contains(each.key); });
  for (auto& [key, trace] : traces) selection.keys.push_back(std::move(trace.current));
  std::ranges::sort(selection.keys, {}, &Candidate::key);
  selection.notes.push_back(
      fmt::format("Also included, with their last values: keys that were deleted after the "
                  "namespace was created again ({}). --rev={} selects only the older state.",
                  traces.size(), selection.revision));
}

}  // namespace

const etcd::KeyEntry* Candidate::last_intact_version() const {
  for (auto version = versions.rbegin(); version != versions.rend(); ++version)
    if (!is_terminating_object(version->value)) return &*version;
  return nullptr;
}

Result<std::vector<Candidate>> candidates_in(const KeyHistory& history, const etcd::KeyRange& range,
                                             std::int64_t revision) {
  ETCDMON_TRY(auto traces, trace_keys(history, range, revision));
  std::vector<Candidate> sorted;
  for (auto& [key, trace] : traces) {
    if (trace.last_seen != 0) trace.current.deleted_at = trace.last_seen;
    sorted.push_back(std::move(trace.current));
  }
  return sorted;
}

Result<Selection> select_keys(const KeyHistory& history, UndeleteTarget target) {
  using Match = UndeleteTarget::Match;
  Selection selection{.revision = target.revision};
  ETCDMON_TRY(selection.roots, KubernetesRoots::in(history));
  if (target.match == Match::kAny) {
    ETCDMON_TRY(auto key, find_named_key(history, selection.roots, target.word));
    if (selection.roots.path_of(key).resource() == "namespaces") {
      selection.namespace_key = std::move(key);
    } else if (!key.empty()) {
      target.word = std::move(key);
      target.match = Match::kKey;
    }
  }
  auto range = target.match == Match::kKey ? etcd::KeyRange::one(target.word)
                                           : etcd::KeyRange::prefix(target.word);
  KeyFilter wanted;
  std::int64_t also_after = 0;
  if (const std::string_view own = selection.namespace_key; !own.empty()) {
    if (target.revision == 0) {
      ETCDMON_TRY(also_after, go_before_deletion(history, target, selection));
    }
    range = etcd::KeyRange::all();
    wanted = [&selection, own, place = selection.roots.path_of(own)](std::string_view key) {
      const auto path = selection.roots.path_of(key);
      return key == own ||
             (path.root == place.root && path.name_space == own.substr(place.prefix.size()));
    };
  }
  ETCDMON_TRY(auto traces, trace_keys(history, range, selection.revision, wanted));
  if (target.match == Match::kAny && !wanted) keep_exact_key(target.word, traces, selection);
  const bool takes_deleted =
      target.from_history ||
      std::ranges::none_of(traces, [](const auto& each) { return each.second.exists(); });
  if (selection.revision == 0 && takes_deleted) {
    select_deleted_keys(traces, selection);
  } else {
    if (selection.revision == 0) selection.revision = history.newest().revision();
    select_existing_keys(traces, selection);
  }
  if (also_after != 0) {
    ETCDMON_TRY(auto later, trace_keys(history, range, 0, wanted));
    add_later_deletions(std::move(later), also_after, selection);
  }
  return selection;
}

}  // namespace etcdmon::ctl
