// cli/cause/history_prefixes.hpp: prints what fills a database, for `history prefixes`.
#pragma once

#include <string>

#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// `format`: simple or csv. The fastest growing prefixes come first.
std::string prefixes_text(const openapi::KeyUsage& page, const std::string& format);
/// A line that says why the count is outdated, for formats that have no place for it; or empty.
std::string outdated_note(const openapi::KeyUsage& page);

}  // namespace etcdmon::cli
