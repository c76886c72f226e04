#include "backup/majority.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>
#include <fmt/ranges.h>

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

Task<std::optional<DataHash>> read_data_hash(etcd::ClusterConnection& connection, MemberId member,
                                             std::int64_t revision) {
  constexpr std::chrono::seconds kHashTimeout{60};
  etcd::Maintenance maintenance(connection);
  const auto deadline = std::chrono::steady_clock::now() + kHashTimeout;
  auto reply = co_await maintenance.hash_kv(revision, deadline);
  // HashKV rejects the compacted revision by its number, even if it is the latest.
  if (!reply && revision != 0 && reply.error().code == ErrorCode::kOutOfRange) {
    const auto status = co_await maintenance.status(deadline);
    if (!status || status->header().revision() != revision) co_return std::nullopt;
    reply = co_await maintenance.hash_kv(0, deadline);
    if (reply && reply->header().revision() != revision) co_return std::nullopt;
  }
  // Behind a shared address, one member could otherwise vote twice.
  if (!reply || reply->header().member_id() != member.value) co_return std::nullopt;
  co_return DataHash{.member = member,
                     .revision = revision == 0 ? reply->header().revision() : revision,
                     .compact_revision = reply->compact_revision(),
                     .hash = reply->hash()};
}

HashComparison compare_with_majority(const Witnesses& witnesses, const HashReaders& read) {
  using enum HashComparison::Result;
  const auto& source = witnesses.source;
  const auto quorum = etcd::quorum_of(witnesses.voters);
  std::size_t agreeing = 1;
  std::vector<DataHash> differing;
  for (const auto& other : witnesses.others) {
    if (agreeing >= quorum) break;
    const auto theirs = read.of_member(other);
    if (!theirs) continue;
    if (read.of_snapshot(theirs->compact_revision) == theirs->hash) {
      ++agreeing;
    } else if (!source.version.empty() && other.version == source.version) {
      // Even patch releases of etcd differ in what they hash.
      differing.push_back(*theirs);
    }
  }
  if (agreeing >= quorum) return {.result = kConfirmed};
  const auto own = differing.empty() ? std::nullopt : read.of_member(source);
  if (!own) return {};
  std::erase_if(differing, [&own](const DataHash& theirs) {
    return theirs.compact_revision != own->compact_revision || theirs.hash == own->hash;
  });
  if (differing.empty()) return {};
  std::vector<std::string> names;
  for (const auto& other : witnesses.others)
    if (std::ranges::count(differing, other.id, &DataHash::member) > 0) names.push_back(other.name);
  const bool is_outvoted = !find_majority(differing, witnesses.voters).empty();
  return {.result = is_outvoted ? kOutvoted : kDisputed,
          .why = fmt::format("at revision {}, the data of {} differs from that of {}{}",
                             own->revision, source.name, fmt::join(names, " and "),
                             is_outvoted ? "" : ", and no majority shows which is right")};
}

}  // namespace etcdmon::backup
