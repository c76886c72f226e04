#include "recovery/notices/emptied_folder.hpp"

#include <algorithm>

namespace etcdmon::recovery {

std::string common_folder(std::string_view a, std::string_view b) {
  const std::string_view common(a.begin(), std::ranges::mismatch(a, b).in1);
  const auto slash = common.rfind('/');
  if (slash == std::string_view::npos || slash == 0) return {};
  return std::string(common.substr(0, slash + 1));
}

bool RefillWatch::is_due(std::int64_t keys) {
  // Other folders may grow and shrink all day.
  constexpr int kMaxCounts = 50;
  const auto fewest = std::min(fewest_.value_or(keys), keys);
  const bool has_grown = counts_ < kMaxCounts && keys > fewest && 2 * (keys - fewest) >= missing_;
  // The keys may have returned while the monitor was not running.
  const bool is_due = has_grown || !fewest_;
  fewest_ = is_due ? keys : fewest;
  if (is_due) ++counts_;
  return is_due;
}

}  // namespace etcdmon::recovery
