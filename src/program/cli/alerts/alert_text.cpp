#include "cli/alerts/alert_text.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "cli/output/style.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::cli {

using nlohmann::json;

std::string alerts_text(const std::vector<HandledAlert>& alerts, WallTime now, Detail detail) {
  std::map<std::string, int> related;
  for (const auto& each : alerts) related[each.alert.id];
  std::vector<const HandledAlert*> shown;
  for (const auto& each : alerts) {
    const auto& alert = each.alert;
    // A filter may have removed the leading alert.
    const auto leader = related.find(alert.folded_into);
    const bool has_passed = alert.problem_ended_at && alert.state != "firing";
    if (detail == Detail::kAll || (leader == related.end() && !has_passed))
      shown.push_back(&each);
    else if (leader != related.end())
      ++leader->second;
  }
  std::vector<std::vector<std::string>> rows = {
      {"ID", "SEVERITY", "STATE", "SINCE", "CLUSTER", "RULE"}};
  for (const auto* const each : shown) {
    const auto& alert = each->alert;
    const bool has_ended = alert.problem_ended_at && detail == Detail::kBrief;
    const auto& since = has_ended                 ? alert.problem_ended_at
                        : alert.state == "firing" ? alert.firing_since
                                                  : alert.pending_since;
    const auto more = related[alert.id];
    rows.push_back({alert.id, alert.severity, has_ended ? "ended" : alert.state,
                    relative_time(since, now), alert.cluster,
                    more == 0 ? alert.rule
                              : fmt::format("{} and {} related alert{}", alert.rule, more,
                                            more == 1 ? "" : "s")});
  }
  std::istringstream lines(columns(rows));
  std::string line;
  std::getline(lines, line);
  auto out = (alerts.empty()  ? "no alerts are pending or firing"
              : shown.empty() ? "no problems"
                              : line) +
             "\n";
  for (const auto* const each : shown) {
    const auto& [alert, acknowledged_by, silenced_by] = *each;
    std::getline(lines, line);
    out += line + "\n";
    out += prose("    ", alert.problem_ended_at ? alert.headline.text : alert.summary, 4);
    if (acknowledged_by) out += fmt::format("    acknowledged by {}\n", *acknowledged_by);
    if (!alert.not_notified.empty())
      out += prose("    ", alert.not_notified, 4);
    else if (silenced_by)
      out += fmt::format("    muted by silence {}\n", *silenced_by);
  }
  if (shown.size() < alerts.size()) out += "\nAdd --all to list every alert.\n";
  return out;
}

std::string story_text(const openapi::AlertStory& story, WallTime now, const TimeZone& zone) {
  const auto& alert = story.alert;
  auto out = fmt::format("{}  {} {} on {}\n", alert.id, alert.severity, alert.rule, alert.cluster);
  const auto line = [&out](std::string_view name, const std::string& text) {
    if (!text.empty()) out += fmt::format("{:<10}{}\n", name, text);
  };
  line("state", alert.state);
  line("subject", alert.subject);
  line("summary", alert.summary);
  line("detail", alert.detail);
  line("runbook", alert::runbook_reference(alert.runbook));
  if (story.not_notified.empty()) line("muted by", story.muted_by);
  if (const auto& acknowledged = story.acknowledgement)
    line("acked", fmt::format("by {}, {}", acknowledged.by, relative_time(acknowledged.at, now)));
  line("not sent", story.not_notified);
  std::multimap<openapi::Time, std::vector<std::string>> events;
  for (const auto& step : story.transitions)
    events.insert(
        {step.at, {timeline_time(step.at, zone), step.what, step.severity, step.summary}});
  for (const auto& delivery : story.deliveries) {
    const auto took = fmt::format("in {} ms", exact_number(delivery.took_ms, "?"));
    events.insert({delivery.at,
                   {timeline_time(delivery.at, zone), "-> " + delivery.channel, delivery.result,
                    delivery.why.empty() ? took : delivery.why}});
  }
  std::vector<std::vector<std::string>> rows;
  for (auto& [at, row] : events) rows.push_back(std::move(row));
  return out + "\n" + columns(rows);
}

void add_handling(std::vector<HandledAlert>& alerts, const openapi::Acknowledgements& acknowledged,
                  const openapi::Silences& silences) {
  std::map<std::string, std::string> acknowledged_by;
  for (const auto& each : acknowledged.acknowledgements) acknowledged_by[each.alert_id] = each.by;
  std::map<std::string, std::vector<promql::LabelMatcher>> active;
  for (const auto& silence : silences.silences) {
    auto matchers = promql::parse_matchers(silence.matchers);
    if (silence.state == "active" && matchers && !matchers->empty())
      active.emplace(silence.id, *std::move(matchers));
  }
  for (auto& one : alerts) {
    const auto user = acknowledged_by.find(one.alert.id);
    if (user != acknowledged_by.end()) one.acknowledged_by = user->second;
    const auto silence = std::ranges::find_if(active, [&](const auto& entry) {
      return promql::all_match(entry.second, one.alert.labels.entries);
    });
    if (silence != active.end()) one.silenced_by = silence->first;
  }
}

json alerts_document(const std::vector<HandledAlert>& alerts) {
  auto list = json::array();
  for (const auto& [alert, acknowledged_by, silenced_by] : alerts) {
    list.push_back(alert.document());
    list.back()["acknowledged_by"] = acknowledged_by ? json(*acknowledged_by) : json();
    list.back()["silenced_by"] = silenced_by ? json(*silenced_by) : json();
  }
  return {{"alerts", std::move(list)}};
}

}  // namespace etcdmon::cli
