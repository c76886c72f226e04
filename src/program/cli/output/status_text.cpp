#include "cli/output/status_text.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/time_text.hpp"
#include "base/units.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/style.hpp"
#include "openapi/rejected_requests.hpp"

namespace etcdmon::cli {

namespace {

std::string status_counts_line(const openapi::ClusterStatus& status) {
  std::vector<std::string> parts;
  if (status.state == "unhealthy") parts.emplace_back("UNHEALTHY");
  if (status.voters) {
    parts.push_back(fmt::format("{} of {} voting members available, failure tolerance {}",
                                exact_number(status.available, "?"), *status.voters,
                                exact_number(status.failures_tolerated, "?")));
  }
  if (!status.leader.empty()) parts.push_back("leader " + status.leader);
  if (!status.distribution.empty()) parts.push_back("run by " + status.distribution);
  return parts.empty() ? "" : fmt::format("  {}\n", fmt::join(parts, ", "));
}

// With three significant digits.
std::string latency_cell(double seconds) {
  if (seconds >= 0.9995) return fmt::format("{:.3g} s", seconds);
  return fmt::format("{:.{}f} ms", 1e3 * seconds,
                     seconds >= 0.09995    ? 0
                     : seconds >= 0.009995 ? 1
                                           : 2);
}

std::string database_size_cell(const openapi::Member& member) {
  // The API keeps the last known size of a member that is down.
  if (member.responds == false) return {};
  return member.db_size >= 0 ? human_bytes(static_cast<std::uint64_t>(*member.db_size)) : "";
}

// The read latency is the median: it is known after a few probes, and HighLatency judges it.
std::vector<std::string> member_load_row(const openapi::Member& member,
                                         const openapi::MemberMetrics& measured) {
  const auto rate = [&](const char* metric, openapi::Boolean is_failing) -> std::string {
    const auto value = measured.metrics[metric];
    if (!value) return {};
    return is_failing == true ? "failing" : human_number(*value);
  };
  const auto latency = [&](const char* metric) -> std::string {
    const auto value = measured.metrics[metric];
    return value ? latency_cell(*value) : "";
  };
  std::vector<std::string> row{member.name,
                               member.role,
                               member.state,
                               rate("read_requests_per_second", measured.failing.reads),
                               rate("write_requests_per_second", measured.failing.writes),
                               latency("probe_read_p50_seconds"),
                               latency("wal_fsync_p99_seconds"),
                               database_size_cell(member)};
  std::ranges::replace(row, std::string(), std::string("-"));
  return row;
}

std::string status_windows_line(const openapi::CurrentMetricsWindows& windows) {
  const auto& rates = windows.rates_seconds;
  const auto& probes = windows.probes_seconds;
  const auto& quantiles = windows.quantiles_seconds;
  if (!rates || !probes || !quantiles) return {};
  return fmt::format(
      "  Rates cover the last {:g} s, read latency {:g} s and fsync latency {:g} s.\n", *rates,
      *probes, *quantiles);
}

// For the worst problem of which nobody was notified.
std::string not_notified_line(const openapi::Alerts& alerts) {
  const openapi::ListedAlert* worst = nullptr;
  for (const auto& alert : alerts.alerts) {
    if (!alert.not_notified.empty() && (worst == nullptr || alert.rank < worst->rank))
      worst = &alert;
  }
  return worst == nullptr ? std::string() : prose("  ", worst->not_notified, 4);
}

}  // namespace

std::string verdicts_text(const std::vector<openapi::Verdict>& verdicts) {
  std::string out;
  std::set<std::string_view> summaries;
  for (const auto& verdict : verdicts) {
    // ClusterIdMismatch has the same summary for each address.
    if (verdict.check == "ClusterIdMismatch" && !summaries.insert(verdict.summary).second) continue;
    const auto& severity = verdict.severity;
    out += fmt::format("  {} {}: {}\n",
                       coloured(fmt::format("{:<8}", severity), model::parse_tone(severity)),
                       verdict.check, verdict.summary);
    if (!verdict.detail.empty()) out += fmt::format("           {}\n", verdict.detail);
  }
  return out;
}

std::string findings_text(const openapi::ClusterStatus& status, WallTime now) {
  std::string out;
  const auto& all = status.findings;
  for (const auto& finding : all) {
    const bool is_one_of_several =
        std::ranges::count(all, finding.rule, &openapi::ClusterStatusFinding::rule) > 1 &&
        finding.text.find(finding.subject) == std::string::npos;
    out += prose(
        fmt::format("  {}{}: ", finding.rule, is_one_of_several ? " on " + finding.subject : ""),
        finding.text, 4);
  }
  if (const auto& ended = status.ended; ended.at) {
    out += prose(fmt::format("  Ended at {}{}: ", brief_time(*ended.at, now, TimeZone::local()),
                             ended.is_end_unobserved == true ? " or later" : ""),
                 ended.text, 4);
  }
  return out;
}

std::string cause_and_next_step_text(const openapi::ClusterStatus& status, Detail detail) {
  auto out = cause_lines(status.cause.certainty, status.cause.text);
  // A second sentence of the cause is its best evidence.
  auto evidence = status.cause.evidence;
  const bool has_own = status.cause.text.find(". ") != std::string::npos;
  if (detail == Detail::kBrief) evidence.resize(has_own || evidence.empty() ? 0 : 1);
  for (const auto& each : evidence) out += prose("    ", each + ".", 4);
  if (const auto& trouble = status.backup.trouble; !trouble.empty())
    out += prose("  Warning: ", trouble + ".", 4);
  return out + next_step_lines(status.next, detail);
}

std::string cluster_status_text(const openapi::ClusterStatus& status, WallTime now, Detail detail,
                                const openapi::Alerts& alerts) {
  const auto tone = model::parse_tone(status.headline.tone);
  auto out =
      fmt::format("{}: {}\n", status.cluster, coloured(headline_text(status.headline, now), tone));
  if (detail == Detail::kBrief)
    out += findings_text(status, now);
  else
    out += status_counts_line(status) + verdicts_text(status.verdicts);
  return out + not_notified_line(alerts) + cause_and_next_step_text(status, detail);
}

std::string public_status_text(const openapi::ClusterStatus& status,
                               const openapi::CurrentMetrics& metrics) {
  auto out = fmt::format("{}: {}\n", status.cluster, status.state);
  auto counts = status;
  counts.state.clear();
  out += status_counts_line(counts);
  std::set<std::string_view> checks;
  for (const auto& verdict : status.verdicts) checks.insert(verdict.check);
  if (!checks.empty()) out += fmt::format("  Findings: {}\n", fmt::join(checks, ", "));
  openapi::Members members;
  for (const auto& measured : metrics.members) {
    auto& member = members.members.emplace_back();
    member.name = measured.name;
    member.id_hex = measured.id_hex;
    if (measured.name == status.leader) member.role = "leader";
    if (const auto up = measured.metrics["up"]) member.state = *up > 0 ? "responds" : "no response";
    if (const auto size = measured.metrics["db_size_bytes"])
      member.db_size = static_cast<std::int64_t>(*size);
  }
  return out + member_load_text(members, metrics, Detail::kBrief);
}

std::string member_load_text(const openapi::Members& members,
                             const openapi::CurrentMetrics& metrics, Detail detail) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& member : members.members) {
    const auto found =
        std::ranges::find(metrics.members, member.id_hex, &openapi::MemberMetrics::id_hex);
    rows.push_back(member_load_row(
        member, found == metrics.members.end() ? openapi::MemberMetrics() : *found));
  }
  if (rows.empty()) return {};
  std::ranges::sort(rows);
  rows.insert(rows.begin(),
              std::vector<std::string>{"MEMBER", "ROLE", "STATE", "READS/S", "WRITES/S", "READ P50",
                                       "FSYNC P99", "DB SIZE"});
  std::string out = "\n";
  std::istringstream table(columns(std::move(rows)));
  for (std::string line; std::getline(table, line);) out += fmt::format("  {}\n", line);
  if (const auto rejected = openapi::rejected_requests_text(metrics); !rejected.empty())
    out += fmt::format("  {}.\n", rejected);
  return detail == Detail::kAll ? out + status_windows_line(metrics.windows) : out;
}

std::string member_table_text(const std::vector<openapi::Members>& pages) {
  std::vector<std::vector<std::string>> rows{
      {"CLUSTER", "NAME", "ID", "ROLE", "STATE", "VERSION", "DB SIZE", "ENDPOINT"}};
  for (const auto& page : pages) {
    for (const auto& member : page.members) {
      rows.push_back({page.cluster, member.name, member.id_hex, member.role, member.state,
                      member.version, database_size_cell(member), member.endpoint});
      std::ranges::replace(rows.back(), std::string(), std::string("-"));
    }
  }
  return columns(std::move(rows));
}

}  // namespace etcdmon::cli
