#include "alert/routing/inhibit.hpp"

#include "alert/rule.hpp"
#include "base/assert.hpp"

namespace etcdmon::alert {

namespace {

std::string equal_key(const InhibitRule& rule, const promql::Labels& labels) {
  std::string key;
  for (const auto& name : rule.equal) {
    if (const auto found = labels.find(name); found != labels.end()) key += found->second;
    key += '\xFF';  // does not occur in UTF-8
  }
  return key;
}

InhibitRule built_in(Muted group, std::vector<std::string> equal) {
  auto from = promql::LabelMatcher::make("alertname", promql::LabelMatcher::Op::kMatches,
                                         names_of_rules(&Relations::mutes, group));
  auto to = promql::LabelMatcher::make("alertname", promql::LabelMatcher::Op::kMatches,
                                       names_of_rules(&Relations::muted_by, group));
  ETCDMON_ASSERT(from && to);
  return {{*std::move(from)}, {*std::move(to)}, std::move(equal), true};
}

}  // namespace

std::vector<InhibitRule> default_inhibit_rules() {
  return {built_in(Muted::kWithoutQuorum, {"cluster"}),
          built_in(Muted::kWhileMemberIsBusy, {"cluster", "subject"}),
          built_in(Muted::kWhileMonitorIsInTrouble, {"cluster"})};
}

bool Inhibitor::add(const std::string& alert_id, const promql::Labels& labels) {
  bool changed = false;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (!promql::all_match(rules_[i].source, labels)) continue;
    changed = sources_[i][equal_key(rules_[i], labels)].insert(alert_id).second || changed;
  }
  return changed;
}

bool Inhibitor::remove(const std::string& alert_id, const promql::Labels& labels) {
  bool changed = false;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const auto found = sources_[i].find(equal_key(rules_[i], labels));
    if (found == sources_[i].end() || found->second.erase(alert_id) == 0) continue;
    if (found->second.empty()) sources_[i].erase(found);
    changed = true;
  }
  return changed;
}

std::optional<std::string> Inhibitor::inhibited_by(const promql::Labels& labels,
                                                   Rules rules) const {
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (rules == Rules::kOfUser && rules_[i].is_default) continue;
    if (sources_[i].empty() || !promql::all_match(rules_[i].target, labels)) continue;
    const auto found = sources_[i].find(equal_key(rules_[i], labels));
    if (found == sources_[i].end() || promql::all_match(rules_[i].source, labels)) continue;
    return *found->second.begin();
  }
  return std::nullopt;
}

}  // namespace etcdmon::alert
