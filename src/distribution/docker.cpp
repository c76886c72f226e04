// Containers of Docker Compose, whose services have the host names of the members.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

namespace {

std::string helper_of(const Member& member) {
  return shell_word(member.host + "-restore");
}

std::string compose(std::string_view verb, std::span<const Member> members) {
  auto line = fmt::format("docker compose {}", verb);
  for (const auto& member : members) line += " " + shell_word(member.host);
  return line;
}

// `docker compose down` removes the containers, but keeps their volumes.
std::vector<std::string> create_missing(std::span<const Member> members) {
  return {fmt::format("{} || {{ echo {} >&2; false; }}", compose("create --no-recreate", members),
                      shell_word("Run this in the directory of the Compose file, whose services "
                                 "must have the host names of the members."))};
}

std::string print_container(const Member& member) {
  constexpr std::string_view kTemplate =
      R"({{range .Config.Env}}{{println "env" .}}{{end}}{{range .Args}}{{println "arg" .}}{{end}})"
      R"({{range $i, $m := .Mounts}}{{println "mount" $i $m.Destination}})"
      R"({{if ne $m.Type "tmpfs"}}{{println "volume" $i}}{{end}}{{end}}user {{.Config.User}})";
  return fmt::format(R"sh(docker inspect --format '{}' "$({})")sh", kTemplate,
                     compose("ps -a -q", {&member, 1}));
}

constexpr Containers kContainers{
    .check_all = &create_missing,
    .print_settings = &print_container,
    .start_helper =
        [](const Member& member) {
          return std::vector{
              fmt::format("docker rm -f {} >/dev/null 2>&1 || true", helper_of(member)),
              fmt::format("docker run -d --name {} --volumes-from \"$({})\" "
                          "\"${{BUSYBOX_IMAGE:-busybox}}\" sleep 86400",
                          helper_of(member), compose("ps -a -q", {&member, 1}))};
        },
    .in_helper = [](const Member& member) { return "docker exec -i " + helper_of(member); },
    .remove_helper = [](const Member& member) { return "docker rm -f " + helper_of(member); },
    .stop_all =
        [](std::span<const Member> members) { return std::vector{compose("stop", members)}; },
    .start_all = [](std::span<const Member> members) { return compose("start", members); }};

}  // namespace

const Distribution& docker() {
  static constexpr Distribution kDistribution{
      .name = "docker",
      .has_shell = false,
      .start = [](const Member& member) { return compose("start", {&member, 1}); },
      .stop = [](const Member& member) { return compose("stop", {&member, 1}); },
      .status = [](const Member& member) { return compose("ps -a", {&member, 1}); },
      .restart = [](const Member& member) { return compose("restart", {&member, 1}); },
      .log =
          [](const Member& member, int lines) {
            return fmt::format("docker compose logs --tail {} {}", lines, shell_word(member.host));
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
