// ctl/input/put_input.hpp: checks values before they are written.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ctl/command.hpp"

namespace etcdmon::ctl {

/// The exit if `value` is the text that a terminal shows instead of a Secret: it would replace the
/// Secret.
std::optional<Exit> refuse_placeholder(std::string_view key, std::string_view value);

/// Removes the newline that `get --print-value-only` adds, if API servers cannot read the value
/// with it. Returns a warning if it is unknown whether the newline belongs to the value.
std::string remove_added_newline(std::string& value);

}  // namespace etcdmon::ctl
