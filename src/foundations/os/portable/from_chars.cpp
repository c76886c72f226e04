#include "os/from_chars.hpp"

#include <absl/strings/charconv.h>

namespace etcdmon::os {

#ifndef __cpp_lib_to_chars
std::from_chars_result from_chars(const char* first, const char* last, double& value,
                                  std::chars_format format) {
  // Unlike the standard, Abseil accepts hexadecimal numbers, and sets a value that is out of range.
  const char* const digits = first != last && *first == '-' ? first + 1 : first;
  if (last - digits > 1 && (digits[1] == 'x' || digits[1] == 'X')) last = digits + 1;
  double parsed = 0;
  const auto result = absl::from_chars(
      first, last, parsed,
      format == std::chars_format::fixed ? absl::chars_format::fixed : absl::chars_format::general);
  if (result.ec == std::errc{}) value = parsed;
  return {result.ptr, result.ec};
}
#endif

}  // namespace etcdmon::os
