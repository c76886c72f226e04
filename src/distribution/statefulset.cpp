// The pods of a StatefulSet, which are POD.SERVICE.NAMESPACE.svc.
#include <vector>

#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

namespace {

// A short host name has no namespace, so that of the current context counts.
std::string kubectl(std::string_view verb, const Member& member) {
  std::vector<std::string> labels{""};
  for (const char c : member.host) {
    if (c == '.')
      labels.emplace_back();
    else
      labels.back() += c;
  }
  const auto space = labels.size() > 2 ? " -n " + shell_word(labels[2]) : std::string();
  return fmt::format("kubectl{} {} {}", space, verb, shell_word(labels.front()));
}

}  // namespace

const Distribution& statefulset() {
  static constexpr Distribution kDistribution{
      .name = "statefulset",
      .has_shell = false,
      .status =
          [](const Member& member) { return kubectl("describe pod", member) + " | tail -n 20"; },
      .restart = [](const Member& member) { return kubectl("delete pod", member); },
      .log = [](const Member& member,
                int lines) { return fmt::format("{} --tail {}", kubectl("logs", member), lines); },
      .join_settings =
          "Empty the volume of the pod, and let the StatefulSet start it with these flags. Usually "
          "only --initial-cluster-state has to change."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
