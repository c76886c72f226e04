#include "cli/cluster/backup/backup.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "app/state_directory.hpp"
#include "backup/changes/capture_directory.hpp"
#include "backup/restore_choice.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/connection_hint.hpp"
#include "ctl/terminal/transfer_progress.hpp"
#include "os/permissions.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

// The root file system of a container is often read-only.
std::filesystem::path default_scratch_directory(const app::Settings& settings) {
  std::error_code missing;
  auto temporary = std::filesystem::temp_directory_path(missing);
  if (!missing && !os::check_writable(temporary)) return temporary;
  auto state = state_directory(settings);
  return state && !state->empty() ? std::filesystem::path(*std::move(state)) : temporary;
}

}  // namespace

backup::Job::Options job_options(const app::Settings& settings, const app::ClusterSettings& cluster,
                                 const std::atomic<bool>* stop) {
  const auto& state = settings.storage.directory;
  backup::Job::Options options{
      .settings = settings.backup,
      .cluster = cluster.name,
      .identity = {cluster.known.id, cluster.endpoints},
      .default_scratch = default_scratch_directory(settings).string(),
      .state_directory = state.empty() ? app::default_state_directory() : state,
      .stop = stop,
      .warn = [name = cluster.name](const auto& text) { print_warning("{}: {}", name, text); }};
  options.identity.chains = backup::CaptureDirectory(options).read_chains();
  if (!os::is_terminal(os::kStderr)) return options;
  options.announce = [](const std::string& text) { fmt::print(stderr, "{}\n", text); };
  options.progress = [line = std::make_shared<ctl::TransferProgress>()](auto done, auto total) {
    done == 0 && total == 0 ? line->clear() : (*line)(done, total);
  };
  return options;
}

backup::MemberAccess member_access(const app::ClusterSettings& cluster) {
  return {cluster.tls, cluster.dial_timeout, root_login(cluster)};
}

RepeatedCommand repeat_command(const BackupRequest& request, const std::string& cluster,
                               const std::string& backup, const Words& omitted) {
  const auto& given = request.plan.given;
  const auto is_given = [&given](std::string_view name) {
    return std::ranges::find(given, name, &config::FlagValue::name) != given.end();
  };
  const bool user_may_have_password = !is_given("password") && !is_given("password-file");
  RepeatedCommand command{.text = "etcd-monitor backup " + request.command,
                          .lacks_password = is_given("password")};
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

Exit for_each_cluster(const BackupRequest& request, const ClusterWork& work) {
  Interrupt interrupt;
  auto code = Exit::kOk;
  auto all = nlohmann::json::array();
  for (const auto* const cluster : request.clusters) {
    backup::Job job(job_options(request.settings, *cluster, &interrupt.stop()));
    const auto done = work(job, *cluster, all);
    // Another message would only repeat the exit code.
    if (!done && job.stop() && done.error().reason != ErrorReason::kBackupInterrupted)
      return Exit::kInterrupted;
    const auto own = done ? *done : backup_failed(cluster->name, done.error());
    if (!done && job.stop()) return Exit::kInterrupted;
    if (!done && done.error().reason == ErrorReason::kNoBackup) name_stored_clusters(job);
    if (code == Exit::kOk || own == Exit::kFailed) code = own;
  }
  if (request.json && !all.empty()) {
    fmt::print("{}\n", (request.clusters.size() == 1 ? all[0] : all)
                           .dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
  }
  return code;
}

Exit backup_failed(const std::string& cluster, const Error& error) {
  print_warning("{}: {}", cluster, with_connection_hint(error));
  return Exit::kFailed;
}

}  // namespace etcdmon::cli
