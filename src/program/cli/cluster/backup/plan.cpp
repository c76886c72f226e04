// `backup restore-plan`.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/jobs/plan_restore.hpp"
#include "backup/restore/plan_directory.hpp"
#include "backup/restore_plan_text.hpp"
#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/survey.hpp"
#include "cli/target/v2_store.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

using backup::PlannedRestore;
using nlohmann::json;
namespace fs = std::filesystem;

// The same file again: the backup and the revision decide each byte, and the plan checks its hash.
std::string extract_command(const BackupRequest& request, const std::string& cluster,
                            const backup::Extraction& extraction, const std::string& file) {
  const auto settings = invocations_like(*request.start_up).backup;
  const bool is_only = request.settings.clusters.size() == 1;
  return fmt::format(
      "{0}rm -f {1} && etcd-monitor backup extract {2} --rev={3} --file={1}{4}{5}", settings.setup,
      backup::shell_word(file), backup::shell_word(extraction.base.name), extraction.revision,
      to_text(settings.flags), is_only ? "" : " --cluster=" + backup::shell_word(cluster));
}

// In the local zone, and in milliseconds like the times of backups and segments. The time of a
// mass deletion is thus just before its first change.
std::string plan_time(WallTime time) {
  return exact_time(std::chrono::floor<std::chrono::milliseconds>(time), TimeZone::local());
}

// --scripts refuses a directory that is in use.
std::string unused_directory(const std::string& name) {
  auto path = name;
  for (int number = 2; !backup::takes_new_plan(backup::read_plan_progress(path)); ++number)
    path = fmt::format("{}-{}", name, number);
  return path;
}

// All that does not depend on the monitor, or on answers of the cluster other than `current`.
backup::PlanOrder basic_order(const BackupRequest& request, const app::ClusterSettings& cluster,
                              const backup::CurrentMembers& current, const std::string& directory) {
  const auto& start = *request.start_up;
  const auto& flags = request.plan;
  // With --at, other commands are printed only if this one fails, and leaves its directory empty.
  const auto omitted = request.point ? Words{"at"} : Words{"scripts", "run-with"};
  return {
      .source = {.backup = request.backup,
                 .point = request.point,
                 .directory =
                     directory.empty() ? "" : fs::absolute(directory).lexically_normal().string(),
                 .other_backups = cluster.backup_directory,
                 .current = current,
                 .access = member_access(cluster),
                 .wording = {repeat_command(request, cluster.name, {}, omitted).text, plan_time,
                             repeat_command(request, cluster.name, {},
                                            {"at", "scripts", "run-with"})
                                 .text},
                 .extract_command =
                     std::bind_front(extract_command, std::cref(request), cluster.name),
                 .secrets = invocations_like(start).backup.secrets},
      .plan = {.data_dir = cluster.data_dir,
               .is_data_dir_set = is_data_dir_set(cluster),
               .bump_revision = flags.bump_revision,
               .now = SystemClock{}.now().wall,
               .distribution =
                   flags.distribution.empty() ? current.distribution : flags.distribution,
               .check = access_for_check(start, cluster, current),
               .endpoints = cluster.endpoints},
      .scripts = {.cluster = cluster.name,
                  .run_with = flags.run_with,
                  .program_directory = os::program_path().parent_path().string()}};
}

backup::PlanOrder order_restore(const BackupRequest& request, backup::Job& job,
                                const app::ClusterSettings& cluster) {
  const auto current = find_members(job, request, cluster);
  const auto v2 = current.has_answer ? ask_v2_store(cluster) : membership::V2Store::kUnknown;
  auto order = basic_order(request, cluster, current, request.plan.scripts);
  order.source.stall = ask_about_log(request, cluster.name).stall;
  if (!request.plan.scripts.empty())
    order.scripts.monitor_flags = flags_for_monitor(*request.start_up);
  order.survey = std::bind_front(survey_endpoints, std::cref(cluster));
  order.has_v2_data = v2 == membership::V2Store::kHasData;
  order.may_have_had_v2_data = v2 != membership::V2Store::kNotServed;
  return order;
}

