#include "insight/report/document.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/problem.hpp"
#include "base/units.hpp"
#include "insight/report/formats.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

constexpr double kAlmostFull = 75;
constexpr double kFull = 90;

std::string day_text(WallTime at) {
  return to_rfc3339(at).substr(0, 10);
}

std::string minute_text(WallTime at) {
  const auto text = to_rfc3339(at);
  return fmt::format("{} {}", text.substr(0, 10), text.substr(11, 5));
}

// Three decimals, and "100 %" only if nothing is missing.
std::string share_text(double percent) {
  constexpr double kDigits = 1'000;
  const double shown = std::floor(percent * kDigits + 1e-6) / kDigits;
  return fmt::format("{:g} %", shown);
}

std::string time_text(const std::optional<Duration>& time) {
  if (!time) return "–";
  return *time < std::chrono::seconds(1) ? "under 1 s" : exact_duration(*time);
}

std::string amount_text(double amount, std::string_view unit) {
  return unit == "bytes" ? human_bytes(static_cast<std::uint64_t>(amount)) : human_number(amount);
}

Cell number(std::string text, Mark mark = Mark::kNone) {
  return {.text = std::move(text), .detail = {}, .mark = mark, .is_number = true};
}
Cell text(std::string text, std::string detail = {}, Mark mark = Mark::kNone) {
  return {.text = std::move(text), .detail = std::move(detail), .mark = mark};
}

// "97 % (for 30 days)". The period differs from that of the report.
Cell budget_cell(const ObjectiveResult& objective) {
  const auto& left = objective.budget_left_percent;
  if (!left) return number("unknown");
  // Never "100 %" if something was used.
  auto cell =
      *left < 0 ? number("none", Mark::kBad) : number(fmt::format("{:.0f} %", std::floor(*left)));
  cell.detail = fmt::format("for {}", human_duration(objective.budget_period));
  return cell;
}

Mark mark_of(const std::optional<bool>& met) {
  if (!met) return Mark::kNone;
  return *met ? Mark::kGood : Mark::kBad;
}

Cell measured_cell(const ObjectiveResult& objective) {
  const auto judged = objective.judged_percent();
  auto cell = number(judged ? share_text(*judged) : "unknown", mark_of(objective.is_met));
  if (objective.writes_percent && objective.actual_percent)
    cell.detail = fmt::format("for writes; {} with quorum", share_text(*objective.actual_percent));
  return cell;
}

Section objectives_section(const Report& report) {
  Section section{
      .heading = "Objectives",
      .columns = {"Cluster", "Objective", "Measured", "Error budget left", "Evidence"},
      .if_empty = "Nothing has been measured yet.",
      .source =
          "the monitor's linearizable reads, evaluated every second. Available: the cluster has "
          "quorum and a leader, and no alarm makes it refuse writes. Not measured: the monitor was "
          "not running or could not tell. The "
          "error budget covers the objective's own period, up to now"};
  for (const auto& cluster : report.clusters) {
    for (const auto& objective : cluster.objectives) {
      section.rows.push_back({text(cluster.name), text(objective.name, objective.required),
                              measured_cell(objective), budget_cell(objective),
                              text(objective.evidence)});
    }
  }
  return section;
}

Section incidents_section(const Report& report) {
  Section section{.heading = "Incidents",
                  .text = report.more_incidents == 0
                              ? std::string()
                              : fmt::format("{} older ones are not listed.", report.more_incidents),
                  .columns = {"Started (UTC)", "What happened", "Severity", "Detected after",
                              "Acknowledged after", "Resolved after"},
                  .if_empty = "No incidents in this period.",
                  .source =
                      "the record of each incident. All times are measured from the first "
                      "sign of the problem"};
  for (const auto& incident : report.incidents) {
    const bool is_critical = incident.severity == model::Severity::kCritical;
    section.rows.push_back(
        {text(minute_text(incident.started)),
         text(incident.headline.empty() ? incident.title : incident.headline,
              fmt::format("{} · {}", incident.cluster,
                          incident.cause.empty() ? "No cause was diagnosed." : incident.cause)),
         incident.is_restore ? text("restore")
                             : text(std::string(name_of(incident.severity)), {},
                                    is_critical ? Mark::kBad : Mark::kWarning),
         number(time_text(incident.detected)), number(time_text(incident.acknowledged)),
         incident.resolved ? number(time_text(incident.resolved)) : number("open", Mark::kBad)});
  }
  return section;
}

