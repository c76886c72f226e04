// print_next_steps FLAGS: prints the commands in the next steps of all rules as JSON, as a monitor
// with these flags would word them. No test could make every rule fire on a real cluster.
#include <chrono>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/advice.hpp"
#include "app/cluster_monitor.hpp"
#include "app/cluster_options.hpp"
#include "app/invocations.hpp"
#include "model/testing/all_checks.hpp"

namespace etcdmon {
namespace {

// The cluster as it is, and with each fault that leads to another command. They concern its last
// member.
std::vector<alert::AdviceFacts> with_faults(const alert::AdviceFacts& healthy) {
  std::vector<alert::AdviceFacts> all(7, healthy);
  all[1].members.back().runs = false;
  all[1].members.back().may_be_lost = true;
  all[2].members.back().name = to_hex(healthy.members.back().id);
  all[3].members.back().has_other_data = true;
  all[4].space = {.compacts = false};
  all[5].space = {.compacts = false, .skipped = {healthy.members.front().id}};
  all[6].space = {.remedy = alert::SpacePlan::Remedy::kDisarm};
  return all;
}

std::set<std::string> commands_for(const app::ClusterMonitor& monitor) {
  std::set<std::string_view> rules;
  for (const auto& rule : alert::catalogue()) rules.insert(rule.name);
  for (const auto& check : model::check_definitions()) rules.insert(check.name);
  const auto& view = monitor.view();
  std::set<std::string> commands;
  for (const auto& facts : with_faults(alert::advice_facts(view->observation, view->assessment))) {
    for (const auto rule : rules) {
      const auto step = alert::advise({.facts = facts,
                                       .access = monitor.access(),
                                       .rule = rule,
                                       .subject = facts.members.back().url,
                                       .member = facts.members.back().id,
                                       .revision = alert::common_revision(view->observation)});
      commands.insert({step.command, step.then_command});
    }
  }
  return commands;
}

Task<> print_when_settled(app::ClusterMonitor& monitor) {
  monitor.start({});
  while (!monitor.view()->assessment.service.settled || monitor.view()->assessment.healthy != true)
    co_await async::sleep_for(std::chrono::milliseconds(50));
  fmt::print("{}\n", nlohmann::json(commands_for(monitor)).dump());
  std::fflush(stdout);
  std::_Exit(0);
}

int print_next_steps(const app::LoadRequest& request) {
  const auto loaded = app::load_settings(request);
  if (!loaded.issues.empty()) {
    fmt::print(stderr, "{}\n", config::to_string(loaded.issues));
    return 2;
  }
  std::vector<std::string> warnings;
  auto options =
      app::cluster_options(loaded.settings, loaded.settings.clusters.front(), warnings).value();
  options.invocations = std::make_shared<const alert::Invocations>(app::invocations_of(
      request, loaded,
      {.directory = std::filesystem::current_path().string(), .is_monitor = true}));
  Loop loop{1};
  net::Resolver resolver(loop.get_executor());
  collect::Schedule schedule(loop.get_executor());
  app::ClusterMonitor monitor(loop.get_executor(), resolver, schedule, options, Logger());
  async::TaskScope scope(loop.get_executor(), Logger());
  scope.spawn("schedule", schedule.run());
  scope.spawn("print", print_when_settled(monitor));
  loop.run();
  return 1;
}

}  // namespace
}  // namespace etcdmon

int main(int argc, char** argv) {
  return etcdmon::print_next_steps({.arguments = {argv + 1, argv + argc}, .environment = {}});
}
