#include "config/secret_text.hpp"

#include <string>
#include <utility>

#include "config/encoding.hpp"

namespace etcdmon::config {

Secret decode_secret(std::string_view bytes) {
  auto text = decode_marked(bytes);
  if (text.ends_with('\n')) text.pop_back();
  if (text.ends_with('\r')) text.pop_back();
  return Secret(std::move(text));
}

}  // namespace etcdmon::config
