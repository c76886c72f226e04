// promql/evaluate.hpp: evaluates an expression at one moment.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "promql/functions.hpp"
#include "promql/value.hpp"

namespace etcdmon::promql {

/// A comparison of a vector with a number.
struct Compared {
  double limit = 0;
  std::optional<double> worst;  ///< the value nearest to the limit, or farthest beyond it
  LabelsPtr worst_of;           ///< null: no element
};

/// One evaluation of one expression.
///
/// Lifetime: the expression must outlive the result of evaluate(), which contains views of its
/// names.
class Evaluator {
 public:
  Evaluator(const Source& source, Millis now) : source_(source), now_(now) {}

  /// Errors: kFailedPrecondition if vectors cannot be matched as the expression requires.
  Result<Value> evaluate(const Node& root);
  /// Number of values read so far.
  std::size_t cost() const { return cost_; }
  /// The first comparison that filters: the condition of the rule.
  const std::optional<Compared>& compared() const { return compared_; }

  // For functions and operators. After a fault their results are ignored.
  Value eval(const Node& node);
  double scalar(const Node& node) { return eval(node).scalar; }
  Vector vector(const Node& node) { return eval(node).vector; }
  Millis now() const { return now_; }
  /// Calls `take(labels, name, window)` for each series of a range.
  using TakeWindow =
      std::function<void(const LabelsPtr& labels, std::string_view name, const Window& window)>;
  void windows(const Node& range, const TakeWindow& take);
  /// The newest value of each series of a selector.
  void newest(const Node& selector, const Source::TakeNewest& take);
  void fail(std::string message) {
    if (!fault_) fault_ = Error{ErrorCode::kFailedPrecondition, std::move(message)};
  }

 private:
  using TakeElement =
      std::function<void(const LabelsPtr& labels, std::string_view name, double value)>;
  /// Applies a function to each window of its range.
  void over_range(const Node& call, const TakeElement& take);
  Value select(const Node& node);
  Value negate(const Node& node);
  Value call(const Node& node);
  Value binary(const Node& node);
  Vector measured_and_limit(const Node& node);
  Vector with_scalar(const Node& node, Value left, Value right);
  Vector aggregate(const Node& node);
  void subquery(const Node& node, const TakeWindow& take);

  const Source& source_;
  Millis now_;
  std::optional<Compared> compared_;
  std::size_t cost_ = 0;
  std::optional<Error> fault_;
};

namespace detail {

/// nullopt: the comparison does not hold.
std::optional<double> apply(Op op, double left, double right, bool returns_bool);
/// Between two vectors, including set operators. Sets `fault` if they cannot be matched.
Vector match_vectors(const Node& node, const Vector& left, const Vector& right, std::string& fault);
Vector aggregate_vector(const Node& node, const Vector& vector, double parameter);

/// The values of `labels` (or of all others), as one text for comparison.
std::string signature(const Labels& labels, bool only, const std::vector<std::string>& names);
LabelsPtr only_labels(const Labels& labels, const std::vector<std::string>& names);
LabelsPtr without_labels(const LabelsPtr& labels, const std::vector<std::string>& names);

}  // namespace detail

}  // namespace etcdmon::promql
