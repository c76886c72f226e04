// base/assert.hpp: checks invariants of this program, in every build. Conditions that input,
// network, disk or clock can break need an Error instead.
#pragma once

namespace etcdmon {
[[noreturn]] void assertion_failed(const char* expression, const char* file, int line);
}  // namespace etcdmon

#define ETCDMON_ASSERT(expression)                                                   \
  do {                                                                               \
    if (!(expression)) ::etcdmon::assertion_failed(#expression, __FILE__, __LINE__); \
  } while (false)