Section rules_section(const Report& report) {
  Section section{.heading = "Noisiest rules",
                  .columns = {"Rule", "Cluster", "Alerts", "Median duration", "Proposed setting"},
                  .if_empty = "No rule had five or more alerts.",
                  .source =
                      "alert history, excluding info alerts. To apply a proposed setting, add it "
                      "under the rule's name in alerts.rules"};
  for (const auto& rule : report.noisy_rules) {
    section.rows.push_back({text(rule.rule), text(rule.cluster),
                            number(fmt::to_string(rule.alerts)),
                            number(human_duration(rule.median)),
                            text(rule.proposal.empty() ? "none" : rule.proposal, rule.reason)});
  }
  return section;
}

Section capacity_section(const Report& report) {
  Section section{.heading = "Capacity",
                  .columns = {"Cluster", "Resource", "In use", "Limit", "Usage", "Forecast"},
                  .if_empty = "No limits are known.",
                  .source =
                      "the current metrics of the member with the highest usage. Forecasts are "
                      "right in 8 out of 10 cases if nothing is cleaned up"};
  for (const auto& each : report.capacity) {
    const auto percent = each.percent();
    const auto mark = percent >= kFull         ? Mark::kBad
                      : percent >= kAlmostFull ? Mark::kWarning
                                               : Mark::kNone;
    section.rows.push_back(
        {text(each.cluster), text(fmt::format("{} of {}", each.what, each.member)),
         number(amount_text(each.used, each.unit)), number(amount_text(each.limit, each.unit)),
         number(human_percent(percent), mark),
         text(each.forecast.empty() ? "not known yet" : each.forecast)});
  }
  return section;
}

Section work_section(const Report& report) {
  Section section{
      .heading = "Action items",
      .columns = {"Cluster", "Item", "To do", "Due"},
      .if_empty = "Versions, certificates and backups are in order.",
      .source = "etcd's changelog, the members' current certificates and the known backups"};
  for (const auto& item : report.work) {
    const bool is_late = item.due && *item.due <= report.made_at;
    section.rows.push_back(
        {text(item.cluster), text(item.subject), text(item.text),
         text(item.due ? day_text(*item.due) : "–", {}, is_late ? Mark::kBad : Mark::kNone)});
  }
  return section;
}

Cell backup_counts_cell(const std::optional<BackupCounts>& counts) {
  if (!counts) return text("–", "the monitor has no backups of its own");
  if (counts->stored == 0) return text("none", {}, Mark::kBad);
  const auto untested = counts->stored - counts->restored - counts->failed;
  auto detail = fmt::format("{} restored in a test", counts->restored);
  if (counts->failed > 0) detail += fmt::format(", {} failed", counts->failed);
  if (untested > 0) detail += fmt::format(", {} not verified", untested);
  const auto mark = counts->failed > 0      ? Mark::kBad
                    : counts->restored == 0 ? Mark::kWarning
                                            : Mark::kGood;
  return text(fmt::to_string(counts->stored), std::move(detail), mark);
}

Section backups_section(const Report& report) {
  Section section{
      .heading = "Backups",
      .columns = {"Cluster", "Stored from this period", "Newest usable (UTC)", "Verification",
                  "A restore would lose"},
      .if_empty = "No clusters are monitored.",
      .source = "the currently known backups. Backups deleted by retention are not counted"};
  for (const auto& each : report.backups) {
    const auto& newest = each.newest;
    auto& row = section.rows.emplace_back();
    row = {text(each.cluster), backup_counts_cell(each.counts)};
    if (!newest.last || !each.loss) {
      row.insert(row.end(), {text("none known", newest.trouble, Mark::kBad), text("–"),
                             text("unknown", "all data, if there is no backup", Mark::kBad)});
      continue;
    }
    row.insert(row.end(),
               {text(minute_text(*newest.last), newest.trouble,
                     newest.trouble.empty() ? Mark::kNone : Mark::kWarning),
                text(newest.verification.empty() ? "not verified: made by another program"
                                                 : newest.verification),
                text(fmt::format("changes from the last {}", human_duration(*each.loss)))});
  }
  return section;
}

// nullopt: none was resolved.
std::optional<Duration> median_resolved(const Report& report) {
  std::vector<Duration> times;
  for (const auto& incident : report.incidents)
    if (incident.resolved) times.push_back(*incident.resolved);
  return times.empty() ? std::nullopt : std::optional(median_of(std::move(times)));
}

