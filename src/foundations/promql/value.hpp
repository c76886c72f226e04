// promql/value.hpp: values during the evaluation of expressions.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "promql/ast.hpp"

namespace etcdmon::promql {

using LabelsPtr = std::shared_ptr<const Labels>;

/// One series' value at one moment. The metric's name is separate from the labels, since most
/// functions drop it and then need no copy of the labels.
struct Element {
  LabelsPtr labels;       ///< never null
  std::string_view name;  ///< empty: dropped; valid as long as the expression
  double value = 0;
};
using Vector = std::vector<Element>;

struct Point {
  Millis at = 0;
  double value = 0;
};

/// A number or a vector.
struct Value {
  bool is_scalar = false;
  double scalar = 0;
  Vector vector;
};

/// The source of the series.
class Source {
 public:
  /// `labels` must be valid until the source changes.
  using TakeNewest = std::function<void(const LabelsPtr& labels, Point newest)>;
  using TakeRange = std::function<void(const LabelsPtr& labels, std::span<const Point> points)>;

  /// The maximum age of the newest value.
  static constexpr Millis kLookback = 300'000;

  virtual ~Source() = default;
  /// The newest value of each series at `at`, without series that have ended.
  virtual void newest(const Selector& selector, Millis at, const TakeNewest& take) const = 0;
  /// All values from `from` to `to` (inclusive); no call for a series without values.
  virtual void between(const Selector& selector, Millis from, Millis to,
                       const TakeRange& take) const = 0;
};

}  // namespace etcdmon::promql
