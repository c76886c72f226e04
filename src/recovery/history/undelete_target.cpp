#include "recovery/history/undelete_target.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"

namespace etcdmon::recovery {

namespace {

Result<bool> has_entries(const KeyHistory& history, const etcd::KeyRange& range) {
  bool found = false;
  const auto done = history.visit(range, [&found](const snapshot::KeyEntry&) { found = true; });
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

}  // namespace

Result<UndeleteTarget> UndeleteTarget::find(const KeyHistory& history, std::string word,
                                            Match match) {
  UndeleteTarget target{.word = std::move(word), .match = match};
  ETCDMON_TRY(target.roots, KubernetesRoots::in(history));
  if (match != Match::kAny) return target;
  ETCDMON_TRY(auto key, find_named_key(history, target.roots, target.word));
  if (target.roots.path_of(key).is_parent()) {
    target.parent = std::move(key);
    return target;
  }
  target.match = key.empty() ? Match::kPrefix : Match::kKey;
  if (!key.empty()) target.word = std::move(key);
  if (target.match == Match::kKey || target.word.ends_with('/')) return target;
  bool has_others = false;
  const auto done = history.visit(target.keys().range, [&](const snapshot::KeyEntry& entry) {
    if (entry.key == target.word) target.match = Match::kKey;
    has_others = has_others || entry.key != target.word;
  });
  if (!done) return done.error();
  if (target.match == Match::kKey && has_others) {
    target.notes.push_back(
        fmt::format("{} is a key. Add --prefix to include the other keys that begin with it.",
                    go_quoted(target.word)));
  }
  return target;
}

KeySet UndeleteTarget::keys() const {
  if (parent.empty())
    return {match == Match::kKey ? etcd::KeyRange::one(word) : etcd::KeyRange::prefix(word)};
  const auto place = roots.path_of(parent);
  const auto name = std::string_view(parent).substr(place.prefix.size());
  return {.filter = [this, place, name, by_namespace = is_namespace()](std::string_view key) {
    const auto path = roots.path_of(key);
    return key == parent || (path.root == place.root &&
                             (by_namespace ? path.name_space == name : path.resource() == name));
  }};
}

}  // namespace etcdmon::recovery
