// The members of `etcd-monitor demo`. They run on this machine, and each one has its data in a
// subfolder of `data_dir` that has its name.
#include "backup/distribution/demo.hpp"

#include <fmt/format.h>

#include "backup/distribution/common_steps.hpp"
#include "backup/distribution/data_directory.hpp"

namespace etcdmon::backup {

namespace {

DataDirectory demo_data(const PlanFacts& facts, const model::MemberEntry& member) {
  return DataDirectory::at(fmt::format("{}/{}", facts.data_dir, member.name), facts.token);
}

std::vector<std::string> for_demo_members(const PlanFacts& facts, const LinesOfMember& lines) {
  std::vector<std::string> all;
  for (const auto& member : facts.voters)
    for (auto& line : lines(member)) all.push_back(std::move(line));
  return all;
}

PlanStep demo_switch_step(const PlanFacts& facts, std::string title, const LinesOfMember& lines) {
  return {.phase = Phase::kSwitch,
          .title = std::move(title),
          .commands = {{.lines = for_demo_members(facts, lines)}}};
}

PlanStep stop_demo_step(const PlanFacts& facts) {
  return demo_switch_step(facts, "Stop all members", [&facts](const model::MemberEntry& member) {
    return std::vector{facts.run_by->stop({.name = member.name})};
  });
}

PlanStep start_demo_step(const PlanFacts& facts) {
  return demo_switch_step(facts, "Start all members", [&facts](const model::MemberEntry& member) {
    return std::vector{facts.run_by->start({.name = member.name})};
  });
}

PlanStep prepare_demo_step(const PlanFacts& facts) {
  auto lines = for_demo_members(facts, [&facts](const model::MemberEntry& member) {
    const auto data = demo_data(facts, member);
    const auto restore =
        restore_command(facts, "etcd-monitor ctl", member, facts.snapshot, data.unfinished());
    return std::vector{fmt::format("{} || {{ rm -rf {} && {} && mv -T {} {}; }}",
                                   data.is_prepared(), data.unfinished(), restore,
                                   data.unfinished(), data.prepared())};
  });
  if (!facts.download.empty()) lines.insert(lines.begin(), facts.download);
  return {.title = "Prepare the new data for every member",
          .why = "The members keep running: this step does not change their data.",
          .commands = {{.lines = std::move(lines)}}};
}

}  // namespace

PlanSteps demo_steps(const PlanFacts& facts) {
  const auto switch_data = [&facts](const model::MemberEntry& member) {
    const auto data = demo_data(facts, member);
    auto lines = data.switch_data();
    lines.insert(lines.begin(), data.require_prepared());
    return lines;
  };
  return std::vector{prepare_demo_step(facts), stop_demo_step(facts),
                     demo_switch_step(facts, "Switch to the new data", switch_data),
                     start_demo_step(facts), check_step(facts, expected_after_prepare(facts))};
}

std::vector<PlanStep> demo_rollback(const PlanFacts& facts) {
  const auto roll_back = [&facts](const model::MemberEntry& member) {
    return demo_data(facts, member).roll_back();
  };
  return {stop_demo_step(facts), demo_switch_step(facts, "Switch back to the old data", roll_back),
          start_demo_step(facts), check_rollback_step(facts)};
}

}  // namespace etcdmon::backup
