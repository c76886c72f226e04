// top/frame.hpp: the whole screen as rows of styled text.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

struct FrameOptions {
  bool ascii = false;
  bool interactive = true;  ///< the last row lists the keys
};

/// At most `size.height` rows. Out-of-date data has no colours.
std::vector<Row> frame(const Scene& scene, const State& state, const Size& size,
                       const FrameOptions& options = {});

}  // namespace etcdmon::top
