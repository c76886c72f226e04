#include "cli/status/follow_up.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <sstream>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/shell_word.hpp"

namespace etcdmon::cli {

namespace {

// 0: nothing is wrong.
int urgency_of_status(const openapi::ClusterStatus& status) {
  if (status.state == "unhealthy") return 3;
  if (status.state != "healthy") return 2;
  return status.headline.tone == "ok" || !status.headline ? 0 : 1;
}

// Info alerts also fire on healthy clusters.
int urgency_of_incident(const openapi::Incident& incident) {
  if (incident.ended_at) return 0;
  return incident.severity == "critical" ? 2 : incident.severity == "warning" ? 1 : 0;
}

// The start of its key, which stands for the newest incident with that key.
std::string short_id(const openapi::Incident& incident, std::span<const openapi::Incident> all) {
  constexpr std::size_t kShortest = 4;
  const auto& key = incident.key;
  if (key.empty()) return incident.id;
  auto length = kShortest;
  for (const auto& other : all) {
    const auto common = std::ranges::mismatch(key, other.key).in1 - key.begin();
    if (other.key != key) length = std::max(length, static_cast<std::size_t>(common) + 1);
  }
  return key.substr(0, length);
}

std::string command_with_settings(const alert::Invocations& invocations, const std::string& cluster,
                                  model::Verb verb) {
  return alert::own_command(
      {.cluster = cluster, .invocations = std::make_shared<const alert::Invocations>(invocations)},
      {verb});
}

// Empty: no member is known to need it, or the next step has it.
std::string command_to_read_hosts(const model::ClusterView& view,
                                  const alert::Invocations& invocations) {
  const auto words = definition_of(model::Verb::kCheckHosts).words;
  if (const auto& next = view.conclusion.lead;
      next && (next->advice.command + next->advice.then_command).find(words) != std::string::npos)
    return {};
  const bool has_stopped_member =
      std::ranges::any_of(view.assessment.members, [](const model::MemberAssessment& member) {
        return member.state == model::State::kDown || member.state == model::State::kStarting;
      });
  return has_stopped_member
             ? command_with_settings(invocations, view.cluster, model::Verb::kCheckHosts)
             : std::string();
}

bool has_answering_member(const model::ClusterView* view) {
  return std::ranges::any_of(view->assessment.members,
                             [](const auto& member) { return member.state.has_status(); });
}

}  // namespace

std::string follow_up_text(const FollowUp& follow_up) {
  if (follow_up.command.empty()) return {};
  if (follow_up.command.find('\n') == std::string::npos)
    return fmt::format("{}: {}\n", follow_up.purpose, printable_line(follow_up.command));
  auto text = fmt::format("{}:\n", follow_up.purpose);
  std::istringstream lines(follow_up.command);
  for (std::string line; std::getline(lines, line);)
    text += fmt::format("  {}\n", printable_line(line));
  return text;
}

std::string flags_to_reach_monitor(const config::ParsedFlags& given) {
  constexpr auto kRepeated = std::to_array<std::string_view>(
      {"server", "config", "cacert", "cert", "key", "insecure-skip-tls-verify", "token"});
  std::string flags;
  for (auto [name, value] : given.values) {
    if (std::ranges::count(kRepeated, name) == 0 && !name.starts_with("api-")) continue;
    if (name == "token") value = "TOKEN";
    if (const auto at = value.rfind('@'); name == "server" && at != std::string::npos) {
      const auto scheme = value.find("://");
      const auto login = scheme < at ? scheme + 3 : 0;
      value.replace(login, at - login, "USER:PASSWORD");
    }
    flags += fmt::format(" --{}={}", name, shell_word(value));
  }
  return flags;
}

FollowUp choose_follow_up(std::span<const openapi::ClusterStatus> clusters,
                          std::span<const openapi::Incident> incidents, const std::string& flags) {
  const auto worst = std::ranges::max_element(clusters, {}, urgency_of_status);
  const bool has_problem = worst != clusters.end() && urgency_of_status(*worst) > 0;
  const auto urgency = [&](const openapi::Incident& incident) {
    const auto cluster =
        std::ranges::find(clusters, incident.cluster, &openapi::ClusterStatus::cluster);
    const bool leads_worst = cluster != clusters.end() && cluster->incident_id == incident.id &&
                             urgency_of_status(*cluster) == urgency_of_status(*worst);
    return leads_worst ? urgency_of_incident(incident) : 0;
  };
  const auto incident = std::ranges::max_element(incidents, {}, urgency);
  if (incident != incidents.end() && urgency(*incident) > 0) {
    return {"Timeline", fmt::format("etcd-monitor incident show {}{}",
                                    shell_word(short_id(*incident, incidents)), flags)};
  }
  if (has_problem) {
    return {"What led to this",
            fmt::format("etcd-monitor explain --cluster={}{}", shell_word(worst->cluster), flags)};
  }
  const auto is_notice = [](const openapi::Incident& each) { return each.severity == "info"; };
  if (std::ranges::all_of(incidents, is_notice)) return {};
  return {"Earlier problems", "etcd-monitor incident list" + flags};
}

FollowUp choose_follow_up(std::span<const model::ClusterView* const> views,
                          const alert::Invocations& invocations) {
  for (const auto* const view : views) {
    if (auto command = command_to_read_hosts(*view, invocations); !command.empty())
      return {"For the cause in the members' logs and settings (read-only)", std::move(command)};
  }
  if (std::ranges::none_of(views, has_answering_member))
    return {"For the flags that connect to etcd or to a monitor", "etcd-monitor help flags"};
  // `run` needs the settings of the clusters, not the address of a monitor.
  const alert::Invocations of_monitor{.api = invocations.cluster};
  return {invocations.config_file.empty()
              ? "The other checks need a running monitor. To start one"
              : "The other checks need a running monitor. Start its service, or run",
          command_with_settings(of_monitor, {}, model::Verb::kRun)};
}

}  // namespace etcdmon::cli
