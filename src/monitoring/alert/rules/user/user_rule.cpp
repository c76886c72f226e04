#include "alert/rules/user/user_rule.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "config/suggest.hpp"
#include "promql/evaluate.hpp"
#include "promql/parser.hpp"

namespace etcdmon::alert {

namespace {

using Named = std::map<std::string, std::string>;
using Templates = std::vector<std::pair<std::string, promql::Template>>;

bool is_plain_name(std::string_view name) {
  const auto is_letter = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  };
  return !name.empty() && is_letter(name.front()) &&
         std::ranges::all_of(name, [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); });
}

Templates templates_of(std::string_view key, const Named& texts,
                       std::vector<UserRuleFault>& faults) {
  Templates out;
  for (const auto& [name, text] : texts) {
    const auto fail = [&](std::string_view why) {
      faults.push_back({std::string(key), fmt::format("{}: {}", name, why)});
    };
    if (!is_plain_name(name)) {
      fail("is not a valid name; use letters, digits and underscores" + config::bytes_hint(name));
    }
    if (key == "labels" && (name == "alertname" || name == "cluster" || name == "__name__"))
      fail("is set by the monitor");
    // An unknown severity is a warning, which hides the typing error.
    const bool is_severity = key == "labels" && name == "severity";
    if (const auto hint = config::bytes_hint(text); is_severity && !hint.empty())
      fail("is not a severity" + hint);
    auto made = promql::Template::parse(text);
    if (made)
      out.emplace_back(name, *std::move(made));
    else
      fail(made.error().message);
  }
  return out;
}

// The severity that a rule's label stands for.
model::Severity severity_named(std::string_view label) {
  const auto name = to_lower(label);
  static constexpr std::array kCritical{"critical", "page", "error", "high", "emergency"};
  static constexpr std::array kInfo{"info", "none", "low", "debug", "notice"};
  if (std::ranges::find(kCritical, name) != kCritical.end()) return model::Severity::kCritical;
  if (std::ranges::find(kInfo, name) != kInfo.end()) return model::Severity::kInfo;
  return model::Severity::kWarning;
}

// The part of an alert that an annotation sets.
std::vector<std::string UserRule::Texts::*> places_of(const Templates& annotations) {
  using Part = std::string UserRule::Texts::*;
  std::vector<Part> places(annotations.size(), nullptr);
  const auto take = [&](Part part, std::initializer_list<std::string_view> names) {
    for (const auto name : names) {
      for (std::size_t i = 0; i < places.size(); ++i) {
        if (annotations[i].first != name || places[i] != nullptr) continue;
        places[i] = part;
        return;
      }
    }
  };
  take(&UserRule::Texts::summary, {"summary", "message", "description"});
  take(&UserRule::Texts::detail, {"description", "message"});
  take(&UserRule::Texts::runbook, {"runbook_url", "runbook"});
  return places;
}

// Receivers get it under its own name.
bool is_known_as(std::string_view name, std::string UserRule::Texts::* place) {
  return (name == "summary" && place == &UserRule::Texts::summary) ||
         (name == "description" && place == &UserRule::Texts::detail) ||
         (name == "runbook_url" && place == &UserRule::Texts::runbook);
}

// The monitor identifies a target by instance and by member, so dropping `instance` drops the
// member's labels too.
void forget_members(promql::Node& node) {
  for (auto& child : node.children) forget_members(*child);
  const auto widen = [](std::vector<std::string>& left_out) {
    if (std::ranges::find(left_out, "instance") == left_out.end()) return;
    left_out.insert(left_out.end(), {"member", "member_id"});
  };
  if (node.grouping.without) widen(node.grouping.labels);
  if (!node.matching.on) widen(node.matching.labels);
}

// How far back a node reads, relative to the time of its evaluation.
promql::Millis reach_of(const promql::Node& node, std::vector<const promql::Selector*>& selectors) {
  promql::Millis reach = 0;
  for (const auto& child : node.children) reach = std::max(reach, reach_of(*child, selectors));
  if (node.kind == promql::Node::Kind::kSelector) {
    selectors.push_back(&node.selector);
    return std::max(node.selector.range, promql::Source::kLookback) + node.selector.offset;
  }
  if (node.kind == promql::Node::Kind::kSubquery)
    return reach + node.selector.range + node.selector.offset;
  return reach;
}

