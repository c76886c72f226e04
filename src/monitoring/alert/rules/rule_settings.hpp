// alert/rules/rule_settings.hpp: configuration of built-in rules, and user rules.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule.hpp"
#include "alert/rules/user/user_rule.hpp"
#include "config/schema.hpp"
#include "model/severity_names.hpp"

namespace etcdmon::alert {

/// A limit in the configuration: `off`, `95%`, `10ms`, `1000`, `0.1/s`.
struct WrittenLimit {
  bool off = false;
  double value = 0;
  Unit unit = Unit::kNone;

  bool operator==(const WrittenLimit&) const = default;
};

/// Changes the built-in rule `name`, whose other settings keep their defaults; or defines a user
/// rule, with `alert` and `expr`.
struct RuleSettings {
  std::string name;
  std::string alert;
  std::string expr;
  config::StringMap labels;
  config::StringMap annotations;
  std::optional<bool> enabled;
  std::optional<WrittenLimit> info, warning, critical;
  std::optional<std::chrono::seconds> wait;           ///< `for`
  std::optional<std::chrono::seconds> wait_critical;  ///< `for_critical`
  std::optional<std::chrono::seconds> keep;           ///< `keep_firing_for`
  std::optional<model::Severity> severity;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// The entries of `common` and `own` with a limit that would never apply, because a more severe one
/// is reached first. The keys begin with `common_key` or `own_key`.
std::vector<config::ValidationError> check_limit_order(std::span<const RuleSettings> common,
                                                       std::string_view common_key,
                                                       std::span<const RuleSettings> own,
                                                       std::string_view own_key);

/// The catalogue with the changes of `common` and then `own`, followed by the user rules of
/// `common`, `own` and the rule files. All must have passed their checks. A user rule replaces a
/// built-in rule of the same name.
std::vector<ActiveRule> tuned_rules(const Thresholds& thresholds,
                                    std::span<const RuleSettings> common,
                                    std::span<const RuleSettings> own,
                                    std::span<const UserRuleText> files = {});

}  // namespace etcdmon::alert

namespace etcdmon::config {

template <>
struct Codec<alert::WrittenLimit> {
  static TypeDoc type() { return {"limit", "string", {}, {}}; }
  static Result<alert::WrittenLimit> parse(const Node& node);
  static Node to_node(const alert::WrittenLimit& value);
};

}  // namespace etcdmon::config
