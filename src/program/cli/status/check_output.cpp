// `check`: its result as text and as JSON.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/rule.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "base/printable_text.hpp"
#include "cli/output/status_text.hpp"
#include "cli/output/style.hpp"
#include "cli/status/check_result.hpp"
#include "model/peer_finding.hpp"
#include "model/texts.hpp"
#include "top/row.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

// The members that run, but have answered no new connection. Only an older connection would show
// whether they still serve their clients.
std::vector<std::string> members_without_connection(const model::ClusterView& view) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    if (member.state == model::State::kFailing && !view.observation.members[i].connection.last_up)
      names.push_back(member.name);
  }
  return names;
}

std::vector<std::string> members_without_peer_certificate(const model::ClusterView& view) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    if (!view.observation.members[i].peer_certificate_error.empty())
      names.push_back(view.assessment.members[i].name);
  }
  return names;
}

struct UncheckedPart {
  std::string name;  // in JSON
  std::string text;
};

// First what was asked for or is special about this run, then what every run lacks.
std::vector<UncheckedPart> unchecked_parts(const CheckResult& result) {
  using enum app::Gap;
  constexpr auto kTexts = std::to_array<std::pair<app::Gap, std::string_view>>(
      {{kTime, "{} (found, but not confirmed yet)"},
       {kValues, "{} (no data)"},
       {kData, "data consistency"},
       {kLinks, "peer links"},
       {kTrends, "disk, error and growth trends"},
       {kHistory, "earlier events"},
       {kBackups, "backups"}});
  std::vector<UncheckedPart> parts;
  for (const auto& limit : result.limits) {
    if (!limit.is_exceeded) parts.push_back({"--" + limit.flag, "--" + limit.flag});
  }
  if (const auto names = members_without_connection(result.view); !names.empty()) {
    parts.push_back({"connections", fmt::format("whether existing connections to {} still work",
                                                model::join_names(names))});
  }
  if (const auto names = members_without_peer_certificate(result.view); !names.empty()) {
    parts.push_back(
        {"peer_certificates", fmt::format("the peer certificate of {}", model::join_names(names))});
  }
  for (const auto& [gap, text] : kTexts) {
    std::vector<std::string> rules;
    for (const auto& rule : result.unchecked) {
      if (rule.gap == gap) rules.push_back(rule.name);
    }
    if (rules.empty()) continue;
    // Without a judgement, most rules have no data.
    const auto subject = result.view.assessment.healthy ? model::join_names(rules) : "some rules";
    parts.push_back({std::string(app::name_of(gap)), fmt::format(fmt::runtime(text), subject)});
  }
  return parts;
}

std::string not_checked_lines(const CheckResult& result) {
  constexpr std::size_t kRoom = 105;
  std::vector<std::string> texts;
  for (auto& part : unchecked_parts(result)) texts.push_back(std::move(part.text));
  if (texts.empty()) return {};
  const auto list = printable_line(fmt::format("{}.", fmt::join(texts, "; ")));
  return fmt::format("\nNot checked: {}\n", fmt::join(top::wrap(list, kRoom), "\n  "));
}

json verdict_json(const model::Verdict& verdict) {
  return {{"check", model::name_of(verdict.check)},
          {"severity", model::name_of(verdict.severity)},
          {"subject", verdict.subject},
          {"summary", verdict.summary},
          {"detail", verdict.detail}};
}

json current_alert_json(const model::Alert& alert) {
  return {{"rule", alert.rule},
          {"severity", model::name_of(alert.severity)},
          {"subject", alert.subject},
          {"summary", alert.summary},
          {"detail", alert.detail},
          {"value", alert.value ? json(*alert.value) : json()},
          {"threshold", alert.threshold ? json(*alert.threshold) : json()}};
}

// The fields of the API's `next`.
json next_step_json(const std::optional<model::Lead>& next) {
  if (!next) return {};
  const auto known = [](const std::string& text) { return text.empty() ? json() : json(text); };
  const auto& advice = next->advice;
  return {{"text", advice.text},
          {"host", known(advice.host)},
          {"command", known(advice.command)},
          {"where", known(advice.lead_in())},
          {"then", known(advice.then)},
          {"then_command", known(advice.then_command)},
          {"touches", known(advice.touches)},
          {"runbook", next->runbook},
          {"rule", next->rule},
          {"subject", next->subject},
          {"severity", model::name_of(next->severity)}};
}

