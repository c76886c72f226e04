#include "standby/fleet_alerts.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "base/units.hpp"
#include "os/machine.hpp"

namespace etcdmon::standby {

namespace {

using store::FleetMember;

constexpr std::chrono::seconds kMaxClockDifference{5};

std::string no_standby(std::span<const FleetMember> members) {
  if (std::ranges::any_of(members, &FleetMember::can_take_over)) return {};
  for (const auto& member : members)
    if (!member.is_owner && member.answers())
      return fmt::format("The standby on {} cannot take over: {}.", member.report.facts.host,
                         member.report.detail);
  return "No standby can take over if this monitor fails.";
}

std::string other_configuration(std::span<const FleetMember> members) {
  std::set<std::string> hashes;
  std::set<std::string> hosts;
  for (const auto& member : members) {
    // The hash includes the defaults, which differ between versions.
    if (!member.answers() || member.report.facts.version != members.front().report.facts.version)
      continue;
    hashes.insert(member.report.facts.configuration);
    hosts.insert(member.report.facts.host);
  }
  if (hashes.size() < 2) return {};
  return fmt::format("The monitors on {} have different configurations.", fmt::join(hosts, ", "));
}

std::string other_clock(std::span<const FleetMember> members) {
  const FleetMember* slowest = nullptr;
  const FleetMember* fastest = nullptr;
  for (const auto& member : members) {
    if (!member.answers()) continue;
    if (slowest == nullptr || member.clock_ahead < slowest->clock_ahead) slowest = &member;
    if (fastest == nullptr || member.clock_ahead > fastest->clock_ahead) fastest = &member;
  }
  if (slowest == nullptr) return {};
  const auto difference = fastest->clock_ahead - slowest->clock_ahead;
  if (difference <= kMaxClockDifference) return {};
  return fmt::format("The clock on {} is {} ahead of the clock on {}.", fastest->report.facts.host,
                     human_duration(std::chrono::round<std::chrono::seconds>(difference)),
                     slowest->report.facts.host);
}

}  // namespace

alert::FindingsByRule fleet_findings(std::span<const FleetMember> members,
                                     std::string_view failure) {
  alert::FindingsByRule all;
  const auto add = [&all](std::string_view rule, std::string problem) {
    auto& findings = all[std::string(rule)];
    if (!problem.empty()) findings.push_back({.subject = "fleet", .summary = std::move(problem)});
  };
  add(alert::kPostgresUnavailable,
      failure.empty() ? ""
                      : fmt::format("The monitor on {} cannot use its database: {}.",
                                    os::host_name(), failure));
  if (members.empty()) return all;
  add(alert::kStandbyMissing, no_standby(members));
  add(alert::kFleetConfigDiffers, other_configuration(members));
  add(alert::kFleetClockDiffers, other_clock(members));
  return all;
}

}  // namespace etcdmon::standby
