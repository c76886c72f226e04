// The list of alerts and the story of one alert, as text.
#include <algorithm>

#include <fmt/format.h>

#include "alert/runbook_reference.hpp"
#include "cli/alerts/alerts_subcommands.hpp"

namespace etcdmon::cli {

std::string alerts_text(const nlohmann::json& alerts, WallTime now) {
  if (alerts.empty()) return "no alerts are pending or firing\n";
  std::vector<std::vector<std::string>> rows = {
      {"ID", "SEVERITY", "STATE", "SINCE", "CLUSTER", "RULE"}};
  for (const auto& alert : alerts) {
    const bool fires = json_text_of(alert, "state") == "firing";
    rows.push_back(
        {json_text_of(alert, "id"), json_text_of(alert, "severity"), json_text_of(alert, "state"),
         relative_time(json_text_of(alert, fires ? "firing_since" : "pending_since"), now),
         json_text_of(alert, "cluster"), json_text_of(alert, "rule")});
  }
  const auto lines = columns(rows);
  std::string out;
  std::size_t begin = 0;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const auto end = lines.find('\n', begin) + 1;
    out += lines.substr(begin, end - begin);
    begin = end;
    if (row == 0) continue;
    const auto& alert = alerts[row - 1];
    out += fmt::format("    {}\n", json_text_of(alert, "summary"));
    if (const auto by = json_text_of(alert, "acknowledged_by"); !by.empty())
      out += fmt::format("    acknowledged by {}\n", by);
    if (const auto by = json_text_of(alert, "silenced_by"); !by.empty())
      out += fmt::format("    muted by silence {}\n", by);
  }
  return out;
}

std::string story_text(const nlohmann::json& story, WallTime now, const TimeZone& zone) {
  const auto& alert = story["alert"];
  auto out =
      fmt::format("{}  {} {} on {}\n", json_text_of(alert, "id"), json_text_of(alert, "severity"),
                  json_text_of(alert, "rule"), json_text_of(alert, "cluster"));
  const auto line = [&out](std::string_view name, const std::string& text) {
    if (!text.empty()) out += fmt::format("{:<10}{}\n", name, text);
  };
  line("state", json_text_of(alert, "state"));
  line("subject", json_text_of(alert, "subject"));
  line("summary", json_text_of(alert, "summary"));
  line("detail", json_text_of(alert, "detail"));
  line("runbook", alert::runbook_reference(json_text_of(alert, "runbook")));
  line("muted by", json_text_of(story, "muted_by"));
  const auto& acknowledged = story["acknowledgement"];
  if (acknowledged.is_object())
    line("acked", fmt::format("by {}, {}", json_text_of(acknowledged, "by"),
                              relative_time(json_text_of(acknowledged, "at"), now)));
  std::vector<std::vector<std::string>> rows;
  for (const auto& step : story["transitions"])
    rows.push_back({json_text_of(step, "at"), json_text_of(step, "what"),
                    json_text_of(step, "severity"), json_text_of(step, "summary")});
  for (const auto& delivery : story["deliveries"]) {
    const auto why = json_text_of(delivery, "why");
    rows.push_back(
        {json_text_of(delivery, "at"), "-> " + json_text_of(delivery, "channel"),
         json_text_of(delivery, "result"),
         why.empty() ? fmt::format("in {} ms", json_text_of(delivery, "took_ms")) : why});
  }
  // Times in RFC 3339 are in order as texts, but for the Z behind them.
  std::ranges::stable_sort(
      rows, {}, [](const auto& row) { return row.front().substr(0, row.front().find('Z')); });
  for (auto& row : rows) row.front() = timeline_time(row.front(), zone);
  return out + "\n" + columns(rows);
}

}  // namespace etcdmon::cli
