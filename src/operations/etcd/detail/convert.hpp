// etcd/detail/convert.hpp: converts protobuf messages to the types of the API.
#pragma once

#include "etcd/client.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

inline model::AlarmType to_alarm_type(wire::AlarmType type) {
  switch (type) {
    case wire::NOSPACE:
      return model::AlarmType::kNospace;
    case wire::CORRUPT:
      return model::AlarmType::kCorrupt;
    default:
      return model::AlarmType::kUnknown;
  }
}

}  // namespace etcdmon::etcd
