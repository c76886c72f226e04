#include "alert/engine/engine_state.hpp"

#include <utility>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "base/stable_hash.hpp"

namespace etcdmon::alert {

std::string fingerprint(std::string_view cluster, std::string_view rule, std::string_view subject) {
  // Each part ends with a byte that UTF-8 never contains, so that ("ab","c") and ("a","bc") differ.
  std::string parts;
  for (const auto part : {cluster, rule, subject}) parts.append(part).push_back('\xFF');
  return stable_hash(parts);
}

std::string instance_label(std::string_view cluster, std::string_view subject) {
  return subject.empty() ? std::string(cluster) : fmt::format("{}/{}", cluster, subject);
}

void add_cluster_labels(model::Alert& alert, const std::map<std::string, std::string>& labels) {
  if (labels.empty()) return;
  auto all = *alert.labels;
  const bool is_built_in = find_rule(alert.rule) != nullptr;
  for (const auto& [name, value] : labels) {
    if (is_built_in || !all.contains(name)) all[name] = value;
  }
  if (all != *alert.labels) alert.labels = std::move(all);
}

}  // namespace etcdmon::alert
