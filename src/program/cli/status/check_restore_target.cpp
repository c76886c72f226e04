// `check restore-target`: the scripts of a restore run it before they stop any member.
#include <cstdint>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "backup/restore/target.hpp"
#include "base/printable_text.hpp"
#include "cli/status/check.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/survey.hpp"
#include "config/list.hpp"

namespace etcdmon::cli {

namespace {

struct RestoreTargetOptions : PrintOptions {
  SettingsFlags connection{*this, {"Connection"}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
  Flag<backup::TargetState> expect{
      *this,
      {"expect", "state",
       "The cluster as the plan has seen it: ID/REVISION/PEER_URL,... May be repeated."},
      backup::parse_target_state};
  Flag<Words> new_endpoints{
      *this,
      {"new-endpoints", "urls", "Ask these endpoints instead of the configured ones."},
      config::split_list};
  Flag<std::int64_t> revision{
      *this,
      {"revision", "number",
       "The revision of the backup. With it, the check also reports a cluster that has recovered."},
      number_in<std::int64_t>(0)};
  TextFlag name{*this, {"name", "text", "The name of the cluster in messages."}};
  TextFlag release{*this, {"etcd-version", "release", "The oldest release that reads the backup."}};
  Switch new_hosts{*this, "new-hosts", "The endpoints must not belong to the expected cluster."};
};

Result<Exit> check_restore_target(const RestoreTargetOptions& options) {
  using Outcome = backup::TargetVerdict::Outcome;
  if (!options.expect)
    return usage_error("--expect is missing; `backup restore-plan` writes the full command");
  ETCDMON_TRY(const auto* const cluster,
              find_cluster(options.settings(), options.chosen_cluster()));
  backup::ExpectedTarget expected{.cluster = options.name.value_or(cluster->name),
                                  .is_elsewhere = options.new_hosts,
                                  .backup_revision = options.revision.value_or(0),
                                  .needed_release = options.release.text()};
  for (const auto& text : options.expect.all()) {
    ETCDMON_TRY(auto state, backup::parse_target_state(text));
    expected.states.push_back(std::move(state));
  }
  const auto verdict = backup::judge_target(
      expected, survey_endpoints(*cluster, options.new_endpoints.value_or(Words())));
  const auto exit = verdict.outcome == Outcome::kAsPlanned ? Exit::kOk
                    : verdict.outcome == Outcome::kDiffers ? Exit::kFailed
                                                           : Exit::kUnknown;
  const auto text = printable_line(verdict.text);
  if (options.output.is_json()) {
    const nlohmann::json result{{"as_planned", exit == Exit::kOk}, {"text", text}};
    fmt::print("{}\n", result.dump(2));
  } else if (!text.empty()) {
    fmt::print("{}\n", text);
  }
  return exit;
}

}  // namespace

Command check_restore_target_command() {
  return {.name = "restore-target",
          .summary = "compare the cluster with a restore plan; the plan's scripts run this command",
          .action = check_restore_target,
          .notes =
              "Exit code 0: the cluster is as planned, empty or down; 1: it is another cluster, or "
              "has other members; 2: it has recovered, or its state cannot be read.",
          .is_for_programs = true};
}

}  // namespace etcdmon::cli