json headline_json(const model::Headline& headline) {
  JsonWriter out;
  out.begin_object();
  api::rest::write_headline(out, headline);
  return json::parse(out.end_object().text())["headline"];
}

std::string check_state_line(const model::ClusterView& view) {
  const auto& assessment = view.assessment;
  std::string line = !assessment.healthy   ? "  unknown"
                     : *assessment.healthy ? "  healthy"
                                           : "  UNHEALTHY";
  if (assessment.quorum.voters > 0) {
    line += fmt::format(", {} of {} voting members available, failure tolerance {}",
                        assessment.quorum.available, assessment.quorum.voters,
                        assessment.quorum.failures_tolerated);
  }
  if (assessment.leader.leader) line += ", leader " + printable_line(assessment.leader.name);
  if (!view.observation.distribution.empty()) line += ", run by " + view.observation.distribution;
  return line + "\n";
}

// Info alerts also fire on healthy clusters. Those with a verdict are printed as that verdict.
std::vector<model::AlertPtr> hidden_info_alerts(const model::ClusterView& view) {
  std::vector<model::AlertPtr> hidden;
  for (const auto& alert : *view.alerts) {
    if (alert->state == model::AlertState::kFiring && alert->severity == model::Severity::kInfo &&
        alert->evidence == model::Evidence::kFound &&
        std::ranges::count(view.assessment.verdicts, alert->summary, &model::Verdict::summary) == 0)
      hidden.push_back(alert);
  }
  return hidden;
}

