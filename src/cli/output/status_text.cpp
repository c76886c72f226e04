#include "cli/output/status_text.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/style.hpp"
#include "model/diagnosis.hpp"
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

std::string status_cause_lines(const openapi::SlowdownCause& cause) {
  if (!cause) return {};
  auto out = fmt::format("\n  {}: {}\n", model::label_of(model::parse_certainty(cause.certainty)),
                         cause.text);
  for (const auto& value : cause.evidence) out += fmt::format("    {}\n", value);
  return out;
}

std::string status_next_step_lines(const openapi::NextStep& next) {
  if (!next) return {};
  auto out = fmt::format("\n  Next: {}\n", next.text);
  if (next.command.empty()) return out;
  const auto& host = next.host;
  out += fmt::format("  {} (changes {}):\n", host.empty() ? "Run" : "Run on " + host, next.touches);
  const auto& command = next.command;
  for (std::size_t at = 0; at < command.size();) {
    const auto end = std::min(command.find('\n', at), command.size());
    out += fmt::format("    {}\n", printable_line(command.substr(at, end - at)));
    at = end + 1;
  }
  return out;
}

std::string database_size_cell(const openapi::Member& member) {
  // The API keeps the last known size of a member that is down.
  if (member.responds == false) return {};
  return member.db_size >= 0 ? human_bytes(static_cast<std::uint64_t>(*member.db_size)) : "";
}

// Monitors up to 0.4.0 report only the reach.
const std::string& state_or_reach(const openapi::Member& member) {
  return member.state.empty() ? member.reach : member.state;
}

std::vector<std::string> member_load_row(const openapi::Member& member,
                                         const openapi::MemberMetrics& measured,
                                         const char* read_latency) {
  const auto rate = [&](const char* metric, openapi::Boolean is_failing) -> std::string {
    const auto value = measured.metrics[metric];
    if (!value) return {};
    return is_failing == true ? "failing" : human_number(*value);
  };
  const auto latency = [&](const char* metric) -> std::string {
    const auto value = measured.metrics[metric];
    return value ? format_milliseconds(std::chrono::duration<double>(*value)) : "";
  };
  std::vector<std::string> row{member.name,
                               member.role,
                               state_or_reach(member),
                               rate("read_requests_per_second", measured.failing.reads),
                               rate("write_requests_per_second", measured.failing.writes),
                               latency(read_latency),
                               latency("wal_fsync_p99_seconds"),
                               database_size_cell(member)};
  std::ranges::replace(row, std::string(), std::string("-"));
  return row;
}

// Monitors up to 0.4.0 do not report their windows.
std::string status_windows_line(const openapi::CurrentMetricsWindows& windows) {
  const auto& rates = windows.rates_seconds;
  const auto& probes = windows.probes_seconds;
  const auto& quantiles = windows.quantiles_seconds;
  if (!rates || !probes || !quantiles) return {};
  return fmt::format(
      "  Rates cover the last {:g} s, read latency {:g} s and fsync latency {:g} s.\n", *rates,
      *probes, *quantiles);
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

std::string cause_and_next_step_text(const openapi::SlowdownCause& cause,
                                     const openapi::NextStep& next) {
  return status_cause_lines(cause) + status_next_step_lines(next);
}

std::string cluster_status_text(const openapi::ClusterStatus& status, WallTime now) {
  const auto tone = model::parse_tone(status.headline.tone);
  auto out =
      fmt::format("{}: {}\n", status.cluster, coloured(headline_text(status.headline, now), tone));
  out += status_counts_line(status);
  out += verdicts_text(status.verdicts);
  return out + cause_and_next_step_text(status.cause, status.next);
}

std::string member_load_text(const openapi::Members& members,
                             const openapi::CurrentMetrics& metrics) {
  std::vector<std::vector<std::string>> rows;
  // With few probes, only their median is known.
  const bool is_median =
      !metrics.totals["probe_read_p99_seconds"] && metrics.totals["probe_read_p50_seconds"];
  for (const auto& member : members.members) {
    const auto found =
        std::ranges::find(metrics.members, member.id_hex, &openapi::MemberMetrics::id_hex);
    rows.push_back(
        member_load_row(member, found == metrics.members.end() ? openapi::MemberMetrics() : *found,
                        is_median ? "probe_read_p50_seconds" : "probe_read_p99_seconds"));
  }
  if (rows.empty()) return {};
  std::ranges::sort(rows);
  rows.insert(rows.begin(), std::vector<std::string>{
                                "MEMBER", "ROLE", "STATE", "READS/S", "WRITES/S",
                                is_median ? "READ P50" : "READ P99", "FSYNC P99", "DB SIZE"});
  std::string out = "\n";
  std::istringstream table(columns(std::move(rows)));
  for (std::string line; std::getline(table, line);) out += fmt::format("  {}\n", line);
  if (const auto rejected = openapi::rejected_requests_text(metrics); !rejected.empty())
    out += fmt::format("  {}.\n", rejected);
  return out + status_windows_line(metrics.windows);
}

std::string member_table_text(const std::vector<openapi::Members>& pages) {
  std::vector<std::vector<std::string>> rows{
      {"CLUSTER", "NAME", "ID", "ROLE", "STATE", "VERSION", "DB SIZE", "ENDPOINT"}};
  for (const auto& page : pages) {
    for (const auto& member : page.members) {
      rows.push_back({page.cluster, member.name, member.id_hex, member.role, state_or_reach(member),
                      member.version, database_size_cell(member), member.endpoint});
      std::ranges::replace(rows.back(), std::string(), std::string("-"));
    }
  }
  return columns(std::move(rows));
}

}  // namespace etcdmon::cli
