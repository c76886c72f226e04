// base/key_argument.hpp: keys in printed commands of `ctl`, whatever their bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace etcdmon {

/// The key as the only argument of `get`, `decode`, `du`, `history`, `deletions`, `undelete` or
/// `revert`, for a POSIX shell or `ctl shell`. Flags may follow it. An argument cannot contain NUL,
/// and other bytes do not survive a terminal, so such a key becomes `--escaped '/a\x00b'`.
std::string key_argument(std::string_view key);

/// The value of an argument with --escaped, which has the escapes of a Go string. nullopt: one of
/// them is invalid.
std::optional<std::string> unescaped_argument(std::string_view argument);

}  // namespace etcdmon
