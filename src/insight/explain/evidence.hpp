// insight/explain/evidence.hpp: unusual values and events, before they are ranked.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "insight/explain/explain.hpp"

namespace etcdmon::insight {

/// The event of a reload of this monitor.
inline constexpr std::string_view kConfigurationChanged = "configuration_changed";

struct Evidence {
  Occurrence occurrence;
  double strength = 0;              ///< 3: just unusual; 7: certain and large
  std::string rule;                 ///< of an alert; else empty
  std::chrono::seconds step{};      ///< of the values; 0: an event
  bool changes_monitoring = false;  ///< a reload with the subject kMonitoringSettings
};

/// Members that deviate alike become one occurrence.
void add_deviations(const RecordedPast& past, WallTime searched_from,
                    std::vector<Evidence>& evidence);
/// Of the last kSearched, also if the values do not reach back so far. Repeated events become one
/// occurrence; those that only report the end of something are ignored. `usual_until`: values
/// before this time are usual.
void add_events(const RecordedPast& past, WallTime usual_until, std::vector<Evidence>& evidence);

/// Sets Occurrence::is_outdated.
void mark_outdated(const RecordedPast& past, std::vector<Evidence>& evidence);

/// Sets ranks and `explained_by`, and sorts by time.
void rank(std::vector<Evidence>& evidence);

}  // namespace etcdmon::insight
