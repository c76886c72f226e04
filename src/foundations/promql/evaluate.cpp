#include "promql/evaluate.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

#include "promql/parser.hpp"

namespace etcdmon::promql {

namespace {

constexpr std::size_t kUsual = 8;  // elements: one series for each member

bool is_range(const NodePtr& node) {
  return node->type == Type::kRange;
}

// A metric, or a function over its range: its labels exist elsewhere and need no copy.
bool is_measured(const Node& node) {
  if (node.kind == Node::Kind::kSelector) return true;
  if (node.kind != Node::Kind::kCall || node.function->over_range == nullptr) return false;
  return (*std::ranges::find_if(node.children, is_range))->kind == Node::Kind::kSelector;
}

Value of_number(double number) {
  return {.is_scalar = true, .scalar = number, .vector = {}};
}

// The worst of the compared values: the one farthest beyond the limit, or nearest to it.
class Worst {
 public:
  Worst(Op op, double limit, bool limit_is_left = false) : limit_(limit) {
    const bool less = op == Op::kLess || op == Op::kLessEqual;
    distance_ = op == Op::kEqual || op == Op::kNotEqual;
    // `5 < x` looks for high values, `x < 5` for low ones.
    small_ = distance_ ? op == Op::kEqual : less != limit_is_left;
  }

  /// `labels` must exist until compared() is called.
  void see(const LabelsPtr& labels, double value) {
    if (std::isnan(value)) return;
    const double far = distance_ ? std::abs(value - limit_) : value;
    if (labels_ != nullptr && (small_ ? far >= far_ : far <= far_)) return;
    labels_ = &labels;
    value_ = value;
    far_ = far;
  }
  Compared compared() const {
    if (labels_ == nullptr) return {.limit = limit_, .worst = {}, .worst_of = {}};
    return {.limit = limit_, .worst = value_, .worst_of = *labels_};
  }

