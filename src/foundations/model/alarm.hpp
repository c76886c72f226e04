// model/alarm.hpp: an alarm that etcd has raised.
#pragma once

#include <cstdint>

#include "base/ids.hpp"

namespace etcdmon::model {

enum class AlarmType : std::uint8_t { kNospace, kCorrupt, kUnknown };

struct AlarmEntry {
  MemberId member;
  AlarmType type = AlarmType::kUnknown;

  bool operator==(const AlarmEntry&) const = default;
};

}  // namespace etcdmon::model
