#include "alert/routing/known_alerts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/engine/alerts_source.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/rules/rule.hpp"
#include "base/ascii_case.hpp"
#include "config/suggest.hpp"

namespace etcdmon::alert {

namespace {

using Matchers = std::vector<promql::LabelMatcher>;
using Names = std::vector<std::string>;

bool contains(const Names& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

std::string suggestion(const std::string& value, const Names& values) {
  const auto alias = std::ranges::find(aliases(), value, &Alias::name);
  const auto near =
      alias == aliases().end() ? config::closest(value, values) : std::string(alias->rule);
  if (!near.empty()) return fmt::format("; did you mean {}?", near);
  constexpr std::size_t kFew = 5;
  if (values.size() > kFew) return {};
  return fmt::format("; valid values are {}", fmt::join(values, ", "));
}

class UnmetConditions {
 public:
  /// `nothing`: what such a matcher selects.
  explicit UnmetConditions(const KnownAlerts& known, std::string_view nothing = "no alert")
      : known_(known), nothing_(nothing) {}

  /// `above`: the matchers of the routes above.
  void check_matchers(const Route& route, const Matchers& above) {
    auto all = above;
    if (check_matchers(route.matchers, "route " + route.name)) {
      all.insert(all.end(), route.matchers.begin(), route.matchers.end());
      check_combination(all, above.size(), "route " + route.name);
    }
    for (const auto& child : route.routes) {
      check_matchers(child, all);
      if (child.group_by != route.group_by)
        check_names(child.group_by, fmt::format("route {}: group_by", child.name));
      const bool takes_all = child.matchers.empty() && !child.continue_matching;
      if (takes_all && &child != &route.routes.back()) {
        found_.push_back(fmt::format(
            "route {} matches every alert, so the routes after it never receive any: give it "
            "a condition, move it to the end, or set `continue`",
            child.name));
        break;
      }
    }
  }

  /// True if each matcher can be met.
  bool check_matchers(const Matchers& matchers, const std::string& where) {
    const auto before = found_.size();
    for (const auto& matcher : matchers) {
      if (matcher.matches({})) continue;
      if (const auto hint = unknown_label(matcher.name())) {
        found_.push_back(fmt::format("{}: {} matches no alert, because no alert has the label {}{}",
                                     where, matcher.text(), matcher.name(), *hint));
        continue;
      }
      if (matcher.name() == "cluster" && matcher.value() == kThisMonitor) continue;
      const auto* const values = values_of(matcher);
      if (values == nullptr || values->empty() || is_met(matcher, *values)) continue;
      found_.push_back(fmt::format("{}: {} matches {}{}", where, matcher.text(), nothing_,
                                   suggestion(matcher.value(), *values)));
    }
    return found_.size() == before;
  }

  /// Matchers from `own` on, together with those before: they may exclude each other.
  void check_combination(const Matchers& all, std::size_t own, const std::string& where) {
    Names labels;
    for (std::size_t i = own; i < all.size(); ++i) {
      if (!contains(labels, all[i].name())) labels.push_back(all[i].name());
    }
    for (const auto& label : labels) {
      if (!exclude_each_other(all, label)) continue;
      Names texts;
      for (const auto& matcher : all) {
        if (matcher.name() == label) texts.push_back(matcher.text());
      }
      const auto values = exact_values(all, label);
      found_.push_back(fmt::format(
          "{}: no alert matches {}{}", where, fmt::join(texts, " and "),
          values.size() < 2
              ? std::string()
              : fmt::format("; to match any of them, use {}=~\"{}\"",
                            label == "alertname" ? "rule" : label, fmt::join(values, "|"))));
    }
  }

  void check_names(const Names& names, const std::string& where) {
    for (const auto& name : names) {
      if (name == "...") continue;
      if (const auto hint = unknown_label(name))
        found_.push_back(fmt::format("{}: no alert has the label {}{}", where, name, *hint));
    }
  }

  Names take() { return std::move(found_); }

 private:
  static bool is_met(const promql::LabelMatcher& matcher, const Names& values) {
    return std::ranges::any_of(values, [&matcher](const std::string& value) {
      return matcher.matches({{matcher.name(), value}});
    });
  }

  // What to write instead of a label that no alert has; nullopt: some may have it.
  std::optional<std::string> unknown_label(const std::string& name) const {
    if (contains(known_.labels, name) || contains(known_.words, name)) return std::nullopt;
    const auto near = config::closest(name, known_.labels);
    if (!near.empty()) return fmt::format("; did you mean {}?", near);
    if (!known_.words.empty()) return std::nullopt;
    return fmt::format("; the labels are {}", fmt::join(known_.labels, ", "));
  }

  // nullptr: the values are not known.
  const Names* values_of(const promql::LabelMatcher& matcher) const {
    if (matcher.name() == "severity") return &known_.severities;
    if (matcher.name() == "alertname") return &known_.rules;
    // A pattern may be meant for clusters of other monitors with the same configuration.
    const bool exact = matcher.op() == promql::LabelMatcher::Op::kEqual;
    return matcher.name() == "cluster" && exact ? &known_.clusters : nullptr;
  }

  static Names exact_values(const Matchers& all, const std::string& label) {
    Names values;
    for (const auto& matcher : all) {
      if (matcher.name() == label && matcher.op() == promql::LabelMatcher::Op::kEqual)
        values.push_back(matcher.value());
    }
    return values;
  }

  bool exclude_each_other(const Matchers& all, const std::string& label) const {
    auto values = exact_values(all, label);
    if (values.empty() && label == "severity") values = known_.severities;
    if (values.empty() && label == "alertname") values = known_.rules;
    return !values.empty() && std::ranges::none_of(values, [&](const std::string& value) {
      return std::ranges::all_of(all, [&](const promql::LabelMatcher& matcher) {
        return matcher.name() != label || matcher.matches({{label, value}});
      });
    });
  }

  const KnownAlerts& known_;
  std::string_view nothing_;
  Names found_;
};

// A severity of a user rule that is none of these counts as a warning. Teams have their own, such
// as "ticket", so only similar ones are errors.
std::string misspelt_severity(std::string_view written) {
  const auto severity = to_lower(written);
  static const Names kSeverities{"info", "warning", "critical"};
  if (severity.find("{{") != std::string::npos) return {};
  const auto abbreviated = std::ranges::find_if(kSeverities, [&severity](const auto& known) {
    return severity.size() >= 3 && known.starts_with(severity);
  });
  const auto near =
      abbreviated == kSeverities.end() ? config::closest(severity, kSeverities) : *abbreviated;
  return config::edit_distance(near, severity) == 0 ? std::string() : near;
}

}  // namespace

std::vector<std::string> unmet_matchers(const RoutingOptions& options, const KnownAlerts& known) {
  UnmetConditions unmet(known);
  unmet.check_names(options.root.group_by, "group_by");
  unmet.check_matchers(options.root, {});
  for (const auto& rule : options.inhibit) {
    for (const auto& [matchers, where] :
         {std::pair(&rule.source, "source of an inhibition rule"),
          std::pair(&rule.target, "target of an inhibition rule")}) {
      if (unmet.check_matchers(*matchers, where)) unmet.check_combination(*matchers, 0, where);
    }
    unmet.check_names(rule.equal, "equal of an inhibition rule");
  }
  return unmet.take();
}

std::vector<std::string> unmet_conditions(const UserRule& rule, const KnownAlerts& known) {
  const auto& text = rule.text();
  UnmetConditions unmet(known, "nothing");
  for (const auto* selector : rule.selectors()) {
    Matchers matchers;
    for (const auto& matcher : selector->matchers) {
      const bool is_checked = matcher.name() == "cluster" ||
                              (is_of_alerts(selector->metric) &&
                               (matcher.name() == "alertname" || matcher.name() == "severity"));
      if (is_checked) matchers.push_back(matcher);
    }
    (void)unmet.check_matchers(matchers, fmt::format("rule {}: expr", text.alert));
  }
  auto found = unmet.take();
  const auto severity = text.labels.find("severity");
  if (severity == text.labels.end()) return found;
  if (const auto meant = misspelt_severity(severity->second); !meant.empty())
    found.push_back(fmt::format("rule {}: \"{}\" is not a severity; did you mean {}?", text.alert,
                                severity->second, meant));
  return found;
}

}  // namespace etcdmon::alert
