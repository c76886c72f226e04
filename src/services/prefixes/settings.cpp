#include "prefixes/settings.hpp"

namespace etcdmon::prefixes {

using config::field;
using namespace std::chrono_literals;
using namespace literals;

const config::Schema& KeyUsageSettings::schema() {
  using T = KeyUsageSettings;
  static const auto kSchema = config::Schema::of<T>(
      "Key usage",
      {field("interval", &T::interval,
             "Interval between counts of the keys and bytes of each prefix, from 10m to 7d; 0: "
             "never. Keys are also counted when the size has changed much. Each count reads every "
             "key with its value once, from one member. Values are only measured.")
           .max(7 * 24h)
           .applies_live(),
       field("bytes_per_second", &T::bytes_per_second,
             "Maximum read rate. A count also takes at most a tenth of the member's time.")
           .min(64_KiB)
           .max(1_GiB)
           .applies_live(),
       field(
           "writes", &T::writes,
           "Sample the writes, to show which keys and clients caused a load. A sample reads up to "
           "100 recent changes with their values; values are never stored. An interval of 0 also "
           "disables sampling.")
           .applies_live()});
  return kSchema;
}

std::vector<config::ValidationError> KeyUsageSettings::check() const {
  if (interval == 0ms || interval >= 10min) return {};
  return {{"interval", "must be 0, or at least 10m"}};
}

}  // namespace etcdmon::prefixes
