// promql/functions.hpp: the functions of expressions, one row each.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "promql/value.hpp"

namespace etcdmon::promql {

class Evaluator;

/// The values of one series within a range.
struct Window {
  std::span<const Point> points;  ///< at least one, oldest first
  Millis from = 0;
  Millis to = 0;
  double parameter = 0;  ///< the scalar argument, if there is one
};

struct Function {
  using OverRange = std::optional<double> (*)(const Window& window);
  using OfValue = double (*)(double value, std::span<const double> parameters);
  using Special = Value (*)(Evaluator& evaluator, const Node& call);

  std::string_view name;
  std::string_view arguments;  ///< one letter for each: s scalar, v vector, r range, t text;
                               ///< optional after `?`; `*` repeats the last one
  Type returns = Type::kVector;
  OverRange over_range = nullptr;  ///< applied to each element of the range argument
  OfValue of_value = nullptr;      ///< applied to each element of the vector argument
  Special special = nullptr;       ///< all other functions
  bool keeps_name = false;
};

std::span<const Function> functions();
const Function* find_function(std::string_view name);

/// The φ-quantile of values as in PromQL: linear interpolation between the two nearest ranks. Sorts
/// `values`.
double quantile_of(double phi, std::vector<double>& values);

namespace detail {
std::span<const Function> range_functions();
std::span<const Function> value_functions();
std::span<const Function> special_functions();
}  // namespace detail

}  // namespace etcdmon::promql
