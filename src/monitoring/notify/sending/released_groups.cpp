#include "notify/sending/released_groups.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>

#include "alert/routing/pages.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/notified_alert.hpp"
#include "model/keyless_causes.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/sending/stored_times.hpp"
#include "store/alert_json.hpp"

namespace etcdmon::notify {

namespace {

using alert::Report;
using alert::SentProblem;
using alert::ShownAs;
using detail::Json;
using Names = std::vector<std::string>;
using ShownState = alert::ShownAlert::State;

// Release 0.1.0 kept one state for all channels of a group.
constexpr const char* kSharedState = "told";
constexpr const char* kSharedChannels = "told_to";

std::optional<WallTime> saved_time(const Json& json, const std::string& key) {
  const auto found = json.find(key);
  return found == json.end() || found->is_null() ? std::nullopt : std::optional(time_of(*found));
}

model::Severity saved_severity(const Json& json, const char* key) {
  return store::parse_severity(json.value(key, "info"));
}

// The alert was saved as the only one of a notification. nullopt: it cannot be read.
std::optional<Report> report_in(const Json& entry) {
  auto message = store::parse_notification(entry.at("alert").get<std::string>());
  if (!message || message->alerts.empty() || message->alerts.front().id.empty())
    return std::nullopt;
  const auto& sent = message->alerts.front();
  auto report = saved_report(
      {.id = sent.id,
       .cluster = sent.cluster,
       .rule = sent.rule,
       .subject = sent.subject,
       .severity = sent.severity,
       .state = sent.resolved ? model::AlertState::kResolved : model::AlertState::kFiring,
       .summary = sent.summary,
       .detail = sent.detail,
       .value = sent.value,
       .threshold = sent.threshold,
       .labels = sent.labels,
       .annotations = sent.annotations,
       .next = sent.next,
       .runbook = sent.runbook,
       .pending_since = sent.starts_at,
       .resolved_at = sent.ends_at},
      sent.resolved ? sent.summary : "");
  // Release 0.1.0 saved no incident, and each alert was one.
  report.incident = {.key = sent.incident.empty() ? sent.id : sent.incident,
                     .id = sent.incident_id,
                     .page = sent.page};
  report.severity_since = saved_time(entry, "critical_since").value_or(sent.starts_at);
  return report;
}

// As later releases saved it. Release 0.1.0 applied `min_severity` when it sent a message.
Json states_of_0_1_0(const Json& shared, Names channels, const alert::RoutingOptions& options) {
  Json states = Json::object();
  const bool resolved = shared.at("resolved").get<bool>();
  if (resolved && !saved_time(shared, "firing")) return states;
  const auto highest =
      std::max(saved_severity(shared, "severity"), saved_severity(shared, "worst"));
  if (resolved) channels.clear();
  for (auto& channel : shared.value("awaited_by", Names())) channels.push_back(std::move(channel));
  for (const auto& channel : channels) {
    if (options.filter_of(channel).accepts_firing(highest))
      states[channel] = {{"state", resolved ? "closed" : "firing"},
                         {"severity", shared.at("severity")},
                         {"highest", model::name_of(highest)},
                         {"at", shared.at("at")}};
  }
  return states;
}

// What one channel was sent about one alert.
SentProblem told_in(const Json& state, const Report& report, alert::GroupPtr group, Now now) {
  const auto name = state.at("state").get<std::string>();
  const bool is_implied = state.value("implied", false);
  auto stage = report.stage;
  stage.severity = saved_severity(state, "severity");
  // Up to 0.4.0, this was not saved. An upgrade repeats nothing.
  stage.slowness = state.value("slowness", stage.slowness);
  if (stage.severity != report.stage.severity && state.contains("impact"))
    stage.impact = model::parse_impact(state.at("impact").get<std::string>());
  auto answers = state.value("bases", Names());
  for (auto& answer : answers) answer = model::basis_with_key(std::move(answer));
  const auto at = time_of(state.at("at"));
  SentProblem told{.shown_as = name == "closed" ? ShownAs::kDropped
                               : name == "resolved"
                                   ? (is_implied ? ShownAs::kDropped : ShownAs::kEnded)
                                   : (is_implied ? ShownAs::kListed : ShownAs::kKnown),
                   .alerts = {{.id = report.alert->id,
                               .group = std::move(group),
                               .state = name == "resolved"                ? ShownState::kClosed
                                        : state.value("end_shown", false) ? ShownState::kEndShown
                                                                          : ShownState::kOpen,
                               .stage = stage,
                               .highest = saved_severity(state, "highest"),
                               .answers = std::move(answers)}},
                   .incident = report.incident.key,
                   .incident_id = report.incident.id,
                   .since = std::min(at, report.severity_since),
                   .at = moment_of(at, now),
                   .acknowledged_at = now.wall,
                   .is_relapse = state.value("returned", false)};
  if (const auto page = state.find("page"); page != state.end())
    told.page = {.key = page->at("key").get<std::string>(),
                 .first_key = report.incident.first_page(),
                 .destination = page->at("destination").get<std::string>(),
                 .opened_at = time_of(page->at("opened_at")),
                 .is_return = page->value("is_return", false)};
  return told;
}

WallTime start_of(const SentProblem& told, const alert::ProblemRecord& record) {
  return record.find(told.alerts.front().id)->alert->pending_since;
}

}  // namespace

Report saved_report(model::Alert alert, std::string end) {
  const bool is_over = alert.state == model::AlertState::kResolved;
  if (is_over) {
    alert.resolved_at = alert.resolved_at.value_or(alert.pending_since);
    alert.cleared_at = alert.cleared_at.value_or(*alert.resolved_at);
  }
  Report report{.alert = {},
                .phase = is_over ? alert::Phase::kOver : alert::Phase::kUnobserved,
                .stage = alert::stage_of(alert),
                .severity_since = alert.pending_since,
                .present_since = alert.pending_since,
                .end = std::move(end)};
  report.alert = std::make_shared<const model::Alert>(std::move(alert));
  return report;
}

alert::ProblemRecord record_with(Report report) {
  const auto alert = report.alert;
  return {.cluster = alert->cluster,
          .key = alert::key_of(alert->rule, alert->subject),
          .reports = {std::move(report)},
          .is_built_in = alert::find_rule(alert->rule) != nullptr};
}

void ReleasedGroups::add_group(const store::Record& record) {
  const auto json = Json::parse(record.body);
  alert::Group group{.key = record.key,
                     .route = json.at("route").get<std::string>(),
                     .labels = json.at("labels").get<promql::Labels>()};
  const auto last_sent = json.value("last_sent_to", Json::object());
  for (const auto& entry : json.at("entries")) {
    const auto report = report_in(entry);
    if (!report) continue;
    if (json.value("each_alone", false)) group.only_alert = report->alert->id;
    auto states = entry.value("sent", Json::object());
    if (const auto shared = entry.find(kSharedState);
        shared != entry.end() && !entry.contains("sent"))
      states = states_of_0_1_0(*shared, json.value(kSharedChannels, Names()), options_);
    for (const auto& [channel, state] : states.items()) {
      auto told = told_in(state, *report, std::make_shared<const alert::Group>(group), now_);
      // No message may have shown it.
      if (told.shown_as == ShownAs::kListed && !options_.filter_of(channel).takes_updates) continue;
      if (const auto last = saved_time(last_sent, channel); last && told.is_known())
        told.at = moment_of(std::max(*last, told.at.wall), now_);
      if (entry.value("acknowledged_news", false) && !state.value("acknowledgement_shown", false))
        told.acknowledged_at = {};
      told.is_escalated = json.value("escalated", false);
      if (options_.filter_of(channel).takes_each_alert())
        told.alerts.front().labels = entry.value("first_labels", *report->alert->labels);
      add_told(*report, channel, std::move(told));
    }
  }
}

// No route leads to its group, so that sends only the end, under the key that programs know.
void ReleasedGroups::add_alert(const ReleasedAlert& released) {
  const auto& id = released.alert.id;
  auto report = saved_report(released.alert, {});
  report.incident.key = id;
  auto stage = report.stage;
  auto channels = released.channels;
  if (channels.empty()) {
    stage.severity = model::Severity::kCritical;
    for (const auto& [channel, filter] : options_.channels) {
      if (filter.enabled && channel != released.alert.subject) channels.insert(channel);
    }
  }
  const auto group = std::make_shared<const alert::Group>(
      alert::Group{.key = id, .route = options_.root.name, .only_alert = id});
  for (const auto& channel : channels)
    add_told(report, channel,
             {.alerts = {{.id = id, .group = group, .stage = stage, .highest = stage.severity}},
              .incident = id,
              .since = now_.wall,
              .at = now_});
}

void ReleasedGroups::add_report(const Report& report) {
  auto record = record_with(report);
  auto& problem = problems_[alert::id_of(record)];
  if (problem.record) {
    const auto* const known = problem.record->find(report.alert->id);
    // An alert that fires again in another group is also in the one that waits for its end.
    if (known != nullptr && (known->fires() || !report.fires())) return;
    for (const auto& other : problem.record->reports) {
      if (&other != known) record.reports.push_back(other);
    }
  }
  problem.record = std::make_shared<const alert::ProblemRecord>(std::move(record));
}

void ReleasedGroups::add_told(const Report& report, const std::string& channel, SentProblem told) {
  add_report(report);
  auto& problem = problems_.at(alert::id_of(record_with(report)));
  const auto filter = options_.filter_of(channel);
  // Releases up to 0.9.0 derived the key from the alert, and did not record the destination.
  if (const auto& key = report.incident.first_page();
      filter.keeps_incidents && filter.enabled && told.page == alert::Page{})
    told.page = {.key = key, .first_key = key, .destination = filter.destination};
  const bool is_pager = told.page != alert::Page{};
  if (is_pager && told.alerts.front().is_open()) told.shown_as = ShownAs::kKnown;
  const bool is_alone =
      !is_pager && (filter.takes_each_alert() || !told.alerts.front().group->only_alert.empty());
  const auto [item, is_new] =
      problem.told.try_emplace({channel, is_alone ? report.alert->id : ""}, told);
  if (is_new) return;

  // The stronger belief counts. Of two open pages, the newer one stays, or that of the first alert.
  auto& kept = item->second;
  const auto weight = [&problem](const SentProblem& one) {
    return std::tuple(-static_cast<int>(one.shown_as), !one.page.key.empty(), one.page.opened_at,
                      -start_of(one, *problem.record).time_since_epoch());
  };
  if (weight(told) > weight(kept)) std::swap(told, kept);
  if (told.is_known() && !told.page.key.empty() && told.page.key != kept.page.key)
    surplus_pages_.push_back(
        alert::resolving(alert::to_notified(*problem.record->find(told.alerts.front().id)), channel,
                         told.page, now_.wall));
  for (auto& shown : told.alerts) {
    if (!filter.keeps_groups) shown.group = kept.alerts.front().group;
    const auto same = std::ranges::find_if(kept.alerts, [&shown](const alert::ShownAlert& one) {
      return one.id == shown.id && one.is_in(*shown.group);
    });
    if (same == kept.alerts.end()) kept.alerts.push_back(std::move(shown));
  }
}

void ReleasedGroups::move_to(NotifiedRecords& records) {
  std::set<std::pair<std::string, std::string>> settled;  // channels and keys
  for (auto& [id, problem] : problems_) {
    for (const auto& [reader, told] : problem.told) {
      if (told.is_known()) settled.emplace(reader.channel, told.page.key);
    }
    records.migration.put.push_back(record_of(problem));
    records.problems.insert_or_assign(id, std::move(problem));
  }
  for (auto& message : surplus_pages_) {
    if (settled.emplace(message.channel, message.alerts.front().page).second)
      records.migration.notifications.push_back(std::move(message));
  }
}

}  // namespace etcdmon::notify
