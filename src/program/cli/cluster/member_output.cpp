#include "cli/cluster/member_output.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "backup/restore_plan.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

json text_or_null(const std::string& text) {
  return text.empty() ? json() : json(text);
}

json start_json(const std::vector<membership::JoinSetting>& settings) {
  if (settings.empty()) return {};
  json flags = json::array();
  json environment = json::object();
  for (const auto& setting : settings) {
    flags.push_back(fmt::format("--{}={}", setting.flag, setting.value));
    environment[setting.variable()] = setting.value;
  }
  return {{"flags", flags}, {"environment", environment}};
}

std::string repeat_flags(const std::vector<config::FlagValue>& flags) {
  std::string text;
  for (const auto& flag : flags) {
    const auto colon = flag.name == "user" ? flag.value.find(':') : std::string::npos;
    if (flag.name != "password")
      text += fmt::format(" --{}={}", flag.name, backup::shell_word(flag.value.substr(0, colon)));
    if (flag.name == "password" || colon != std::string::npos) text += " --password-file=FILE";
  }
  return text;
}

}  // namespace

std::string plan_text(const MemberReport& report) {
  auto text = fmt::format("Now: {}.\n", report.quorum);
  std::size_t number = 0;
  for (const auto& planned : report.plan.steps) {
    text += fmt::format("{}. {}\n   Then: {}.\n", ++number, printable_line(planned.step.text),
                        planned.quorum);
  }
  return text;
}

std::string start_text(const MemberReport& report, const distribution::Distribution& run_by) {
  auto settings = report.start;
  if (!report.is_data_dir_known)
    std::erase_if(settings, [](const auto& setting) { return setting.flag == "data-dir"; });
  if (!run_by.join_settings.empty()) {
    auto flags = fmt::format("{}\n\n", run_by.join_settings);
    for (const auto& setting : settings)
      flags += fmt::format("  --{}={}\n", setting.flag, printable_line(setting.value));
    return flags;
  }
  std::string text =
      "The data and WAL directories of the new member must be empty. Rename old data instead of "
      "deleting it.\nRun on its host:\n\n  etcd";
  for (const auto& setting : settings)
    text += fmt::format(" \\\n    --{}={}", setting.flag, backup::shell_word(setting.value));
  text += "\n\nor set these environment variables:\n\n";
  for (const auto& setting : settings)
    text += fmt::format("  {}={}\n", setting.variable(), backup::shell_word(setting.value));
  const bool has_tls = std::ranges::any_of(settings, [](const membership::JoinSetting& setting) {
    return setting.value.starts_with("https://");
  });
  if (!report.is_data_dir_known) {
    text +=
        "\nKeep the --data-dir or ETCD_DATA_DIR of the installation, or add one. Debian's package "
        "uses /var/lib/etcd/default.\n";
  }
  if (has_tls) text += "\nUse the same certificate settings as on the other members.\n";
  if (!run_by.rejoin.empty())
    text += fmt::format("\n{} adds members automatically, so prefer `member remove`. {}\n",
                        run_by.name, run_by.rejoin);
  return text;
}

std::string add_command(const membership::NewMember& joining,
                        const std::vector<config::FlagValue>& flags) {
  const auto urls = [](std::string_view flag, const std::vector<std::string>& list) {
    return fmt::format(" --{}={}", flag, backup::shell_word(fmt::to_string(fmt::join(list, ","))));
  };
  auto command = "etcd-monitor member add " + backup::shell_word(joining.name) +
                 urls("peer-urls", joining.peer_urls);
  if (!joining.client_urls.empty()) command += urls("client-urls", joining.client_urls);
  return command + repeat_flags(flags);
}

std::string with_connection_flags(std::string message, ErrorReason reason,
                                  const std::vector<config::FlagValue>& flags) {
  if (reason == ErrorReason::kEndsWithCommand) message += repeat_flags(flags);
  return message;
}

std::string to_json_text(const MemberReport& report) {
  json steps = json::array();
  for (std::size_t i = 0; i < report.plan.steps.size(); ++i) {
    const auto& planned = report.plan.steps[i];
    steps.push_back({{"step", membership::name_of(planned.step.kind)},
                     {"text", planned.step.text},
                     {"quorum", planned.quorum},
                     {"done", report.done || i + 1 < report.steps_begun}});
  }
  const json out{{"cluster", report.cluster},
                 {"operation", report.operation},
                 {"member", report.member},
                 {"quorum", text_or_null(report.quorum)},
                 {"steps", steps},
                 {"refusal", text_or_null(report.plan.refusal)},
                 {"start", start_json(report.start)},
                 {"data_dir_known", report.is_data_dir_known},
                 {"done", report.done},
                 {"error", text_or_null(report.error)}};
  return out.dump(2) + "\n";
}

}  // namespace etcdmon::cli
