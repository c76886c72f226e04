// alert/rules/user/user_rule.hpp: a user's alert rule: expression, labels, texts.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/rule.hpp"
#include "promql/ast.hpp"
#include "promql/parser.hpp"
#include "promql/template.hpp"
#include "promql/value.hpp"

namespace etcdmon::alert {

/// As in Prometheus' rule files and in the configuration.
struct UserRuleText {
  std::string alert;
  std::string expr;
  std::chrono::milliseconds wait{0};  ///< `for`
  std::chrono::milliseconds keep{0};  ///< `keep_firing_for`
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;
  std::string origin;  ///< "rules.yml, group etcd"; empty: from the configuration

  bool operator==(const UserRuleText&) const = default;
};

/// The invalid part of a rule, by its key, and the reason.
struct UserRuleFault {
  std::string key;  ///< "expr", "annotations", …
  std::string message;
};

/// Threads: immutable, may be shared. Lifetime: `rule` refers to it.
class UserRule {
 public:
  /// Empty `faults` mean that the rule is valid.
  static std::shared_ptr<const UserRule> make(
      UserRuleText text, std::vector<UserRuleFault>& faults,
      promql::Retention retention = promql::Retention::kOneDay);
  UserRule(const UserRule&) = delete;
  UserRule& operator=(const UserRule&) = delete;

  const UserRuleText& text() const { return text_; }
  /// The rule in the engine's format.
  const Rule& rule() const { return rule_; }
  const promql::Node& root() const { return *root_; }
  /// The severity that the label `severity` stands for; a warning if a template computes it.
  model::Severity severity() const { return severity_; }
  model::Severity severity(const promql::Element& element) const;
  /// The text of this label, such as "page"; empty if there is none.
  std::string severity_label(const promql::Element& element) const;
  /// The metrics that it uses, in the order of the text.
  const std::vector<const promql::Selector*>& selectors() const { return selectors_; }
  /// How far back it reads.
  promql::Millis reach() const { return reach_; }
  /// How far back its result looks: the longest range; 0: it describes the present.
  std::chrono::milliseconds look_back() const { return look_back_; }
  /// Its condition may hold only because values of the range are missing, as in
  /// `increase(backups_total[1d]) == 0`.
  bool needs_whole_range() const { return needs_whole_range_; }

  /// The alert's labels: those of the series, overridden by the rule's own.
  promql::Labels labels(const promql::Element& element) const;
  std::map<std::string, std::string> annotations(const promql::Element& element) const;
  /// The rendered annotations.
  struct Texts {
    std::string summary;  ///< empty: the rule has no text
    std::string detail;
    std::string runbook;
    std::map<std::string, std::string> others;  ///< annotations without a field of their own
  };
  Texts texts(const promql::Element& element) const;
  /// Whether an annotation is the summary of its alerts.
  bool has_summary() const;

 private:
  UserRule() = default;

  UserRuleText text_;
  promql::NodePtr root_;
  std::vector<std::pair<std::string, promql::Template>> labels_;
  std::vector<std::pair<std::string, promql::Template>> annotations_;
  std::vector<std::string Texts::*>
      places_;  ///< where each annotation goes; null: appended to the detail
  std::vector<const promql::Selector*> selectors_;
  promql::Millis reach_ = 0;
  std::chrono::milliseconds look_back_{0};
  bool needs_whole_range_ = false;
  model::Severity severity_ = model::Severity::kWarning;
  const promql::Template* computed_severity_ =
      nullptr;  ///< one of labels_; null: `severity_` counts
  Rule rule_;
};
using UserRulePtr = std::shared_ptr<const UserRule>;

/// The result of one evaluation of a rule.
struct UserRuleResult {
  promql::Vector found;    ///< each element is an alert
  bool as_before = false;  ///< the same series as in the previous evaluation; values may differ
  std::optional<double> worst;  ///< of the compared values, within or beyond the threshold
  promql::LabelsPtr worst_of;   ///< its series; null: none
  std::optional<double> threshold;
  std::string fault;     ///< why it could not be evaluated
  std::size_t cost = 0;  ///< number of values read
};
UserRuleResult evaluate(const UserRule& rule, const promql::Source& source, promql::Millis now,
                        const UserRuleResult& before = {});

/// "infra2", "infra2 To=8e9e05c52164694d": the series of an alert, for display.
std::string subject_of(const promql::Labels& element);

/// The metrics that must be read from the members' pages.
struct Needs {
  std::vector<std::string> metrics;
  std::chrono::milliseconds reach{0};
};
Needs needs_of(const std::vector<ActiveRule>& rules);

}  // namespace etcdmon::alert