// It opens no connection to the cluster or to the monitor.
Result<backup::PlanOrder> order_rehearsal(const BackupRequest& request,
                                          const app::ClusterSettings& cluster) {
  const auto& flags = request.plan;
  const auto& loaded = request.start_up->loaded;
  // The certificates of a configuration file say nothing about the test hosts.
  const bool uses_tls = loaded.flags.last("cacert") != nullptr ||
                        loaded.flags.last("insecure-skip-tls-verify") != nullptr;
  backup::CurrentMembers current{.members = cluster.known.members,
                                 .revision = cluster.known.revision};
  ETCDMON_TRY(current.wanted, backup::test_members({flags.test_hosts, uses_tls, flags.members}));
  backup::RealCluster real;
  if (!loaded.has_default_endpoint) real.add_endpoints(cluster.endpoints);
  real.add_members(cluster.known.members);
  if (const auto separate = real.require_separate(current.wanted); !separate)
    return separate.error();
  auto order = basic_order(request, cluster, current,
                           flags.scripts.empty() ? unused_directory("rehearsal") : flags.scripts);
  order.plan.rehearsal = std::move(real);
  return order;
}

json text_value(const std::string& text) {
  return text.empty() ? json() : json(text);
}

json to_json(const std::vector<backup::PlanStep>& steps) {
  auto all = json::array();
  for (const auto& step : steps) {
    auto blocks = json::array();
    for (const auto& commands : step.commands) {
      const auto lines = backup::typed_lines(commands);
      blocks.push_back(
          {{"member", text_value(commands.member)},
           {"host", text_value(commands.host)},
           {"commands", lines},
           {"script", fmt::format("{}\n", fmt::join(backup::as_one_command(lines), "\n"))}});
    }
    all.push_back({{"title", step.title}, {"why", text_value(step.why)}, {"run", blocks}});
  }
  return all;
}

json to_json(const PlannedRestore& planned, const std::string& cluster, const fs::path& directory) {
  auto candidates = json::array();
  for (const auto& each : planned.candidates) {
    candidates.push_back({{"name", each.name},
                          {"kind", each.is_member ? "member" : "backup"},
                          {"chosen", each.is_chosen},
                          {"time", each.time ? json(exact_time(*each.time)) : json()},
                          {"revision", each.revision ? json(*each.revision) : json()},
                          {"keys", each.keys ? json(*each.keys) : json()}});
  }
  const auto& plan = planned.plan;
  const auto names = backup::script_names(plan);
  const json scripts = {{"restore", (directory / names.restore).string()},
                        {"rollback", (directory / names.rollback).string()}};
  return {{"cluster", cluster},
          {"backup", json::parse(to_json_text(planned.source.contents.record))},
          {"candidates", candidates},
          {"objects", planned.source.contents.objects},
          {"distribution", plan.distribution},
          {"documentation", plan.documentation},
          {"rehearsed", plan.is_rehearsed},
          {"notes", plan.notes},
          {"clients", text_value(plan.clients)},
          {"later_changes", planned.source.offer},
          {"steps", to_json(plan.steps)},
          {"rollback", to_json(plan.rollback)},
          {"scripts", planned.has_scripts ? scripts : json()}};
}

void print_objects(const std::map<std::string, std::int64_t>& objects) {
  constexpr std::size_t kShownKinds = 10;
  std::vector<std::pair<std::string, std::int64_t>> kinds(objects.begin(), objects.end());
  std::ranges::stable_sort(kinds, std::greater(), [](const auto& kind) { return kind.second; });
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < std::min(kinds.size(), kShownKinds); ++i)
    shown.push_back(fmt::format("{} {}", kinds[i].second, printable_line(kinds[i].first)));
  if (kinds.size() > kShownKinds)
    shown.push_back(fmt::format("and {} more kinds", kinds.size() - kShownKinds));
  if (!shown.empty()) fmt::print("It contains {}.\n", fmt::join(shown, ", "));
}

