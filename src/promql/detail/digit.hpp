// promql/detail/digit.hpp: recognises a decimal digit in every locale.
#pragma once

namespace etcdmon::promql {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

}  // namespace etcdmon::promql
