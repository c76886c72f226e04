#include "alert/rules/rule_settings.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "config/suggest.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::config {

namespace {

using alert::Unit;
using alert::WrittenLimit;

std::optional<double> whole_number(std::string_view text) {
  double value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = os::from_chars(text.data(), end, value);
  const bool fine = error == std::errc{} && stop == end && std::isfinite(value) && value >= 0;
  return fine ? std::optional(value) : std::nullopt;
}

}  // namespace

Result<WrittenLimit> Codec<WrittenLimit>::parse(const Node& node) {
  const auto text = detail::any_text(node);
  if (!text) return text.error();
  if (*text == "off") return WrittenLimit{.off = true};
  if (const auto number = whole_number(*text)) return WrittenLimit{.value = *number};
  const auto with_unit = [&](std::string_view suffix, Unit unit) -> std::optional<WrittenLimit> {
    if (!text->ends_with(suffix)) return std::nullopt;
    const auto number = whole_number(text->substr(0, text->size() - suffix.size()));
    if (!number) return std::nullopt;
    return WrittenLimit{.value = *number, .unit = unit};
  };
  if (const auto limit = with_unit("%", Unit::kPercent)) return *limit;
  if (const auto limit = with_unit("/s", Unit::kPerSecond)) return *limit;
  if (const auto span = parse_duration(*text)) {
    return WrittenLimit{.value = std::chrono::duration<double>(*span).count(),
                        .unit = Unit::kSeconds};
  }
  if (const auto meant = with_decimal_point(*text); !meant.empty() && parse(Node::plain(meant)))
    return detail::bad_value(fmt::format("\"{}\" is not a valid limit; use {}", *text, meant));
  return detail::bad_value(
      fmt::format("\"{}\" is not a valid limit; use off, or a number with the rule's unit: 95%, "
                  "10ms, 0.1/s, 1000",
                  *text));
}

Node Codec<WrittenLimit>::to_node(const WrittenLimit& value) {
  if (value.off) return Node::plain("off");
  switch (value.unit) {
    case Unit::kSeconds:
      return Node::plain(format_duration(std::chrono::duration_cast<std::chrono::nanoseconds>(
          std::chrono::duration<double>(value.value))));
    case Unit::kPercent:
      return Node::plain(fmt::format("{}%", value.value));
    case Unit::kPerSecond:
      return Node::plain(fmt::format("{}/s", value.value));
    case Unit::kNone:
      break;
  }
  return Node::plain(fmt::format("{}", value.value));
}

}  // namespace etcdmon::config

