// top/size.hpp: the size of the screen.
#pragma once

#include <cstddef>

namespace etcdmon::top {

struct Size {
  std::size_t width = 80;
  std::size_t height = 24;

  /// Texts are complete instead of brief, and tables have all columns.
  bool is_wide() const { return width >= 100; }
  bool is_tall() const { return height >= 30; }
};

}  // namespace etcdmon::top
