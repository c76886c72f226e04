#include "recovery/history/kubernetes_roots.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

// Keys have the same layout below every root.
constexpr std::string_view kDefaultRoot = "/registry/";
// OpenShift stores the resource "oauthclients" under "oauth/clients/", and likewise its tokens.
constexpr std::string_view kOAuthFolder = "/openshift.io/oauth/";

std::string below_default_root(std::string_view root, std::string_view key) {
  return std::string(root.empty() ? root : kDefaultRoot).append(key.substr(root.size()));
}

bool is_usual_root(std::string_view root) {
  return path_prefix(root, "", 1) == root && !kubernetes_prefix(root).empty();
}

}  // namespace

std::string ObjectPath::resource() const {
  if (prefix.starts_with(kOAuthFolder) && prefix != kOAuthFolder) {
    const auto name = prefix.substr(kOAuthFolder.size());
    return fmt::format("oauth{}", name.substr(0, name.size() - 1));
  }
  return kubernetes_resource(below_default_root(root, prefix));
}

bool ObjectPath::is_parent() const {
  return (prefix.ends_with("/namespaces/") && resource() == "namespaces") ||
         prefix.ends_with("/apiextensions.k8s.io/customresourcedefinitions/");
}

Result<KubernetesRoots> KubernetesRoots::in(const KeyHistory& history) {
  KubernetesRoots roots;
  const auto done = history.visit(etcd::KeyRange::all(), [&roots](const snapshot::KeyEntry& entry) {
    roots.learn(entry.key, entry.value);
  });
  if (!done) return done.error();
  return roots;
}

bool KubernetesRoots::learn(std::string_view key, std::string_view value) {
  constexpr std::string_view kMark = "/namespaces/default";
  if (!key.ends_with(kMark)) return false;
  const auto object = read_object(value);
  const bool is_root =
      object ? object->kind == "Namespace" : has_kubernetes_mark(value) || is_cbor(value);
  if (is_root) roots_.emplace(key.substr(0, key.size() - kMark.size() + 1));
  return is_root;
}

ObjectPath KubernetesRoots::path_of(std::string_view key) const {
  const auto found = std::ranges::find_if(
      roots_, [key](const std::string& each) { return key.starts_with(each); });
  ObjectPath path{.prefix = kubernetes_prefix(key),
                  .has_api_server = found != roots_.end() && *found != "/"};
  if (found != roots_.end() && !is_usual_root(*found)) {
    path.root = key.substr(0, found->size());
    const auto moved = below_default_root(path.root, key);
    path.prefix =
        key.substr(0, kubernetes_prefix(moved).size() - kDefaultRoot.size() + path.root.size());
  }
  if (path.prefix == kOAuthFolder) path.prefix = path_prefix(key, kOAuthFolder, 1);
  if (path.prefix.size() == path.root.size() || is_usual_root(path.prefix)) return {};
  const auto rest = key.substr(path.prefix.size());
  if (const auto slash = rest.find('/'); slash != std::string_view::npos)
    path.name_space = rest.substr(0, slash);
  return path;
}

bool KubernetesRoots::may_have_objects_under(std::string_view prefix) const {
  const auto overlaps = [prefix](std::string_view root) {
    return root.starts_with(prefix) || prefix.starts_with(root);
  };
  return overlaps(kDefaultRoot) || !kubernetes_prefix(prefix).empty() ||
         std::ranges::any_of(roots_, overlaps);
}

Result<std::string> KubernetesRoots::root_of_names() const {
  if (roots_.empty() || std::ranges::any_of(roots_, &is_usual_root)) return std::string();
  if (roots_.size() == 1) return *roots_.begin();
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("several Kubernetes clusters store their objects here, such as under {} "
                           "and {}: specify a key or a prefix instead of a name",
                           go_quoted(*roots_.rbegin()), go_quoted(*roots_.begin()))};
}

std::vector<std::string> resource_prefixes_below(std::string_view root, std::string_view resource) {
  auto prefixes = resource_prefixes(resource);
  if (root.empty()) return prefixes;
  std::erase_if(prefixes, [](const std::string& each) { return !each.starts_with(kDefaultRoot); });
  for (auto& prefix : prefixes) prefix.replace(0, kDefaultRoot.size(), root);
  return prefixes;
}

Result<std::string> resource_prefix_in(const KeyHistory& history, std::string_view root,
                                       std::string_view resource) {
  const auto prefixes = resource_prefixes_below(root, resource);
  auto best = prefixes.end();
  const auto done = history.visit(etcd::KeyRange::all(), [&](const snapshot::KeyEntry& entry) {
    best = std::find_if(prefixes.begin(), best,
                        [&entry](const std::string& each) { return entry.key.starts_with(each); });
  });
  if (!done) return done.error();
  return best == prefixes.end() ? std::string() : *best;
}

}  // namespace etcdmon::recovery