promql::Millis look_back_of(const promql::Node& node) {
  promql::Millis longest = 0;
  for (const auto& child : node.children) longest = std::max(longest, look_back_of(*child));
  return longest + node.selector.range + node.selector.offset;
}

bool is_met_without_data(const promql::Node& node) {
  using enum promql::Op;
  if (node.kind == promql::Node::Kind::kBinary) {
    const bool left = look_back_of(*node.children[0]) > 0;
    const bool right = look_back_of(*node.children[1]) > 0;
    if ((left && (node.op == kLess || node.op == kLessEqual)) ||
        (right && (node.op == kGreater || node.op == kGreaterEqual)) ||
        ((left || right) && node.op == kEqual))
      return true;
  }
  return std::ranges::any_of(node.children,
                             [](const auto& child) { return is_met_without_data(*child); });
}

promql::TemplateValues values_of(const promql::Element& element) {
  return {.labels = *element.labels, .value = element.value, .metric = element.name};
}

bool has_twins(const promql::Vector& vector) {
  std::set<std::string> seen;
  return !std::ranges::all_of(vector, [&seen](const promql::Element& element) {
    return seen.insert(promql::detail::signature(*element.labels, false, {})).second;
  });
}

}  // namespace

std::shared_ptr<const UserRule> UserRule::make(UserRuleText text,
                                               std::vector<UserRuleFault>& faults,
                                               promql::Retention retention) {
  // make_shared cannot use the private constructor.
  std::shared_ptr<UserRule> made(new UserRule);
  made->text_ = std::move(text);
  const auto& own = made->text_;
  if (own.alert.empty()) faults.push_back({"alert", "is required: the name of the alert"});
  if (own.expr.empty()) {
    faults.push_back({"expr", "is required: the condition of the alert"});
  } else if (auto root = promql::parse(own.expr, retention)) {
    made->root_ = *std::move(root);
    forget_members(*made->root_);
    if (made->root_->type != promql::Type::kVector)
      faults.push_back({"expr", fmt::format("returns {}; an alert needs a vector: compare a metric",
                                            name_of(made->root_->type))});
    made->reach_ = reach_of(*made->root_, made->selectors_);
    made->look_back_ = std::chrono::milliseconds(look_back_of(*made->root_));
    made->needs_whole_range_ = is_met_without_data(*made->root_);
    if (retention == promql::Retention::kOneDay && made->reach_ > 2 * promql::kLongestRange)
      faults.push_back({"expr", "looks back more than two days; values are retained for one day"});
  } else {
    faults.push_back({"expr", root.error().message});
  }
  made->labels_ = templates_of("labels", own.labels, faults);
  made->annotations_ = templates_of("annotations", own.annotations, faults);
  made->places_ = places_of(made->annotations_);
  if (const auto severity = own.labels.find("severity"); severity != own.labels.end()) {
    const auto made_from =
        std::ranges::find(made->labels_, "severity", &Templates::value_type::first);
    if (severity->second.find("{{") == std::string::npos)
      made->severity_ = severity_named(severity->second);
    else if (made_from != made->labels_.end())
      made->computed_severity_ = &made_from->second;
  }
  if (!faults.empty()) return nullptr;

  made->rule_.name = own.alert;
  made->rule_.help = own.expr;
  made->rule_.tuning.wait.fill(std::chrono::ceil<std::chrono::seconds>(own.wait));
  made->rule_.tuning.keep = std::chrono::ceil<std::chrono::seconds>(own.keep);
  return made;
}

model::Severity UserRule::severity(const promql::Element& element) const {
  const bool is_fixed = computed_severity_ == nullptr && text_.labels.contains("severity");
  return is_fixed ? severity_ : severity_named(severity_label(element));
}

