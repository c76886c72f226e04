// cli/cause/history_writes.hpp: prints which keys were written, for `history writes`.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace etcdmon::cli {

/// `page`: an answer of /api/v1/writes. `format`: simple or csv.
std::string writes_text(const nlohmann::json& page, const std::string& format);

}  // namespace etcdmon::cli
