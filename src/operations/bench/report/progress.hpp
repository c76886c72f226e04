// bench/report/progress.hpp: the progress of a run as a bar or as JSON.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "bench/run.hpp"

namespace etcdmon::bench::report {

std::string_view name_of(Progress::Phase phase);  ///< "measuring"

/// One line of at most `width` columns, without a newline:
/// "measuring [#########           ]  45 %  12345 ops/s  P99 3.21 ms".
std::string bar(const Progress& progress, std::size_t width);

/// One JSON object and a newline.
std::string json_line(const Progress& progress);

}  // namespace etcdmon::bench::report
