// cli/output/explanation_text.hpp: the output of `explain`.
#pragma once

#include <string>

#include "cli/output/screen.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// Its times are in UTC.
std::string explanation_text(const openapi::Explanation& page, Detail detail);

}  // namespace etcdmon::cli
