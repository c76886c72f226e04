// alert/engine/step_key.hpp: tells whether the next step of an alert has changed.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::alert {

/// Identifies a next step by its cause, culprit and remedy, without the figures that keep changing.
/// It is never shown. If it changes, the step that was sent is outdated, and the new one is sent.
struct StepKey {
  /// From the general to the specific: "keys /reports/scan/". Empty: the step is always the same.
  std::string text{};
  bool is_tentative = false;  ///< the cause is unknown, or only possible

  /// Whether `other` identifies the same step, with more or less detail.
  bool agrees_with(std::string_view other) const {
    return other.starts_with(text) || text.starts_with(other);
  }
  bool operator==(const StepKey&) const = default;
};

}  // namespace etcdmon::alert
