#include "alert/engine_state.hpp"

#include "base/stable_hash.hpp"

namespace etcdmon::alert {

std::string fingerprint(std::string_view cluster, std::string_view rule, std::string_view subject) {
  // Each part ends with a byte that UTF-8 never contains, so that ("ab","c") and ("a","bc") differ.
  std::string parts;
  for (const auto part : {cluster, rule, subject}) parts.append(part).push_back('\xFF');
  return stable_hash(parts);
}

}  // namespace etcdmon::alert
