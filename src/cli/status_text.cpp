#include "cli/detail/status_text.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "cli/detail/incident_text.hpp"
#include "cli/detail/output_flag.hpp"
#include "cli/detail/style.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

std::string status_counts_line(const json& status) {
  const auto state = json_text_of(status, "state");
  auto line = "  " + (state == "unhealthy" ? "UNHEALTHY" : state);
  if (const auto voters = json_text_of(status, "voters"); !voters.empty()) {
    line += fmt::format(", {} of {} voting members available, failure tolerance {}",
                        json_text_of(status, "available"), voters,
                        json_text_of(status, "failures_tolerated"));
  }
  if (const auto leader = json_text_of(status, "leader"); !leader.empty())
    line += ", leader " + leader;
  if (const auto run_by = json_text_of(status, "distribution"); !run_by.empty())
    line += ", run by " + run_by;
  return line + "\n";
}

std::string status_verdict_lines(const json& verdict) {
  const auto severity = json_text_of(verdict, "severity");
  const auto detail = json_text_of(verdict, "detail");
  return fmt::format("  {} {}: {}\n{}",
                     coloured(fmt::format("{:<8}", severity), model::parse_tone(severity)),
                     json_text_of(verdict, "check"), json_text_of(verdict, "summary"),
                     detail.empty() ? "" : fmt::format("           {}\n", detail));
}

std::string status_cause_lines(const json& cause) {
  if (!cause.is_object()) return {};
  auto out = fmt::format("\n  Cause ({}): {}\n", json_text_of(cause, "certainty"),
                         json_text_of(cause, "text"));
  for (const auto& value : cause.value("evidence", std::vector<std::string>()))
    out += fmt::format("    {}\n", printable_line(value));
  return out;
}

std::string status_next_step_lines(const json& next) {
  if (!next.is_object()) return {};
  auto out = fmt::format("\n  Next: {}\n", json_text_of(next, "text"));
  if (json_text_of(next, "command").empty()) return out;
  const auto host = json_text_of(next, "host");
  out += fmt::format("  {} (changes {}):\n", host.empty() ? "Run" : "Run on " + host,
                     json_text_of(next, "touches"));
  const auto command = next.value("command", "");
  for (std::size_t at = 0; at < command.size();) {
    const auto end = std::min(command.find('\n', at), command.size());
    out += fmt::format("    {}\n", printable_line(command.substr(at, end - at)));
    at = end + 1;
  }
  return out;
}

}  // namespace

std::string cluster_status_text(const json& status, WallTime now) {
  const auto tone = model::parse_tone(json_text_of(status.value("headline", json()), "tone"));
  auto out = fmt::format("{}: {}\n", json_text_of(status, "cluster"),
                         coloured(headline_text(status, now), tone));
  out += status_counts_line(status);
  for (const auto& verdict : status.value("verdicts", json::array()))
    out += status_verdict_lines(verdict);
  out += status_cause_lines(status.value("cause", json()));
  return out + status_next_step_lines(status.value("next", json()));
}

std::string member_table_text(const json& pages) {
  std::vector<std::vector<std::string>> rows{
      {"CLUSTER", "NAME", "ID", "ROLE", "STATE", "VERSION", "DB SIZE", "ENDPOINT"}};
  for (const auto& page : pages) {
    for (const auto& member : page.value("members", json::array())) {
      auto& row = rows.emplace_back(1, json_text_of(page, "cluster"));
      for (const auto* const name : {"name", "id_hex", "role", "reach", "version"})
        row.push_back(json_text_of(member, name));
      const auto size = member.value("db_size", json());
      row.push_back(size.is_number() ? human_bytes(size.get<std::uint64_t>()) : "");
      row.push_back(json_text_of(member, "endpoint"));
      std::ranges::replace(row, std::string(), std::string("-"));
    }
  }
  return columns(std::move(rows));
}

}  // namespace etcdmon::cli
