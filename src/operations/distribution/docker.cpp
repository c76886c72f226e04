// Containers of Docker Compose, whose services have the host names of the members.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

namespace {

// A word for the shell. The helper's name depends on it, so that no run uses the helper of another
// service.
std::string service_of(const Container& member) {
  const bool can_be_set = member.is_only_member && shell_word(member.host) == member.host;
  if (can_be_set) return fmt::format(R"("${{ETCD_SERVICE:-{}}}")", member.host);
  return shell_word(member.host);
}

std::string helper_of(const Container& member) {
  return service_of(member) + "-restore";
}

// A single member needs no URL with the name of its service, and etcd's default name is "default".
std::string service_of(const Member& member) {
  const bool is_default = member.host.empty() || member.host == "default" ||
                          member.host == "localhost" || member.host.starts_with("127.");
  return is_default ? R"("${ETCD_SERVICE:-etcd}")" : shell_word(member.host);
}

std::string compose(std::string_view verb, const Member& member) {
  return fmt::format("docker compose {} {}", verb, service_of(member));
}

std::string compose(std::string_view verb, std::span<const Container> members) {
  auto line = fmt::format("docker compose {}", verb);
  for (const auto& member : members) line += " " + service_of(member);
  return line;
}

// `docker compose down` removes the containers, but keeps their volumes.
std::vector<std::string> create_missing(std::span<const Container> members) {
  const auto* const advice =
      members.size() == 1
          ? "Run this in the directory of the Compose file, and export ETCD_SERVICE with the name "
            "of etcd's service. `docker compose config --services` lists the names."
          : "Run this in the directory of the Compose file, whose services must have the host "
            "names of the members.";
  return {fmt::format("{} || {{ echo {} >&2; false; }}", compose("create --no-recreate", members),
                      shell_word(advice))};
}

std::string are_services_stopped(std::span<const Container> members) {
  return fmt::format(
      R"(running=$({}) && [ -z "$running" ])",
      compose("ps -a -q --status=running --status=restarting --status=paused", members));
}

// `compose ps` also lists the containers that `compose run` has left behind.
constexpr std::string_view kWithoutLeftovers =
    R"sh(grep -vxF "$(docker ps -aq --no-trunc -f label=com.docker.compose.oneoff=True)")sh";

// A word for the shell.
std::string container_of(const auto& member) {
  return fmt::format(R"sh("$(docker compose ps -a -q {} | {})")sh", service_of(member),
                     kWithoutLeftovers);
}

std::string print_container(const Container& member) {
  constexpr std::string_view kTemplate =
      R"({{range .Config.Env}}{{println "env" .}}{{end}}{{range .Args}}{{println "arg" .}}{{end}})"
      R"({{range $i, $m := .Mounts}}{{println "mount" $i $m.Destination}})"
      R"({{if ne $m.Type "tmpfs"}}{{println "volume" $i}}{{end}}{{end}}user {{.Config.User}})";
  return fmt::format("docker inspect --format '{}' {}", kTemplate, container_of(member));
}

constexpr Containers kContainers{
    .check_all = &create_missing,
    .print_settings = &print_container,
    .start_helper =
        [](const Container& member) {
          return std::vector{
              fmt::format("docker rm -f {} >/dev/null 2>&1 || true", helper_of(member)),
              fmt::format("docker run -d --name {} --volumes-from {} "
                          "\"${{BUSYBOX_IMAGE:-busybox}}\" sleep 86400",
                          helper_of(member), container_of(member))};
        },
    .in_helper = [](const Container& member) { return "docker exec -i " + helper_of(member); },
    .remove_helper = [](const Container& member) { return "docker rm -f " + helper_of(member); },
    .stop_all =
        [](std::span<const Container> members) { return std::vector{compose("stop", members)}; },
    .start_all = [](std::span<const Container> members) { return compose("start", members); },
    .are_stopped = &are_services_stopped,
    .what_to_pause =
        "Pause whatever starts the containers, such as a systemd unit, a cron job or a deployment "
        "tool, and stop other containers that run etcd on their volumes."};

// `docker compose down` leaves a service without a container.
std::string print_container_state(const Member& member) {
  constexpr std::string_view kTemplate =
      R"(state {{if eq .State.Status "running" "paused"}}running{{else}}stopped{{end}})"
      R"({{println}}{{println "restarts" .RestartCount}}{{println "user" .Config.User}})"
      R"({{if .State.OOMKilled}}{{println "ended OOMKilled"}}{{end}})"
      R"({{if .State.Error}}{{printf "waiting ContainerError %q\n" .State.Error}}{{end}})"
      R"({{if .HostConfig.Memory}}{{println "memory-limit" .HostConfig.Memory}}{{end}})"
      R"({{range $port, $all := .NetworkSettings.Ports}}{{range $all}}{{println "published" $port .HostPort .HostIp}}{{end}}{{end}})"
      R"({{range .NetworkSettings.Networks}}{{with .IPAddress}}{{println "container-address" .}}{{end}}{{end}})";
  return fmt::format(
      R"(id=$({}) && if id=$(echo "$id" | {} | grep .); then docker inspect --format '{}' "$id"; else echo 'state missing'; fi)",
      compose("ps -a -q", member), kWithoutLeftovers, kTemplate);
}

// A volume with options is mounted only while a container uses it.
std::string print_all_volumes(const Member& member) {
  constexpr std::string_view kOwn =
      R"({{range .Mounts}}{{if .Name}}{{println "own" .Name .Destination}}{{end}}{{end}})";
  constexpr std::string_view kVolume =
      R"(volume {{.Name}} {{.CreatedAt}} key={{index .Labels "com.docker.compose.volume"}} )"
      R"({{if not .Options}}{{.Mountpoint}}{{end}})";
  return fmt::format(
      R"sh(docker inspect --format '{}' {} && )sh"
      R"sh(docker ps --no-trunc --format 'running {{{{.Mounts}}}}' && )sh"
      R"sh(docker volume ls --filter dangling=true --format 'unused {{{{.Name}}}}' && )sh"
      R"sh(docker volume ls -q | head -n 2000 | xargs -r docker volume inspect --format '{}')sh",
      kOwn, container_of(member), kVolume);
}

}  // namespace

