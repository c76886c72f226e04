#include "ctl/undelete/selection.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/key_prefix.hpp"
#include "ctl/text/go_text.hpp"
#include "ctl/undelete/stored_object.hpp"

namespace etcdmon::ctl {

namespace {

using KeyFilter = std::function<bool(std::string_view key)>;

Result<std::vector<Candidate>> collect_candidates(const etcd::KeyLog& log,
                                                  const etcd::KeyRange& range,
                                                  std::int64_t revision, const KeyFilter& wanted) {
  ETCDMON_TRY(const auto last, log.readable_revision(revision));
  std::map<std::string_view, Candidate> by_key;
  const auto done = log.visit(range, [&](const etcd::KeyEntry& entry) {
    if (entry.revision > last || (wanted && !wanted(entry.key))) return;
    auto& candidate = by_key[entry.key];
    if (candidate.deleted_at != 0) candidate = {.was_recreated = true};
    candidate.key = entry.key;
    if (entry.is_deletion) {
      candidate.deleted_at = entry.revision;
    } else {
      candidate.versions.push_back(entry);
    }
  });
  if (!done) return done.error();
  std::vector<Candidate> sorted;
  sorted.reserve(by_key.size());
  for (auto& [key, candidate] : by_key) sorted.push_back(std::move(candidate));
  return sorted;
}

// Empty: `word` does not name a namespace that the file has.
Result<std::string> find_namespace_key(const etcd::KeyLog& log, std::string_view word) {
  const auto slash = word.find('/');
  const auto resource = word.substr(0, slash);
  const bool is_named = resource == "namespace" || resource == "namespaces" || resource == "ns";
  if (!is_named || slash == std::string_view::npos) return std::string();
  ETCDMON_TRY(auto key, resource_prefix_in(log, "namespaces"));
  if (key.empty()) return key;
  key += word.substr(slash + 1);
  ETCDMON_TRY(const auto found, candidates_in(log, etcd::KeyRange::one(key), 0));
  return found.empty() ? std::string() : key;
}

struct NamespaceDeletion {
  std::int64_t began = 0;  // the revision of the first deletionTimestamp; 0: never deleted
  bool is_undone = false;  // the namespace was created again
  bool is_encrypted = false;
};

Result<NamespaceDeletion> last_deletion_of(const etcd::KeyLog& log, const std::string& key) {
  NamespaceDeletion deletion;
  bool is_deleting = false;
  const auto done = log.visit(etcd::KeyRange::one(key), [&](const etcd::KeyEntry& entry) {
    const bool was_deleting = std::exchange(
        is_deleting,
        entry.is_deletion || read_object(entry.value).value_or(StoredObject()).is_terminating);
    if (is_deleting && !was_deleting) deletion.began = entry.revision;
    deletion.is_undone = !is_deleting;
    deletion.is_encrypted = deletion.is_encrypted || !encryption_of(entry.value).empty();
  });
  if (!done) return done.error();
  return deletion;
}

// Later versions have a deletionTimestamp, with which Kubernetes would delete everything again.
Result<void> go_before_deletion(const etcd::KeyLog& log, const UndeleteTarget& target,
                                Selection& selection) {
  ETCDMON_TRY(const auto deletion, last_deletion_of(log, selection.namespace_key));
  if (deletion.began == 0 || (deletion.is_undone && !target.from_history)) return {};
  if (deletion.is_encrypted) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is encrypted, so it is unknown when its deletion began: set --rev "
                             "to an earlier revision. `history {}` lists its changes",
                             target.word, selection.namespace_key)};
  }
  if (deletion.began <= log.compact_revision()) {
    return Error{ErrorCode::kOutOfRange,
                 fmt::format("the history from before the deletion of {} has been compacted: "
                             "specify an earlier backup with --file",
                             target.word)};
  }
  selection.revision = deletion.began - 1;
  selection.last_deletion = deletion.began;
  return {};
}

