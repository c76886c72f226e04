// etcd/detail/convert.hpp: converts protobuf messages to the types of the API.
#pragma once

#include <utility>

#include "etcd/client.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

/// Moves key and value out of `kv`.
inline KeyValue to_key_value(wire::KeyValue& kv) {
  return KeyValue{.key = std::move(*kv.mutable_key()),
                  .value = std::move(*kv.mutable_value()),
                  .create_revision = kv.create_revision(),
                  .mod_revision = kv.mod_revision(),
                  .version = kv.version(),
                  .lease = kv.lease()};
}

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
