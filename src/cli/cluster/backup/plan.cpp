// `backup restore-plan`.
#include "cli/cluster/backup/plan.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/restore/proposal.hpp"
#include "backup/restore_plan_text.hpp"
#include "backup/restore_scripts.hpp"
#include "backup/work_directory.hpp"
#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
namespace fs = std::filesystem;

struct PlannedRestore {
  std::string cluster{};
  backup::RestoreSource source{};
  std::vector<backup::RestoreCandidate> candidates{};
  std::string summary{};
  backup::RestorePlan plan{};
  fs::path scripts{};                ///< their directory; empty: none were written
  std::vector<std::string> offer{};  ///< how the change log would lose less
};

struct RepeatedCommand {
  std::string text = "etcd-monitor backup restore-plan";
  bool lacks_password = false;
};

// The user's command for `backup`, without a password and the flags in `omitted`.
RepeatedCommand repeat_command(const BackupRequest& request, const std::string& cluster,
                               const std::string& backup, const Words& omitted) {
  const auto& given = request.plan.given;
  const auto is_given = [&given](std::string_view name) {
    return std::ranges::find(given, name, &config::FlagValue::name) != given.end();
  };
  const bool user_may_have_password = !is_given("password") && !is_given("password-file");
  RepeatedCommand command{.lacks_password = is_given("password")};
  if (!backup.empty()) command.text += " " + backup::shell_word(backup);
  for (const auto& [name, value] : given) {
    const auto shown =
        name == "user" && user_may_have_password ? value.substr(0, value.find(':')) : value;
    command.lacks_password = command.lacks_password || shown != value;
    if (name != "password" && std::ranges::count(omitted, name) == 0)
      command.text += fmt::format(" --{}={}", name, backup::shell_word(shown));
  }
  if (request.clusters.size() > 1) command.text += " --cluster=" + backup::shell_word(cluster);
  return command;
}

Result<PlannedRestore> plan_restore(const BackupRequest& request,
                                    const app::ClusterSettings& cluster,
                                    const std::string& directory, const std::atomic<bool>& stop) {
  const auto current = find_members(request, cluster, stop);
  ETCDMON_TRY(auto source, choose_restore_source(request, cluster, current, directory, stop));
  const auto& record = source.contents.record;
  PlannedRestore planned{
      .cluster = cluster.name,
      .candidates = backup::list_candidates(source, current),
      .summary = backup::describe_loss(cluster.name, source, current, plan_time(record.taken_at))};

  const auto options = backup::complete_options(
      {.data_dir = cluster.data_dir,
       .is_data_dir_set = is_data_dir_set(cluster),
       .bump_revision = request.plan.bump_revision,
       .now = SystemClock{}.now().wall,
       .distribution =
           request.plan.distribution.empty() ? current.distribution : request.plan.distribution,
       .check = access_for_check(*request.start_up, cluster),
       .endpoints = cluster.endpoints},
      source, current);
  ETCDMON_TRY(planned.plan, backup::restore_plan(record, options));
  planned.plan.notes = backup::restore_notes(source, current, planned.plan);
  const auto again = repeat_command(request, cluster.name, {}, {"scripts", "run-with"});
  planned.offer = offer_less_loss(request, cluster.name, source, again.text, stop);
  if (!planned.offer.empty() && again.lacks_password)
    planned.offer.emplace_back("Export the password as ETCD_MONITOR_PASSWORD first.");
  planned.source = std::move(source);
  return planned;
}

Result<void> write_scripts(const BackupRequest& request, const app::ClusterSettings& cluster,
                           const PlannedRestore& planned, const fs::path& directory) {
  std::error_code failure;
  const backup::ScriptOptions options{
      .cluster = cluster.name,
      .summary = planned.summary,
      .run_with = request.plan.run_with,
      .program_directory = os::program_path().parent_path().string(),
      .monitor_flags = flags_for_monitor(*request.start_up)};
  ETCDMON_TRY(const auto scripts, backup::restore_scripts(planned.plan, options));
  for (const auto& [name, text] : scripts) {
    if (auto done = backup::write_atomically(directory / name, text, directory); !done) return done;
    fs::permissions(directory / name, fs::perms::owner_all, failure);
    if (failure)
      return Error{ErrorCode::kPermissionDenied, fmt::format("{}: {}", name, failure.message())};
  }
  return {};
}

