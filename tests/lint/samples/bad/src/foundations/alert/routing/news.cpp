#include "alert/rules/explains.hpp"  // expect: records

bool is_hidden(const Alert& cause, const Alert& effect) {
  return explains(cause, effect);  // expect: records
}