namespace etcdmon::alert {

namespace {

using config::field;
using config::Schema;
using config::ValidationError;
using config::ValueError;

bool is_named(const Rule& rule, std::string_view name) {
  return rule.name == name || std::ranges::count(rule.aliases, name) > 0;
}

ValueError name_fault(const std::string& name) {
  std::vector<std::string> names;
  for (const auto& rule : catalogue()) names.emplace_back(rule.name);
  for (const auto& alias : aliases()) names.emplace_back(alias.name);
  if (std::ranges::count(names, name) > 0) return std::nullopt;
  const auto near = config::closest(name, names);
  return fmt::format("unknown rule \"{}\"{}", name,
                     near.empty() ? "; `etcd-monitor rules docs` lists all rules"
                                  : fmt::format("; did you mean {}?", near));
}

ValueError limit_fault(const Rule& rule, const WrittenLimit& limit) {
  if (limit.off || limit.unit == rule.unit) return std::nullopt;
  // The unit may be omitted if it adds nothing.
  if (rule.unit == Unit::kPerSecond && limit.unit == Unit::kNone) return std::nullopt;
  constexpr double kExample = 10;
  return fmt::format("must be a limit such as {}", to_text(rule.unit, kExample));
}

void check_limits(const RuleSettings& settings, const Rule& rule,
                  std::vector<ValidationError>& complaints) {
  const auto look = [&](const char* key, const std::optional<WrittenLimit>& limit) {
    if (!limit) return;
    if (!rule.measures()) {
      complaints.push_back(
          {key, fmt::format("{} has no limits; set `severity`, `for` or `enabled`", rule.name)});
    } else if (rule.values.limit_follows) {
      complaints.push_back({key, fmt::format("the limit of {} is derived from the cluster; set "
                                             "`severity`, `for` or `enabled`",
                                             rule.name)});
    } else if (auto fault = limit_fault(rule, *limit)) {
      complaints.push_back({key, *std::move(fault)});
    }
  };
  look("info", settings.info);
  look("warning", settings.warning);
  look("critical", settings.critical);
}

UserRuleText text_of(const RuleSettings& settings) {
  return {.alert = settings.alert,
          .expr = settings.expr,
          .wait = settings.wait.value_or(std::chrono::seconds(0)),
          .keep = settings.keep.value_or(std::chrono::seconds(0)),
          .labels = settings.labels,
          .annotations = settings.annotations};
}

void check_own(const RuleSettings& settings, std::vector<ValidationError>& complaints) {
  if (!settings.name.empty())
    complaints.push_back(
        {"name", "selects a built-in rule, `alert` defines your own: remove one of them"});
  const auto refuse = [&](const char* key, bool is_set) {
    if (is_set)
      complaints.push_back(
          {key, "is only for built-in rules; write the limit in `expr`, one rule for each limit"});
  };
  refuse("info", settings.info.has_value());
  refuse("warning", settings.warning.has_value());
  refuse("critical", settings.critical.has_value());
  if (settings.wait_critical)
    complaints.push_back({"for_critical", "is only for built-in rules; use `for`"});
  if (settings.severity)
    complaints.push_back({"severity", "must be written under `labels` for your own rules"});
  std::vector<UserRuleFault> faults;
  (void)UserRule::make(text_of(settings), faults);
  for (auto& fault : faults) complaints.push_back({std::move(fault.key), std::move(fault.message)});
}

// Appended to the subjects of alerts if rules have the same name, to distinguish them.
std::string tag_of(const UserRuleText& text, std::map<std::string, int>& tags) {
  std::string tag;
  for (const auto& [name, value] : text.labels)
    tag += fmt::format("{}{}={}", tag.empty() ? "" : ", ", name, value);
  const int before = tags[text.alert + '\n' + tag]++;
  if (before != 0) tag += fmt::format("{}#{}", tag.empty() ? "" : " ", before + 1);
  return fmt::format(" [{}]", tag);
}

void add_users(std::vector<UserRuleText> texts, std::vector<ActiveRule>& rules) {
  std::map<std::string, int> names;
  std::map<std::string, int> tags;
  for (const auto& text : texts) ++names[text.alert];
  for (auto& active : rules) {
    if (names.contains(std::string(active.rule->name))) active.tuning.enabled = false;
  }
  for (auto& text : texts) {
    auto tag = names[text.alert] > 1 ? tag_of(text, tags) : std::string();
    std::vector<UserRuleFault> faults;
    auto user = UserRule::make(std::move(text), faults);
    if (!user) continue;
    const auto& rule = user->rule();
    rules.push_back({&rule, rule.tuning, std::move(user), std::move(tag)});
  }
}

// A fixed severity uses the lowest limit and its wait.
void keep_one(model::Severity severity, Tuning& tuning) {
  const auto mildest =
      std::ranges::find_if(tuning.limits, [](const auto& limit) { return limit.has_value(); });
  if (mildest == tuning.limits.end()) return;
  const auto limit = *mildest;
  const auto wait = tuning.wait[static_cast<std::size_t>(mildest - tuning.limits.begin())];
  tuning.limits = {};
  tuning.limits[static_cast<std::size_t>(severity)] = limit;
  tuning.wait[static_cast<std::size_t>(severity)] = wait;
}

void apply(const RuleSettings& settings, const Rule& rule, Tuning& tuning) {
  const auto set = [&](model::Severity severity, const std::optional<WrittenLimit>& limit) {
    if (!limit) return;
    auto& own = tuning.limits[static_cast<std::size_t>(severity)];
    own = limit->off ? std::nullopt : std::optional(limit->value);
  };
  if (settings.enabled) tuning.enabled = *settings.enabled;
  set(model::Severity::kInfo, settings.info);
  set(model::Severity::kWarning, settings.warning);
  set(model::Severity::kCritical, settings.critical);
  if (settings.severity) {
    tuning.severity = settings.severity;
    if (rule.measures())
      keep_one(*settings.severity, tuning);
    else
      tuning.wait.fill(tuning.wait.front());
  }
  if (settings.keep) tuning.keep = *settings.keep;
}

// Some rules become critical by time alone. A shorter `for` must not make them critical sooner, and
// a longer one must not remove the warning before.
void set_wait(const Rule& rule, std::chrono::seconds wait, Tuning& tuning) {
  const auto is_used = [](const auto& limit) { return limit.has_value(); };
  const auto first =
      rule.measures() ? std::ranges::find_if(tuning.limits, is_used) - tuning.limits.begin() : 0;
  const auto defaults = tuning.wait;
  for (auto s = static_cast<std::size_t>(first); s < kSeverities; ++s) {
    const auto later = defaults[s] - defaults[static_cast<std::size_t>(first)];
    tuning.wait[s] = later.count() > 0 ? std::max(defaults[s], wait + later) : wait;
  }
}

void tune(const Rule& rule, std::span<const RuleSettings* const> changes, Tuning& tuning) {
  std::optional<std::chrono::seconds> wait;
  std::optional<std::chrono::seconds> wait_critical;
  for (const auto* change : changes) {
    if (!is_named(rule, change->name)) continue;
    apply(*change, rule, tuning);
    if (change->wait) wait = change->wait;
    if (change->wait_critical) wait_critical = change->wait_critical;
  }
  if (wait) set_wait(rule, *wait, tuning);
  if (wait_critical)
    tuning.wait[static_cast<std::size_t>(model::Severity::kCritical)] = *wait_critical;
}

void check_waits(const RuleSettings& settings, const Rule& rule,
                 std::vector<ValidationError>& complaints) {
  const auto check_absence = [&](const char* key, const auto& wait) {
    if (!rule.absence || !wait || *wait >= Rule::kAbsence) return;
    complaints.push_back({key, fmt::format("must be at least {} for {}: restarts take that long",
                                           format_duration(Rule::kAbsence), rule.name)});
  };
  check_absence("for", settings.wait);
  check_absence("for_critical", settings.wait_critical);
  if (!settings.wait_critical) return;
  if (settings.severity) {
    complaints.push_back(
        {"for_critical",
         "cannot be combined with `severity`, which leaves only one duration: use `for`"});
    return;
  }
  const auto critical = static_cast<std::size_t>(model::Severity::kCritical);
  const bool has_limit =
      settings.critical ? !settings.critical->off : rule.tuning.limits[critical].has_value();
  if (rule.measures() && !has_limit)
    complaints.push_back(
        {"for_critical", fmt::format("{} has no critical limit: set `critical`", rule.name)});
}

// Empty: the limit of this severity can fire.
std::string order_fault(const Rule& rule, const Tuning& tuning, model::Severity severity) {
  const auto mild = static_cast<std::size_t>(severity);
  const auto& limit = tuning.limits[mild];
  if (!tuning.enabled || !limit) return {};
  const auto written = [&rule](double value) {
    return config::Codec<WrittenLimit>::to_node({.value = value, .unit = rule.unit}).text;
  };
  for (auto severe = mild + 1; severe < kSeverities; ++severe) {
    const auto& other = tuning.limits[severe];
    if (!other || !rule.passes(*limit, *other) || tuning.wait[severe] > tuning.wait[mild]) continue;
    return fmt::format(
        "{0} is {1} the {2} limit of {3} ({4}), so it would never apply: change `{2}` too, or set "
        "it to off",
        written(*limit), rule.beyond == Rule::Beyond::kAbove ? "above" : "below",
        model::name_of(static_cast<model::Severity>(severe)), rule.name, written(*other));
  }
  return {};
}

}  // namespace

const Schema& RuleSettings::schema() {
  using T = RuleSettings;
  using namespace std::chrono_literals;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field("name", &T::name,
             "Name of the built-in rule to change: `etcd-monitor rules docs` lists them.")
           .rule(name_fault)
           .applies_live(),
       field("alert", &T::alert, "Defines your own rule: the name of its alerts.").applies_live(),
       field("expr", &T::expr,
             "For your own rule: a PromQL expression; each series in its result is an alert.")
           .applies_live(),
       field("labels", &T::labels, "For your own rule: labels of its alerts, especially severity.")
           .applies_live(),
       field("annotations", &T::annotations,
             "For your own rule: summary, description, runbook_url; {{ $labels.member }} and {{ "
             "$value }} are replaced.")
           .applies_live(),
       field("enabled", &T::enabled, "Whether the rule is evaluated.").applies_live(),
       field("info", &T::info, "Limit for an info alert, in the rule's unit; off: never.")
           .applies_live(),
       field("warning", &T::warning, "Limit for a warning; off: never.").applies_live(),
       field("critical", &T::critical, "Limit for a critical alert; off: never.").applies_live(),
       field("for", &T::wait,
             "How long the condition must hold before the alert fires. A rule that becomes "
             "critical after a longer time keeps that time, or its offset from `for`.")
           .max(24h)
           .applies_live(),
       field("for_critical", &T::wait_critical,
             "How long the condition must hold before the alert is critical.")
           .max(24h)
           .applies_live(),
       field("keep_firing_for", &T::keep,
             "How long the alert keeps firing after the condition was last true.")
           .max(24h)
           .applies_live(),
       field("severity", &T::severity, "A fixed severity; the lowest of several limits applies.")
           .applies_live()});
  return kSchema;
}

