// etcd/detail/complete_fields.hpp: splits a protobuf message that is still being received.
#pragma once

#include <cstddef>
#include <string_view>

namespace etcdmon::etcd {

/// The offset behind the last complete field in `bytes`, the beginning of a message. The bytes up
/// to there are a valid message, and so are all bytes behind it. `from`: the result of an earlier
/// call for fewer bytes, or 0.
std::size_t end_of_complete_fields(std::string_view bytes, std::size_t from = 0);

}  // namespace etcdmon::etcd
