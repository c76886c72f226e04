// snapshot/files/snapshot_header.hpp: tells a snapshot without its checksum from a member's
// database.
#pragma once

#include <string_view>

namespace etcdmon::snapshot {

/// Whether both meta pages of a bbolt file describe the same data, as in every snapshot. In a
/// member's database, they do only if its last transaction was empty.
bool has_snapshot_header(std::string_view bytes);

}  // namespace etcdmon::snapshot
