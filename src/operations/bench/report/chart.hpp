// bench/report/chart.hpp: line charts as inline SVG.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace etcdmon::bench::report {

struct Line {
  std::string name;
  std::vector<std::pair<double, double>> points;  ///< ordered by x; y is NaN if it is unknown
};

/// A labelled position on an axis.
struct Tick {
  double at = 0;
  std::string label;
};

struct Chart {
  std::string title;
  std::string unit;  ///< of y: "ms"
  std::vector<Line> lines;
  std::vector<Tick> ticks;   ///< of x; empty: round numbers
  std::vector<Tick> events;  ///< shown as vertical lines
  std::string x_unit;        ///< "s"
  bool logarithmic = false;  ///< y
};

/// An <svg> element that scales with its container. The page's CSS defines the classes, and the
/// colours of the lines: --m1 to --m4.
std::string svg(const Chart& chart);

}  // namespace etcdmon::bench::report
