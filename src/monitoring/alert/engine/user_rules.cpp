#include "alert/engine/user_rules.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "alert/engine/alerts_source.hpp"
#include "base/units.hpp"
#include "promql/functions.hpp"
#include "promql/series_notation.hpp"

namespace etcdmon::alert {

namespace {

// Counters of failures appear with the first failure.
bool comes_late(std::string_view metric) {
  for (const std::string_view word : {"fail", "disconnect", "error", "panic"}) {
    if (metric.find(word) != std::string_view::npos) return true;
  }
  return false;
}

// Series that a part of a rule needs and no member has. One of several alternatives is enough, and
// metrics that are only tested for absence are not needed.
std::set<std::string> missing_series_of(const promql::Node& node, const LiveSource& source) {
  using Kind = promql::Node::Kind;
  if (node.kind == Kind::kSelector) {
    if (is_of_alerts(node.selector.metric)) {
      if (node.selector.range == 0) return {};
      return {node.selector.metric + " over a range"};
    }
    auto missing = source.missing(node.selector);
    const bool comes_later = missing == node.selector.metric && comes_late(missing);
    if (missing.empty() || comes_later) return {};
    return {std::move(missing)};
  }
  const bool absence = node.kind == Kind::kCall && node.function->name.starts_with("absent");
  if (absence) return {};
  std::set<std::string> missing_series;
  bool one_has_data = false;
  for (const auto& child : node.children) {
    auto of_child = missing_series_of(*child, source);
    one_has_data = one_has_data || of_child.empty();
    missing_series.merge(of_child);
    if (node.kind == Kind::kBinary && node.op == promql::Op::kUnless) return missing_series;
  }
  const bool alternatives = node.kind == Kind::kBinary && node.op == promql::Op::kOr;
  return alternatives && one_has_data ? std::set<std::string>{} : missing_series;
}

MemberId member_of(const promql::Labels& labels, const RuleInput& input) {
  const auto id = labels.find("member_id");
  if (id != labels.end()) {
    if (const auto value = parse_hex(id->second)) return MemberId{*value};
  }
  const auto name = labels.find("member");
  if (name == labels.end()) return {};
  for (const auto& facts : input.seen.members) {
    if (subject_of(facts) == name->second) return facts.entry.id;
  }
  return {};
}

// For a rule without a text: "etcdmon_member_up of s3 of shop is 0."
std::string describe_value(const UserRules::Slot& slot, const promql::Element& element,
                           std::string_view cluster) {
  const auto subject = subject_of(*element.labels);
  const auto place =
      subject.empty() ? std::string(cluster) : fmt::format("{} of {}", subject, cluster);
  const auto& limit = slot.result.threshold;
  const auto value =
      human_number(element.value) + (limit && *limit != element.value
                                         ? fmt::format(" (limit {})", human_number(*limit))
                                         : std::string());
  // Results of functions have no name.
  return element.name.empty() ? fmt::format("The rule {} is firing for {}: its value is {}.",
                                            slot.rule->text().alert, place, value)
                              : fmt::format("{} of {} is {}.", element.name, place, value);
}

// The same name as it is stored in `rule`.
std::string_view metric_in(const UserRule& rule, std::string_view name) {
  for (const auto* selector : rule.selectors()) {
    if (selector->metric == name) return selector->metric;
  }
  return {};
}

}  // namespace

void UserRules::set(const std::vector<ActiveRule>& rules) {
  std::vector<Slot> slots;
  for (const auto& active : rules) {
    if (!active.user || !active.tuning.enabled) continue;
    auto& slot = slots.emplace_back();
    // A rule that a reload did not change keeps its state.
    const auto before = std::ranges::find_if(slots_, [&](const Slot& old) {
      return old.rule && old.rule->text() == active.user->text();
    });
    if (before != slots_.end()) {
      slot.result = before->result;
      // Names of elements refer to the rule's text.
      for (auto& element : slot.result.found) element.name = metric_in(*active.user, element.name);
      slot.evaluations = before->evaluations;
      slot.missing_series = before->missing_series;
      slot.layout = before->layout;
    }
    slot.rule = active.user;
  }
  slots_ = std::move(slots);
  next_ = 0;
  due_ = {};
}

UserRules::News UserRules::step(Now now, const LiveSource& source, const EngineState& alerts) {
  const AlertsSource values(source, alerts, source.now());
  News news;
  const auto version = source.version();
  const auto layout = source.layout();
  if (std::exchange(version_, version) == version && now.steady < due_) return news;
  std::size_t cost = 0;
  std::size_t seen = 0;
  due_ = now.steady + kAtLeast;
  for (; seen < slots_.size() && cost < kMostPerStep; ++seen) {
    auto& slot = slots_[next_];
    next_ = (next_ + 1) % slots_.size();
    // Until then, alerts from before a restart continue.
    if (slot.rule->needs_whole_range() && !source.reaches_back(slot.rule->look_back().count()))
      continue;
    const bool due =
        slot.evaluations == 0 || slot.version != version || now.steady - slot.at >= kAtLeast;
    if (!due) {
      due_ = std::min<SteadyTime>(due_, slot.at + kAtLeast);
      continue;
    }
    auto before = std::exchange(slot.result, {});
    slot.result = evaluate(*slot.rule, values, source.now(), before);
    news.evaluated = true;
    news.data_changed = news.data_changed || slot.result.fault != before.fault;
    ++slot.evaluations;
    slot.version = version;
    slot.at = now.steady;
    cost += slot.result.cost + slot.rule->selectors().size();
    if (std::exchange(slot.layout, layout) == layout) continue;
    const auto missing_series = missing_series_of(slot.rule->root(), source);
    news.data_changed =
        news.data_changed || !std::ranges::equal(missing_series, slot.missing_series);
    slot.missing_series.assign(missing_series.begin(), missing_series.end());
  }
  if (seen < slots_.size()) due_ = now.steady;
  return news;
}

const UserRules::Slot* UserRules::find(const UserRule* rule) const {
  const auto found =
      std::ranges::find_if(slots_, [rule](const Slot& slot) { return slot.rule.get() == rule; });
  return found == slots_.end() ? nullptr : &*found;
}

void introduce(Finding& finding, const UserRule& rule, const promql::Element& element,
               const RuleInput& input) {
  finding.member = member_of(*element.labels, input);
  finding.labels = rule.labels(element);
}

Finding finding_of(const UserRules::Slot& slot, const promql::Element& element,
                   std::string_view cluster) {
  auto texts = slot.rule->texts(element);
  const bool has_summary = !texts.summary.empty();
  if (!has_summary) texts.summary = describe_value(slot, element, cluster);
  // "value 0, threshold 0" explains nothing, the condition does.
  if (!has_summary || (texts.detail.empty() && slot.result.threshold == element.value)) {
    const auto condition = "condition: " + slot.rule->text().expr;
    texts.detail = texts.detail.empty() ? condition : condition + "\n" + texts.detail;
  }
  return {.severity = slot.rule->severity(element),
          .summary = std::move(texts.summary),
          .detail = std::move(texts.detail),
          .value = element.value,
          .threshold = slot.result.threshold,
          .runbook = std::move(texts.runbook),
          .annotations = std::move(texts.others)};
}

std::vector<Finding> findings_of(const UserRules::Slot& slot, const std::string& tag,
                                 std::string_view cluster) {
  std::vector<Finding> findings;
  findings.reserve(slot.result.found.size());
  std::set<std::string> subjects;
  bool unique = true;
  for (const auto& element : slot.result.found) {
    auto& finding = findings.emplace_back(finding_of(slot, element, cluster));
    finding.subject = subject_of(*element.labels);
    unique = unique && subjects.insert(finding.subject).second;
  }
  for (std::size_t i = 0; i < findings.size(); ++i) {
    if (!unique) findings[i].subject = promql::text_of({}, *slot.result.found[i].labels);
    findings[i].subject += tag;
  }
  return findings;
}

bool is_unnamed_series_of(const model::Alert& alert, const promql::Labels& element) {
  const auto& known = *alert.labels;
  if (!element.contains("instance") || element.contains("member_id") ||
      !known.contains("member_id"))
    return false;
  return std::ranges::all_of(element, [&known](const auto& label) {
    const auto found = known.find(label.first);
    return label.first == "member" || (found != known.end() && found->second == label.second);
  });
}

}  // namespace etcdmon::alert
