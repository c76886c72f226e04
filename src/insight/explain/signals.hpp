// insight/explain/signals.hpp: the metrics in which an explanation looks for changes.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "insight/value_unit.hpp"
#include "model/diagnosis.hpp"
#include "model/metric.hpp"

namespace etcdmon::insight {

/// A metric whose unusual values are findings.
struct Signal {
  /// Which change is unusual. kStep: a larger step of a counter; kFaster: a counter that rises
  /// faster, in its unit per second.
  enum class Change : std::uint8_t { kRise, kAny, kStep, kFaster };

  model::Metric metric = model::Metric::kUp;
  std::string_view name;     ///< in a sentence: "p99 fsync time"
  model::CauseKind cause{};  ///< what it measures
  ValueUnit unit = ValueUnit::kNumber;
  double least = 0;  ///< a smaller distance from the usual value does not matter
  bool of_members = true;
  Change change = Change::kRise;
  std::chrono::seconds step{10};
  bool may_climb = false;  ///< clients may raise it gradually: see find_climb()
};
std::span<const Signal> signals();

/// "0.26 s", "12 MB per second"
std::string text_of_value(ValueUnit unit, double value);

}  // namespace etcdmon::insight
