// promql/series_notation.hpp: "0+10x5 _ stale": promtool's notation of series.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::promql {

/// A value, or a missing value, for the next step.
struct Step {
  enum class What : std::uint8_t { kValue, kNothing, kEnded };
  What what = What::kNothing;
  double value = 0;
};

/// `0+10x5` is 0, 10, … 50; `7x3` is 7 four times; `_` a missing value, `_x3` three; `stale`: the
/// series has ended. Errors: kInvalidArgument, with the invalid word.
Result<std::vector<Step>> parse_steps(std::string_view text);

struct SeriesName {
  std::string metric;
  Labels labels;
};
/// `metric{label="value", …}`. Errors: kInvalidArgument.
Result<SeriesName> parse_series_name(std::string_view text);
/// The same, with labels only: `{label="value"}`.
std::string text_of(std::string_view metric, const Labels& labels);

}  // namespace etcdmon::promql
