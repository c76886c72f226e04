// series/forecast/testing/loads.hpp: simulated writes to a database.
#pragma once

#include <functional>
#include <random>
#include <span>

namespace etcdmon::series::forecast::test {

class Random {
 public:
  explicit Random(unsigned seed) : engine_(seed) {}

  double uniform(double from, double to) {
    return std::uniform_real_distribution<double>(from, to)(engine_);
  }
  double normal(double deviation) {
    return std::normal_distribution<double>(0, deviation)(engine_);
  }
  /// Between `from` and `to`, with the same chance for each order of magnitude.
  double any_size(double from, double to);
  bool chance(double share) { return uniform(0, 1) < share; }

 private:
  std::mt19937_64 engine_;
};

/// What is written, per hour and about 1 on average. `hour` counts from a Monday; `step`: hours
/// since the last call.
using Load = std::function<double(double hour, double step)>;

struct LoadKind {
  const char* name;
  Load (*create)(Random& random);  ///< the load keeps the reference
};

/// The constants of the forecasts are chosen with these loads.
std::span<const LoadKind> loads_for_choosing();
/// The forecasts are judged with these. Do not look at them when you change a constant.
std::span<const LoadKind> loads_for_judging();

}  // namespace etcdmon::series::forecast::test
