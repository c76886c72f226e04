// cli/command/parsers.hpp: converts the values of flags.
#pragma once

#include <functional>
#include <limits>
#include <string>
#include <type_traits>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "cli/command/exit.hpp"
#include "distribution/distribution.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::cli {

using Words = std::vector<std::string>;

/// The message of an error follows the name of the flag.
template <class T>
using Parser = std::function<Result<T>(const std::string& text)>;

Result<std::string> any_text(const std::string& text);
Result<std::string> nonempty_text(const std::string& text);
Result<Duration> positive_duration(const std::string& text);
Result<const distribution::Distribution*> known_distribution(const std::string& name);

/// `kind`: "format".
Parser<std::string> one_of(std::string kind, Words choices);

template <class T>
Parser<T> number_in(T least, T most = std::numeric_limits<T>::max()) {
  return [least, most](const std::string& text) -> Result<T> {
    T number{};
    const auto* const end = text.data() + text.size();
    const auto [last, error] = os::from_chars(text.data(), end, number);
    if (error == std::errc{} && last == end && number >= least && number <= most) return number;
    if (most == std::numeric_limits<T>::max())
      return usage_error("\"{}\" is not a number of at least {}", text, least);
    return usage_error("\"{}\" is not a number from {} to {}", text, least, most);
  };
}

/// "a, b or c".
std::string alternatives(const Words& words);

Result<ClusterId> hexadecimal_id(const std::string& text);

}  // namespace etcdmon::cli
