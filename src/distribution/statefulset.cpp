// The pods of a StatefulSet, which are POD.SERVICE.NAMESPACE.svc.
#include <vector>

#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

namespace {

struct Pod {
  std::string kubectl;  ///< with the namespace
  std::string name;
};

// A short host name has no namespace, so that of the current context counts.
Pod pod_of(const Member& member) {
  std::vector<std::string> labels{""};
  for (const char c : member.host) {
    if (c == '.')
      labels.emplace_back();
    else
      labels.back() += c;
  }
  return {labels.size() > 2 ? "kubectl -n " + shell_word(labels[2]) : "kubectl", labels.front()};
}

std::string kubectl(std::string_view verb, const Member& member, const char* suffix = "") {
  const auto pod = pod_of(member);
  return fmt::format("{} {} {}", pod.kubectl, verb, shell_word(pod.name + suffix));
}

std::string scale(std::span<const Member> members, std::size_t replicas) {
  const auto pod = pod_of(members.front());
  return fmt::format("{} scale statefulset {} --replicas={}", pod.kubectl,
                     shell_word(pod.name.substr(0, pod.name.rfind('-'))), replicas);
}

std::string remove_copy(const Member& member) {
  return kubectl("delete pod", member, "-restore") + " --ignore-not-found --now";
}

// A copy of the pod has its volumes and its user, but not its labels, so no Service leads to it.
std::vector<std::string> start_copy(const Member& member) {
  const auto field = [&member](std::string_view path) {
    return fmt::format("\"$({} -o 'jsonpath={{{}}}')\"", kubectl("get pod", member), path);
  };
  return {fmt::format("[ -n {} ] || {{ echo 'The pod has no persistent volume.' >&2; false; }}",
                      field(".spec.volumes[*].persistentVolumeClaim.claimName")),
          remove_copy(member),
          fmt::format("{} --copy-to={} --same-node --profile=baseline --share-processes=false "
                      "--container={} --image=busybox -- sleep 86400",
                      kubectl("debug", member), shell_word(pod_of(member).name + "-restore"),
                      field(".spec.containers[0].name")),
          kubectl("wait --for=condition=Ready --timeout=5m pod", member, "-restore")};
}

constexpr Containers kPods{
    .start_helper = &start_copy,
    .in_helper =
        [](const Member& member) { return kubectl("exec -i", member, "-restore") + " --"; },
    .remove_helper = &remove_copy,
    .stop_all =
        [](std::span<const Member> members) {
          std::vector lines{scale(members, 0)};
          for (const auto& member : members)
            lines.push_back(kubectl("wait --for=delete --timeout=5m pod", member));
          return lines;
        },
    .start_all = [](std::span<const Member> members) { return scale(members, members.size()); }};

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
          "only --initial-cluster-state has to change.",
      .containers = &kPods};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