 private:
  double limit_;
  bool distance_;  ///< compare by the distance from the limit
  bool small_;     ///< lower values are worse
  const LabelsPtr* labels_ = nullptr;
  double value_ = 0;
  double far_ = 0;
};

}  // namespace

Result<Value> Evaluator::evaluate(const Node& root) {
  auto value = eval(root);
  if (fault_) return *fault_;
  return value;
}

Value Evaluator::eval(const Node& node) {
  if (fault_) return {};
  switch (node.kind) {
    case Node::Kind::kNumber:
      return of_number(node.number);
    case Node::Kind::kSelector:
      return select(node);
    case Node::Kind::kNegate:
      return negate(node);
    case Node::Kind::kBinary:
      return binary(node);
    case Node::Kind::kCall:
      return call(node);
    case Node::Kind::kAggregate:
      return {.vector = aggregate(node)};
    case Node::Kind::kString:
    case Node::Kind::kSubquery:
      break;
  }
  return {};
}

void Evaluator::newest(const Node& selector, const Source::TakeNewest& take) {
  source_.newest(selector.selector, now_ - selector.selector.offset,
                 [&](const LabelsPtr& labels, Point newest) {
                   ++cost_;
                   take(labels, newest);
                 });
}

Value Evaluator::select(const Node& node) {
  Value out;
  out.vector.reserve(kUsual);
  newest(node, [&](const LabelsPtr& labels, Point newest) {
    out.vector.push_back({labels, node.selector.metric, newest.value});
  });
  return out;
}

Value Evaluator::negate(const Node& node) {
  auto value = eval(*node.children[0]);
  value.scalar = -value.scalar;
  for (auto& element : value.vector) {
    element.value = -element.value;
    element.name = {};
  }
  return value;
}

void Evaluator::windows(const Node& range, const TakeWindow& take) {
  if (range.kind == Node::Kind::kSubquery) {
    subquery(range, take);
    return;
  }
  const auto& selector = range.selector;
  const Millis to = now_ - selector.offset;
  const Millis from = to - selector.range;
  const auto see = [&](const LabelsPtr& labels, std::span<const Point> points) {
    cost_ += points.size();
    take(labels, selector.metric, {points, from, to});
  };
  source_.between(selector, from, to, std::cref(see));
}

// Steps are whole multiples of the step, independent of the time of evaluation, as in Prometheus.
void Evaluator::subquery(const Node& node, const TakeWindow& take) {
  struct Series {
    Element first;
    std::vector<Point> points;
  };
  const Millis step = node.step == 0 ? kDefaultStep : node.step;
  const Millis to = now_ - node.selector.offset;
  const Millis from = to - node.selector.range;
  const Millis asked_at = now_;
  const auto compared = compared_;
  std::map<std::string, Series> series;
  Millis at = from / step * step;
  if (at < from) at += step;
  for (; at <= to && !fault_; at += step) {
    now_ = at;
    for (auto& element : vector(*node.children[0])) {
      auto key = detail::signature(*element.labels, false, {});
      key += element.name;
      auto& one = series[key];
      one.points.push_back({at, element.value});
      one.first = std::move(element);
    }
  }
  now_ = asked_at;
  compared_ = compared;  // without comparisons at other times
  for (const auto& [key, one] : series) {
    take(one.first.labels, one.first.name, {one.points, from, to});
  }
}

void Evaluator::over_range(const Node& call, const TakeElement& take) {
  const auto& function = *call.function;
  double parameter = 0;
  for (const auto& child : call.children) {
    if (!is_range(child)) parameter = scalar(*child);
  }
  const auto see = [&](const LabelsPtr& labels, std::string_view name, Window window) {
    window.parameter = parameter;
    const auto value = function.over_range(window);
    if (value) take(labels, function.keeps_name ? name : "", *value);
  };
  windows(**std::ranges::find_if(call.children, is_range), std::cref(see));
}

Value Evaluator::call(const Node& node) {
  const auto& function = *node.function;
  if (function.special != nullptr) return function.special(*this, node);
  Value out;
  if (function.over_range != nullptr) {
    out.vector.reserve(kUsual);
    const auto see = [&](const LabelsPtr& labels, std::string_view name, double value) {
      out.vector.push_back({labels, name, value});
    };
    over_range(node, std::cref(see));
    return out;
  }
  std::vector<double> parameters;
  for (std::size_t i = 1; i < node.children.size(); ++i)
    parameters.push_back(scalar(*node.children[i]));
  out.vector = vector(*node.children[0]);
  for (auto& element : out.vector) {
    element.value = function.of_value(element.value, parameters);
    element.name = {};
  }
  return out;
}

Value Evaluator::binary(const Node& node) {
  const bool filters = is_comparison(node.op) && !node.returns_bool;
  const bool common =
      is_measured(*node.children[0]) && node.children[1]->kind == Node::Kind::kNumber;
  if (filters && common) return {.vector = measured_and_limit(node)};
  auto left = eval(*node.children[0]);
  auto right = eval(*node.children[1]);
  if (fault_) return {};
  if (left.is_scalar && right.is_scalar)
    return of_number(*detail::apply(node.op, left.scalar, right.scalar, true));
  if (left.is_scalar || right.is_scalar)
    return {.vector = with_scalar(node, std::move(left), std::move(right))};
  std::string fault;
  Value out{.vector = detail::match_vectors(node, left.vector, right.vector, fault)};
  if (!fault.empty()) fail(std::move(fault));
  return out;
}

// Most rules compare a metric or its rate with a limit, and most values do not exceed it. Such
// values are not collected.
Vector Evaluator::measured_and_limit(const Node& node) {
  const auto& measured = *node.children[0];
  const double limit = node.children[1]->number;
  Vector out;
  Worst worst(node.op, limit);
  const auto see = [&](const LabelsPtr& labels, std::string_view name, double value) {
    worst.see(labels, value);
    if (detail::apply(node.op, value, limit, false)) out.push_back({labels, name, value});
  };
  const auto see_newest = [&](const LabelsPtr& labels, Point newest) {
    see(labels, measured.selector.metric, newest.value);
  };
  // References avoid allocating copies.
  if (measured.kind == Node::Kind::kSelector)
    newest(measured, std::cref(see_newest));
  else
    over_range(measured, std::cref(see));
  if (!compared_) compared_ = worst.compared();
  return out;
}

Vector Evaluator::with_scalar(const Node& node, Value left, Value right) {
  const bool filters = is_comparison(node.op) && !node.returns_bool;
  auto elements = std::move(left.is_scalar ? right : left).vector;
  if (filters && !compared_) {
    Worst worst(node.op, left.is_scalar ? left.scalar : right.scalar, left.is_scalar);
    for (const auto& element : elements) worst.see(element.labels, element.value);
    compared_ = worst.compared();
  }
  auto kept = elements.begin();
  for (auto& element : elements) {
    const double a = left.is_scalar ? left.scalar : element.value;
    const double b = left.is_scalar ? element.value : right.scalar;
    const auto value = detail::apply(node.op, a, b, node.returns_bool);
    if (!value) continue;
    if (!filters) element = {std::move(element.labels), {}, *value};
    if (&*kept != &element) *kept = std::move(element);
    ++kept;
  }
  elements.erase(kept, elements.end());
  return elements;
}

Vector Evaluator::aggregate(const Node& node) {
  const double parameter = node.children.size() > 1 ? scalar(*node.children[1]) : 0;
  return detail::aggregate_vector(node, vector(*node.children[0]), parameter);
}

}  // namespace etcdmon::promql
