// `min_severity` and `send_resolved` of a channel.
#include <ostream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;

struct FilterCase {
  const char* name;
  /// A minute apart: "fire RULE SEVERITY", "resolve RULE", "silence RULE" for ten minutes, "wait"
  /// for fifty, "reload SEVERITY" with that `min_severity`.
  std::vector<std::string> steps;
  std::vector<std::string> messages;  ///< to pagerduty; slack receives everything
  ChannelFilter filter{.min_severity = Severity::kCritical};

  friend std::ostream& operator<<(std::ostream& os, const FilterCase& c) { return os << c.name; }
};

Severity severity_named(const std::string& name) {
  for (const auto severity : {Severity::kInfo, Severity::kWarning}) {
    if (model::name_of(severity) == name) return severity;
  }
  return Severity::kCritical;
}

RoutingOptions to_both(const ChannelFilter& filter) {
  RoutingOptions options;
  options.root.channels = {"slack", "pagerduty"};
  options.root.group_by = {"cluster"};
  options.root.repeat_interval = 1h;
  options.inhibit.clear();
  options.channels["pagerduty"] = filter;
  return options;
}

void play(RouterScene& scene, const std::string& step) {
  std::istringstream words(step);
  std::string verb;
  std::string rule;
  std::string severity;
  words >> verb >> rule >> severity;
  if (verb == "fire") scene.fire(rule, "", severity_named(severity));
  if (verb == "resolve") scene.resolve(rule, "");
  if (verb == "silence") {
    ASSERT_TRUE(scene.silence("alertname=" + rule, 10min));
  }
  if (verb == "reload")
    scene.router.reload(to_both({.min_severity = severity_named(rule)}), scene.now);
}

class FilteredChannel : public testing::TestWithParam<FilterCase> {};

TEST_P(FilteredChannel, Receives) {
  RouterScene scene(to_both(GetParam().filter));
  std::vector<std::string> messages;
  for (const auto& step : GetParam().steps) {
    play(scene, step);
    for (const auto& line : scene.run(step == "wait" ? 50min : 1min)) {
      const std::string pagerduty = "pagerduty ";
      if (line.starts_with(pagerduty)) messages.push_back(line.substr(pagerduty.size()));
    }
  }
  EXPECT_EQ(messages, GetParam().messages);
}

INSTANTIATE_TEST_SUITE_P(
    Table, FilteredChannel,
    testing::Values(
        FilterCase{"NoAlertBelowMinSeverity", {"fire Disk warning", "resolve Disk"}, {}},
        FilterCase{"NoMessageWhenAFilteredAlertJoins",
                   {"fire Quorum critical", "fire Disk warning"},
                   {"firing new: Quorum/"}},
        FilterCase{"ANewAlertWhenTheSeverityRises",
                   {"fire Disk warning", "fire Disk critical"},
                   {"firing new: Disk/"}},
        FilterCase{"ResolvedWhileAFilteredAlertFires",
                   {"fire Quorum critical", "fire Disk warning", "resolve Quorum"},
                   {"firing new: Quorum/", "resolved resolved: Quorum/-"}},
        FilterCase{"ResolvedAfterMinSeverityWasRaised",
                   {"fire Disk warning", "reload critical", "resolve Disk"},
                   {"firing new: Disk/", "resolved resolved: Disk/-"},
                   {}},
        FilterCase{"ResolvedOnceAfterMinSeverityWasRaised",
                   {"fire Disk warning", "fire Quorum critical", "reload critical",
                    "resolve Quorum", "resolve Disk"},
                   {"firing new: Disk/", "firing new: Quorum/ Disk/", "resolved resolved: Quorum/-",
                    "resolved resolved: Disk/-"},
                   {}},
        FilterCase{"NoRemindersAfterMinSeverityWasRaised",
                   {"fire Disk warning", "reload critical", "wait", "wait"},
                   {"firing new: Disk/"},
                   {}},
        FilterCase{"AlertsThatFireWhenMinSeverityIsLowered",
                   {"fire Disk warning", "reload warning", "resolve Disk"},
                   {"firing new: Disk/", "resolved resolved: Disk/-"}},
        FilterCase{"ASilencedAlertAgainAfterItsIncidentWasClosed",
                   {"fire Quorum critical", "fire Leader critical", "fire Disk warning",
                    "silence Leader", "resolve Quorum", "wait"},
                   {"firing new: Quorum/", "firing new: Leader/ Quorum/",
                    "resolved resolved: Quorum/-", "firing new: Leader/"}},
        FilterCase{"NoResolvedMessages",
                   {"fire Quorum critical", "resolve Quorum"},
                   {"firing new: Quorum/"},
                   {.send_resolved = false}},
        FilterCase{"OtherAlertsWithoutTheResolvedOne",
                   {"fire Quorum critical", "fire Disk warning", "resolve Quorum"},
                   {"firing new: Quorum/", "firing new: Disk/ Quorum/", "firing changed: Disk/"},
                   {.send_resolved = false}},
        FilterCase{"NothingForAResolvedAlertBesideAFilteredOne",
                   {"fire Quorum critical", "fire Disk warning", "resolve Quorum"},
                   {"firing new: Quorum/"},
                   {.min_severity = Severity::kCritical, .send_resolved = false}}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::alert
