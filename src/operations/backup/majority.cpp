#include "backup/majority.hpp"

#include <chrono>

#include "etcd/cluster_state.hpp"
#include "etcd/maintenance.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::backup {

std::vector<MemberId> find_majority(std::span<const DataHash> hashes, std::size_t voters) {
  for (const auto& one : hashes) {
    std::vector<MemberId> equal;
    for (const auto& other : hashes) {
      if (other.hash == one.hash && other.revision == one.revision &&
          other.compact_revision == one.compact_revision)
        equal.push_back(other.member);
    }
    if (equal.size() >= etcd::quorum_of(voters)) return equal;
  }
  return {};
}

Task<std::optional<DataHash>> read_data_hash(etcd::ClusterConnection& connection, MemberId member) {
  constexpr std::chrono::seconds kHashTimeout{60};
  etcd::Maintenance maintenance(connection);
  const auto deadline = std::chrono::steady_clock::now() + kHashTimeout;
  const auto reply = co_await maintenance.hash_kv(0, deadline);
  // Behind a shared address, one member could otherwise vote twice.
  if (!reply || reply->header().member_id() != member.value) co_return std::nullopt;
  co_return DataHash{.member = member,
                     .revision = reply->header().revision(),
                     .compact_revision = reply->compact_revision(),
                     .hash = reply->hash()};
}

}  // namespace etcdmon::backup
