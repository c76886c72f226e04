// Containers of Docker Compose, whose services have the host names of the members.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& docker() {
  static constexpr Distribution kDistribution{
      .name = "docker",
      .has_shell = false,
      .start =
          [](const Member& member) { return "docker compose start " + shell_word(member.host); },
      .restart =
          [](const Member& member) { return "docker compose restart " + shell_word(member.host); },
      .log =
          [](const Member& member, int lines) {
            return fmt::format("docker compose logs --tail {} {}", lines, shell_word(member.host));
          },
      .note =
          "Run the command in the folder of the Compose file. Without Compose, leave out "
          "`compose`.",
      .join_settings =
          "Empty the volume of the member, and start its container with these flags in addition to "
          "its other ones."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail
