#include "config/time_zones.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "config/suggest.hpp"

namespace etcdmon::config {

Result<TimeZone> find_time_zone(const std::string& name) {
  auto zone = TimeZone::find(name);
  if (zone) return zone;
  auto names = time_zone_names();
  std::ranges::sort(names);
  // Some users write only the city.
  const auto city = std::ranges::find_if(
      names, [&name](const std::string& known) { return known.ends_with('/' + name); });
  const auto near = city == names.end() ? closest(name, names) : *city;
  if (near.empty()) return zone;
  return Error{ErrorCode::kNotFound,
               fmt::format("\"{}\" is not a time zone; did you mean {}?", name, near)};
}

ValueError time_zone_error(const std::string& name) {
  if (name.empty()) return std::nullopt;
  const auto zone = find_time_zone(name);
  return zone ? std::nullopt : ValueError(zone.error().message);
}

ValueError tz_error(const std::string& value) {
  if (is_known_tz(value)) return std::nullopt;
  return time_zone_error(value.starts_with(':') ? value.substr(1) : value);
}

}  // namespace etcdmon::config
