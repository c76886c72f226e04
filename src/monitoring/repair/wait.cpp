#include "repair/wait.hpp"

#include <cstddef>

namespace etcdmon::repair {

namespace {

constexpr WaitDefinition kWaitDefinitions[] = {
#define ETCDMON_WAIT(enumerator, name, routine, full, notice, fix) \
  {Wait::enumerator, name, Restriction::routine, Restriction::full, Notice::notice, fix},
#include "repair/waits.def"
};

}  // namespace

std::span<const WaitDefinition> all_waits() {
  return kWaitDefinitions;
}

const WaitDefinition& definition_of(Wait reason) {
  return all_waits()[static_cast<std::size_t>(reason)];
}

Restriction restriction_of(Wait reason, Kind kind) {
  const auto& definition = definition_of(reason);
  return ends_nospace(kind) ? definition.full : definition.routine;
}

bool defragments(Kind kind) {
  return kind == Kind::kDefragment || kind == Kind::kRecoverSpace;
}

bool ends_nospace(Kind kind) {
  return kind == Kind::kRecoverSpace || kind == Kind::kDisarm;
}

}  // namespace etcdmon::repair
