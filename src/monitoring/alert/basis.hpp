// alert/basis.hpp: what the next step of an alert rests on.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::alert {

/// The cause, culprit and remedy of a next step, without the figures that change all the time. It
/// is never shown. Somebody who was sent a step with another basis is acting on an outdated answer.
struct Basis {
  /// From the general to the specific: "keys /reports/scan/". Empty: the step is always the same.
  std::string text{};
  bool is_tentative = false;  ///< the cause is unknown, or only possible

  /// Whether `other` is the same answer, with more or less detail.
  bool agrees_with(std::string_view other) const {
    return other.starts_with(text) || text.starts_with(other);
  }
  bool operator==(const Basis&) const = default;
};

}  // namespace etcdmon::alert