std::string UserRule::severity_label(const promql::Element& element) const {
  if (computed_severity_ != nullptr) return computed_severity_->render(values_of(element));
  // ALERTS has the severities of other rules.
  const auto& labels = text_.labels.contains("severity") ? text_.labels : *element.labels;
  const auto found = labels.find("severity");
  return found == labels.end() ? std::string() : found->second;
}

promql::Labels UserRule::labels(const promql::Element& element) const {
  auto labels = *element.labels;
  for (const auto& [name, text] : labels_) {
    auto value = text.render(values_of(element));
    if (value.empty())
      labels.erase(name);
    else
      labels[name] = std::move(value);
  }
  labels["alertname"] = text_.alert;
  return labels;
}

std::map<std::string, std::string> UserRule::annotations(const promql::Element& element) const {
  std::map<std::string, std::string> out;
  for (const auto& [name, text] : annotations_) out.emplace(name, text.render(values_of(element)));
  return out;
}

bool UserRule::has_summary() const {
  return std::ranges::find(places_, &Texts::summary) != places_.end();
}

UserRule::Texts UserRule::texts(const promql::Element& element) const {
  Texts texts;
  std::string more;
  for (std::size_t i = 0; i < annotations_.size(); ++i) {
    const auto& [name, text] = annotations_[i];
    auto rendered = text.render(values_of(element));
    if (!is_known_as(name, places_[i])) texts.others.emplace(name, rendered);
    if (places_[i] != nullptr)
      texts.*places_[i] = std::move(rendered);
    else
      more += fmt::format("\n{}: {}", name, rendered);
  }
  if (!more.empty()) {
    // Appended to the detail for people, and separate for programs.
    if (!texts.detail.empty()) texts.others.emplace("description", texts.detail);
    texts.detail += texts.detail.empty() ? more.substr(1) : more;
  }
  return texts;
}

UserRuleResult evaluate(const UserRule& rule, const promql::Source& source, promql::Millis now,
                        const UserRuleResult& before) {
  UserRuleResult out;
  promql::Evaluator evaluator(source, now);
  auto value = evaluator.evaluate(rule.root());
  out.cost = evaluator.cost();
  if (const auto& compared = evaluator.compared()) {
    out.threshold = compared->limit;
    out.worst = compared->worst;
    out.worst_of = compared->worst_of;
  }
  if (!value) {
    out.fault = value.error().message;
    return out;
  }
  out.found = std::move(value->vector);
  out.as_before = std::ranges::equal(out.found, before.found, [](const auto& a, const auto& b) {
    return a.labels == b.labels || *a.labels == *b.labels;
  });
  if (!out.as_before && has_twins(out.found)) {
    out.fault = "two of its series have the same labels; group by another label";
    out.found.clear();
  }
  if (!out.worst && !out.found.empty()) {
    out.worst = out.found.front().value;
    out.worst_of = out.found.front().labels;
  }
  return out;
}

std::string subject_of(const promql::Labels& element) {
  static constexpr std::array<std::string_view, 5> kKnown{"cluster", "job", "instance", "member",
                                                          "member_id"};
  std::string out;
  for (const auto* name : {"member", "instance"}) {
    const auto found = element.find(name);
    if (!out.empty() || found == element.end()) continue;
    out = found->second;
  }
  for (const auto& [name, value] : element) {
    if (std::ranges::find(kKnown, name) != kKnown.end()) continue;
    out += fmt::format("{}{}={}", out.empty() ? "" : " ", name, value);
  }
  return out;
}

Needs needs_of(const std::vector<ActiveRule>& rules) {
  std::set<std::string> metrics;
  Needs needs;
  for (const auto& active : rules) {
    if (!active.user || !active.tuning.enabled) continue;
    needs.reach = std::max(needs.reach, std::chrono::milliseconds(active.user->reach()));
    for (const auto* selector : active.user->selectors()) metrics.insert(selector->metric);
  }
  needs.metrics.assign(metrics.begin(), metrics.end());
  return needs;
}

}  // namespace etcdmon::alert