const ContainerAccess& docker_access() {
  static constexpr ContainerAccess kAccess{
      .print_state = &print_container_state,
      .print_logs =
          [](const Member& member, std::string_view lines) {
            const auto verb =
                fmt::format("logs --no-color --no-log-prefix --timestamps --tail {}", lines);
            return std::vector{compose(verb, member)};
          },
      .print_archive =
          [](const Member& member) {
            return fmt::format(R"sh(docker cp {}:"$1" -)sh", container_of(member));
          },
      .print_changes =
          [](const Member& member) { return fmt::format("docker diff {}", container_of(member)); },
      .copy_out =
          [](const Member& member, std::string_view from, std::string_view to) {
            return fmt::format("mkdir -m 700 {2} && docker cp -a {0}:{1}/. {2}",
                               container_of(member), shell_word(from), shell_word(to));
          },
      .print_volumes = &print_all_volumes,
      .find_data_in =
          [](std::string_view volume) {
            return fmt::format(
                R"sh(docker run --rm -v {}:/old:ro "${{BUSYBOX_IMAGE:-busybox}}" find /old -path '*/member/*' -type f -exec ls -l {{}} +)sh",
                shell_word(volume));
          },
      .show_volumes =
          [](const Member& member) { return compose("config", member) + "; docker volume ls"; },
      .settings_place =
          [](const Member& member) {
            return fmt::format("the service {} in the Compose file", member.host);
          },
      .settings_text =
          [](const Member& member) {
            // For several files, this is a list, which cannot be read.
            constexpr std::string_view kFiles =
                R"({{index .Config.Labels "com.docker.compose.project.config_files"}})";
            return settings_file(fmt::format(R"sh("$(docker inspect --format '{}' {})")sh", kFiles,
                                             container_of(member)),
                                 {"services", member.host});
          },
      .recreate =
          [](const Member& member) { return compose("up -d --no-deps --force-recreate", member); },
      .with_volumes =
          [](const Member& member, std::string_view command) {
            return fmt::format(
                R"sh(docker run --rm --volumes-from {} "${{BUSYBOX_IMAGE:-busybox}}" {})sh",
                container_of(member), command);
          }};
  return kAccess;
}

const Distribution& docker() {
  static constexpr Distribution kDistribution{
      .name = "docker",
      .has_shell = false,
      .start = [](const Member& member) { return compose("start", member); },
      .stop = [](const Member& member) { return compose("stop", member); },
      .status = [](const Member& member) { return compose("ps -a", member); },
      .restart = [](const Member& member) { return compose("restart", member); },
      .log =
          [](const Member& member, int lines) {
            return fmt::format("docker compose logs --tail {} {}", lines, service_of(member));
          },
      .note =
          "Run the command in the directory of the Compose file. Without Compose, leave out "
          "`compose`.",
      .join_settings =
          "Empty the volume of the member, and start its container with these flags in addition to "
          "its other ones.",
      .containers = &kContainers};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
