// cli/alerts/alert_text.hpp: alerts as text.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/time_zone.hpp"
#include "cli/output/screen.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

struct HandledAlert {
  openapi::ListedAlert alert;
  std::optional<std::string> acknowledged_by{};
  std::optional<std::string> silenced_by{};  ///< the id of the silence
};

void add_handling(std::vector<HandledAlert>& alerts, const openapi::Acknowledgements& acknowledged,
                  const openapi::Silences& silences);

/// For `alerts list -o json`: the monitor's documents, with `acknowledged_by` and `silenced_by`.
nlohmann::json alerts_document(const std::vector<HandledAlert>& alerts);

/// The output of `alerts list`: a line for the leading alert of each problem, or for every alert,
/// followed by its summary and acknowledgement. The most severe first.
std::string alerts_text(const std::vector<HandledAlert>& alerts, WallTime now, Detail detail);

/// The output of `alerts show`: the current state, then the events, the oldest first.
std::string story_text(const openapi::AlertStory& story, WallTime now, const TimeZone& zone);

}  // namespace etcdmon::cli