std::string objectives_summary(const Report& report) {
  std::vector<std::string> missed;
  std::size_t met = 0;
  std::size_t unknown = 0;
  for (const auto& cluster : report.clusters) {
    for (const auto& objective : cluster.objectives) {
      if (!objective.is_met) {
        ++unknown;
      } else if (*objective.is_met) {
        ++met;
      } else {
        missed.push_back(fmt::format("{} of {}", objective.name, cluster.name));
      }
    }
  }
  if (missed.size() == 1) return fmt::format("One objective was missed: {}.", missed.front());
  if (!missed.empty())
    return fmt::format("{} objectives were missed: {}.", missed.size(), model::join_names(missed));
  if (met == 0) return "There is not enough data to evaluate the objectives.";
  return unknown == 0 ? "All objectives were met." : "All objectives with enough data were met.";
}

// Of the cluster with the longest ones. Empty: there were none.
std::string outages_summary(const Report& report) {
  const auto had_outage = [](const ClusterReport& cluster) {
    return cluster.without_writes >= std::chrono::seconds(1);
  };
  const auto others = std::ranges::count_if(report.clusters, had_outage) - 1;
  if (others < 0) return {};
  const auto& worst =
      *std::ranges::max_element(report.clusters, {}, &ClusterReport::without_writes);
  auto summary =
      fmt::format("Applications could not write to {} for {}{}. ", worst.name,
                  worst.has_blind_spot ? "at least " : "", exact_duration(worst.without_writes));
  if (others > 0)
    summary += fmt::format("{} other cluster{} had outages too. ", others, others == 1 ? "" : "s");
  return summary;
}

// Empty: no cluster has lost its data.
std::string losses_summary(const Report& report) {
  std::string summary;
  for (const auto& cluster : report.clusters) {
    if (cluster.without_data == Duration(0)) continue;
    summary +=
        fmt::format("The cluster {} lost all its data, and {} without it for {}. ", cluster.name,
                    cluster.lacks_data ? "has been" : "was", exact_duration(cluster.without_data));
  }
  return summary;
}

std::string summary_of(const Report& report) {
  const auto count = report.incidents.size() + report.more_incidents;
  auto summary = losses_summary(report) + outages_summary(report) + objectives_summary(report);
  summary += count == 0   ? " There were no incidents."
             : count == 1 ? " There was one incident."
                          : fmt::format(" There were {} incidents.", count);
  if (const auto open = std::ranges::count_if(
          report.incidents, [](const IncidentReport& incident) { return !incident.resolved; });
      open > 0)
    summary += fmt::format(" {} {} still open.", open, open == 1 ? "is" : "are");
  if (const auto work = report.work.size(); work > 0)
    summary += fmt::format(" {} item{} attention.", work, work == 1 ? " needs" : "s need");
  return summary;
}

std::vector<Figure> figures_of(const Report& report) {
  std::vector<Figure> figures;
  const ObjectiveResult* worst = nullptr;
  std::string where;
  for (const auto& cluster : report.clusters) {
    for (const auto& objective : cluster.objectives) {
      if (!objective.writes_percent) continue;
      if (worst != nullptr && *worst->writes_percent <= *objective.writes_percent) continue;
      worst = &objective;
      where = cluster.name;
    }
  }
  if (worst != nullptr) {
    figures.push_back({share_text(*worst->writes_percent),
                       report.clusters.size() > 1 ? fmt::format("lowest availability ({})", where)
                                                  : std::string("availability"),
                       mark_of(worst->is_met)});
  }
  const auto incidents = report.incidents.size() + report.more_incidents;
  figures.push_back(
      {fmt::to_string(incidents), incidents == 1 ? "incident" : "incidents", Mark::kNone});
  if (const auto median = median_resolved(report))
    figures.push_back({time_text(median), "median time to resolve an incident", Mark::kNone});
  figures.push_back({fmt::to_string(report.work.size()),
                     report.work.size() == 1 ? "action item" : "action items",
                     report.work.empty() ? Mark::kGood : Mark::kWarning});
  return figures;
}

}  // namespace

std::string report_title(const Report& report) {
  std::vector<std::string> names;
  for (const auto& cluster : report.clusters) names.push_back(cluster.name);
  constexpr std::size_t kMostNames = 5;
  const auto clusters = names.size() > kMostNames ? fmt::format("{} clusters", names.size())
                                                  : model::join_names(names);
  return fmt::format("etcd report for {}", clusters);
}

Document to_document(const Report& report) {
  return {.title = report_title(report),
          .period = fmt::format("{} to {} (UTC)", minute_text(report.from), minute_text(report.to)),
          .summary = summary_of(report),
          .figures = figures_of(report),
          .sections = {objectives_section(report), incidents_section(report), work_section(report),
                       backups_section(report), capacity_section(report), rules_section(report)},
          .footer = fmt::format("Generated by {} at {} UTC.", report.monitor,
                                minute_text(report.made_at))};
}

}  // namespace etcdmon::insight
