#include "base/key_prefix.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace etcdmon {

namespace {

constexpr std::array<std::string_view, 3> kKubernetesRoots{"/registry/", "/kubernetes.io/",
                                                           "/openshift.io/"};

using TwoNames = std::pair<std::string_view, std::string_view>;

// Resources of Kubernetes whose keys have another name, and those whose keys have their group.
constexpr std::array kStoredNames = std::to_array<TwoNames>(
    {{"apiextensions.k8s.io/customresourcedefinitions", "customresourcedefinitions"},
     {"apiregistration.k8s.io/apiservices", "apiservices"},
     {"controllers", "replicationcontrollers"},
     {"ingress", "ingresses"},
     {"minions", "nodes"},
     {"podsecuritypolicy", "podsecuritypolicies"},
     {"services/endpoints", "endpoints"},
     {"services/specs", "services"}});

// Those of `kubectl api-resources`.
constexpr std::array kShortNames = std::to_array<TwoNames>({{"cj", "cronjobs"},
                                                            {"cm", "configmaps"},
                                                            {"crd", "customresourcedefinitions"},
                                                            {"crds", "customresourcedefinitions"},
                                                            {"csr", "certificatesigningrequests"},
                                                            {"deploy", "deployments"},
                                                            {"ds", "daemonsets"},
                                                            {"ep", "endpoints"},
                                                            {"ev", "events"},
                                                            {"hpa", "horizontalpodautoscalers"},
                                                            {"ing", "ingresses"},
                                                            {"limits", "limitranges"},
                                                            {"netpol", "networkpolicies"},
                                                            {"no", "nodes"},
                                                            {"ns", "namespaces"},
                                                            {"pc", "priorityclasses"},
                                                            {"pdb", "poddisruptionbudgets"},
                                                            {"po", "pods"},
                                                            {"pv", "persistentvolumes"},
                                                            {"pvc", "persistentvolumeclaims"},
                                                            {"quota", "resourcequotas"},
                                                            {"rc", "replicationcontrollers"},
                                                            {"rs", "replicasets"},
                                                            {"sa", "serviceaccounts"},
                                                            {"sc", "storageclasses"},
                                                            {"sts", "statefulsets"},
                                                            {"svc", "services"}});

bool is_resource_name(std::string_view name) {
  return !name.empty() && name.front() >= 'a' && name.front() <= 'z' &&
         std::ranges::all_of(name, [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
         });
}

// As the API server guesses it: "pod" → "pods".
std::string plural_of(std::string_view singular) {
  constexpr std::string_view kVowels = "aeiou";
  if (singular.ends_with('s')) return fmt::format("{}es", singular);
  const bool has_ies = singular.size() > 1 && singular.ends_with('y') &&
                       kVowels.find(singular[singular.size() - 2]) == std::string_view::npos;
  if (has_ies) return fmt::format("{}ies", singular.substr(0, singular.size() - 1));
  return fmt::format("{}s", singular);
}

// Empty: the key belongs to none.
std::string_view kubernetes_root(std::string_view key) {
  const auto* const root = std::ranges::find_if(
      kKubernetesRoots, [key](std::string_view each) { return key.starts_with(each); });
  return root == kKubernetesRoots.end() ? std::string_view() : *root;
}

}  // namespace

std::string_view path_prefix(std::string_view key, std::string_view under, std::size_t depth) {
  std::size_t end = std::min(under.size(), key.size());
  // A leading slash does not end a segment.
  if (end == 0 && key.starts_with('/')) end = 1;
  for (std::size_t i = 0; i < depth; ++i) {
    const auto slash = key.find('/', end);
    if (slash == std::string_view::npos) break;
    end = slash + 1;
  }
  return key.substr(0, end);
}

std::string_view kubernetes_prefix(std::string_view key) {
  const auto root = kubernetes_root(key);
  if (root.empty()) return {};
  const auto first = path_prefix(key, root, 1);
  const auto segment = first.substr(root.size());
  // Groups of custom resources are domains.
  const bool is_group = segment == "services/" || segment.find('.') != std::string_view::npos;
  return is_group ? path_prefix(key, root, 2) : first;
}

namespace {

// "pods", "cert-manager.io/certificates". Empty: not the prefix of exactly one resource.
std::string_view stored_name(std::string_view prefix) {
  const auto root = kubernetes_root(prefix);
  if (root.empty() || !prefix.ends_with('/') || prefix.size() == root.size()) return {};
  // Also false for a whole group, because one more segment would belong to its prefix.
  if (kubernetes_prefix(std::string(prefix) + "x/") != prefix) return {};
  return prefix.substr(root.size(), prefix.size() - root.size() - 1);
}

}  // namespace

std::string kubernetes_resource(std::string_view prefix) {
  const auto name = stored_name(prefix);
  const auto* const renamed = std::ranges::find(kStoredNames, name, &TwoNames::first);
  if (renamed != kStoredNames.end()) return std::string(renamed->second);
  const auto slash = name.find('/');
  if (slash == std::string_view::npos) return std::string(name);
  return fmt::format("{}.{}", name.substr(slash + 1), name.substr(0, slash));
}

std::vector<std::string> resource_prefixes(std::string_view resource) {
  if (!is_resource_name(resource)) return {};
  const auto* const full = std::ranges::find(kShortNames, resource, &TwoNames::first);
  if (full != kShortNames.end()) resource = full->second;
  const auto dot = std::min(resource.find('.'), resource.size());
  const auto name = resource.substr(0, dot);
  const auto group = resource.substr(std::min(dot + 1, resource.size()));
  std::vector<std::string> paths;
  for (const auto& possible : {std::string(name), plural_of(name)}) {
    if (!group.empty()) paths.push_back(fmt::format("{}/{}/", group, possible));
    // Keys do not contain the groups of Kubernetes and OpenShift themselves.
    const bool is_custom = group.find('.') != std::string_view::npos &&
                           !group.ends_with(".k8s.io") && !group.ends_with(".openshift.io");
    if (is_custom) continue;
    const auto* const stored = std::ranges::find(kStoredNames, possible, &TwoNames::second);
    paths.push_back(fmt::format("{}/", stored == kStoredNames.end() ? possible : stored->first));
  }
  std::vector<std::string> prefixes;
  for (const auto root : kKubernetesRoots) {
    for (const auto& path : paths) prefixes.push_back(fmt::format("{}{}", root, path));
  }
  return prefixes;
}

}  // namespace etcdmon