bool is_deleted_candidate(const Candidate& candidate) {
  return candidate.deleted_at != 0;
}

void keep_exact_key(const UndeleteTarget& target, Selection& selection) {
  auto& keys = selection.keys;
  if (keys.empty() || keys.front().key != target.word || target.word.ends_with('/')) return;
  if (keys.size() > 1) {
    selection.notes.push_back(
        fmt::format("{} is a key. Add --prefix to include the other keys that begin with it.",
                    go_quoted(target.word)));
  }
  keys.resize(1);
}

void keep_deleted_keys(Selection& selection) {
  auto& keys = selection.keys;
  selection.recreated = static_cast<std::size_t>(std::ranges::count_if(
      keys, [](const Candidate& each) { return each.was_recreated && each.deleted_at == 0; }));
  std::erase_if(keys, std::not_fn(&is_deleted_candidate));
  if (keys.empty()) return;
  const auto [first, last] = std::ranges::minmax_element(keys, {}, &Candidate::deleted_at);
  selection.last_deletion = last->deleted_at;
  if (first->deleted_at == last->deleted_at) return;
  selection.notes.push_back(
      fmt::format("The keys were deleted at different revisions, from {} to {}. --rev={} selects "
                  "only the last deletion.",
                  first->deleted_at, last->deleted_at, last->deleted_at - 1));
}

void keep_existing_keys(const etcd::KeyLog& log, Selection& selection) {
  const auto deleted = std::erase_if(selection.keys, &is_deleted_candidate);
  if (selection.revision == 0) selection.revision = log.revision();
  if (deleted == 0) return;
  selection.notes.push_back(
      fmt::format("Not included: keys that were deleted up to revision {} ({}). An earlier --rev "
                  "selects them.",
                  selection.revision, deleted));
}

}  // namespace

Result<std::vector<Candidate>> candidates_in(const etcd::KeyLog& log, const etcd::KeyRange& range,
                                             std::int64_t revision) {
  return collect_candidates(log, range, revision, {});
}

Result<std::string> resource_prefix_in(const etcd::KeyLog& log, std::string_view resource) {
  const auto prefixes = resource_prefixes(resource);
  auto best = prefixes.end();
  const auto done = log.visit(etcd::KeyRange::all(), [&](const etcd::KeyEntry& entry) {
    best = std::find_if(prefixes.begin(), best,
                        [&entry](const std::string& each) { return entry.key.starts_with(each); });
  });
  if (!done) return done.error();
  return best == prefixes.end() ? std::string() : *best;
}

Result<Selection> select_keys(const etcd::KeyLog& log, const UndeleteTarget& target) {
  using Match = UndeleteTarget::Match;
  Selection selection{.revision = target.revision};
  if (target.match == Match::kAny) {
    ETCDMON_TRY(selection.namespace_key, find_namespace_key(log, target.word));
  }
  auto range = target.match == Match::kKey ? etcd::KeyRange::one(target.word)
                                           : etcd::KeyRange::prefix(target.word);
  KeyFilter wanted;
  if (!selection.namespace_key.empty()) {
    if (target.revision == 0) {
      if (auto found = go_before_deletion(log, target, selection); !found) return found.error();
    }
    range = etcd::KeyRange::all();
    wanted = [own = selection.namespace_key, name = target.word.substr(target.word.find('/') + 1)](
                 std::string_view key) { return key == own || namespace_of(key) == name; };
  }
  ETCDMON_TRY(selection.keys, collect_candidates(log, range, selection.revision, wanted));
  if (target.match == Match::kAny && !wanted) keep_exact_key(target, selection);
  const bool takes_deleted =
      target.from_history || std::ranges::all_of(selection.keys, &is_deleted_candidate);
  if (selection.revision == 0 && takes_deleted) {
    keep_deleted_keys(selection);
  } else {
    keep_existing_keys(log, selection);
  }
  return selection;
}

}  // namespace etcdmon::ctl
