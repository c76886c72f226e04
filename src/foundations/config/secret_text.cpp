#include "config/secret_text.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "config/encoding.hpp"

namespace etcdmon::config {

Secret decode_secret(std::string_view bytes) {
  // Half of the bytes of ASCII in UTF-16 are zero, which tells it from a random key.
  const bool is_utf16 = 2 * std::ranges::count(bytes, '\0') == std::ssize(bytes);
  auto text = is_utf16 ? decode_text(bytes) : decode_marked(bytes);
  if (text.ends_with('\n')) text.pop_back();
  if (text.ends_with('\r')) text.pop_back();
  return Secret(std::move(text));
}

}  // namespace etcdmon::config