// Other scripts may be the only way back from a restore. After an error, the directory is empty.
Result<PlannedRestore> plan_with_scripts(const BackupRequest& request,
                                         const app::ClusterSettings& cluster,
                                         const fs::path& directory, const std::atomic<bool>& stop) {
  std::error_code failure;
  if (fs::exists(directory, failure) &&
      !(fs::is_directory(directory, failure) && fs::is_empty(directory, failure))) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("--scripts: {} is not an empty directory. Continue the restore from "
                             "that directory, or specify a new one",
                             directory.string())};
  }
  if (const auto made = backup::make_private_directory(directory); !made) return made.error();
  auto planned = plan_restore(request, cluster, directory.string(), stop);
  if (planned && !stop) {
    // The snapshot of a survivor needs the directory, even if the steps must be pasted.
    if (planned->source.is_survivor && !backup::check_scriptable(planned->plan)) {
      planned->plan.notes.push_back(fmt::format(
          "This plan cannot run as a script, so {} has only the snapshot. Paste the steps.",
          directory.string()));
      return planned;
    }
    const auto written = write_scripts(request, cluster, *planned, directory);
    planned->scripts = directory;
    if (written) return planned;
    planned = written.error();
  }
  for (const auto& entry : fs::directory_iterator(directory, failure))
    fs::remove_all(entry.path(), failure);
  return planned;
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

json to_json(const PlannedRestore& planned) {
  const auto& directory = planned.scripts;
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
  const json scripts = {{"restore", (directory / backup::kRestoreScript).string()},
                        {"rollback", (directory / backup::kRollbackScript).string()}};
  return {{"cluster", planned.cluster},
          {"backup", json::parse(to_json_text(planned.source.contents.record))},
          {"candidates", candidates},
          {"objects", planned.source.contents.objects},
          {"distribution", plan.distribution},
          {"documentation", plan.documentation},
          {"rehearsed", plan.is_rehearsed},
          {"notes", plan.notes},
          {"later_changes", planned.offer},
          {"steps", to_json(plan.steps)},
          {"rollback", to_json(plan.rollback)},
          {"scripts", directory.empty() ? json() : scripts}};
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
  if (!planned.offer.empty()) fmt::print("\n");
  for (const auto& line : planned.offer) fmt::print("{}\n", printable_line(line));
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

// --scripts refuses a directory that is in use.
std::string unused_directory(const std::string& name) {
  auto path = name;
  std::error_code failure;
  for (int number = 2; fs::exists(path, failure); ++number)
    path = fmt::format("{}-{}", name, number);
  return path;
}

// The user's command with --scripts. A password is not repeated, and the script needs it too.
void print_command_with_scripts(const BackupRequest& request, const PlannedRestore& planned) {
  const auto& cluster = planned.cluster;
  auto [command, lacks_password] = repeat_command(request, cluster, request.backup, {"at"});
  // "10m" would be another time by then.
  if (request.point && request.point->time) command += " --at=" + exact_time(*request.point->time);
  const bool is_one_of_several = request.clusters.size() > 1;
  const auto directory = unused_directory(is_one_of_several ? "restore-" + cluster : "restore");
  fmt::print(
      "\nTo run these steps with a script, which prompts before stopping etcd and can be rolled "
      "back{}:\n  {} --scripts={}\n  {}\n",
      lacks_password ? ", export the password as ETCD_MONITOR_PASSWORD and run" : "", command,
      backup::shell_word(directory),
      backup::shell_word(fmt::format("{}/{}", directory, backup::kRestoreScript)));
}

void print_scripts(const fs::path& directory) {
  const auto script = [&directory](std::string_view name) {
    return backup::shell_word((directory / name).string());
  };
  fmt::print(
      "\nTo run these steps (prompts before stopping etcd):\n  {}\n"
      "To roll back to the old data afterwards:\n  {}\n",
      script(backup::kRestoreScript), script(backup::kRollbackScript));
}

void print_plan(const BackupRequest& request, const PlannedRestore& planned) {
  print_choice(planned);
  if (!planned.scripts.empty()) return print_scripts(planned.scripts);
  if (backup::check_scriptable(planned.plan)) {
    print_command_with_scripts(request, planned);
    fmt::print("\nThe rest of this plan is only needed to run the steps by hand.");
  }
  fmt::print("\n{}", backup::steps_to_paste(planned.plan));
}

}  // namespace

Result<Exit> print_restore_plan(const BackupRequest& request) {
  const auto& scripts = request.plan.scripts;
  const auto directory = scripts.empty() ? fs::path() : fs::absolute(scripts).lexically_normal();
  Interrupt interrupt;
  auto code = Exit::kOk;
  auto all = json::array();
  for (const auto* const cluster : request.clusters) {
    const auto planned = directory.empty()
                             ? plan_restore(request, *cluster, {}, interrupt.stop())
                             : plan_with_scripts(request, *cluster, directory, interrupt.stop());
    if (interrupt.stop()) return Exit::kInterrupted;
    if (!planned) {
      code = backup_failed(cluster->name, planned.error());
    } else if (request.json) {
      all.push_back(to_json(*planned));
    } else {
      print_plan(request, *planned);
    }
  }
  if (request.json && !all.empty()) {
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all)
                           .dump(2, ' ', false, json::error_handler_t::replace));
  }
  return code;
}

}  // namespace etcdmon::cli
