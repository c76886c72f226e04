// `backup restore-plan`.
#include "cli/cluster/backup/plan.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/restore/proposal.hpp"
#include "backup/restore_scripts.hpp"
#include "backup/work_directory.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "model/texts.hpp"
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
};

Result<PlannedRestore> plan_restore(const BackupRequest& request,
                                    const app::ClusterSettings& cluster,
                                    const std::string& directory, const std::atomic<bool>& stop) {
  const auto current = find_members(request, cluster, stop);
  ETCDMON_TRY(auto source, choose_restore_source(request, cluster, current, directory, stop));
  const auto& record = source.contents.record;
  PlannedRestore planned{
      .cluster = cluster.name,
      .candidates = backup::list_candidates(source, current),
      .summary = backup::describe_loss(cluster.name, source, current,
                                       timeline_time(to_rfc3339(record.taken_at)))};

  const auto options = backup::complete_options(
      {.data_dir = cluster.data_dir,
       .is_data_dir_set = is_data_dir_set(cluster),
       .bump_revision = request.plan.bump_revision,
       .now = SystemClock{}.now().wall,
       .distribution =
           request.plan.distribution.empty() ? current.distribution : request.plan.distribution,
       .check = access_for_check(*request.start_up, cluster)},
      source, current);
  ETCDMON_TRY(planned.plan, backup::restore_plan(record, options));
  planned.plan.notes = backup::restore_notes(source, current, planned.plan);
  planned.source = std::move(source);
  return planned;
}

Result<void> write_scripts(const BackupRequest& request, const app::ClusterSettings& cluster,
                           const PlannedRestore& planned, const fs::path& directory) {
  std::error_code failure;
  backup::ScriptOptions options{
      .cluster = cluster.name,
      .summary = planned.summary,
      .program_directory = os::program_path().parent_path().string(),
      .config_file = access_for_check(*request.start_up, cluster).config_file};
  options.run_with = request.plan.run_with;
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
    const auto written = write_scripts(request, cluster, *planned, directory);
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

json to_json(const PlannedRestore& planned, const fs::path& directory) {
  auto candidates = json::array();
  for (const auto& each : planned.candidates) {
    candidates.push_back({{"name", each.name},
                          {"kind", each.is_member ? "member" : "backup"},
                          {"chosen", each.is_chosen},
                          {"time", each.time ? json(to_rfc3339(*each.time)) : json()},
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
  const auto number = [](const std::optional<std::int64_t>& value) {
    return value ? fmt::to_string(*value) : std::string("-");
  };
  std::vector<std::vector<std::string>> rows{{"CANDIDATE", "TAKEN", "REVISION", "KEYS", "STATE"}};
  for (const auto& each : planned.candidates) {
    rows.push_back({printable_line(each.name),
                    each.time ? relative_time(to_rfc3339(*each.time)) : "-", number(each.revision),
                    number(each.keys),
                    (each.is_chosen ? "chosen; " : "") + printable_line(each.state)});
  }
  const auto& plan = planned.plan;
  fmt::print("\n{}\nNothing has been changed yet. This plan is for {} and follows {}\n",
             columns(std::move(rows)), plan.distribution, plan.documentation);
  if (!plan.is_rehearsed)
    fmt::print(
        "The plan has not been tested on a real installation: compare it with that page first.\n");
  for (const auto& note : plan.notes) fmt::print("- {}\n", note);
}

// A block that is the same on several hosts is printed once.
void print_blocks(const std::vector<backup::PlanCommands>& blocks) {
  std::vector<std::string> hosts;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const auto& block = blocks[i];
    if (!block.member.empty()) hosts.push_back(fmt::format("{} ({})", block.member, block.host));
    if (!hosts.empty() && i + 1 < blocks.size() && !blocks[i + 1].member.empty() &&
        blocks[i + 1].lines == block.lines)
      continue;
    fmt::print("\n   {}:\n", hosts.empty() ? "Here" : "On " + model::join_names(hosts));
    for (const auto& line : backup::as_one_command(backup::typed_lines(block)))
      fmt::print("     {}\n", line);
    hosts.clear();
  }
}

void print_plan(const backup::RestorePlan& plan) {
  fmt::print(
      "Paste each block as a whole. A block stops at its first error: fix the error and paste the "
      "block again.\nStart a step only after all blocks of the previous step have succeeded.\n");
  if (!plan.rollback.empty())
    fmt::print("With --scripts=DIR, one script runs all steps, and another rolls them back.\n");
  int number = 0;
  for (const auto& step : plan.steps) {
    fmt::print("\n{}. {}\n", ++number, step.title);
    if (!step.why.empty()) fmt::print("   {}\n", step.why);
    print_blocks(step.commands);
  }
}

void print_scripts(const fs::path& directory) {
  const auto script = [&directory](std::string_view name) {
    return backup::shell_word((directory / name).string());
  };
  fmt::print(
      "\nTo prepare, switch and verify all members (prompts before stopping etcd):\n  {}\n"
      "To roll back to the old data afterwards:\n  {}\n",
      script(backup::kRestoreScript), script(backup::kRollbackScript));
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
      all.push_back(to_json(*planned, directory));
    } else {
      print_choice(*planned);
      directory.empty() ? print_plan(planned->plan) : print_scripts(directory);
    }
  }
  if (request.json && !all.empty()) {
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all)
                           .dump(2, ' ', false, json::error_handler_t::replace));
  }
  return code;
}

}  // namespace etcdmon::cli
