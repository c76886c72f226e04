#include "cli/alerts/alert_text.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "alert/runbook_reference.hpp"
#include "cli/output/json.hpp"
#include "cli/output/style.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::cli {

using nlohmann::json;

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

void add_handling(json& alerts, const json& acknowledged, const json& silences) {
  std::map<std::string, std::string> acknowledged_by;
  for (const auto& each : acknowledged.value("acknowledgements", json::array()))
    acknowledged_by[json_text_of(each, "alert_id")] = json_text_of(each, "by");
  std::map<std::string, std::vector<promql::LabelMatcher>> active;
  for (const auto& silence : silences.value("silences", json::array())) {
    auto matchers = promql::parse_matchers(silence.value("matchers", std::vector<std::string>()));
    if (json_text_of(silence, "state") == "active" && matchers)
      active.emplace(json_text_of(silence, "id"), *std::move(matchers));
  }
  for (auto& one : alerts) {
    const auto user = acknowledged_by.find(json_text_of(one, "id"));
    one["acknowledged_by"] = user == acknowledged_by.end() ? json() : json(user->second);
    const auto labels = one.value("labels", promql::Labels());
    const auto silence = std::ranges::find_if(
        active, [&](const auto& entry) { return promql::all_match(entry.second, labels); });
    one["silenced_by"] = silence == active.end() ? json() : json(silence->first);
  }
}

}  // namespace etcdmon::cli
