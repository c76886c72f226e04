// `check`: the limits on the command line, and the exit code.
#include <algorithm>
#include <array>
#include <string_view>

#include "cli/status/check_result.hpp"

namespace etcdmon::cli {

namespace {

struct LimitFacts {
  const alert::Thresholds& limits;
  std::span<const alert::RuleStatus> rules;
  const CheckResult& result;
};

// By the alerts of a rule whose warning limit is a flag.
std::optional<bool> exceeds_limit_of(std::string_view name, const LimitFacts& facts) {
  const auto status =
      std::ranges::find(facts.rules, name, [](const auto& each) { return each.rule->rule->name; });
  if (status == facts.rules.end() || status->rule->user) return std::nullopt;
  const auto* const rule = status->rule->rule;
  const auto& tuning = status->rule->tuning;
  // The configuration may have replaced the limit.
  const auto used = tuning.limits[static_cast<std::size_t>(model::Severity::kWarning)];
  if (!tuning.enabled || used != rule->values.flag(facts.limits)) return std::nullopt;
  if (status->firing > 0) return true;
  if (std::ranges::count(facts.result.unchecked, name, &app::UncheckedRule::name) > 0)
    return std::nullopt;
  return false;
}

std::optional<bool> exceeds_latency(const LimitFacts& facts) {
  if (!facts.result.view.assessment.without_latency.empty()) return std::nullopt;
  return exceeds_limit_of("HighLatency", facts);
}

// Its rule warns before the limit is reached, and also about a smaller quota.
std::optional<bool> exceeds_database_size(const LimitFacts& facts) {
  const auto size = facts.result.view.metrics.db_size;
  if (!size) return std::nullopt;
  return *size > facts.limits.max_db_size.value;
}

std::optional<bool> lacks_available_voters(const LimitFacts& facts) {
  const auto& quorum = facts.result.view.assessment.quorum;
  const int required = std::min(quorum.voters, facts.limits.min_available_nodes);
  if (quorum.voters == 0) return std::nullopt;
  if (quorum.available >= required) return false;
  if (quorum.available + quorum.unknown >= required) return std::nullopt;
  return true;
}

struct LimitFlag {
  std::string_view name;
  std::optional<bool> (*is_exceeded)(const LimitFacts& facts);
};

constexpr auto kLimitFlags = std::to_array<LimitFlag>({
    {"max-latency-ms", &exceeds_latency},
    {"max-db-size-mb", &exceeds_database_size},
    {"min-available-nodes", &lacks_available_voters},
    {"max-leader-changes",
     [](const LimitFacts& facts) { return exceeds_limit_of("LeaderChanges", facts); }},
});

// The run has ended before it could confirm or dismiss an alert of this severity.
bool has_unconfirmed_alert(const CheckResult& result, model::Severity severity) {
  return std::ranges::any_of(*result.view.alerts, [&](const model::AlertPtr& alert) {
    return alert->severity >= severity &&
           std::ranges::count(result.unchecked, app::UncheckedRule{alert->rule, app::Gap::kTime}) >
               0;
  });
}

}  // namespace

std::vector<GivenLimit> given_limits(const config::ParsedFlags& given) {
  std::vector<GivenLimit> limits;
  for (const auto& flag : kLimitFlags) {
    if (const auto* const value = given.last(flag.name))
      limits.push_back({.flag = std::string(flag.name), .value = *value});
  }
  return limits;
}

void take_view(const model::ClusterView& view, std::span<const alert::RuleStatus> rules,
               const alert::Thresholds& limits, CheckResult& result) {
  result.view = view;
  result.unchecked = app::unchecked_rules(rules, view);
  for (auto& limit : result.limits) {
    const auto flag = std::ranges::find(kLimitFlags, limit.flag, &LimitFlag::name);
    limit.is_exceeded = flag->is_exceeded({limits, rules, result});
  }
}

Words missing_latencies(std::span<const alert::ActiveRule> rules, const CheckResult& result) {
  if (exit_code_of(result, std::nullopt) == Exit::kFailed) return {};
  return app::members_without_latency(rules, result.view);
}

Exit exit_code_of(const CheckResult& result, std::optional<model::Severity> fail_on) {
  const auto healthy = result.view.assessment.healthy;
  if (!healthy) return Exit::kUnknown;
  const auto alerts = app::current_alerts(result.view);
  const bool has_alert = fail_on && !alerts.empty() && alerts.front()->severity >= *fail_on;
  const bool exceeds_limit = std::ranges::any_of(
      result.limits, [](const GivenLimit& limit) { return limit.is_exceeded == true; });
  if (!*healthy || has_alert || exceeds_limit) return Exit::kFailed;
  const bool has_unchecked_limit = std::ranges::any_of(
      result.limits, [](const GivenLimit& limit) { return !limit.is_exceeded.has_value(); });
  const bool is_undecided = fail_on && has_unconfirmed_alert(result, *fail_on);
  return has_unchecked_limit || is_undecided ? Exit::kUnknown : Exit::kOk;
}

}  // namespace etcdmon::cli
