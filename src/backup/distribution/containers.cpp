// Members in containers without a shell. All commands run on the machine that has the backup.
#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

using Lines = std::vector<std::string>;

class ContainerPlan {
 public:
  explicit ContainerPlan(const PlanFacts& facts)
      : facts_(facts), containers_(*facts.run_by->containers) {
    for (const auto& voter : facts.voters) {
      const auto peer = net::parse_endpoint(voter.peer_urls.front());
      members_.push_back({.name = voter.name, .host = peer ? peer->host : voter.name});
    }
  }

  PlanStep prepare() const {
    const std::string program = is_before(facts_.etcd_version, 5) ? "etcdctl" : "etcdutl";
    PlanStep step{.title = "Prepare the new data in the volume of every member",
                  .why =
                      "etcd may keep running: its data is not changed yet. A container of the "
                      "image busybox writes to each volume. " +
                      about_revision(facts_, program)};
    if (!facts_.download.empty()) step.commands.push_back({.lines = {facts_.download}});
    const auto local = shell_word("/var/tmp/" + facts_.token);
    for (std::size_t i = 0; i < members_.size(); ++i) {
      Lines lines{check_hash(facts_, facts_.snapshot),
                  require_program(program, "etcd " + facts_.etcd_version), "rm -rf " + local,
                  restore_command(facts_, program, facts_.voters[i], facts_.snapshot, local)};
      for (auto& line : containers_.start_helper(members_[i])) lines.push_back(std::move(line));
      lines.push_back(require(without_input(members_[i], "true"),
                              fmt::format("{} is not in a volume. Set clusters[].data_dir, and "
                                          "print the plan again.",
                                          facts_.data_dir)));
      // The new data gets its name only when it is complete.
      lines.push_back(fmt::format(
          "tar -C {} -c member | {}", local,
          in_data_dir(members_[i],
                      fmt::format("rm -rf restoring {0}; mkdir restoring; tar -C restoring -xo; "
                                  "test -s restoring/member/snap/db; [ $(id -u) != 0 ] || chown -R "
                                  "$(stat -c %u:%g member 2>/dev/null || stat -c %u:%g .) "
                                  "restoring; mv restoring {0}",
                                  facts_.token))));
      lines.push_back("rm -rf " + local);
      step.commands.push_back({.lines = std::move(lines)});
    }
    return step;
  }

  // One block, so that no data is moved unless all members have stopped.
  PlanStep switch_data() const {
    auto lines =
        require_of_all(fmt::format("test -d {}", facts_.token), "The new data is not prepared for");
    for (auto& line : containers_.stop_all(members_)) lines.push_back(std::move(line));
    for (const auto& member : members_) {
      lines.push_back(without_input(
          member, fmt::format("[ -d {0}/member ] || exit 0; [ ! -e member ] || mv member "
                              "member.before-{0}; mv {0}/member member",
                              facts_.token)));
    }
    lines.push_back(containers_.start_all(members_));
    return {.title =
                "Stop the clients of the cluster. Then stop all members, switch them to the "
                "new data, and start them",
            .why = fmt::format("The old data stays in {}/member.before-{}.", facts_.data_dir,
                               facts_.token),
            .commands = {{.lines = std::move(lines)}}};
  }

  PlanStep clean_up() const {
    PlanStep step{.title = "Remove the containers that have written to the volumes"};
    for (const auto& member : members_) {
      step.commands.push_back({.lines = {without_input(member, "rm -rf " + facts_.token),
                                         containers_.remove_helper(member)}});
    }
    return step;
  }

 private:
  std::string in_data_dir(const distribution::Member& member, const std::string& script) const {
    return fmt::format("{} sh -ec {}", containers_.in_helper(member),
                       shell_word(fmt::format("cd {}; {}", shell_word(facts_.data_dir), script)));
  }

  // The command would otherwise read the rest of a pasted block.
  std::string without_input(const distribution::Member& member, const std::string& script) const {
    return in_data_dir(member, script) + " </dev/null";
  }

  Lines require_of_all(const std::string& condition, std::string_view message) const {
    Lines lines;
    for (const auto& member : members_)
      lines.push_back(
          require(without_input(member, condition), fmt::format("{} {}.", message, member.name)));
    return lines;
  }

  const PlanFacts& facts_;
  const distribution::Containers& containers_;
  std::vector<distribution::Member> members_;
};

}  // namespace

PlanSteps container_steps(const PlanFacts& facts) {
  const ContainerPlan plan(facts);
  return std::vector<PlanStep>{plan.prepare(), plan.switch_data(),
                               check_step(facts, expected_after_prepare(facts)), plan.clean_up()};
}

}  // namespace etcdmon::backup
