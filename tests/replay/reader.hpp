// replay/reader.hpp: reads the lines of a recording.
#pragma once

#include <string_view>

#include "app/recording.hpp"

namespace etcdmon::replay {

/// Changes the one field that the line names.
///
/// Errors: throws std::runtime_error if there is no such field, or the value does not fit it.
void apply_line(std::string_view line, app::RecordedStep& step);

}  // namespace etcdmon::replay
