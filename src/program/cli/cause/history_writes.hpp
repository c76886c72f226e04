// cli/cause/history_writes.hpp: prints which keys were written, for `history writes`.
#pragma once

#include <string>

#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// `format`: simple or csv.
std::string writes_text(const openapi::WriteHistory& page, const std::string& format);

}  // namespace etcdmon::cli
