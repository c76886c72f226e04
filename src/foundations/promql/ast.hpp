// promql/ast.hpp: an expression as a syntax tree.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "promql/label_matcher.hpp"
#include "promql/lexer.hpp"

namespace etcdmon::promql {

struct Function;

enum class Type : std::uint8_t { kScalar, kVector, kRange, kString };
std::string_view name_of(Type type);

enum class Op : std::uint8_t {
  kAdd,
  kSubtract,
  kMultiply,
  kDivide,
  kModulo,
  kPower,
  kEqual,
  kNotEqual,
  kGreater,
  kLess,
  kGreaterEqual,
  kLessEqual,
  kAnd,
  kOr,
  kUnless,
};
std::string_view name_of(Op op);
constexpr bool is_comparison(Op op) {
  return op >= Op::kEqual && op <= Op::kLessEqual;
}
constexpr bool is_set_operator(Op op) {
  return op >= Op::kAnd;
}

/// A metric by name, with conditions on the labels. The name is always known, so the metrics that
/// an expression needs are known too.
struct Selector {
  std::string metric;
  std::vector<LabelMatcher> matchers;
  Millis range = 0;  ///< 0: the newest value
  Millis offset = 0;
};

/// How elements of two vectors are matched.
struct Matching {
  enum class Many : std::uint8_t { kNone, kLeft, kRight };
  bool on = false;  ///< match on `labels`; otherwise on all other labels
  std::vector<std::string> labels;
  Many many = Many::kNone;           ///< group_left, group_right
  std::vector<std::string> include;  ///< labels copied from the "one" side
};

enum class Aggregation : std::uint8_t {
  kSum,
  kAverage,
  kMin,
  kMax,
  kCount,
  kGroup,
  kStddev,
  kStdvar,
  kQuantile,
  kTop,
  kBottom,
};

struct Grouping {
  bool without = false;
  std::vector<std::string> labels;
};

struct Node {
  enum class Kind : std::uint8_t {
    kNumber,
    kString,
    kSelector,
    kNegate,
    kBinary,     ///< two children
    kCall,       ///< children are the arguments
    kAggregate,  ///< the vector, then the parameter where there is one
    kSubquery,   ///< one child, evaluated at each step
  };

  Kind kind = Kind::kNumber;
  Type type = Type::kScalar;
  std::size_t at = 0;  ///< position in the text
  std::vector<std::unique_ptr<Node>> children;

  double number = 0;
  std::string text;   ///< value of a string
  Selector selector;  ///< for a subquery: range and offset
  Millis step = 0;    ///< for a subquery; 0: the default
  Op op = Op::kAdd;
  bool returns_bool = false;
  Matching matching;
  const Function* function = nullptr;
  Aggregation aggregation = Aggregation::kSum;
  Grouping grouping;
};
using NodePtr = std::unique_ptr<Node>;

}  // namespace etcdmon::promql