std::vector<ValidationError> RuleSettings::check() const {
  std::vector<ValidationError> complaints;
  const bool own = !alert.empty() || !expr.empty() || !labels.empty() || !annotations.empty();
  if (own) {
    check_own(*this, complaints);
    return complaints;
  }
  if (name.empty()) {
    complaints.push_back(
        {"name", "is required: name a built-in rule, or use `alert` to define your own"});
    return complaints;
  }
  for (const auto& rule : catalogue()) {
    if (!is_named(rule, name)) continue;
    check_limits(*this, rule, complaints);
    if (severity && (info || warning || critical)) {
      complaints.push_back(
          {"severity", "cannot be combined with limits by severity: remove one of them"});
    }
    check_waits(*this, rule, complaints);
  }
  return complaints;
}

std::vector<ValidationError> check_limit_order(std::span<const RuleSettings> common,
                                               std::string_view common_key,
                                               std::span<const RuleSettings> own,
                                               std::string_view own_key) {
  std::vector<const RuleSettings*> changes;
  for (const auto& settings : {common, own}) {
    for (const auto& change : settings) changes.push_back(&change);
  }
  const auto key_of = [&](std::size_t index) {
    return index < common.size() ? fmt::format("{}[{}]", common_key, index)
                                 : fmt::format("{}[{}]", own_key, index - common.size());
  };
  std::vector<ValidationError> complaints;
  for (const auto& rule : catalogue()) {
    auto tuning = rule.tuning;
    tune(rule, changes, tuning);
    // A default that the user's limit overtakes is not a mistake, so only written limits count.
    const auto look = [&](model::Severity severity, auto written) {
      auto fault = order_fault(rule, tuning, severity);
      for (auto i = changes.size(); i > 0 && !fault.empty(); --i) {
        if (!is_named(rule, changes[i - 1]->name) || !(changes[i - 1]->*written)) continue;
        complaints.push_back(
            {fmt::format("{}.{}", key_of(i - 1), model::name_of(severity)), std::move(fault)});
        return;
      }
    };
    look(model::Severity::kInfo, &RuleSettings::info);
    look(model::Severity::kWarning, &RuleSettings::warning);
  }
  return complaints;
}

std::vector<ActiveRule> tuned_rules(const Thresholds& thresholds,
                                    std::span<const RuleSettings> common,
                                    std::span<const RuleSettings> own,
                                    std::span<const UserRuleText> files) {
  auto rules = default_rules(thresholds);
  std::vector<UserRuleText> texts;
  std::vector<const RuleSettings*> changes;
  for (const auto& settings : {common, own}) {
    for (const auto& change : settings) {
      if (change.alert.empty())
        changes.push_back(&change);
      else if (change.enabled.value_or(true))
        texts.push_back(text_of(change));
    }
  }
  for (auto& active : rules) tune(*active.rule, changes, active.tuning);
  texts.insert(texts.end(), files.begin(), files.end());
  add_users(std::move(texts), rules);
  return rules;
}

}  // namespace etcdmon::alert
