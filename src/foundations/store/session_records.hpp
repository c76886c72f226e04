// store/session_records.hpp: where state.db keeps the sessions of browsers.
#pragma once

#include <string_view>

namespace etcdmon::store {

/// The key of a session is this prefix and the digest of its cookie. Its kind is Kind::kMonitor.
inline constexpr std::string_view kSessionPrefix = "sessions/";

}  // namespace etcdmon::store
