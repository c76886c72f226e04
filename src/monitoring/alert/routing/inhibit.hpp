// alert/routing/inhibit.hpp: alerts that are muted while another alert fires.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

/// While an alert that matches `source` fires, alerts that match `target` and have the same values
/// of the `equal` labels are muted. The rule never mutes an alert that matches both.
struct InhibitRule {
  std::vector<promql::LabelMatcher> source;
  std::vector<promql::LabelMatcher> target;
  std::vector<std::string> equal;
  bool is_default = false;
};

/// A lost quorum mutes its consequences. A backend that is busy or defragments mutes the slow reads
/// of its member. A monitor with problems of its own mutes its alerts about members. These
/// rules apply only where each alert is sent by itself: see ChannelNews.
std::vector<InhibitRule> default_inhibit_rules();

/// Keeps the sources that fire by their labels: a lookup does not go through all alerts.
class Inhibitor {
 public:
  enum class Rules : std::uint8_t { kAll, kOfUser };

  explicit Inhibitor(std::vector<InhibitRule> rules)
      : sources_(rules.size()), rules_(std::move(rules)) {}

  /// An alert that fires. True if it is a source that was not known.
  bool add(const std::string& alert_id, const promql::Labels& labels);
  /// True if it was a source.
  bool remove(const std::string& alert_id, const promql::Labels& labels);
  /// The id of an alert that mutes an alert with these labels.
  std::optional<std::string> inhibited_by(const promql::Labels& labels,
                                          Rules rules = Rules::kAll) const;

 private:
  /// For each rule: ids of alerts that fire, by the values of the equal labels.
  std::vector<std::map<std::string, std::set<std::string>>> sources_;
  std::vector<InhibitRule> rules_;
};

}  // namespace etcdmon::alert
