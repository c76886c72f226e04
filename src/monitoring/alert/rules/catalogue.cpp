// All built-in rules, and how they are looked up.
#include <algorithm>
#include <cmath>
#include <functional>
#include <unordered_map>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/rule.hpp"
#include "alert/rules/user/user_rule.hpp"

namespace etcdmon::alert {

namespace {

template <class Condition>
std::string join_names(Condition condition) {
  std::string names;
  for (const auto& rule : catalogue()) {
    if (!condition(rule.relations)) continue;
    if (!names.empty()) names += '|';
    names += rule.name;
  }
  return names;
}

// Only its host or its peers can prove that a silent member is down.
model::State member_state_in(const model::Verdict& verdict, const model::Assessment& assessment) {
  using enum model::State;
  const auto* const member = assessment.find_member(verdict.subject);
  const bool is_unknown = verdict.check == model::Check::kMemberUnreachable && member != nullptr &&
                          member->state == kUnknown;
  if (is_unknown) return kUnknown;
  return verdict.monitor_only ? kOutOfReach : kDown;
}

}  // namespace

std::span<const Rule> catalogue() {
  static const auto kRules = [] {
    std::vector<Rule> all;
    // From causes to consequences: alerts that fire at the same moment are passed on in this order.
    for (const auto subject :
         {&quorum_rules,         &monitor_rules,     &network_rules,       &access_rules,
          &member_rules,         &busy_member_rules, &spare_member_rules,  &leader_rules,
          &data_rules,           &version_rules,     &certificate_rules,   &disk_rules,
          &election_rules,       &request_rules,     &client_rules,        &queue_rules,
          &failed_request_rules, &database_rules,    &prefix_growth_rules, &backup_rules,
          &repair_rules,         &trend_rules,       &dead_rule_rules}) {
      for (auto& rule : subject()) {
        if (rule.check) rule.name = name_of(*rule.check);
        if (kinds::kOfCluster.has(rule.problem)) rule.scope = Scope::kCluster;
        all.push_back(std::move(rule));
      }
    }
    return all;
  }();
  return kRules;
}

const Rule* find_rule(std::string_view name) {
  static const auto kByName = [] {
    std::unordered_map<std::string_view, const Rule*> rules;
    for (const auto& rule : catalogue()) rules.emplace(rule.name, &rule);
    for (const auto& rule : rules_about_monitor()) rules.emplace(rule.name, &rule);
    return rules;
  }();
  const auto found = kByName.find(name);
  return found == kByName.end() ? nullptr : found->second;
}

std::string_view rule_for(ProblemKind kind) {
  return std::ranges::find(catalogue(), kind, &Rule::problem)->name;
}

std::string_view rule_for(HeadlineKind kind) {
  return std::ranges::find(catalogue(), kind, [](const Rule& one) { return one.meaning.kind; })
      ->name;
}

Finding to_finding(const model::Verdict& verdict) {
  return {.subject = verdict.subject,
          .member = verdict.member,
          .severity = verdict.severity,
          .summary = verdict.summary,
          .detail = verdict.detail,
          .since = verdict.since,
          .summary_after_outage = verdict.summary_after_outage};
}

void add_findings(const Rule& rule, const RuleInput& input, std::vector<Finding>& findings) {
  if (rule.check) {
    for (const auto& verdict : input.assessment.verdicts) {
      if (verdict.check != rule.check) continue;
      findings.push_back(to_finding(verdict));
      findings.back().member_state = member_state_in(verdict, input.assessment);
    }
  } else if (rule.find != nullptr) {
    rule.find(input, findings);
  } else {
    std::ranges::copy(input.reported_for(rule.name), std::back_inserter(findings));
  }
}

std::span<const Finding> RuleInput::reported_for(std::string_view rule) const {
  if (reported == nullptr) return {};
  const auto found = reported->find(rule);
  return found == reported->end() ? std::span<const Finding>() : found->second;
}

std::optional<double> Chart::threshold(double of_rule, const model::MetricValues& values) const {
  if (factor == 0) return std::nullopt;
  if (whole == model::Metric::kCount) return of_rule * factor;
  const auto all = values.get(whole);
  return all ? std::optional(of_rule * factor * *all) : std::nullopt;
}

Scope scope_of(std::string_view rule) {
  const auto* const known = find_rule(rule);
  return known == nullptr ? Scope::kSubject : known->scope;
}

std::optional<Chart> chart_of(std::string_view rule) {
  const auto* const known = find_rule(rule);
  return known == nullptr ? std::nullopt : known->chart;
}

std::string names_of_rules(bool Relations::* relation) {
  return join_names([=](const Relations& relations) { return relations.*relation; });
}

std::string names_of_rules(Muted Relations::* relation, Muted group) {
  return join_names(
      [=](const Relations& relations) { return (relations.*relation & group) != Muted{}; });
}

std::span<const Alias> aliases() {
  static const auto kAliases = [] {
    std::vector<Alias> all;
    for (const auto& rule : catalogue()) {
      for (const auto alias : rule.aliases) all.push_back({alias, rule.name});
    }
    return all;
  }();
  return kAliases;
}

std::vector<ActiveRule> default_rules(const Thresholds& thresholds) {
  std::vector<ActiveRule> out;
  for (const auto& rule : catalogue()) {
    auto& active = out.emplace_back(ActiveRule{&rule, rule.tuning});
    constexpr auto kWarning = static_cast<std::size_t>(model::Severity::kWarning);
    if (rule.values.flag != nullptr) active.tuning.limits[kWarning] = rule.values.flag(thresholds);
  }
  return out;
}

std::chrono::seconds look_back_of(const ActiveRule& rule) {
  return rule.user ? std::chrono::ceil<std::chrono::seconds>(rule.user->look_back())
                   : rule.rule->values.look_back;
}

std::string runbook_of(std::string_view rule) {
  return "docs/runbooks/" + std::string(rule) + ".md";
}

const model::CertificateFacts* find_certificate(const model::Observation& seen,
                                                std::string_view subject) {
  const model::CertificateFacts* first = nullptr;
  for (const auto& member : seen.members) {
    for (const auto& certificate : member.certificates) {
      const bool is_named =
          subject == certificate.where || subject == subject_of(member) + ' ' + certificate.where;
      // While the CA is being replaced, the members have different ones.
      if (is_named && (first == nullptr || certificate.not_after < first->not_after))
        first = &certificate;
    }
  }
  return first;
}

std::string subject_of(const model::MemberFacts& facts) {
  if (!facts.entry.name.empty()) return facts.entry.name;
  return facts.entry.id.none() ? facts.endpoint : to_hex(facts.entry.id);
}

std::string to_text(Unit unit, double value) {
  const auto number = [&] {
    const int decimals = value >= 1000 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : 6;
    auto text = fmt::format("{:.{}f}", value, decimals);
    if (decimals > 0) text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
    return text;
  };
  switch (unit) {
    case Unit::kNone:
      return number();
    case Unit::kSeconds: {
      const double step = value < 1 ? 1e-4 : 0.1;
      const std::chrono::duration<double> rounded(std::round(value / step) * step);
      return format_duration(std::chrono::round<std::chrono::microseconds>(rounded));
    }
    case Unit::kPercent:
      return number() + "%";
    case Unit::kPerSecond:
      return number() + "/s";
  }
  return {};
}

}  // namespace etcdmon::alert
