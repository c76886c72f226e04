// config/lookalikes.hpp: finds characters that look like ASCII, which text processors, web pages
// and keyboards of other scripts insert.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::config {

/// "U+00A0, a non-breaking space": the first character of `text` that looks like an ASCII one, or
/// like nothing. Empty: there is none.
std::string lookalike_in(std::string_view text);
/// "; it contains U+00A0, a non-breaking space", or empty: for the end of an error message.
std::string lookalike_hint(std::string_view text);

/// Why a value without ASCII quotes was probably meant differently: typographic quotes around it,
/// full-width characters, or an invisible character or unusual space at one end. Empty: nothing is
/// wrong. In a flag or variable, which cannot quote a value, full-width characters are right.
std::string misquoted(std::string_view text, bool can_be_quoted = true);

}  // namespace etcdmon::config
