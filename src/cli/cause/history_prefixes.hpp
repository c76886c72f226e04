// cli/cause/history_prefixes.hpp: prints what fills a database, for `history prefixes`.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace etcdmon::cli {

/// `page`: an answer of /api/v1/kv/prefixes/history. `format`: simple or csv. The fastest growing
/// prefixes come first.
std::string prefixes_text(const nlohmann::json& page, const std::string& format);
/// A line that says why the count is outdated, for formats that have no place for it; or empty.
std::string outdated_note(const nlohmann::json& page);

}  // namespace etcdmon::cli
