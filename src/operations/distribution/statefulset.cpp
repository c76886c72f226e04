// The pods of a StatefulSet, which are POD.SERVICE.NAMESPACE.svc.
#include <vector>

#include <fmt/ranges.h>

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

std::string set_of(const Member& member) {
  const auto pod = pod_of(member).name;
  return pod.substr(0, pod.rfind('-'));
}

std::string for_set(std::string_view verb, std::span<const Container> members) {
  return fmt::format("{} {} statefulset {}", pod_of(members.front()).kubectl, verb,
                     shell_word(set_of(members.front())));
}

std::string scale(std::span<const Container> members, std::size_t replicas) {
  return fmt::format("{} --replicas={}", for_set("scale", members), replicas);
}

// Also fails if the field cannot be read.
std::string refuse_if(const std::string& get, std::string_view path, std::string_view pattern,
                      std::string_view message) {
  return fmt::format(
      "value=$({} -o 'jsonpath={}') && case $value in {}) echo {} >&2; false ;; esac", get, path,
      pattern, shell_word(message));
}

constexpr std::string_view kAboutHook =
    "The pods have a preStop hook, which may remove members and make them delete the restored "
    "data. "
    "Remove it first; in Bitnami's chart, set removeMemberOnContainerTermination=false.";

std::vector<std::string> check_set(std::span<const Container> members) {
  const auto get = for_set("get", members);
  constexpr std::string_view kRetain =
      R"({"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}})";
  return {
      refuse_if(
          get, "{.spec.persistentVolumeClaimRetentionPolicy.whenScaled}", "Delete",
          fmt::format(
              "Scaling this StatefulSet to zero would delete its volumes. First run: {} -p '{}'",
              for_set("patch", members), kRetain)),
      refuse_if(get, "{.spec.template.spec.containers[0].lifecycle.preStop.exec}", "?*",
                kAboutHook)};
}

std::string print_pod(const Container& member) {
  constexpr std::string_view kTemplate =
      R"({{with index .spec.containers 0}}{{range .command}}{{println "arg" .}}{{end}})"
      R"({{range .args}}{{println "arg" .}}{{end}})"
      R"({{range .volumeMounts}}{{println "mount" .name .mountPath}}{{end}}{{end}})"
      R"({{range .spec.volumes}}{{if .persistentVolumeClaim}}{{println "volume" .name}}{{end}}{{end}})";
  return fmt::format("{} -o 'go-template={}'", kubectl("get pod", member), kTemplate);
}

std::string remove_copy(const Container& member) {
  return kubectl("delete pod", member, "-restore") + " --ignore-not-found --now";
}

// A copy of the pod has its volumes, but not its labels, so no Service leads to it. The profile
// clears the container's security context, which has etcd's user and what Pod Security requires.
std::vector<std::string> create_copy(const Container& member) {
  const auto field = [get = kubectl("get pod", member)](std::string_view name) {
    return fmt::format("\"$({} -o 'jsonpath={{.spec.containers[0].{}}}')\"", get, name);
  };
  return {remove_copy(member), "context=" + field("securityContext"),
          fmt::format(R"(printf '{{"securityContext": %s}}' "${{context:-null}}" | )"
                      "{} --copy-to={} --same-node --profile=baseline "
                      "${{context:+--custom=/dev/stdin}} --share-processes=false "
                      "--container={} --image=\"${{BUSYBOX_IMAGE:-busybox}}\" -- sleep 86400",
                      kubectl("debug", member), shell_word(pod_of(member).name + "-restore"),
                      field("name")),
          kubectl("wait --for=condition=Ready --timeout=5m pod", member, "-restore")};
}

std::vector<std::string> start_copy(const Container& member) {
  const auto get = kubectl("get pod", member);
  // A pod may be older than the template of its StatefulSet.
  std::vector lines{
      refuse_if(get, "{.spec.containers[0].lifecycle.preStop.exec}", "?*", kAboutHook),
      refuse_if(
          get,
          "{.spec.securityContext.runAsNonRoot}{.spec.containers[0].securityContext.runAsNonRoot}"
          "{.spec.securityContext.runAsUser}{.spec.containers[0].securityContext.runAsUser}",
          "*true",
          "The pod has runAsNonRoot, so busybox cannot start in it. Set runAsUser to etcd's "
          "user.")};
  for (auto& line : create_copy(member)) lines.push_back(std::move(line));
  return lines;
}

std::string are_pods_gone(std::span<const Container> members) {
  auto get = pod_of(members.front()).kubectl + " get pod";
  for (const auto& member : members) get += " " + shell_word(pod_of(member).name);
  return fmt::format(R"(running=$({} --ignore-not-found -o name) && [ -z "$running" ])", get);
}

constexpr Containers kPods{
    .check_all = &check_set,
    .print_settings = &print_pod,
    .start_helper = &start_copy,
    .in_helper =
        [](const Container& member) { return kubectl("exec -i", member, "-restore") + " --"; },
    .remove_helper = &remove_copy,
    .stop_all =
        [](std::span<const Container> members) {
          std::vector lines{scale(members, 0)};
          for (const auto& member : members)
            lines.push_back(kubectl("wait --for=delete --timeout=5m pod", member));
          return lines;
        },
    .start_all = [](std::span<const Container> members) { return scale(members, members.size()); },
    .are_stopped = &are_pods_gone,
    .what_to_pause =
        "Pause whatever scales the StatefulSet: turn off automated sync in Argo CD, suspend Flux, "
        "and scale its operator to zero."};