void print_choice(const PlannedRestore& planned) {
  fmt::print("{}\n", printable_line(planned.summary));
  print_objects(planned.source.contents.objects);
  if (!planned.source.offer.empty()) fmt::print("\n");
  for (const auto& line : planned.source.offer) fmt::print("{}\n", printable_line(line));
  const auto number = [](const std::optional<std::int64_t>& value) {
    return value ? fmt::to_string(*value) : std::string("-");
  };
  std::vector<std::vector<std::string>> rows{{"CANDIDATE", "TAKEN", "REVISION", "KEYS", "STATE"}};
  for (const auto& each : planned.candidates) {
    rows.push_back({printable_line(each.name), each.time ? relative_time(each.time) : "-",
                    number(each.revision), number(each.keys),
                    (each.is_chosen ? "chosen; " : "") + printable_line(each.state)});
  }
  const auto& plan = planned.plan;
  fmt::print("\n{}\nNothing has been changed yet. This plan is for {} and follows {}\n",
             columns(std::move(rows)), plan.distribution, plan.documentation);
  if (!plan.is_rehearsed)
    fmt::print(
        "The plan has not been tested on a real installation: compare it with that page first.\n");
  for (const auto& note : plan.notes) fmt::print("- {}\n", note);
  fmt::print("\nSteps:\n{}", backup::steps_in_words(plan));
}

// The user's command with --scripts. A password is not repeated, and the script needs it too.
void print_command_with_scripts(const BackupRequest& request, const std::string& cluster,
                                const backup::RestorePlan& plan) {
  auto [command, lacks_password] = repeat_command(request, cluster, request.backup, {"at"});
  // "10m" would be another time by then.
  if (request.point && request.point->time) command += " --at=" + exact_time(*request.point->time);
  if (request.point && request.point->is_latest) command += " --at=latest";
  const bool is_one_of_several = request.clusters.size() > 1;
  const auto directory = unused_directory(is_one_of_several ? "restore-" + cluster : "restore");
  fmt::print(
      "\nTo run these steps with a script, which prompts before stopping etcd and can be rolled "
      "back{}:\n  {} --scripts={}\n  {}\n",
      lacks_password ? ", export the password as ETCD_MONITOR_PASSWORD and run" : "", command,
      backup::shell_word(directory),
      backup::shell_word(fmt::format("{}/{}", directory, backup::script_names(plan).restore)));
}

void print_scripts(const backup::RestorePlan& plan, const fs::path& directory) {
  const auto script = [&directory](std::string_view name) {
    return backup::shell_word((directory / name).string());
  };
  const auto names = backup::script_names(plan);
  fmt::print(
      "\nTo run these steps (prompts before stopping etcd{}):\n  {}\nTo {} afterwards:\n  {}\n",
      plan.rehearsal ? " on the test hosts" : "", script(names.restore),
      plan.rehearsal ? "delete the data from the test hosts" : "roll back to the old data",
      script(names.rollback));
}

void print_clients(const backup::RestorePlan& plan) {
  if (plan.clients.empty()) return;
  fmt::print(
      "\nBefore: Stop the applications. Some need more: see \"Applications and a restore\" in the "
      "guide.\nAfter: {}\n",
      plan.clients);
}

Result<Exit> plan_one(const BackupRequest& request, backup::Job& job,
                      const app::ClusterSettings& cluster, json& all) {
  ETCDMON_TRY(const auto order, request.plan.test_hosts.empty()
                                    ? order_restore(request, job, cluster)
                                    : order_rehearsal(request, cluster));
  job.restart_timeout();
  ETCDMON_TRY(auto planned, backup::plan_restore(job, order));
  if (job.stop()) return job.check().error();
  auto& offer = planned.source.offer;
  if (!offer.empty() && repeat_command(request, cluster.name, {}, {}).lacks_password)
    offer.emplace_back("Export the password as ETCD_MONITOR_PASSWORD first.");
  all.push_back(to_json(planned, cluster.name, order.source.directory));
  if (request.json) return Exit::kOk;
  print_choice(planned);
  if (planned.has_scripts) {
    print_scripts(planned.plan, order.source.directory);
    print_clients(planned.plan);
    return Exit::kOk;
  }
  const bool is_scriptable = backup::check_scriptable(planned.plan).has_value();
  if (is_scriptable) print_command_with_scripts(request, cluster.name, planned.plan);
  print_clients(planned.plan);
  if (is_scriptable) fmt::print("\nThe rest of this plan is only needed to run the steps by hand.");
  fmt::print("\n{}", backup::steps_to_paste(planned.plan));
  return Exit::kOk;
}

}  // namespace

Result<Exit> print_restore_plan(const BackupRequest& request) {
  return for_each_cluster(request, std::bind_front(plan_one, std::cref(request)));
}

}  // namespace etcdmon::cli
