// promql/lexer.hpp: splits an expression into tokens.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::promql {

using Millis = std::int64_t;

struct Token {
  enum class Kind : std::uint8_t { kWord, kNumber, kDuration, kString, kSign, kEnd };
  Kind kind = Kind::kEnd;
  std::size_t at = 0;     ///< position in the text
  std::string_view text;  ///< the token's text
  double number = 0;      ///< value of a number
  Millis duration = 0;    ///< value of a duration
  std::string value;      ///< value of a string, without quotes and escapes

  bool is(std::string_view sign) const { return kind == Kind::kSign && text == sign; }
};

/// All tokens, with kEnd as the last one. Comments (#) are skipped. Errors: kInvalidArgument with
/// the position and what is expected.
Result<std::vector<Token>> split(std::string_view text);

/// Prometheus' format: "5m", "1h30m", "2d", "500ms"; units from large to small, each at most once.
std::optional<Millis> parse_millis(std::string_view text);

/// "column 7: <message>", with the line if the text has several.
Error wrong_at(std::string_view text, std::size_t at, std::string_view message);

}  // namespace etcdmon::promql