// The verdicts, and the alerts that say something else.
std::string check_finding_lines(const model::ClusterView& view) {
  const auto& verdicts = view.assessment.verdicts;
  std::vector<std::pair<model::Severity, json>> findings;
  for (const auto& verdict : verdicts)
    findings.emplace_back(verdict.severity, verdict_json(verdict));
  std::string_view last_rule;
  for (const auto& alert : app::current_alerts(view)) {
    const bool is_repeated = std::exchange(last_rule, alert->rule) == alert->rule &&
                             alert::scope_of(alert->rule) == alert::Scope::kCluster;
    if (is_repeated || std::ranges::count(verdicts, alert->summary, &model::Verdict::summary) > 0)
      continue;
    findings.emplace_back(alert->severity, current_alert_json(*alert));
    findings.back().second["check"] = alert->rule;
  }
  for (const auto& alert : hidden_info_alerts(view)) {
    findings.emplace_back(alert->severity, current_alert_json(*alert));
    findings.back().second["check"] = alert->rule;
  }
  std::ranges::stable_sort(findings,
                           [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<openapi::Verdict> sorted;
  for (const auto& [severity, finding] : findings)
    sorted.push_back(openapi::read<openapi::Verdict>(finding));
  return verdicts_text(sorted);
}

// The verdict about such a server says what its peer port shows.
bool may_be_waiting(const SilentServer& server, const model::ClusterView& view) {
  const auto& findings = view.observation.peer_findings;
  const auto* const member = view.assessment.find_member(server.name);
  const auto* finding = model::peer_finding_at(findings, server.name);
  if (finding == nullptr && member != nullptr)
    finding = model::peer_finding_of(findings, member->id);
  return finding != nullptr && finding->sign != model::PeerFinding::Sign::kSilent;
}

bool is_reported_as_hung(const SilentServer& server, const model::ClusterView& view) {
  const auto* const member = view.assessment.find_member(server.name);
  return member != nullptr && member->reach == model::Reach::kHung;
}

std::string headline_sentences(const model::Headline& headline, const model::ClusterView& view) {
  return printable_line(with_times(fmt::format("{} {}", headline.text, headline.impact), headline,
                                   view.assessment.at.wall));
}

Words exceeded_limit_sentences(const CheckResult& result) {
  Words sentences;
  for (const auto& limit : result.limits) {
    if (limit.is_exceeded == true)
      sentences.push_back(fmt::format("The limit --{}={} is not met.", limit.flag, limit.value));
  }
  return sentences;
}

}  // namespace

std::string check_summary(const CheckResult& result) {
  const auto& headline = result.view.conclusion.headline;
  const auto worst = result.view.conclusion.worst_present.value_or(model::Worst{});
  Words sentences{headline_sentences(headline, result.view)};
  if (sentences.front().find(worst.summary) == std::string::npos)
    sentences.push_back(printable_line(worst.summary));
  for (auto& sentence : exceeded_limit_sentences(result)) sentences.push_back(std::move(sentence));
  for (const auto& limit : result.limits)
    if (!limit.is_exceeded) sentences.push_back(fmt::format("Not checked: --{}.", limit.flag));
  return fmt::format("{}: {}", result.view.cluster, fmt::join(sentences, " "));
}

std::string check_text(const CheckResult& result, Detail detail) {
  const auto& view = result.view;
  const auto& headline = result.view.conclusion.headline;
  auto out = fmt::format("{}: {}\n", view.cluster,
                         coloured(headline_sentences(headline, view), headline.tone));
  const auto status =
      openapi::read<openapi::ClusterStatus>(json::parse(api::rest::status_page(view)));
  out += detail == Detail::kAll ? check_state_line(view) + check_finding_lines(view)
                                : findings_text(status, view.assessment.at.wall);
  for (const auto& server : result.silent) {
    if (!may_be_waiting(server, view)) {
      out += fmt::format("  {}\n", describe(server));
    } else if (server.silent_for && is_reported_as_hung(server, view)) {
      out += fmt::format("  {} {}.\n", printable_line(server.name), describe_silence(server));
    }
  }
  for (const auto& sentence : exceeded_limit_sentences(result))
    out += fmt::format("  {}\n", sentence);
  return out + cause_and_next_step_text(status, detail) + not_checked_lines(result);
}

json check_json(const CheckResult& result) {
  const auto& view = result.view;
  const auto lead = view.conclusion.lead.value_or(model::Lead{});
  const auto& assessment = view.assessment;
  const auto& quorum = assessment.quorum;
  const auto known = [&quorum](int number) {
    return quorum.if_known(number) ? json(number) : json();
  };
  json out = {
      {"cluster", view.cluster},
      {"healthy", assessment.healthy ? json(*assessment.healthy) : json()},
      {"headline", headline_json(result.view.conclusion.headline)},
      {"voters", known(quorum.voters)},
      {"available", known(quorum.available)},
      {"failures_tolerated", known(quorum.failures_tolerated)},
      {"leader", assessment.leader.leader ? json(to_hex(*assessment.leader.leader)) : json()},
      {"cause", json::parse(api::rest::cause_json(lead.cause))},
      {"observations", json::parse(api::rest::observations_json(lead.observations))},
      {"next", next_step_json(view.conclusion.lead)}};
  for (const auto* const list : {"members", "addresses", "verdicts", "alerts", "silent",
                                 "exceeded_limits", "not_checked", "rules_not_checked"})
    out[list] = json::array();
  for (const auto& member : assessment.members) {
    // It is not known that a member has ever been there.
    if (member.id.none() && !member.state.responds()) {
      out["addresses"].push_back({{"address", member.name}, {"note", member.reason}});
      continue;
    }
    out["members"].push_back({{"id", to_hex(member.id)},
                              {"name", member.name},
                              {"state", model::name_of(member.state.kind)},
                              {"reach", model::name_of(member.reach)},
                              {"reason", member.reason},
                              {"leader", member.leader}});
  }
  for (const auto& verdict : assessment.verdicts) out["verdicts"].push_back(verdict_json(verdict));
  for (const auto& alert : app::current_alerts(view))
    out["alerts"].push_back(current_alert_json(*alert));
  out["info_alerts"] = json::array();
  for (const auto& alert : hidden_info_alerts(view))
    out["info_alerts"].push_back(current_alert_json(*alert));
  for (const auto& server : result.silent)
    out["silent"].push_back(
        {{"name", server.name},
         {"accepts_connections", server.accepts_connections},
         {"silent_seconds", server.silent_for ? json(server.silent_for->count()) : json()}});
  for (const auto& limit : result.limits) {
    if (limit.is_exceeded == true) out["exceeded_limits"].push_back("--" + limit.flag);
  }
  for (const auto& part : unchecked_parts(result)) out["not_checked"].push_back(part.name);
  for (const auto& rule : result.unchecked)
    out["rules_not_checked"].push_back({{"rule", rule.name}, {"needs", app::name_of(rule.gap)}});
  return out;
}

}  // namespace etcdmon::cli
