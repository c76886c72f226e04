#include "recovery/undo/dependents.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "recovery/history/helm_records.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

// Up to this many uids, searching a value for each is cheaper than decoding it.
constexpr std::size_t kMaxSearchedUids = 32;

// The values are the last revisions before the deletions of the owners.
using OwnerRevisions = std::map<std::string, std::int64_t, std::less<>>;
// A root and a namespace. An owner without a namespace can have dependents in all of them.
using OwnerScope = std::pair<std::string_view, std::string_view>;

struct OwnersInScope {
  OwnerRevisions by_uid{};
  OwnerRevisions encrypted_groups{};  ///< "example.com/", of custom resources without a known uid
  std::int64_t first_revision = std::numeric_limits<std::int64_t>::max();
  std::int64_t last_revision = 0;
  bool may_own_unreadable = false;
};

bool mentions_owner(std::string_view value, const OwnerRevisions& owners) {
  return std::ranges::any_of(owners, [value](const auto& each) {
    return value.find(each.first) != std::string_view::npos;
  });
}

// nullopt: the generation did not exist at `revision`.
std::optional<Candidate> version_at(const KeyGeneration& generation, std::int64_t revision) {
  if (generation.versions.empty() || generation.versions.front().revision > revision)
    return std::nullopt;
  if (!generation.exists() && std::max(generation.deleted_at - 1, generation.last_seen) < revision)
    return std::nullopt;
  auto version = generation.before(revision + 1);
  version.deleted_at = 0;
  return version;
}

class DependentSearch {
 public:
  DependentSearch(const Selection& selection, ObjectCache& objects)
      : selection_(selection), objects_(objects) {}

  /// The next run() looks for its dependents.
  void add_owner(const Candidate& owner, std::int64_t revision) {
    const auto path = selection_.roots.path_of(owner.key);
    if (path.prefix.empty()) return;
    const auto& object = objects_.of(owner.value, owner.revision);
    const auto resource = path.resource();
    const auto dot = resource.find('.');
    const bool is_custom = dot != std::string::npos;
    if (!object && !(is_custom && has_kubernetes_mark(owner.value))) return;
    auto& scope = next_[{path.root, path.name_space}];
    if (!object) {
      scope.encrypted_groups[resource.substr(dot + 1) + '/'] = revision;
    } else if (!object->uid.empty()) {
      scope.by_uid[object->uid] = revision;
    }
    scope.first_revision = std::min(scope.first_revision, revision);
    scope.last_revision = std::max(scope.last_revision, revision);
    // Otherwise each restored node or namespace would name all deleted Secrets of the cluster.
    if (is_custom || !path.name_space.empty()) scope.may_own_unreadable = true;
  }

  Result<Dependents> run(const KeyHistory& history) {
    const KeySet keys{.filter = [this](std::string_view key) {
      return !scopes_of(key).empty() && !owned_.contains(key) &&
             !std::ranges::binary_search(selection_.keys, key, {}, &Candidate::key);
    }};
    while (!next_.empty()) {
      current_ = std::exchange(next_, {});
      const auto done = trace_keys(history, keys, 0, [this](std::span<const KeyGeneration> all) {
        if (all.empty()) return;
        for (const auto* const scope : scopes_of(all.front().key))
          if (!add_owned(all, *scope)) add_undetermined(all, *scope);
      });
      if (!done) return done.error();
    }
    Dependents found;
    for (const auto& each : owned_) found.owned.push_back(each.second);
    for (const auto& each : undetermined_)
      if (!owned_.contains(each.first)) found.undetermined.push_back(each.second);
    return found;
  }

 private:
  std::vector<const OwnersInScope*> scopes_of(std::string_view key) const {
    std::vector<const OwnersInScope*> scopes;
    const auto path = selection_.roots.path_of(key);
    const auto add = [&](std::string_view name_space) {
      const auto found = current_.find({path.root, name_space});
      if (found != current_.end()) scopes.push_back(&found->second);
    };
    if (!path.prefix.empty()) add({});
    if (!path.name_space.empty()) add(path.name_space);
    return scopes;
  }

  bool add_owned(std::span<const KeyGeneration> all, const OwnersInScope& scope) {
    const auto& uids = scope.by_uid;
    for (const auto& generation : all) {
      const auto last = generation.before(scope.last_revision + 1);
      if (uids.size() <= kMaxSearchedUids && !mentions_owner(last.value, uids)) continue;
      const auto& object = objects_.of(last.value, last.revision);
      if (!object) continue;
      for (const auto& uid : object->owners) {
        const auto owner = uids.find(uid);
        if (owner == uids.end()) continue;
        const auto version = version_at(generation, owner->second);
        if (!version) continue;
        owned_.emplace(version->key, *version);
        add_owner(*version, owner->second);
        return true;
      }
    }
    return false;
  }

  void add_undetermined(std::span<const KeyGeneration> all, const OwnersInScope& scope) {
    if (!scope.may_own_unreadable || is_helm_record(all.front().key)) return;
    for (const auto& generation : all) {
      auto version = version_at(generation, scope.last_revision);
      if (!version) version = version_at(generation, scope.first_revision);
      if (!version || version->has_lease) continue;
      const auto value = version->value;
      bool is_possible = !encryption_of(value).empty() || is_cbor(value);
      if (mentions_owner(value, scope.encrypted_groups))
        is_possible = is_possible || !read_object(value).value_or(StoredObject()).owners.empty();
      if (is_possible) undetermined_[version->key] = *version;
    }
  }

  const Selection& selection_;
  ObjectCache& objects_;
  std::map<OwnerScope, OwnersInScope> current_;
  std::map<OwnerScope, OwnersInScope> next_;
  std::map<std::string_view, Candidate> owned_;
  std::map<std::string_view, Candidate> undetermined_;
};

}  // namespace

Result<Dependents> find_dependents(const KeyHistory& history, const Selection& selection,
                                   std::span<const Candidate> owners) {
  DependentSearch search(selection, history.objects);
  for (const auto& each : owners) {
    if (each.revision != 0 && !each.was_recreated)
      search.add_owner(each, each.began != 0 ? each.began - 1 : selection.revision);
  }
  return search.run(history);
}

}  // namespace etcdmon::recovery