std::string print_pod_state(const Member& member) {
  constexpr std::string_view kPod =
      R"({{with .metadata}}{{$name := (index $.spec.containers 0).name}}{{println "state stopped"}})"
      R"({{range $.status.containerStatuses}}{{if eq .name $name}}{{println "restarts" .restartCount}})"
      R"({{if .state.running}}{{println "state running"}}{{end}})"
      R"({{with .lastState.terminated}}{{println "ended" .reason}}{{end}})"
      R"({{with .state.terminated}}{{println "ended" .reason}}{{end}})"
      R"({{with .state.waiting}}{{printf "waiting %s %q\n" .reason (or .message "")}}{{end}}{{end}}{{end}})"
      R"({{range $.status.conditions}}{{if and (eq .type "PodScheduled") (eq .status "False")}})"
      R"({{printf "waiting Unschedulable %q\n" (or .message "")}}{{end}}{{end}})"
      R"({{with $.spec.securityContext}}{{with .runAsUser}}{{println "user" .}}{{end}}{{end}})"
      R"({{with index $.spec.containers 0}}{{with .securityContext}}{{with .runAsUser}}{{println "user" .}}{{end}}{{end}})"
      R"({{with .resources.limits}}{{with .memory}}{{println "memory-limit" .}}{{end}}{{end}}{{end}}{{end}})";
  constexpr std::string_view kEvents =
      R"({{range .items}}{{if or (eq .reason "Killing" "FailedMount" "FailedAttachVolume" "FailedCreatePodSandBox" "NodeNotReady") )"
      R"((eq .reason "Unhealthy")}}{{printf "event %q\n" .message}}{{end}}{{end}})";
  const auto pod = pod_of(member);
  return fmt::format(
      "echo 'state missing' && {0} get pod {1} --ignore-not-found -o 'go-template={2}' && {{ "
      "{0} get statefulset {3} -o 'jsonpath=policy {{.spec.podManagementPolicy}}' 2>/dev/null; "
      "echo; "
      "{0} get events --field-selector involvedObject.name={1} -o 'go-template={4}' 2>/dev/null || "
      "echo 'unread its events: kubectl cannot list them'; }}",
      pod.kubectl, shell_word(pod.name), kPod, shell_word(set_of(member)), kEvents);
}

// Variables from Secrets and ConfigMaps are not read. The log shows those that etcd has used.
std::string print_pod_variables(const Member& member) {
  constexpr std::string_view kTemplate =
      R"({{range (index .spec.containers 0).env}}{{$name := .name}})"
      R"({{with .value}}{{printf "env %s=%s\n" $name .}}{{end}}{{with .valueFrom}}{{with .fieldRef}})"
      R"({{if eq .fieldPath "metadata.name"}}{{printf "env %s=%s\n" $name $.metadata.name}}{{end}})"
      R"({{if eq .fieldPath "metadata.namespace"}}{{printf "env %s=%s\n" $name $.metadata.namespace}}{{end}})"
      R"({{end}}{{end}}{{end}})";
  return fmt::format("{} -o 'go-template={}'", kubectl("get pod", member), kTemplate);
}

// The manifest has the version that was read, so Kubernetes refuses it after another change.
SettingsText manifest_of(const Member& member) {
  const auto pod = pod_of(member);
  return {
      .read = fmt::format("{} get statefulset {} -o yaml", pod.kubectl, shell_word(set_of(member))),
      .write = fmt::format(R"sh(text=$(head -c "$size"; echo .) && text=${{text%.}} && )sh"
                           R"sh([ "$(printf %s "$text" | wc -c)" -eq "$size" ] && )sh"
                           R"sh(printf %s "$text" | {} replace -f -)sh",
                           pod.kubectl),
      .section = {"spec", "template", "spec", "containers"}};
}

std::string run_in_copy(const Member& member, std::string_view command) {
  const Container container{member};
  return fmt::format("{{ {}; }} >&2 && {} -- {} && {} >&2",
                     fmt::join(create_copy(container), " && "), kubectl("exec", member, "-restore"),
                     command, remove_copy(container));
}

}  // namespace

const ContainerAccess& statefulset_access() {
  static constexpr ContainerAccess kAccess{
      .print_state = &print_pod_state,
      .print_variables = &print_pod_variables,
      .print_logs =
          [](const Member& member, std::string_view lines) {
            const auto logs =
                fmt::format("{} --timestamps --tail {}", kubectl("logs", member), lines);
            return std::vector{logs + " --previous", logs};
          },
      .show_volumes = [](const Member& member) { return kubectl("describe pod", member); },
      .settings_place = [](const Member& member) { return "the StatefulSet " + set_of(member); },
      .settings_text = &manifest_of,
      .recreate = [](const Member& member) { return kubectl("delete pod", member); },
      .hold_others =
          [](const Member& member) {
            return fmt::format(
                "{} patch statefulset {} -p '{}'", pod_of(member).kubectl,
                shell_word(set_of(member)),
                R"({"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}})");
          },
      .with_volumes = &run_in_copy};
  return kAccess;
}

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
