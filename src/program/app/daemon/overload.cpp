#include "app/daemon/overload.hpp"

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::app {

std::vector<alert::Finding> overload_findings(const collect::Pace& pace,
                                              const collect::MonitoringOptions& configured) {
  if (!pace.is_overloaded()) return {};
  // A faster pace counts only after the monitor has kept it.
  const auto slowdown = pace.requests() == collect::Slowdown{} ? pace.windows() : pace.requests();
  const auto instead = [](Duration interval, int factor) {
    return fmt::format("every {} instead of {}", human_duration(interval * factor),
                       human_duration(interval));
  };
  auto summary = "This monitor is overloaded: it reads metrics " +
                 instead(configured.metrics_interval, slowdown.others);
  if (slowdown.pulse > 1 && configured.pulse_interval.count() > 0)
    summary += ", and pings the members " + instead(configured.pulse_interval, slowdown.pulse);
  return {{.subject = "monitor", .summary = summary + "."}};
}

}  // namespace etcdmon::app
